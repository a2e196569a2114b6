import assert from 'node:assert/strict';
import { clusterSource } from '#capabilities/source';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { ClusterHistory } from '#core/etcd/internal/clusterHistory';
import { ConnectionSession } from '#vscode/shared/connections/connectionSession';

describe('the session of a connection', () => {
  it('does not connect forever where its endpoints belong to different clusters', async () => {
    const histories: ClusterHistory[] = [];
    const states: string[] = [];
    const open = async () => {
      const history = new ClusterHistory();
      histories.push(history);
      // All that a session takes from a store.
      const store = { history } as Pick<EtcdStore, 'history'> as EtcdStore;
      return { source: clusterSource({ id: 'a', name: 'A', endpoints: [] }, store), close: () => undefined };
    };
    const session = new ConnectionSession({ id: 'a', name: 'A', endpoints: [] }, open, {
      didChangeState: ({ state }) => states.push(state.kind),
      didChangeCondition: () => undefined,
      didReadMembers: () => undefined,
      didChangeSource: () => undefined,
      didReplaceCluster: () => states.push('replaced'),
    });
    await session.connect();
    histories[0]?.end(1n);
    await session.connect();
    histories[1]?.end(1n);
    assert.deepEqual(states, ['connecting', 'connected', 'replaced', 'connecting', 'connected', 'replaced', 'failed']);
    assert.equal(histories.length, 2);
    assert.equal(session.generation, 2);
  });
});
