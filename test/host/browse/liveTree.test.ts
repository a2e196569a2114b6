/** When the tree follows the clusters, and when it does not. What its rows show then: test/integration/browse. */

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { commands } from '#manifest/commands';
import { views } from '#manifest/ids';
import { watchersOf } from '#test/support/etcd/watchers';
import { eventually } from '#test/support/eventually';
import { startTcpProxy } from '#test/support/tcpProxy';
import { prefixItem } from '#vscode/browse/levelItem';
import type { PrefixNode } from '#vscode/browse/treeNode';
import { portOf, startTestCluster, type TestCluster } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

describe('the live tree', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  const untilWatches = (count: number) =>
    eventually(`${count} watches`, async () => assert.equal(await watchersOf(cluster.etcd), count));

  before(async () => {
    cluster = await startTestCluster();
    await cluster.store.put(bytesFromText('/registry/pods/default/web'), bytesFromText(''));
    await vscode.commands.executeCommand(`${views.keyspace}.focus`);
    const key = bytesFromText('/registry/pods/default/web');
    await vscode.commands.executeCommand(commands.revealInTree, { connectionId: 'frozen', key });
  });
  after(() => cluster?.stop());

  it('watches the keys that are shown, and nothing while the view is hidden', async () => {
    await eventually('a watch', async () => assert.notEqual(await watchersOf(cluster.etcd), 0));
    await vscode.commands.executeCommand('workbench.view.explorer');
    await untilWatches(0);
    await vscode.commands.executeCommand(`${views.keyspace}.focus`);
    await eventually('a watch', async () => assert.notEqual(await watchersOf(cluster.etcd), 0));
  });

  it('gives a directory an icon that a decoration does not remove', () => {
    const prefix = bytesFromText('/registry/pods/');
    const row: PrefixNode = {
      kind: 'prefix',
      connectionId: 'writable',
      prefix,
      name: 'pods',
      count: 1,
      isAlone: false,
    };
    const { iconPath, resourceUri } = prefixItem(row, { isWritable: true, isLive: true }, registryPrefixes);
    assert.ok(resourceUri && iconPath instanceof vscode.ThemeIcon);
    // VS Code leaves these two to the file icon theme for a row with a `resourceUri`, and the default one has no
    // folder.
    assert.ok(![vscode.ThemeIcon.Folder.id, vscode.ThemeIcon.File.id].includes(iconPath.id));
  });

  it('lets go of a cluster that is disconnected', async () => {
    for (const connectionId of ['frozen', 'writable', 'production']) {
      await vscode.commands.executeCommand(commands.disconnect, { connectionId });
    }
    await untilWatches(0);
  });

  it('does not come back to expand a connection after the user has left it', async () => {
    const roundTrip = 1000;
    const link = await startTcpProxy(portOf(cluster.etcd));
    link.delay(roundTrip / 2);
    try {
      await setConnections([
        { id: 'far', name: 'Far', endpoints: [`http://127.0.0.1:${link.port}`] },
        { id: 'near', name: 'Near', endpoints: cluster.etcd.endpoints },
      ]);
      await vscode.commands.executeCommand(`${views.keyspace}.focus`);
      // Rows are expanded one at a time, so the second connection waits for the listing of the first.
      await untilConnected('far');
      await untilConnected('near');
      await vscode.commands.executeCommand('workbench.view.explorer');
      await sleep(10 * roundTrip);
      assert.equal(await watchersOf(cluster.etcd), 0);
    } finally {
      await link.close();
    }
  });
});
