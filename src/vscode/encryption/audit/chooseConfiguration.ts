import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type AuditInputs, type AuditRequest } from '../../../capabilities/encryption';
import { readConfiguration } from '../../../capabilities/encryption/atRest/readConfiguration';
import { type KeyspaceReader, readerAtRevision } from '../../../core/keyspace/keyspaceReader';
import { askConfigurationFile } from '../../shared/atRest/askConfigurationFile';
import type { Connections } from '../../shared/connections/connection';
import type { Services } from '../../shared/services';
import { memberAddresses } from './memberAddresses';
import { temporarySnapshot } from './temporarySnapshot';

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
    without: {
      label: l10n.t('Without a Configuration'),
      iconPath: new vscode.ThemeIcon('circle-slash'),
      description: l10n.t('shows what is encrypted, but not whether the key is current'),
    },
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
  const configuration = configurationFile === undefined ? undefined : await readConfiguration(configurationFile);
  const policy = connections.find(connectionId)?.configuration.encryptionPolicy;
  return {
    ...(includesFiles
      ? await temporarySnapshot(connections, connectionId, signal)
      : { reader: await auditedReader(connections, connectionId) }),
    ...(configuration && { configuration }),
    members: () => memberAddresses(connections, connectionId, signal),
    options: {
      ...(registries && { registries }),
      ...(policy && { policy }),
      ...(includesFiles && { isFreshCopy: true }),
      ...(logFolder !== undefined && { logFolder }),
      kmsDecrypt: atRest.kmsDecrypt(connectionId),
      kmsKeyId: atRest.kmsKeyId(connectionId),
    },
  };
}
