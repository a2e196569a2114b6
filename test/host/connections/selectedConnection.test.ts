import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import { views } from '#manifest/ids';
import { eventually } from '#test/support/eventually';
import { scriptDialogs } from '../scriptedDialogs';
import { treeView, waitForStatus } from '../shownParts';
import { closeEditors, openEditor, startTestCluster, type TestCluster, uriOf } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';
import { acceptUntilEnd, closeUntilEnd, quickPickOf } from './quickInput';

describe('a command of the palette', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  before(async () => {
    cluster = await startTestCluster();
    await cluster.put('/a/b', 'value');
  });
  after(() => cluster?.stop());
  afterEach(closeEditors);

  const select = (connectionId: string) => vscode.commands.executeCommand(commands.revealInTree, { connectionId });

  /** Runs a task during which VS Code first calls `beforeScrolling` for each row that it is only to scroll to. */
  async function whileScrolling(beforeScrolling: () => Promise<unknown>, task: () => Thenable<unknown>): Promise<void> {
    const view = treeView(views.keyspace);
    const { reveal } = view;
    view.reveal = async (row, options) => {
      if (options?.select === false && !options.expand) {
        await beforeScrolling();
      }
      return reveal(row, options);
    };
    try {
      await task();
    } finally {
      view.reveal = reveal;
    }
  }

  async function assertWatchesOn(name: string): Promise<void> {
    await acceptUntilEnd(vscode.commands.executeCommand(commands.watch));
    const label = () => vscode.window.tabGroups.activeTabGroup.activeTab?.label ?? '';
    await eventually('the tab of the watch', () => label().startsWith('Watch: '));
    assert.equal(label(), `Watch: ${name}`);
  }

  it('watches on the connection that is selected', async () => {
    await select('frozen');
    await assertWatchesOn('Frozen');
  });

  it('watches on a revealed connection whose rows VS Code has failed to scroll to', async () => {
    await select('writable');
    await whileScrolling(
      () => Promise.reject(new Error('Tree element not found')),
      () => select('frozen'),
    );
    await assertWatchesOn('Frozen');
  });

  it('watches on the connection that the user has selected during a slow reveal', async () => {
    await select('frozen');
    const view = treeView(views.keyspace);
    const [frozenRow] = view.selection;
    await select('production');
    await whileScrolling(
      async () => view.reveal(frozenRow, { select: true }),
      () => select('writable'),
    );
    await assertWatchesOn('Frozen');
  });

  it('watches on the connection that the user has selected before an earlier command has ended', async () => {
    await select('frozen');
    const options = { preserveFocus: true, isLate: true };
    await vscode.commands.executeCommand(commands.revealInTree, { connectionId: 'writable' }, options);
    await assertWatchesOn('Frozen');
  });

  it('selects the row of the sample that it has opened, which can be far below the other connections', async () => {
    await select('writable');
    await vscode.commands.executeCommand(commands.openSample);
    const [row] = treeView(views.keyspace).selection as readonly { connectionId: string }[];
    assert.match(row?.connectionId ?? '', /^snapshot-/);
    await vscode.commands.executeCommand(commands.closeSnapshot, { connectionId: row?.connectionId });
  });

  it('asks if the selected connection is closed, although only one is open', async () => {
    let offered: readonly string[] = [];
    try {
      await vscode.commands.executeCommand(commands.disconnect, { connectionId: 'production' });
      await vscode.commands.executeCommand(commands.disconnect, { connectionId: 'frozen' });
      await select('frozen');
      scriptDialogs({
        pick: async (items: readonly vscode.QuickPickItem[]) => {
          offered = items.map(({ label }) => label);
        },
      });
      await closeUntilEnd(vscode.commands.executeCommand(commands.watch));
      assert.deepEqual(offered, ['Frozen', 'Writable'], 'The selected connection comes first.');
    } finally {
      await untilConnected('frozen');
      await untilConnected('production');
    }
  });

  for (const command of [commands.newKey, commands.deletePrefix, commands.importKeys]) {
    it(`asks in ${command} if the selected connection is read-only, although only one allows writes`, async () => {
      let offered: readonly string[] = [];
      const connections = cluster.connections.filter(({ id }) => id !== 'production');
      try {
        await setConnections(connections);
        await select('frozen');
        scriptDialogs({
          pick: async (items: readonly vscode.QuickPickItem[]) => {
            offered = items.map(({ label }) => label);
          },
        });
        await closeUntilEnd(vscode.commands.executeCommand(command));
        assert.deepEqual(offered, ['Writable']);
      } finally {
        await setConnections(cluster.connections);
        await untilConnected('production');
      }
    });
  }

  it('searches on the connection that is selected', async function () {
    for (const [connectionId, name] of [
      ['production', 'Production'],
      ['frozen', 'Frozen'],
    ] as const) {
      await select(connectionId);
      const pick = await quickPickOf(this, commands.searchKeys);
      assert.equal(pick.title, `Search Keys · ${name}`);
      pick.hide();
    }
  });

  it('searches on the connection whose tab or row was selected last', async function () {
    const assertSearchesOn = async (name: string) => {
      const pick = await quickPickOf(this, commands.searchKeys);
      assert.equal(pick.title, `Search Keys · ${name}`);
      pick.hide();
    };
    await select('writable');
    await vscode.commands.executeCommand(commands.showDashboard, { connectionId: 'production' });
    await eventually('the tab of the members', () =>
      assert.equal(vscode.window.tabGroups.activeTabGroup.activeTab?.label, 'Members: Production'),
    );
    await waitForStatus('Production');
    await assertSearchesOn('Production');
    await select('frozen');
    await waitForStatus('Frozen');
    await assertSearchesOn('Frozen');
  });

  it('opens its page in the tab that has a page of the same kind about the same connection', async () => {
    const labels = () => vscode.window.tabGroups.activeTabGroup.tabs.map(({ label }) => label).join(', ');
    await vscode.commands.executeCommand(commands.analyzeSpace, { connectionId: 'writable' });
    await vscode.commands.executeCommand(commands.analyzeSpace, { connectionId: 'frozen' });
    await eventually('a tab for each cluster', () => assert.equal(labels(), 'Space: Writable, Space: Frozen'));
    await vscode.commands.executeCommand(commands.freeSpace, { connectionId: 'writable' });
    await eventually('the other page in the same tab', () =>
      assert.equal(labels(), 'Free Space: Writable, Space: Frozen'),
    );
    await vscode.commands.executeCommand(commands.analyzeSpace, { connectionId: 'writable' });
    await eventually('the first page again', () => assert.equal(labels(), 'Space: Writable, Space: Frozen'));
  });

  it('searches on the connection of the active document while the view is hidden', async function () {
    await select('writable');
    await vscode.commands.executeCommand('workbench.view.explorer');
    await openEditor(uriOf('/a/b', 'production'));
    const pick = await quickPickOf(this, commands.searchKeys);
    assert.equal(pick.title, 'Search Keys · Production');
    pick.hide();
  });
});
