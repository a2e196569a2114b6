/** When the tree follows the clusters, and when it does not. What its rows show then: test/integration/browse. */
import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '../../../src/core/base/bytes';
import { registryPrefixes } from '../../../src/core/kubernetes/registryPath';
import { commands } from '../../../src/manifest/commands';
import { settings, views } from '../../../src/manifest/ids';
import { prefixItem } from '../../../src/vscode/browse/levelItem';
import type { PrefixNode } from '../../../src/vscode/browse/treeNode';
import { eventually } from '../../support/eventually';
import { startTestCluster, type TestCluster } from '../testCluster';
import { untilConnected } from '../testConnections';

/** `startTestCluster` connects the window three times to one cluster. */
const connections = 3;

describe('auto-refresh', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  const watches = async (): Promise<number> => {
    const metrics = await (await fetch(`${cluster.etcd.members[0]?.metricsUrl}/metrics`)).text();
    return Number(/^etcd_debugging_mvcc_watcher_total (\d+)$/m.exec(metrics)?.[1]);
  };
  const start = async () => {
    await vscode.commands.executeCommand(commands.toggleAutoRefresh);
    await eventually('a watch for each connection', async () => assert.equal(await watches(), connections));
  };
  const isSet = () => vscode.workspace.getConfiguration(settings.section).get(settings.autoRefresh);

  before(async () => {
    cluster = await startTestCluster();
    await cluster.store.put(bytesFromText('/registry/pods/default/web'), bytesFromText(''));
    await vscode.commands.executeCommand(`${views.keyspace}.focus`);
  });
  afterEach(async () => isSet() && vscode.commands.executeCommand(commands.toggleAutoRefresh));
  after(async () => {
    await vscode.workspace
      .getConfiguration(settings.section)
      .update(settings.autoRefresh, undefined, vscode.ConfigurationTarget.Global);
    await cluster?.stop();
  });

  it('is off until somebody wants it', async () => {
    assert.equal(isSet(), false);
    assert.equal(await watches(), 0);
  });

  it('watches each cluster once while the view shows, and not while it is hidden', async () => {
    await start();
    assert.equal(isSet(), true);
    await vscode.commands.executeCommand('workbench.view.explorer');
    await eventually('the watches to end', async () => assert.equal(await watches(), 0));
    await vscode.commands.executeCommand(`${views.keyspace}.focus`);
    await eventually('a watch for each connection', async () => assert.equal(await watches(), connections));
  });

  it('leaves a directory its icon while it is marked', () => {
    const prefix = bytesFromText('/registry/pods/');
    const row: PrefixNode = {
      kind: 'prefix',
      connectionId: 'writable',
      prefix,
      name: 'pods',
      count: 1,
      isAlone: false,
    };
    const { iconPath, resourceUri } = prefixItem(
      { ...row, mark: 'new' },
      { isWritable: true, isLive: true },
      registryPrefixes,
    );
    assert.ok(resourceUri && iconPath instanceof vscode.ThemeIcon);
    // VS Code leaves these two to the file icon theme for a row with a `resourceUri`, and the default one has no folder.
    assert.ok(![vscode.ThemeIcon.Folder.id, vscode.ThemeIcon.File.id].includes(iconPath.id));
  });

  it('lets go of a cluster that is disconnected', async () => {
    await start();
    await vscode.commands.executeCommand(commands.disconnect, { connectionId: 'frozen' });
    await eventually('one watch to end', async () => assert.equal(await watches(), connections - 1));
    await untilConnected('frozen');
  });

  it('ends when it is switched off', async () => {
    await start();
    await vscode.commands.executeCommand(commands.toggleAutoRefresh);
    assert.equal(isSet(), false);
    await eventually('the watches to end', async () => assert.equal(await watches(), 0));
  });
});
