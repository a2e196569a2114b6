import { join } from 'node:path';
import * as l10n from '@vscode/l10n';
import type { AuditInputs, AuditRequest } from '../../../capabilities/encryption';
import { readConfiguration } from '../../../capabilities/encryption/atRest/readConfiguration';
import { collectMembers } from '../../../core/health/members/collectMembers';
import { type KeyspaceReader, readerAtRevision } from '../../../core/keyspace/keyspaceReader';
import { saveSnapshot } from '../../../core/operations/saveSnapshot';
import { openSnapshot } from '../../../core/snapshot/openSnapshot';
import { temporaryFolder } from '../../../sources/files/temporaryFolder';
import { askConfigurationFile } from '../../shared/atRest/askConfigurationFile';
import { liveStore } from '../../shared/connections/connectedSource';
import type { Connections } from '../../shared/connections/connection';
import type { Services } from '../../shared/services';

/**
 * Asks for the EncryptionConfiguration to compare with: that of the connection, one found on this machine, any other file, or
 * none. Returns undefined if the user closed the list or the file cannot be used.
 */
export async function chooseConfiguration(
  services: Pick<Services, 'connections'>,
  request: AuditRequest,
): Promise<AuditRequest | undefined> {
  const { configurationFile, ...rest } = request;
  const own = services.connections.find(request.connectionId)?.configuration.encryptionConfigurationFile;
  const answer = await askConfigurationFile({
    title: l10n.t('Audit Encryption at Rest'),
    placeHolder: l10n.t('Choose the EncryptionConfiguration of the API server to compare with'),
    files: [configurationFile, own],
    without: { description: l10n.t('shows what is encrypted, but not whether the key is current') },
  });
  return answer && { ...rest, ...(answer.file !== undefined && { configurationFile: answer.file }) };
}

/** Returns the current keys of a cluster, and those of a file at the revision that the tree shows. */
export async function auditedReader(connections: Connections, connectionId: string): Promise<KeyspaceReader> {
  const reader = await connections.reader(connectionId);
  const connection = connections.find(connectionId);
  const revision = connection?.configuration.file && connection.browsedRevision;
  return revision === undefined ? reader : readerAtRevision(reader, revision);
}

/** Returns what an audit reads: the connection's keys, and the configuration file if one was chosen. */
export async function auditInputs(
  { atRest, connections }: Pick<Services, 'atRest' | 'connections'>,
  { connectionId, configurationFile, registries, includesFiles, logFolder }: AuditRequest,
  signal: AbortSignal,
): Promise<AuditInputs> {
  const configuration =
    configurationFile === undefined
      ? undefined
      : await readConfiguration(configurationFile, await connections.reader(connectionId));
  const policy = connections.find(connectionId)?.configuration.encryptionPolicy;
  return {
    ...(includesFiles
      ? await temporarySnapshot(connections, connectionId, signal)
      : { reader: await auditedReader(connections, connectionId) }),
    ...(configuration && { configuration }),
    members: () => memberAddresses(connections, connectionId, signal),
    options: {
      registries,
      ...(policy && { policy }),
      ...(includesFiles && { isFreshCopy: true }),
      logFolder,
      kmsDecrypt: atRest.kmsDecrypt(connectionId),
      kmsKeyId: atRest.kmsKeyId(connectionId),
    },
  };
}

/**
 * Returns an address of each member of a live cluster that can be defragmented, the leader last. A learner refuses it. Empty if no
 * member answers, and for files.
 */
async function memberAddresses(
  connections: Connections,
  connectionId: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const store = connections.find(connectionId)?.source?.store;
  if (!store || store.isKine) {
    return [];
  }
  const { members, leader } = await collectMembers(store, { isBrief: true, signal });
  return members
    .filter(({ isLearner }) => !isLearner)
    .toSorted((a, b) => Number(a.id === leader) - Number(b.id === leader))
    .flatMap(({ endpoint, clientUrls }) => endpoint ?? clientUrls[0] ?? []);
}

/**
 * Saves a snapshot of a live cluster in a temporary folder, and opens it. `close` deletes it.
 * @throws EtcdscopeError the errors of saving and opening a snapshot; `cancelled`.
 */
async function temporarySnapshot(
  connections: Connections,
  connectionId: string,
  signal: AbortSignal,
): Promise<Required<Pick<AuditInputs, 'reader' | 'close'>>> {
  const store = await liveStore(connections, connectionId);
  const folder = await temporaryFolder();
  try {
    const { path } = await saveSnapshot(store, join(folder.path, 'snapshot.db'), { signal });
    const reader = await openSnapshot(path, { signal });
    return {
      reader,
      close: async () => {
        await reader.close();
        await folder.remove();
      },
    };
  } catch (error) {
    await folder.remove();
    throw error;
  }
}
