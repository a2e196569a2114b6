import assert from 'node:assert/strict';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { commands } from '#manifest/commands';
import { extensionId } from '#manifest/ids';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { chooseAction, openReview, showComparison } from '../reviewPages';
import { answering, collectIn, scriptDialogs } from '../scriptedDialogs';
import { closeEditors, startTestCluster, type TestCluster, valueText } from '../testCluster';
import { connectSoon, setConnections, untilConnected } from '../testConnections';

/** What `viewItem` can be in the views that permit several rows. Those of connections: see the test about them. */
const viewItems: Readonly<Record<string, readonly string[]>> = {
  'etcdscope.keyspace': ['key live writable', 'prefix live writable', 'key former', 'prefix former'],
  'etcdscope.search': ['found key', 'found line'],
};

/** The tests that show that a command of a context menu uses all selected rows, by the name of the command. */
const proofs: Readonly<Record<string, string>> = {
  compareSelected: 'are compared if they are two keys',
  copyKey: 'are copied to the clipboard line by line',
  copyName: 'are copied to the clipboard line by line',
  copyToConnection: 'are copied to another cluster, without keys that only begin like them',
  deleteKeys: 'are deleted together after one question, and brought back together',
  exportKeys: 'are exported together',
  exportManifests: 'are exported for kubectl apply together',
  restoreFrom: 'are restored together from an earlier revision, and nothing else',
  watch: 'are watched together',
};

/** Returns true if a menu shows an entry for rows of a kind while several are selected. */
function isShown(when: string, view: string, viewItem: string): boolean {
  return when.split(' && ').every(condition => {
    const [, negation, pattern] = /^(!?)\(?viewItem =~ \/(.*)\/\)?$/.exec(condition) ?? [];
    if (pattern !== undefined) {
      return new RegExp(pattern).test(viewItem) !== (negation === '!');
    }
    return condition.startsWith('view == ') ? condition === `view == ${view}` : condition !== '!listMultiSelection';
  });
}

describe('several selected rows', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  let otherEtcd: RunningEtcd;
  let other: EtcdStore;
  const messages: string[] = [];

  const key = (name: string, connectionId = 'writable') => ({ connectionId, key: bytesFromText(name) });
  const directory = (name: string) => ({ connectionId: 'writable', prefix: bytesFromText(name) });
  /** Calls a command as a view does: with the row that was clicked, and all selected rows. */
  const run = async (command: string, ...rows: readonly object[]) =>
    vscode.commands.executeCommand(command, rows[0], rows);
  const choosing = (label: RegExp) =>
    scriptDialogs({
      pick: async (items: readonly vscode.QuickPickItem[]) => items.find(item => label.test(item.label)),
    });

  before(async () => {
    cluster = await startTestCluster();
    otherEtcd = await startEtcd();
    other = await openEtcd({ endpoints: otherEtcd.endpoints });
    await setConnections([
      { id: 'writable', name: 'Writable', endpoints: cluster.etcd.endpoints },
      { id: 'other', name: 'Other', endpoints: otherEtcd.endpoints },
      { id: 'frozen', name: 'Frozen', endpoints: cluster.frozenEndpoints, readOnly: true },
    ]);
    for (const id of ['writable', 'other', 'frozen']) {
      await untilConnected(id);
    }
  });
  after(async () => {
    other?.close();
    await cluster?.stop();
    await otherEtcd?.stop();
  });
  beforeEach(async () => {
    messages.length = 0;
    scriptDialogs({ information: collectIn(messages) });
    await cluster.store.deletePrefix(bytesFromText(''));
    await other.deletePrefix(bytesFromText(''));
    for (const name of ['/a', '/a2', '/b/1', '/b/2', '/c']) {
      await cluster.put(name, `value of ${name}`);
    }
  });
  afterEach(async () => {
    await closeEditors();
  });

  const names = async (store = cluster.store) => {
    const { keyValues } = await store.range({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) });
    return keyValues.map(({ key: name }) => Buffer.from(name).toString());
  };

  const compareWithOther = async () => {
    choosing(/^Other$/);
    scriptDialogs({ input: '' });
    return showComparison({ connectionId: 'writable' });
  };

  it('are deleted together after one question, and brought back together', async function () {
    const rows = [key('/a'), directory('/b/'), key('/b/1')];
    const page = await openReview(commands.deleteKeys, rows[0], rows);
    assert.equal(page.view.headline, 'Delete 3 keys?');
    await page.waitForTexts(['[x] delete /a', '[x] delete /b/1', '[x] delete /b/2']);
    assert.equal(await page.apply(), "Deleted 3 of 3 keys, such as '/a'.");
    assert.deepEqual(await names(), ['/a2', '/c']);
    await answering(this, ['Undo'], async () => vscode.commands.executeCommand(commands.undoLastChange));
    assert.deepEqual(await names(), ['/a', '/a2', '/b/1', '/b/2', '/c']);
  });

  it('do not include a key that was created again under the name of a row', async function () {
    const select = async (name: string) => ({
      ...key(name),
      createRevision: (await cluster.get(name))?.createRevision,
    });
    const replaced = await select('/a');
    await cluster.store.delete(replaced.key);
    await cluster.put('/a', 'value of /a');
    const { dialogs } = await answering(this, [], () => run(commands.deleteKeys, replaced));
    assert.deepEqual(dialogs, []);
    const rows = [replaced, await select('/a2'), await select('/c')];
    await answering(this, ['Delete 2 Keys'], () => run(commands.deleteKeys, ...rows));
    assert.deepEqual(await names(), ['/a', '/b/1', '/b/2']);
  });

  it('leaves a key that was written after the question', async () => {
    scriptDialogs({
      warning: async () => {
        await cluster.put('/a', 'newer');
        return 'Delete 2 Keys';
      },
    });
    await run(commands.deleteKeys, key('/a'), key('/c'));
    assert.equal(valueText(await cluster.get('/a')), 'newer');
    assert.equal(await cluster.get('/c'), undefined);
  });

  it('are refused on a read-only connection, and from two connections', async () => {
    const errors: string[] = [];
    const endScript = scriptDialogs({ error: collectIn(errors) });
    try {
      await run(commands.deleteKeys, key('/a', 'frozen'), key('/c', 'frozen'));
      await eventually('an error', () => errors.length > 0);
      assert.match(errors[0] ?? '', /read-only/);
      await run(commands.deleteKeys, key('/a'), key('/a', 'other'));
      assert.deepEqual(messages, ['Select keys of one connection only.']);
    } finally {
      endScript();
    }
    assert.equal((await names()).length, 5);
  });

  it('are copied to another cluster, without keys that only begin like them', async function () {
    await other.put(bytesFromText('/b/1'), bytesFromText('other'));
    choosing(/^Other$/);
    scriptDialogs({ input: async ({ value }: vscode.InputBoxOptions) => value });
    const copy = () => run(commands.copyToConnection, key('/a'), directory('/b/'));
    const { dialogs } = await answering(this, ['Copy'], copy);
    assert.equal(dialogs[0]?.message, 'Copy 3 keys to Other?');
    assert.match(dialogs[0]?.detail ?? '', /^From: Writable$/m);
    assert.deepEqual(await names(other), ['/a', '/b/1', '/b/2']);
    assert.equal(valueText(await other.get(bytesFromText('/b/1'))), 'value of /b/1');
    await copy();
    assert.equal(messages.at(-1), 'There is nothing to copy: all 3 keys are already the same.');
  });

  it('are exported together', async () => {
    const folder = temporaryFolder();
    const file = join(folder, 'keys.jsonl');
    choosing(/^JSON Lines$/);
    scriptDialogs({ save: file });
    await run(commands.exportKeys, key('/a'), key('/c'), directory('/b/'));
    const lines = (await readFile(file, 'utf8')).trim().split('\n');
    assert.deepEqual(
      lines.map(line => JSON.parse(line).key),
      ['/a', '/b/1', '/b/2', '/c'],
    );
  });

  it('are compared if they are two keys', async () => {
    await run(commands.compareSelected, key('/a'), key('/c'));
    const { input, label } = vscode.window.tabGroups.activeTabGroup.activeTab ?? {};
    assert.ok(input instanceof vscode.TabInputTextDiff);
    assert.equal(label, 'a ↔ c');
    await run(commands.compareSelected, key('/a'), key('/b/1'), key('/c'));
    assert.deepEqual(messages, ['Select two keys or two directories to compare them.']);
  });

  it('are restored together from an earlier revision, and nothing else', async function () {
    const { revision } = await cluster.put('/c', 'value of /c');
    await cluster.store.deletePrefix(bytesFromText('/'));
    scriptDialogs({ input: async () => String(revision) });
    await vscode.commands.executeCommand(commands.browseAtRevision, { connectionId: 'writable' });
    try {
      await run(commands.deleteKeys, directory('/b/'));
      await run(commands.deleteKeys, key('/a'), directory('/b/'));
      const refusal = 'These are keys at an earlier revision, which cannot be changed.';
      assert.deepEqual(messages.slice(-2), [refusal, refusal]);
      const restore = () => run(commands.restoreFrom, key('/a'), directory('/b/'));
      const { dialogs } = await answering(this, ['Restore 3 Keys'], restore);
      assert.equal(dialogs[0]?.message, 'Restore 3 keys?');
      assert.deepEqual(await names(), ['/a', '/b/1', '/b/2']);
    } finally {
      await vscode.commands.executeCommand(commands.browseNow, { connectionId: 'writable' });
    }
  });

  it('are copied to the clipboard line by line', async () => {
    await run(commands.copyKey, key('/a'), directory('/b/'));
    assert.equal(await vscode.env.clipboard.readText(), '/a\n/b/');
    const row = (name: string) => ({ ...key(`/${name}`), kind: 'key', name });
    await run(commands.copyName, row('a'), row('c'));
    assert.equal(await vscode.env.clipboard.readText(), 'a\nc');
  });

  it('are watched together', async () => {
    choosing(/^From Now/);
    await run(commands.watch, key('/a'), directory('/b/'));
    const titles = () => vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs.map(({ label }) => label));
    await eventually('two tabs', () => assert.equal(titles().length, 2));
    assert.deepEqual(titles(), ['Watch: a', 'Watch: b']);
  });

  it('are exported for kubectl apply together', async () => {
    const folder = temporaryFolder();
    const file = join(folder, 'objects.yaml');
    scriptDialogs({ save: file });
    const objects = ['one', 'two', 'three'].map(name => `/registry/configmaps/default/${name}`);
    for (const name of objects) {
      const metadata = { name: name.split('/').at(-1), namespace: 'default' };
      await cluster.put(name, JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata }));
    }
    const [one = '', two = ''] = objects;
    await run(commands.exportManifests, key(one), key(two));
    const exported = async () =>
      [...(await readFile(file, 'utf8')).matchAll(/^ +name: (\w+)$/gm)].map(([, name]) => name);
    assert.deepEqual(await exported(), ['one', 'two']);
    const page = await compareWithOther();
    await rm(file);
    page.filter('two');
    await chooseAction(page, 'Export as YAML for kubectl apply…');
    await eventually('the export', async () => assert.deepEqual(await exported().catch(() => []), ['two']));
  });

  it('of a comparison are copied to the other side', async () => {
    const page = await compareWithOther();
    page.filter('/b/');
    page.tickAll();
    await page.apply();
    assert.deepEqual(await names(other), ['/b/1', '/b/2']);
    await other.put(bytesFromText('/c'), bytesFromText('1'));
    await other.put(bytesFromText('/d'), bytesFromText('1'));
    await page.press('Swap Sides');
    page.filter('only in Other');
    page.tickAll();
    await page.apply();
    assert.deepEqual([valueText(await cluster.get('/c')), valueText(await cluster.get('/d'))], ['value of /c', '1']);
  });

  it('of a long comparison are chosen by their directory, and All deletes none among others', async () => {
    await Promise.all(
      Array.from({ length: 40 }, (_, index) => other.put(bytesFromText(`/many/${index}`), bytesFromText('1'))),
    );
    const page = await compareWithOther();
    page.tickAll();
    await eventually('the ticks', () => assert.match(page.view.apply?.label ?? '', /^Copy [1-9] Keys to Other$/));
    page.tickAll(false);
    await page.press('/many/ (40)');
    page.tickAll();
    await eventually('the ticks', () => assert.equal(page.view.apply?.label, 'Delete 40 Keys'));
    assert.match((await page.press('Swap Sides')).notes.join(), /Other @ .* ↔ Writable/);
  });

  it('of a comparison are restored together', async () => {
    const { revision } = await cluster.put('/c', 'value of /c');
    await cluster.store.deletePrefix(bytesFromText('/'));
    const typed = [String(revision), '/'];
    choosing(/^Writable at a Revision/);
    scriptDialogs({ input: async () => typed.shift() ?? '/' });
    const page = await showComparison({ connectionId: 'writable' });
    page.filter('/b/');
    page.tickAll();
    await page.apply();
    assert.deepEqual(await names(), ['/b/1', '/b/2']);
  });

  it('that are connections get a command one after the other', async () => {
    const rows = ['other', 'frozen'].map(connectionId => ({ kind: 'connection', connectionId }));
    const isConnected = async (id: string) => (await connectSoon(id)) === true;
    await run(commands.disconnect, ...rows);
    scriptDialogs({ input: '1' });
    await run(commands.connect, ...rows);
    assert.ok((await isConnected('other')) && (await isConnected('frozen')));
  });

  it('are used by each command that their context menu has', function () {
    const { packageJSON } = vscode.extensions.getExtension(extensionId) ?? {};
    const { menus, submenus } = packageJSON.contributes;
    const entries: readonly { command?: string; when: string; group: string }[] = [
      'view/item/context',
      ...submenus.map(({ id }: { id: string }) => id),
    ].flatMap(id => menus[id]);
    const offered = entries
      // A button in a row is about that row.
      .filter(({ command, group }) => command !== undefined && !group.startsWith('inline'))
      .filter(({ when }) =>
        Object.entries(viewItems).some(([view, items]) => items.some(viewItem => isShown(when, view, viewItem))),
      )
      .map(({ command = '' }) => command.replace('etcdscope.', ''));
    assert.deepEqual([...new Set(offered)].sort(), Object.keys(proofs).sort());
    const titles = this.test?.parent?.tests.map(({ title }) => title) ?? [];
    assert.deepEqual(
      Object.values(proofs).filter(title => !titles.includes(title)),
      [],
    );
  });
});
