import { type Disposable, DisposableStore } from '#core/base/disposable';
import { findLeftPaths } from '#core/base/ownFolders';
import { sharedFolder } from '#core/base/workNotes';
import type { Connection } from '../shared/connections/connection';
import type { Services } from '../shared/services';
import { followLostWrites } from '../shared/writes/settleWrites';

/**
 * Reports the changes that killed windows did not finish, as soon as their clusters are connected. Does the same for
 * the writes of this window that a cluster does not confirm.
 */
export function followUnfinishedChanges(services: Services): Disposable {
  const { connections, log } = services;
  const failed = (error: unknown) => log.error('Reporting the changes of earlier windows', error);
  const report = (connection: Connection) => void reportChanges(services, connection).catch(failed);
  connections.all.forEach(report);
  const disposables = new DisposableStore();
  disposables.add(connections.onDidChangeState(report));
  disposables.add(followLostWrites(services));
  return disposables;
}

async function reportChanges(services: Services, { configuration, source }: Connection): Promise<void> {
  const store = source?.store;
  if (store && (await findLeftPaths(sharedFolder('changes'))).length > 0) {
    const { reportInterruptedChanges } = await import('.');
    await reportInterruptedChanges(services, configuration.id, store);
  }
}
