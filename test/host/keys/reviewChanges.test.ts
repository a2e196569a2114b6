import assert from 'node:assert/strict';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { runCommandLine } from '#test/support/commandLine';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { openReview, showComparison } from '../reviewPages';
import { scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { closeEditors, startTestCluster, type TestCluster, valueText } from '../testCluster';

const connectionId = 'writable';
const bytes = bytesFromText;

describe('the page Review Changes', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  before(async function () {
    skipIfPackaged(this);
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());
  afterEach(closeEditors);

  const putAll = async (values: Record<string, string>) => {
    for (const [key, value] of Object.entries(values)) {
      await cluster.put(key, value);
    }
  };
  const read = async (key: string) => valueText(await cluster.get(key));
  const copy = (from: string, to: string) =>
    openReview(commands.copyToConnection, {
      rows: [{ connectionId, prefix: bytes(from) }],
      to: connectionId,
      mapping: { from: bytes(from), to: bytes(to) },
    });

  it('lists a key with a secret as unticked, and copies one field of it without the password', async () => {
    await putAll({
      '/a/from/db': '{"password":"staging-word","retry":{"max":5},"pool":1.0}',
      '/a/from/new': 'x',
      '/a/to/db': '{ "password": "production-word", "retry": { "max": 3 }, "pool": 2.0 }',
    });
    const page = await copy('/a/from/', '/a/to/');
    const secret = 'overwrite /a/to/db ⚠ Overwrites a secret';
    await page.waitForTexts([
      `[ ] ${secret}`,
      '[ ] password changed',
      '[ ] retry.max 3 → 5',
      '[ ] pool 2 → 1',
      '[x] create /a/to/new',
    ]);
    page.tickAll();
    await page.tick('/a/to/db', true, 'retry.max');
    await page.open('/a/to/db');
    await eventually('the diff', () => assert.equal(vscode.window.visibleTextEditors.length, 2));
    assert.doesNotMatch(
      JSON.stringify([page.view, page.rows, vscode.window.visibleTextEditors.map(each => each.document.getText())]),
      /-word/,
    );
    assert.match(await page.apply(), /^Copied 2 of 2 keys/);
    assert.equal(await read('/a/to/db'), '{ "password": "production-word", "retry": { "max": 5 }, "pool": 2.0 }');
    scriptDialogs({ warning: async () => 'Undo' });
    assert.equal((await page.press('Undo')).message?.text, 'Undid the change to 2 keys.');
    assert.deepEqual([await read('/a/to/new'), (await read('/a/to/db'))?.includes('"max": 3')], [undefined, true]);
  });

  it('shows the rows of Undo on request, and undoes the change from there', async () => {
    await putAll({ '/u/from/a': '{"max":5}', '/u/from/b': 'x', '/u/to/a': '{"max":3}' });
    assert.match(await (await copy('/u/from/', '/u/to/')).apply(), /^Copied 2 of 2 keys/);
    await closeEditors();
    scriptDialogs({ warning: async () => 'Review Changes…' });
    const page = await openReview(commands.undoLastChange);
    await page.waitForTexts(['[x] overwrite /u/to/a', '[x] delete /u/to/b']);
    assert.equal(await read('/u/to/b'), 'x');
    assert.equal(await page.apply(), 'Undid the change to 2 keys.');
    assert.deepEqual([await read('/u/to/a'), await read('/u/to/b')], ['{"max":3}', undefined]);
  });

  it('warns again before it overwrites a secret that was just ticked', async () => {
    await putAll({ '/b/from/password': 'one', '/b/to/password': 'two' });
    const page = await copy('/b/from/', '/b/to/');
    await page.tick('/b/to/password', true);
    const view = await page.press('apply');
    assert.match(view.hazards.join(), /SECRETS ARE OVERWRITTEN in: '\/b\/to\/password'/);
    assert.match(await page.apply(), /^Copied 1 of 1 key/);
  });

  it('says in its row that a key has changed, writes nothing then, and never overwrites it', async () => {
    await putAll({ '/c/from/1': 'new', '/c/from/2': 'new', '/c/to/1': 'old', '/c/to/2': 'old' });
    const page = await copy('/c/from/', '/c/to/');
    await cluster.put('/c/to/1', 'hotfix');
    await page.waitForTexts([
      '[ ] overwrite /c/to/1 ⚠ Changed by another client since it was read',
      '[x] overwrite /c/to/2',
    ]);
    await page.tick('/c/to/1', true);
    assert.match(await page.apply(), /^Copied 1 of 1 key/);
    assert.deepEqual([await read('/c/to/1'), await read('/c/to/2')], ['hotfix', 'new']);
  });

  it('checks the keys that are not on the screen before it writes any', async () => {
    const writes = Array.from({ length: 400 }, (_, index) => ({
      key: bytes(`/d/${1000 + index}`),
      value: bytes('x'),
      expectedModRevision: 0n,
    }));
    for (let from = 0; from < writes.length; from += 100) {
      await cluster.store.writeTogether(writes.slice(from, from + 100));
    }
    const page = await openReview(commands.renameKey, { connectionId, prefix: bytes('/d/') }, bytes('/moved/'));
    await cluster.put('/d/1399', 'theirs');
    assert.match(await page.apply(), /^Nothing was written\. Another client has changed '\/moved\/1399'/);
    assert.equal(await read('/moved/1000'), undefined);
    page.filter('1399');
    await page.waitForTexts(['[ ] move /moved/1399 ⚠ Changed by another client since it was read']);
    assert.equal(page.view.count, '399 of 400 keys ticked, of which the filter hides 399');
    scriptDialogs({ input: async ({ placeHolder }: vscode.InputBoxOptions) => placeHolder });
    assert.match(await page.apply(), /^Moved 399 keys/);
    assert.equal(await read('/d/1399'), 'theirs');
  });

  it('saves the ticked rows as a plan that the command line applies', async () => {
    await putAll({ '/e/from/1': 'a: 1\nb: 1 # kept\n', '/e/from/2': 'new', '/e/to/1': 'a: 2\nb: 2 # own\n' });
    const path = join(temporaryFolder(), 'plan.jsonl');
    const page = await copy('/e/from/', '/e/to/');
    await page.tick('/e/to/2', false);
    await page.tick('/e/to/1', false, 'a 2');
    await eventually('the ticks', () => page.texts[0] === '[-] overwrite /e/to/1');
    scriptDialogs({ save: path });
    assert.match((await page.press('Save Plan…')).message?.text ?? '', /^Saved the plan as .* Nothing was changed/);
    assert.equal(await read('/e/to/1'), 'a: 2\nb: 2 # own\n');
    const { code, stderr } = await runCommandLine([
      'apply',
      path,
      '--yes',
      `--endpoints=${cluster.etcd.endpoints.join()}`,
    ]);
    assert.equal(code, 0, stderr);
    assert.deepEqual([await read('/e/to/1'), await read('/e/to/2')], ['a: 2\nb: 1 # own\n', undefined]);
  });

  it('restores one field of a Kubernetes object from a comparison', async () => {
    const key = '/registry/lab.example.com/widgets/shop/w';
    const metadata = { name: 'w', namespace: 'shop', uid: 'u1' };
    const widget = (spec: object) =>
      JSON.stringify({ apiVersion: 'lab.example.com/v1', kind: 'Widget', metadata, spec });
    await cluster.put(key, widget({ size: 1, color: 'red' }));
    const { modRevision } = (await cluster.get(key)) ?? assert.fail();
    await cluster.put(key, widget({ size: 2, color: 'blue' }));
    const typed = [String(modRevision), '/registry/lab.example.com/'];
    scriptDialogs({
      pick: async (items: readonly vscode.QuickPickItem[]) =>
        items.find(({ description }) => description === 'its own history'),
      input: async () => typed.shift(),
    });
    const page = await showComparison({ connectionId, prefix: bytes('/registry/lab.example.com/') });
    await page.tick(key, true, 'spec.size 2 → 1');
    assert.match(await page.apply(), /^(Wrote|Restored) 1 of 1 key/);
    assert.deepEqual(JSON.parse((await read(key)) ?? '').spec, { size: 1, color: 'blue' });
  });

  it('is offered by the short dialog of a prefix, whose keys can then be unticked', async () => {
    await putAll(Object.fromEntries(Array.from({ length: 8 }, (_, index) => [`/f/${index}`, 'x'])));
    let lines: readonly string[] = [];
    scriptDialogs({
      warning: async (_message: string, { detail = '' }: vscode.MessageOptions) => {
        lines = detail.split('\n');
        return 'Review Changes…';
      },
    });
    const page = await openReview(commands.deletePrefix, { connectionId, prefix: bytes('/f/') });
    assert.ok(lines.length <= 6 && lines.includes("Keys to delete: '/f/0', '/f/1', '/f/2', …"), lines.join('\n'));
    await page.tick('/f/3', false);
    assert.match(await page.apply(), /^Deleted 7 of 7 keys/);
    assert.equal(await cluster.etcd.etcdctl(['get', '/f/', '--prefix', '--keys-only']), '/f/3\n\n');
  });
});
