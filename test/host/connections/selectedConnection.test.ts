import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { commands } from '../../../src/manifest/commands';
import { eventually } from '../../support/eventually';
import { closeEditors, openEditor, startTestCluster, type TestCluster, uriOf } from '../testCluster';
import { acceptUntilEnd, quickPickOf } from './quickInput';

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

  it('watches on the connection that is selected', async () => {
    await select('frozen');
    await acceptUntilEnd(vscode.commands.executeCommand(commands.watch));
    await eventually('the tab of the watch', () =>
      assert.equal(vscode.window.tabGroups.activeTabGroup.activeTab?.label, 'Watch: Frozen'),
    );
  });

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

  it('searches on the connection of the active tab, not on the one that is selected', async function () {
    await vscode.commands.executeCommand(commands.showDashboard, { connectionId: 'production' });
    await eventually('the tab of the members', () =>
      assert.equal(vscode.window.tabGroups.activeTabGroup.activeTab?.label, 'Members: Production'),
    );
    await select('frozen');
    const pick = await quickPickOf(this, commands.searchKeys);
    assert.equal(pick.title, 'Search Keys · Production');
    pick.hide();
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
