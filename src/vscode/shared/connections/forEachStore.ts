import type { Disposable } from '#core/base/disposable';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { Connection, Connections } from './connection';

/** Calls a function once for each cluster that is connected, now or later. Its listeners end with the store. */
export function forEachStore(
  connections: Connections,
  use: (store: EtcdReader, connectionId: string) => void,
): Disposable {
  const seen = new WeakSet<EtcdReader>();
  const visit = ({ configuration, source }: Connection) => {
    if (source?.store && !seen.has(source.store)) {
      seen.add(source.store);
      use(source.store, configuration.id);
    }
  };
  connections.all.forEach(visit);
  return connections.onDidChangeState(visit);
}
