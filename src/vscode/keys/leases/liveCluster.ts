import type * as vscode from 'vscode';
import type { ClusterSource } from '#capabilities/source';
import { liveStore } from '../../shared/connections/connectedSource';
import { chooseCluster } from '../../shared/dialogs/chooseConnection';
import type { Services } from '../../shared/services';

export type LiveCluster = Pick<ClusterSource, 'configuration' | 'store'>;

export interface KeyChoice extends vscode.QuickPickItem {
  readonly key?: Uint8Array;
}

/**
 * Returns the cluster that a command is about: snapshots have no leases that expire. Undefined if the user closes the
 * list.
 */
export async function chooseLiveCluster(
  services: Services,
  target: unknown,
  title: string,
): Promise<LiveCluster | undefined> {
  const configuration = (await chooseCluster(services, target, title))?.configuration;
  return configuration && { configuration, store: await liveStore(services.connections, configuration.id) };
}
