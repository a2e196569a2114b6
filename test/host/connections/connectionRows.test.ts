import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { clusterSource } from '#capabilities/source';
import { openEtcd } from '#core/etcd/openEtcd';
import { judgeClusterCondition } from '#core/health/clusterCondition';
import { collectMembers } from '#core/health/collectMembers';
import { startEtcd } from '#test/support/etcd/index';
import { connectedTo } from '#test/support/sources';
import { connectionItem } from '#vscode/browse/connectionItem';
import { conditionItem } from '#vscode/browse/otherItems';
import type { Connection } from '#vscode/shared/connections/connection';

const node = { kind: 'connection', connectionId: 'prod', disconnects: 0 } as const;

function shown({ description, iconPath }: vscode.TreeItem) {
  assert.ok(iconPath instanceof vscode.ThemeIcon);
  return [description, iconPath.id, iconPath.color?.id];
}

it('the row of a production cluster shows a problem first, and is red only with one', async function () {
  this.timeout(120_000);
  const etcd = await startEtcd({ members: 3 });
  const store = await openEtcd({ endpoints: etcd.endpoints });
  try {
    const rowNow = async () => {
      const configuration = { id: 'prod', name: 'prod', endpoints: etcd.endpoints, production: true };
      const connection: Connection = {
        ...connectedTo(clusterSource(configuration, store, '3.5.30')),
        condition: judgeClusterCondition(await collectMembers(store, { isBrief: true, areEndpointsEnough: true })),
      };
      return shown(conditionItem(node, connection));
    };
    assert.deepEqual(await rowNow(), ['production · etcd 3.5.30', 'database', undefined]);
    await etcd.members[2]?.kill();
    assert.deepEqual(await rowNow(), ['member3 not reachable · production', 'warning', 'editorWarning.foreground']);
    await etcd.members[1]?.kill();
    assert.deepEqual(await rowNow(), ['no quorum · production', 'warning', 'list.errorForeground']);
    const disconnected: Connection = {
      configuration: { id: 'prod', name: 'prod', endpoints: etcd.endpoints, production: true },
      state: { kind: 'disconnected' },
    };
    assert.deepEqual(shown(connectionItem(node, disconnected)), [
      'production · disconnected',
      'debug-disconnect',
      undefined,
    ]);
  } finally {
    store.close();
    await etcd.stop();
  }
});
