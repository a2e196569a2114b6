import { stateFolder } from '#core/base/stateRecords';
import { openEtcd } from '#core/etcd/openEtcd';
import { createOpenConnection } from '#sources/openConnection';
import type { OpenConnection } from '#sources/openedConnection';
import { rememberClusterId } from '#sources/protection/clusterIds';
import type { EditorStorage } from '../editorStorage';
import type { Log } from '../log';
import { callTimeoutSeconds } from '../settings';
import type { ConnectionSecrets } from './connectionSecrets';
import type { ConnectionSettings } from './connectionSettings';
import { podApprover, remoteTools } from './remotePrompts';
import { keepClock } from './savedClock';
import { askSecret, confirmUnencrypted, offerToStore } from './secretPrompts';

interface WindowParts {
  readonly log: Log;
  readonly secrets: ConnectionSecrets;
  readonly settings: ConnectionSettings;
  readonly storage: EditorStorage;
}

/** Connects to a live cluster, with the questions and the storages of this window. Loading this file loads gRPC. */
export async function openClusterConnection(
  { log, secrets, settings, storage }: WindowParts,
  ...[configuration, options]: Parameters<OpenConnection>
): ReturnType<OpenConnection> {
  const store: ConnectionSecrets['store'] = (owner, kind, secret) =>
    secrets.store(owner, kind, secret).catch(error => log.error(`Storing the ${kind} of ${owner.id}`, error));
  const open = createOpenConnection({
    openEtcd,
    secrets,
    askSecret,
    maySendPassword: (checked, mayAsk) => confirmUnencrypted(secrets, store, checked, mayAsk),
    onSecretProved: (proved, kind, secret) => void offerToStore(secrets, store, proved, kind, secret),
    callTimeoutSeconds,
    remoteTools: async remote => ({ ...remoteTools(remote, log, secrets, store), podApprover: podApprover(settings) }),
  });
  const opened = await open(configuration, options);
  if (!(await rememberClusterId(configuration, opened.source.store))) {
    log.info(`The cluster ID of ${configuration.id} could not be saved in ${stateFolder()}. Only this window knows it`);
  }
  return keepClock(storage, configuration.id, opened);
}
