import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { RecentWrites } from '#vscode/shared/writes/recentWrites';
import { acceptUntilEnd, quickPickOf } from '../connections/quickInput';
import { answering, collectIn, scriptDialogs } from '../scriptedDialogs';
import { actOnLine, untilHistory } from '../shownHistory';
import {
  closeEditors,
  openEditor,
  startTestCluster,
  type TestCluster,
  type as typeText,
  uriOf,
  valueText,
} from '../testCluster';

const bytes = bytesFromText;

describe('creating and deleting keys', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  const count = async () => (await cluster.store.range({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) })).count;
  const run = async (command: string, target: unknown) => vscode.commands.executeCommand(command, target);
  const key = (name: string, connectionId = 'writable') => ({ connectionId, key: bytes(name) });
  const prefix = (name: string, connectionId = 'writable') => ({ connectionId, prefix: bytes(name) });

  /** Types into the input box that comes next, which has no other way in for a test. */
  const typing = async <T>(
    context: Mocha.Context,
    text: string,
    answers: readonly string[],
    task: () => Promise<T>,
  ) => {
    let asked: vscode.InputBoxOptions | undefined;
    const endScript = scriptDialogs({
      input: async (options: vscode.InputBoxOptions) => {
        asked = options;
        // As the box does: a text with an error cannot be accepted.
        const problem = await options.validateInput?.(text);
        const isError = typeof problem === 'string' || problem?.severity === vscode.InputBoxValidationSeverity.Error;
        return isError ? undefined : text;
      },
    });
    try {
      return { ...(await answering(context, answers, task)), asked };
    } finally {
      endScript();
    }
  };

  before(async () => {
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());
  afterEach(async () => {
    await closeEditors();
    await cluster.store.deletePrefix(bytes(''));
  });

  it('names unsaved keys before their connection is removed', async function () {
    await cluster.put('/unsaved', 'before');
    await typeText(await openEditor(uriOf('/unsaved')), 'after');
    const { dialogs } = await answering(this, [undefined], () =>
      run(commands.removeConnection, { connectionId: 'writable' }),
    );
    assert.match(dialogs[0]?.detail ?? '', /^These keys have unsaved changes.*\n'\/unsaved'\n/);
  });

  it('browses at the revision of a write, or says that it was compacted', async () => {
    const { revision } = await cluster.put('/browsed', 'value');
    const later = await cluster.put('/elsewhere', '');
    await run(commands.showHistory, key('/browsed'));
    await untilHistory(/history begins/);
    await cluster.etcd.etcdctl(['compact', String(later.revision)]);
    const messages: string[] = [];
    scriptDialogs({ error: collectIn(messages) });
    await actOnLine(/created/, 'browse');
    await eventually('the message', () => assert.match(messages.join(), new RegExp(`${revision}.*compacted`)));
  });

  describe('a new key', () => {
    const openNew = async (name: string) => {
      await acceptUntilEnd(run(commands.newKey, prefix(name)));
      const document = vscode.window.activeTextEditor?.document;
      assert.equal(document?.uri.toString(), uriOf(name).toString());
      return document;
    };

    it('opens empty, and is written by the first save', async () => {
      const document = await openNew('/new/key');
      assert.equal(document.getText(), '');
      assert.equal(await cluster.get('/new/key'), undefined, 'nothing is written before the user saves');
      await typeText(document, 'born');
      assert.equal(await document.save(), true);
      const created = await cluster.get('/new/key');
      assert.equal(valueText(created), 'born');
      assert.equal(created?.version, 1n);
      await typeText(document, 'and grown');
      assert.equal(await document.save(), true);
      assert.equal(valueText(await cluster.get('/new/key')), 'and grown');
    });

    it('may have an empty value', async () => {
      await openNew('/new/empty');
      await vscode.commands.executeCommand('workbench.action.files.save');
      assert.equal((await cluster.get('/new/empty'))?.value.length, 0);
    });

    it('can be put below a key, and where no other key is', async () => {
      await cluster.put('/above', 'a key that becomes a prefix');
      const document = await openNew('/above/one/two');
      await typeText(document, 'below');
      assert.equal(await document.save(), true);
      assert.equal(valueText(await cluster.get('/above/one/two')), 'below');
    });

    it('does not overwrite a key that somebody else created meanwhile', async () => {
      const document = await openNew('/new/race');
      await typeText(document, 'mine');
      await cluster.put('/new/race', 'theirs');
      assert.equal(await document.save(), false);
      assert.equal(valueText(await cluster.get('/new/race')), 'theirs');
      assert.equal(document.getText(), 'mine');
    });

    it('does not overwrite an empty key that somebody else created meanwhile', async () => {
      const document = await openNew('/new/race/empty');
      await typeText(document, 'mine');
      await cluster.put('/new/race/empty', '');
      assert.equal(await document.save(), false);
      assert.equal(valueText(await cluster.get('/new/race/empty')), '');
    });

    it('leaves nothing behind when its editor is closed', async () => {
      const { uri } = await openNew('/new/closed');
      await vscode.commands.executeCommand('workbench.action.closeActiveEditor');
      await eventually('the key to be gone', async () => {
        try {
          await vscode.workspace.fs.stat(uri);
          return false;
        } catch {
          return true;
        }
      });
      assert.equal(await cluster.get('/new/closed'), undefined);
    });

    it('begins with the prefix of the row, takes escapes, and refuses keys that exist', async function () {
      await cluster.put('/rows/taken', '');
      const pick = await quickPickOf(this, commands.newKey, prefix('/rows/'));
      assert.equal(pick.value, '/rows/');
      await eventually('the completion', () => pick.items.some(({ label }) => label === 'taken'));
      const firstRows = {
        '/rows/taken': /^This key already exists/,
        '/rows/\\q': /backslash|escape/,
        '/rowss/a': /^Create This Key There are no keys with the prefix/,
        '/rows/\\xff': /^Create This Key Nothing is written/,
      };
      for (const [text, expected] of Object.entries(firstRows)) {
        pick.value = text;
        await eventually(text, () => assert.match(`${pick.items[0]?.label} ${pick.items[0]?.detail}`, expected));
      }
      await vscode.commands.executeCommand('workbench.action.acceptSelectedQuickOpenItem');
      await eventually('the editor', () => vscode.window.tabGroups.activeTabGroup.activeTab !== undefined);
      const expected = uriOf(Uint8Array.of(...bytes('/rows/'), 0xff));
      const shown = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
      assert.ok(shown instanceof vscode.TabInputText);
      assert.equal(shown.uri.toString(), expected.toString());
    });

    it('is refused on a read-only connection', async () => {
      await run(commands.newKey, prefix('/frozen', 'frozen'));
      assert.equal(vscode.window.activeTextEditor, undefined);
    });
  });

  describe('deleting a key', () => {
    it('needs an answer', async () => {
      await cluster.put('/delete/unasked', 'stays');
      await run(commands.deleteKey, key('/delete/unasked'));
      assert.equal(valueText(await cluster.get('/delete/unasked')), 'stays');
    });

    it('asks with the exact key and the cluster, and leaves it when the dialog is closed', async function () {
      await cluster.put('/delete/a\u0001b', 'stays');
      const { dialogs } = await answering(this, [undefined], () =>
        run(commands.deleteKey, key('/delete/a\u0001b', 'production')),
      );
      assert.match(dialogs[0]?.message ?? '', /'\/delete\/a\\x01b'/);
      assert.match(dialogs[0]?.detail ?? '', /PRODUCTION: Production/);
      assert.equal(valueText(await cluster.get('/delete/a\u0001b')), 'stays');
    });

    it('requires the name of a production connection', async function () {
      await cluster.put('/delete/production', 'stays');
      const remove = () => run(commands.deleteKey, key('/delete/production', 'production'));
      await typing(this, '', ['Delete Key'], remove);
      assert.equal(valueText(await cluster.get('/delete/production')), 'stays');
      await typing(this, 'Production', ['Delete Key'], remove);
      assert.equal(await cluster.get('/delete/production'), undefined);
    });

    it('deletes, and closes the editor', async function () {
      await cluster.put('/delete/open', 'goes');
      const { uri } = await openEditor(uriOf('/delete/open'));
      await answering(this, ['Delete Key'], () => run(commands.deleteKey, undefined));
      assert.equal(await cluster.get('/delete/open'), undefined);
      await eventually('the editor to close', () =>
        assert.notEqual(vscode.window.activeTextEditor?.document.uri.toString(), uri.toString()),
      );
    });

    it('asks again when the key was changed since the question', async function () {
      await cluster.put('/delete/busy', 'one');
      const original = vscode.window.showWarningMessage;
      const { dialogs } = await answering(this, ['Delete Key', undefined], async () => {
        const answered = vscode.window.showWarningMessage;
        // Somebody writes while the user reads the question.
        scriptDialogs({
          warning: async (...args: Parameters<typeof answered>) => {
            await cluster.put('/delete/busy', 'two');
            return answered(...args);
          },
        });
        await run(commands.deleteKey, key('/delete/busy'));
      });
      assert.equal(vscode.window.showWarningMessage, original);
      assert.equal(dialogs.length, 2);
      assert.match(dialogs[1]?.detail ?? '', /in the meantime/);
      assert.equal(valueText(await cluster.get('/delete/busy')), 'two');
    });

    it('warns about the state of Kubernetes, and not elsewhere', async function () {
      for (const [name, isKubernetes] of [
        ['/registry/secrets/default/a', true],
        ['/registry2/a', false],
      ] as const) {
        await cluster.put(name, '');
        const { dialogs } = await answering(this, [undefined], () => run(commands.deleteKey, key(name)));
        assert.equal(/API server/.test(dialogs[0]?.detail ?? ''), isKubernetes, name);
      }
    });

    it('is refused on a read-only connection before any question', async function () {
      await cluster.put('/delete/frozen', 'stays');
      await answering(this, [], () => run(commands.deleteKey, key('/delete/frozen', 'frozen')));
      assert.equal(valueText(await cluster.get('/delete/frozen')), 'stays');
    });
  });

  it('says how long controllers take after a corrupted object is restored or deleted', async function () {
    const name = '/registry/configmaps/shop/a';
    const object = JSON.stringify({ kind: 'ConfigMap', apiVersion: 'v1', metadata: { name: 'a', namespace: 'shop' } });
    const { revision } = await cluster.put(name, object);
    const messages: string[] = [];
    const endScript = scriptDialogs({ information: collectIn(messages) });
    try {
      await cluster.put(name, object.slice(0, 30));
      await answering(this, ['Restore Key'], () => run(commands.restoreRevision, { ...key(name), revision }));
      await cluster.put(name, object.slice(0, 30));
      await answering(this, ['Delete Key'], () => run(commands.deleteKey, key(name)));
      await cluster.put(name, object);
      await answering(this, ['Delete Key'], () => run(commands.deleteKey, key(name)));
    } finally {
      endScript();
    }
    const note = 'Controllers can take up to 30 seconds to see changes to configmaps again.';
    assert.match(messages[0] ?? '', /^Restored /);
    assert.ok(messages[0]?.endsWith(` ${note}`), messages[0]);
    assert.deepEqual(messages.slice(1), [`Deleted '${name}'. ${note}`, `Deleted '${name}'.`]);
  });

  it('says so as well after a corrupted object is replaced with a file', async function () {
    const name = '/registry/configmaps/shop/loaded';
    const object = JSON.stringify({
      kind: 'ConfigMap',
      apiVersion: 'v1',
      metadata: { name: 'loaded', namespace: 'shop' },
    });
    const folder = temporaryFolder();
    const file = join(folder, 'loaded.json');
    await writeFile(file, object);
    const messages: string[] = [];
    scriptDialogs({
      information: collectIn(messages),
      open: file,
    });
    await cluster.put(name, object.slice(0, 30));
    await answering(this, ['Replace', 'Save and Allow in This Window'], () => run(commands.loadValue, key(name)));
    await eventually('a message', () => messages.length > 0);
    assert.match(
      messages.join(),
      /^Replaced the value of .* Controllers can take up to 30 seconds to see changes to configmaps again\.$/,
    );
  });

  describe('undoing the last change', () => {
    const undo = async (context: Mocha.Context) => {
      const { dialogs } = await answering(context, ['Undo'], () => run(commands.undoLastChange, undefined));
      return dialogs[0]?.detail ?? '';
    };

    it('asks again before it brings back an object whose namespace is gone', async function () {
      const name = '/registry/configmaps/gone/a';
      await cluster.put('/registry/namespaces/kube-system', '{"apiVersion":"v1","kind":"Namespace","metadata":{}}');
      await cluster.put(name, '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","namespace":"gone"}}');
      await answering(this, ['Delete Key'], () => run(commands.deleteKey, key(name)));
      const undoWith = (answer: string) =>
        answering(this, ['Undo', answer], () => run(commands.undoLastChange, undefined));
      assert.match((await undoWith('Leave Unchanged')).dialogs[1]?.detail ?? '', /namespaces\/gone/);
      assert.equal(await cluster.get(name), undefined);
      await undoWith('Write Anyway');
      assert.ok(await cluster.get(name));
    });

    it('brings back a key, then the keys of a prefix, each once', async function () {
      await cluster.put('/undo/a', 'one');
      await cluster.put('/undo/b', 'two');
      await answering(this, ['Delete Key'], () => run(commands.deleteKey, key('/undo/a')));
      await answering(this, ['Delete 1 Key'], () => run(commands.deletePrefix, prefix('/undo/')));
      assert.match(await undo(this), /Deleted 1 key with the prefix '\/undo\/'/);
      assert.deepEqual([await count(), valueText(await cluster.get('/undo/b'))], [1, 'two']);
      await undo(this);
      assert.equal(valueText(await cluster.get('/undo/a')), 'one');
    });

    it('takes back what was saved, unless somebody has written since', async function () {
      for (const later of [undefined, 'theirs']) {
        await cluster.put('/undo/saved', 'before');
        const editor = await openEditor(uriOf('/undo/saved'));
        await typeText(editor, 'after');
        await editor.save();
        assert.equal(valueText(await cluster.get('/undo/saved')), 'after');
        if (later) {
          await cluster.put('/undo/saved', later);
        }
        await undo(this);
        assert.equal(valueText(await cluster.get('/undo/saved')), later ?? 'before');
        await closeEditors();
      }
    });

    it('leads to the history of an object that was written since', async function () {
      const name = '/registry/configmaps/shop/undone';
      const metadata = { name: 'undone', namespace: 'shop' };
      const object = JSON.stringify({ kind: 'ConfigMap', apiVersion: 'v1', metadata });
      await cluster.put(name, object);
      await answering(this, ['Delete Key'], () => run(commands.deleteKey, key(name)));
      await cluster.put(name, object.replace('}}', '},"data":{"a":"b"}}'));
      const shown: unknown[][] = [];
      scriptDialogs({
        warning: async (...given: unknown[]) => (given.includes('Undo') ? 'Undo' : void shown.push(given)),
      });
      await run(commands.undoLastChange, undefined);
      await answering(this, ['Delete Key'], () => run(commands.deleteKey, key(name)));
      const { revision } = await cluster.put(name, object);
      await cluster.etcd.etcdctl(['compact', String(revision)]);
      await run(commands.undoLastChange, undefined);
      assert.match(String(shown[0]), /^Nothing was undone.*left as it is\. You can restore.*,Show History$/);
      assert.match(String(shown[1]), /^Nothing was undone.*left as it is\. Earlier revisions were compacted/);
    });

    it('keeps the time of a write for what is left of it', async () => {
      const writes = new RecentWrites();
      const write = { connectionId: 'a', generation: 0, sentence: '', range: { key: bytes('a') }, revision: 2n };
      writes.add(write);
      const at = writes.of('a')[0]?.at ?? assert.fail();
      await eventually('a later time', () => Date.now() > at);
      writes.take(write);
      writes.addRest(write, { ...write, isRest: true }, 'last');
      assert.equal(writes.of('a')[0]?.at, at);
    });
  });

  describe('deleting a prefix', () => {
    const putMany = async (name: string, many: number) => {
      for (let index = 0; index < many; index++) {
        await cluster.put(`${name}${index}`, 'value');
      }
    };

    it('needs an answer', async () => {
      await putMany('/many/', 3);
      await run(commands.deletePrefix, prefix('/many/'));
      assert.equal(await count(), 3);
    });

    it('shows what goes, and deletes a few keys by a click', async function () {
      await putMany('/many/', 3);
      await cluster.put('/many', 'a key beside');
      const { dialogs } = await answering(this, ['Delete 3 Keys'], () => run(commands.deletePrefix, prefix('/many/')));
      assert.match(dialogs[0]?.message ?? '', /3 keys with the prefix '\/many\/'/);
      assert.match(dialogs[0]?.detail ?? '', /'\/many\/0', '\/many\/1', '\/many\/2'$/);
      assert.deepEqual([await count(), valueText(await cluster.get('/many'))], [1, 'a key beside']);
    });

    it('gives each deletion of a Kubernetes object a revision of its own, with one Undo for all', async function () {
      await putMany('/registry/configmaps/shop/', 9);
      const at = async () => (await cluster.store.range({ key: bytes('/') })).revision;
      const before = await at();
      const directory = prefix('/registry/configmaps/shop/');
      await answering(this, ['Delete 9 Keys'], () => run(commands.deletePrefix, directory));
      assert.deepEqual([await count(), await at()], [0, before + 9n]);
      const { dialogs } = await answering(this, ['Undo'], () => run(commands.undoLastChange, undefined));
      assert.match(dialogs[0]?.detail ?? '', /Deleted 9 keys with the prefix '\/registry\/configmaps\/shop\/'\./);
      assert.equal(await count(), 9);
    });

    for (const directory of ['/compacted/', '/registry/configmaps/shop/']) {
      it(`can be undone after a compaction: ${directory}`, async function () {
        for (const name of ['a', 'b']) {
          const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'shop' } };
          await cluster.put(directory + name, JSON.stringify(object));
        }
        const before = valueText(await cluster.get(`${directory}b`));
        await answering(this, ['Delete 2 Keys'], () => run(commands.deletePrefix, prefix(directory)));
        const { revision } = await cluster.put('/later', '');
        await cluster.etcd.etcdctl(['compact', String(revision)]);
        await answering(this, ['Undo'], () => run(commands.undoLastChange, undefined));
        assert.deepEqual([await count(), valueText(await cluster.get(`${directory}b`))], [3, before]);
      });
    }

    it('wants the prefix typed for more than ten keys', async function () {
      await putMany('/many/', 11);
      const wrong = await typing(this, '/many', ['Delete 11 Keys'], () => run(commands.deletePrefix, prefix('/many/')));
      assert.match(wrong.dialogs[0]?.detail ?? '', /'\/many\/10', …$/);
      assert.equal(await count(), 11);
      await typing(this, '/many/', ['Delete 11 Keys'], () => run(commands.deletePrefix, prefix('/many/')));
      assert.equal(await count(), 0);
    });

    it('wants the prefix typed for a single key of production', async function () {
      await putMany('/few/', 1);
      const target = prefix('/few/', 'production');
      const { asked } = await typing(this, '/few', ['Delete 1 Key'], () => run(commands.deletePrefix, target));
      assert.equal(asked?.placeHolder, '/few/');
      assert.equal(await count(), 1);
    });

    it('wants the connection named for the whole keyspace', async function () {
      await putMany('/few/', 1);
      await cluster.put('relative', '');
      await typing(this, 'Writable', ['Delete 2 Keys'], () => run(commands.deletePrefix, prefix('')));
      assert.equal(await count(), 0);
    });

    it('deletes nothing when a key was written since the question, and looks again when told to', async function () {
      await putMany('/busy/', 2);
      let isFirst = true;
      const { dialogs } = await answering(this, ['Delete 2 Keys', 'Review Again', 'Delete 3 Keys'], async () => {
        const answered = vscode.window.showWarningMessage;
        scriptDialogs({
          warning: async (...args: Parameters<typeof answered>) => {
            if (isFirst) {
              isFirst = false;
              await cluster.put('/busy/new', '');
            } else {
              assert.notEqual(await count(), 0);
            }
            return answered(...args);
          },
        });
        await run(commands.deletePrefix, prefix('/busy/'));
      });
      assert.match(dialogs[1]?.message ?? '', /Nothing was deleted/);
      assert.equal(await count(), 0);
    });
  });
});
