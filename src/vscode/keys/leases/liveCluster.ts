import type { EtcdStore } from '../../../core/etcd';
import type { ConnectionConfiguration } from '../../../report/connectionConfiguration';
import { liveStore } from '../../shared/connections/connectedSource';
import { chooseCluster } from '../../shared/dialogs/chooseConnection';
import type { Services } from '../../shared/services';

export interface LiveCluster {
  readonly configuration: ConnectionConfiguration;
  readonly store: EtcdStore;
}

/** Returns the cluster that a command is about: snapshots have no leases that expire. Undefined if the user closes the list. */
export async function chooseLiveCluster(
  services: Services,
  target: unknown,
  title: string,
): Promise<LiveCluster | undefined> {
  const connection = await chooseCluster(services, target, title);
  return (
    connection && {
      configuration: connection.configuration,
      store: await liveStore(services.connections, connection.configuration.id),
    }
  );
}
