import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import type { ReportView } from '#report/reportView';
import { eventually } from '#test/support/eventually';
import { startTestCluster, type TestCluster } from '../testCluster';

describe('a command that only names a capability', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  before(async () => {
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());

  it('shows its report in a tab', async () => {
    const view = await vscode.commands.executeCommand<ReportView>(commands.measureLoad, { connectionId: 'writable' });
    assert.equal(view.facts[0], 'Writable');
    await eventually('the tab', () =>
      assert.equal(vscode.window.tabGroups.activeTabGroup.activeTab?.label, 'Load: Writable'),
    );
  });
});
