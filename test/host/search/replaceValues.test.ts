import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { commands } from '#manifest/commands';
import { keyScheme } from '#manifest/ids';
import { answering, collectIn, scriptDialogs } from '../scriptedDialogs';
import { closeEditors, startTestCluster, type TestCluster, valueText } from '../testCluster';
import { replaceInValues } from './replaceInValues';

const connectionId = 'writable';

describe('replacing in values', function () {
  this.timeout(120_000);
  let cluster: TestCluster;

  before(async () => {
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());
  afterEach(closeEditors);

  /** Without the documents that VS Code still has from other suites. */
  const openKeys = () =>
    vscode.workspace.textDocuments
      .filter(({ uri, isDirty }) => (uri.scheme === keyScheme && /^\/(many|single)/.test(uri.path)) || isDirty)
      .map(({ uri }) => uri.path);
  const object = (kind: string, name: string, rest: object) =>
    JSON.stringify({ apiVersion: 'lab.example.com/v1', kind, metadata: { name, namespace: 'shop' }, ...rest });

  it('asks once for many objects, and leaves their names alone', async function () {
    const prefix = '/registry/lab.example.com/widgets/shop/';
    await cluster.put(`${prefix}app-config`, object('Widget', 'app-config', { text: 'app-config' }));
    await cluster.put(`${prefix}only-app-config`, object('Widget', 'only-app-config', {}));
    for (const name of ['a', 'b', 'c', 'd', 'e']) {
      await cluster.put(`${prefix}${name}`, object('Widget', name, { config: 'app-config' }));
    }
    const { dialogs } = await answering(this, ['Replace'], () =>
      replaceInValues({ connectionId, prefix: bytesFromText(prefix) }, 'app-config', 'app-settings'),
    );
    assert.equal(dialogs[0]?.message, 'Replace in 6 keys?');
    assert.match(dialogs[0]?.detail ?? '', /without its API server/);
    assert.match(dialogs[0]?.detail ?? '', /names and namespaces of objects stay as they are.*only-app-config/);
    const value = async (name: string) => JSON.parse(valueText(await cluster.get(`${prefix}${name}`)) ?? '');
    assert.equal((await value('a')).config, 'app-settings');
    const renamed = await value('app-config');
    assert.deepEqual([renamed.metadata.name, renamed.text], ['app-config', 'app-settings']);
    assert.equal((await value('only-app-config')).metadata.name, 'only-app-config');
    await answering(this, ['Undo'], async () => vscode.commands.executeCommand(commands.undoLastChange));
    assert.equal((await value('a')).config, 'app-config');
    assert.equal((await value('e')).config, 'app-config');
  });

  it('leaves out secrets, and what would no longer be a valid file', async function () {
    await cluster.put('/hidden/host', 'old');
    await cluster.put('/hidden/db-password', 'old');
    await cluster.put('/hidden/log', 'level: info\noutput: old\n');
    const { dialogs } = await answering(this, ['Replace'], () =>
      replaceInValues({ connectionId, prefix: bytesFromText('/hidden/') }, 'old', '[new'),
    );
    assert.equal(dialogs[0]?.message, 'Replace in 1 key?');
    assert.match(dialogs[0]?.detail ?? '', /the new values would be invalid: '\/hidden\/log'/);
    assert.equal(valueText(await cluster.get('/hidden/db-password')), 'old');
  });

  it('leaves a key alone that a different client writes in the meantime, and undoes all others together', async () => {
    const names = Array.from({ length: 60 }, (_, index) => `/many/${index}`);
    for (const name of names) {
      await cluster.put(name, 'höst=old\r\nold\n');
    }
    const questions: string[] = [];
    const messages: string[] = [];
    const values = async () => new Set(await Promise.all(names.map(async name => valueText(await cluster.get(name)))));
    scriptDialogs({
      warning: async (message: string, _options: vscode.MessageOptions, first?: string) => {
        questions.push(message);
        if (questions.length === 1) {
          await cluster.put('/many/7', 'theirs');
        }
        return first;
      },
      information: collectIn(messages),
      input: async ({ placeHolder }: vscode.InputBoxOptions) => placeHolder,
    });
    await replaceInValues({ connectionId, prefix: bytesFromText('/many/') }, 'old', 'new');
    assert.deepEqual(questions, ['Replace in 60 keys?']);
    assert.deepEqual(openKeys(), []);
    assert.deepEqual(messages, ['Replaced in 59 of 59 keys.']);
    assert.deepEqual(await values(), new Set(['höst=new\r\nnew\n', 'theirs']));
    await vscode.commands.executeCommand(commands.undoLastChange);
    assert.deepEqual(await values(), new Set(['höst=old\r\nold\n', 'theirs']));
  });

  it('leaves text in a different case alone', async function () {
    await cluster.put('/case/both', 'db.old DB.OLD');
    await cluster.put('/case/upper', 'DB.OLD');
    await answering(this, ['Replace'], () =>
      replaceInValues({ connectionId, prefix: bytesFromText('/case/') }, 'db.old', 'db.new'),
    );
    assert.equal(valueText(await cluster.get('/case/both')), 'db.new DB.OLD');
    assert.equal(valueText(await cluster.get('/case/upper')), 'DB.OLD');
  });

  it('writes a single key, and leaves nothing unsaved behind', async function () {
    await cluster.put('/single', '\ufeffold');
    await answering(this, ['Replace'], () =>
      replaceInValues({ connectionId, prefix: bytesFromText('/single') }, 'old', 'new'),
    );
    assert.deepEqual(Buffer.from((await cluster.get('/single'))?.value ?? []), Buffer.from('\ufeffnew'));
    assert.deepEqual(openKeys(), []);
  });

  it('replaces also in the keys that the search does not list, and undoes all of them', async function () {
    // VS Code shows 5,000 rows twice.
    this.timeout(300_000);
    const prefix = bytesFromText('/thousands/');
    const count = 5003;
    for (let from = 0; from < count; from += 128) {
      const indexes = Array.from({ length: Math.min(128, count - from) }, (_, index) => from + index);
      await cluster.store.writeTogether(
        indexes.map(index => ({
          key: bytesFromText(`/thousands/${index}`),
          value: bytesFromText('host: old'),
          expectedModRevision: 0n,
        })),
      );
    }
    const texts = async () => {
      const { keyValues } = await cluster.store.range(prefixRange(prefix));
      return new Map(keyValues.map(keyValue => [valueText(keyValue), keyValues.length]));
    };
    const { dialogs } = await answering(this, ['Replace'], () =>
      replaceInValues({ connectionId, prefix }, 'old', 'new'),
    );
    assert.equal(dialogs[0]?.message, 'Replace in 5,003 keys?');
    assert.deepEqual(await texts(), new Map([['host: new', count]]));
    await undo(this);
    assert.deepEqual(await texts(), new Map([['host: old', count]]));
  });

  it('undoes what is too large for the memory with the history of the cluster, and says so before', async function () {
    const names = ['/large/a', '/large/b', '/large/c', '/large/d', '/large/e'];
    const value = `old ${'x'.repeat(1024 * 1024)}`;
    for (const name of names) {
      await cluster.put(name, value);
    }
    const { dialogs } = await answering(this, ['Replace'], () =>
      replaceInValues({ connectionId, prefix: bytesFromText('/large/') }, 'old', 'new'),
    );
    assert.match(
      dialogs[0]?.detail ?? '',
      /undo this until you close or reload the window, or the cluster is compacted/,
    );
    const starts = async () =>
      new Set(await Promise.all(names.map(async name => valueText(await cluster.get(name))?.slice(0, 4))));
    assert.deepEqual(await starts(), new Set(['new ']));
    await undo(this);
    assert.deepEqual(await starts(), new Set(['old ']));
  });

  it('clones an environment with its new names, which is undone at once', async function () {
    const put = (name: string, value: string) => cluster.put(`/shop/staging/${name}`, value);
    await put('web', '{"host":"web.staging.example","url":"https:\\/\\/staging.example"}');
    await put('database', 'host: db.staging.example\r\nuser: old\r\n');
    await put('port', '80');
    const inputs: string[] = [];
    const answers = ['/shop/qa/', 'staging → qa, old → new'];
    const endScript = scriptDialogs({
      input: async ({ value = '' }: vscode.InputBoxOptions) => {
        inputs.push(value);
        return answers.shift();
      },
    });
    const contents = async (prefix: string) => {
      const { keyValues } = await cluster.store.range(prefixRange(bytesFromText(prefix)));
      return keyValues.map(valueText);
    };
    const before = await contents('/shop/staging/');
    try {
      const { dialogs } = await answering(this, ['Copy'], async () =>
        vscode.commands.executeCommand(commands.duplicateKey, {
          connectionId,
          prefix: bytesFromText('/shop/staging/'),
        }),
      );
      assert.match(dialogs[0]?.detail ?? '', /The copies have the same leases/);
    } finally {
      endScript();
    }
    assert.deepEqual(inputs, ['/shop/staging/', 'staging → qa']);
    assert.deepEqual(await contents('/shop/qa/'), [
      'host: db.qa.example\r\nuser: new\r\n',
      '80',
      '{"host":"web.qa.example","url":"https:\\/\\/qa.example"}',
    ]);
    await undo(this);
    assert.deepEqual([await contents('/shop/qa/'), await contents('/shop/staging/')], [[], before]);
  });

  /** Confirms by typing, if many keys change. */
  async function undo(context: Mocha.Context): Promise<void> {
    const endScript = scriptDialogs({ input: async ({ placeHolder }: vscode.InputBoxOptions) => placeHolder });
    try {
      await answering(context, ['Undo'], async () => vscode.commands.executeCommand(commands.undoLastChange));
    } finally {
      endScript();
    }
  }
});
