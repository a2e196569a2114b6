import { EtcdscopeError } from '../../core/base/errors';
import type { EtcdStore } from '../../core/etcd';
import type { Connections } from './connection';

/**
 * Returns the store of a live cluster, for calls about its members. Connects first if necessary.
 * @throws {EtcdscopeError} the errors of connecting; `store.notLive` for a snapshot; `call.unsupported` for kine.
 */
export async function liveStore(connections: Connections, connectionId: string): Promise<EtcdStore> {
  await connections.connect(connectionId);
  const state = connections.find(connectionId)?.state;
  if (state?.kind !== 'connected') {
    throw new EtcdscopeError('connection.closed', { connectionId });
  }
  if (state.store === undefined) {
    throw new EtcdscopeError('store.notLive', { connectionId });
  }
  state.store.requireEtcd();
  return state.store;
}
