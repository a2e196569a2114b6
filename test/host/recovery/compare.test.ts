import assert from 'node:assert/strict';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { assertSome, eventually } from '#test/support/eventually';
import { skip } from '#test/support/skip';
import { readerSource } from '#test/support/sources';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { snapshotEntry } from '#vscode/backups/snapshotEntry';
import { askComparison } from '#vscode/recovery/compare/askComparison';
import type { Connection, Connections } from '#vscode/shared/connections/connection';
import { Selection } from '#vscode/shared/selection';
import { chooseAction, showComparison } from '../reviewPages';
import { answering, scriptDialogs } from '../scriptedDialogs';
import { closeEditors, startTestCluster, type TestCluster, valueText } from '../testCluster';

const bytes = bytesFromText;

describe('comparing and restoring', function () {
  this.timeout(60_000);
  let directory: string;
  let path: string;
  let cluster: TestCluster;
  let revision: bigint;
  let lease: bigint;

  before(async () => {
    directory = temporaryFolder();
    cluster = await startTestCluster();
    const { store, etcd } = cluster;
    for (const name of ['kept', 'changed', 'deleted', 'raced', 'leased']) {
      await store.put(bytes(`/compare/${name}`), bytes(`old ${name}`));
    }
    path = join(directory, 'before.db');
    await etcd.etcdctl(['snapshot', 'save', path]);
    ({ revision } = await store.range({ key: bytes('/compare/kept') }));
    lease = BigInt(`0x${/lease ([0-9a-f]+) granted/.exec(await etcd.etcdctl(['lease', 'grant', '3600']))?.[1]}`);
    assert.equal(await vscode.commands.executeCommand(commands.openSnapshot, vscode.Uri.file(path)), true);
  });
  /** What differs from the snapshot: the tests restore some of it. */
  beforeEach(async () => {
    const { store } = cluster;
    await store.put(bytes('/compare/changed'), bytes('new'));
    await store.put(bytes('/compare/raced'), bytes('new'));
    await store.put(bytes('/compare/leased'), bytes('new'), { lease });
    await store.delete(bytes('/compare/deleted'));
    await store.put(bytes('/compare/created'), bytes('new'));
  });
  after(async () => {
    await vscode.commands.executeCommand(commands.closeSnapshot, { connectionId: snapshotId() });
    await cluster?.stop();
  });
  afterEach(closeEditors);

  const snapshotId = () => snapshotEntry(path, []).id;
  const get = async (name: string) => cluster.store.get(bytes(`/compare/${name}`));

  const restore = (name: string, connectionId = 'writable') =>
    vscode.commands.executeCommand(commands.restoreRevision, {
      connectionId,
      key: bytes(`/compare/${name}`),
      revision,
    });

  /** Compares the snapshot with a connection; the questions of the command are answered in the person's stead. */
  const compare = async (context: Mocha.Context, connectionName: string) => {
    if (process.env.ETCDSCOPE_HOST_EXTENSION === 'packaged') {
      skip(context, 'questions can only be answered for an extension under development');
    }
    const offered: string[][] = [];
    const endScript = scriptDialogs({
      pick: async (items: readonly vscode.QuickPickItem[]) => {
        offered.push(items.map(({ label }) => label));
        return items.find(({ label }) => label === connectionName);
      },
      // First on the own side, then on the other one.
      input: '/compare/',
    });
    try {
      const target = { connectionId: snapshotId() };
      return Object.assign(await showComparison(target), { offered });
    } finally {
      endScript();
    }
  };

  const undo = (context: Mocha.Context) =>
    answering(context, ['Undo'], async () => vscode.commands.executeCommand(commands.undoLastChange));
  const tabs = () => vscode.window.tabGroups.all.flatMap(group => group.tabs);

  it('offers every other side, and the past of each', async function () {
    const [offered = []] = (await compare(this, 'Writable')).offered;
    assert.deepEqual(
      offered.filter(label => label.endsWith('Revision…')).length,
      offered.filter(label => !label.endsWith('…')).length,
    );
    assert.equal(offered.at(-1), 'Open Snapshot File…');
    assert.ok(offered.includes('Frozen') && offered.includes('before.db at a Revision…'));
  });

  it('opens both values beside each other, an empty one for a key that is not there', async function () {
    const page = await compare(this, 'Writable');
    await page.open('/compare/changed');
    await eventually('both sides of the diff', () => assert.equal(vscode.window.visibleTextEditors.length, 2));
    const texts = vscode.window.visibleTextEditors.map(({ document }) => document.getText()).sort();
    assert.deepEqual(texts, ['new', 'old changed']);
    await page.open('/compare/deleted');
    await eventually('the empty side of the diff', () =>
      assertSome(vscode.window.visibleTextEditors, ({ document }) => document.uri.scheme === 'etcd-missing'),
    );
    assert.match(tabs().at(-1)?.label ?? '', /^deleted: Writable \(does not exist\) ↔ before\.db @ \d+$/);
  });

  it('compares the revision that the tree shows, the older one on the left', async function () {
    if (process.env.ETCDSCOPE_HOST_EXTENSION === 'packaged') {
      skip(this, 'questions can only be answered for an extension under development');
    }
    const result = { keyValues: [], count: 0, more: false, revision: 1463n };
    const reader = { range: async () => result, ranges: async () => [] };
    const browsing: Connection = {
      configuration: { id: 'writable', name: 'Writable', endpoints: [] },
      state: { kind: 'connected' },
      source: readerSource(reader),
      browsedRevision: 1462n,
    };
    const connections = {
      all: [browsing],
      find: () => browsing,
      connect: async () => undefined,
      reader: async () => reader,
    } as unknown as Connections;
    const sides = async (revision: string) => {
      const answers = [revision, ''];
      scriptDialogs({
        pick: async ([item]: readonly vscode.QuickPickItem[]) => item,
        input: async () => answers.shift(),
      });
      const request = await askComparison({ connections, selection: new Selection() }, { connectionId: 'writable' });
      return [request?.left.revision, request?.right.revision];
    };
    assert.deepEqual(await sides('1463'), [1462n, 1463n]);
    assert.deepEqual(await sides('1400'), [1400n, 1462n]);
  });

  it('restores all that differ after one question, leaves new keys alone, and can be undone', async function () {
    const values = async () =>
      Promise.all(['changed', 'deleted', 'raced', 'leased', 'created'].map(async name => valueText(await get(name))));
    const before = await values();
    const page = await compare(this, 'Writable');
    page.tickAll();
    await eventually('the warning', () =>
      assert.match(page.lines, /former values: 2 keys\.\nNOT WRITTEN, .*'\/compare\/leased'/),
    );
    const { notes } = await page.press('Include Leased Keys…');
    assert.match(notes.join(), /Created again: 1 key.*former values: 3 keys/);
    await page.apply();
    assert.deepEqual(await values(), ['old changed', 'old deleted', 'old raced', 'old leased', 'new']);
    await undo(this);
    assert.deepEqual(await values(), before);
  });

  it('restores a revision of the history', async function () {
    const target = { connectionId: 'writable', key: bytes('/compare/changed'), revision };
    await answering(this, ['Restore Key'], async () => {
      assert.equal(await vscode.commands.executeCommand(commands.restoreRevision, target), true);
    });
    assert.equal(valueText(await get('changed')), 'old changed');
    await undo(this);
    assert.equal(valueText(await get('changed')), 'new');
  });

  it('restores a changed and a deleted key, and says that a key loses its lease', async function () {
    const page = await compare(this, 'Writable');
    const answers = ['Restore Key', 'Restore Key', 'Include Leased Keys…', 'Restore Key'];
    const { dialogs } = await answering(this, answers, async () => {
      for (const name of ['changed', 'deleted', 'leased']) {
        page.filter(`/compare/${name}`);
        await chooseAction(page, 'Restore This Key…');
      }
    });
    assert.deepEqual(
      [valueText(await get('changed')), valueText(await get('deleted'))],
      ['old changed', 'old deleted'],
    );
    const leased = await get('leased');
    assert.equal(valueText(leased), 'old leased');
    assert.equal(leased?.lease, 0n);
    assert.match(
      dialogs[0]?.detail ?? '',
      /^This discards .*\n.*\nConnection: Writable .*\nFrom: before\.db @ \d+\nThe current value, last/,
    );
    assert.match(dialogs[0]?.detail ?? '', /new → "old changed"/);
    assert.match(dialogs[0]?.message ?? '', /and overwrite its current value\?$/);
    assert.match(dialogs[1]?.detail ?? '', /does not exist and will be created\.\nThe value will be: .?old deleted/);
    assert.match(dialogs[2]?.message ?? '', /^NOT WRITTEN, because they now have a different lease/);
    assert.match(dialogs[3]?.detail ?? '', /OVERWRITTEN, although[\s\S]*loses its current lease/);
    await eventually('the diff to close', () =>
      tabs().every(({ input }) => !(input instanceof vscode.TabInputTextDiff)),
    );
  });

  it('asks again where somebody else writes meanwhile, and writes nothing unseen', async () => {
    let asked = 0;
    const details: string[] = [];
    scriptDialogs({
      warning: async (_: string, { detail = '' }: vscode.MessageOptions) => {
        details.push(detail);
        assert.match(tabs().at(-1)?.label ?? '', /^raced: Writable @ \d+ ↔ Writable @ \d+$/);
        if (++asked === 1) {
          await cluster.store.put(bytes('/compare/raced'), bytes('newer'));
          return 'Restore Key';
        }
        return undefined;
      },
    });
    assert.equal(await restore('raced'), false);
    assert.equal(asked, 2);
    assert.match(details[1] ?? '', /changed at revision \d+ in the meantime\. Nothing has been written yet/);
    assert.equal(valueText(await get('raced')), 'newer');
  });

  it('wants the name typed for production', async function () {
    scriptDialogs({ input: 'Productio' });
    await answering(this, ['Restore Key'], async () => {
      const isRestored = await restore('raced', 'production');
      assert.equal(isRestored, false);
    });
    assert.equal(valueText(await get('raced')), 'new');
  });

  it('refuses to write on a read-only connection before it asks', async function () {
    const page = await compare(this, 'Frozen');
    page.filter('raced');
    assert.equal(page.view.apply, undefined);
    assert.deepEqual(await chooseAction(page, ''), ['Open Key', 'Copy Key', 'Export List…']);
    const { dialogs } = await answering(this, [], async () => restore('raced', 'frozen'));
    assert.deepEqual(dialogs, []);
    assert.equal(valueText(await get('raced')), 'new');
  });
});
