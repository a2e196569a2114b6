import { bytesFromText } from '#core/base/bytes';
import { throwIfUnexpected } from '#core/base/errors';
import { decryptAtRest } from '#core/encryption/decryptAtRest';
import type { EncryptionConfiguration } from '#core/encryption/encryptionConfiguration';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { knownRegistries, namespaceKeys } from '../../knownRegistries';
import type { FileSource } from '../../source';
import { readSnapshotNeeds, type SnapshotNeeds } from '../restoreGuide/snapshotNeeds';

/**
 * What a snapshot has, and what it requires of the machines that restore it. A repair and a check of backups both
 * decide by this.
 */
export interface BackupContent {
  readonly hasKubernetes: boolean;
  readonly needs: SnapshotNeeds;
  /**
   * The value in which Kubernetes has published the certificate of its CA; undefined if there is none, or if it is
   * encrypted.
   */
  readonly publishedCa: string | undefined;
}

/** Reads all values. @throws EtcdscopeError as the reader. */
export async function inspectBackup({ reader }: FileSource, signal: AbortSignal): Promise<BackupContent> {
  return {
    needs: await readSnapshotNeeds(reader, signal),
    hasKubernetes: (await namespaceKeys(reader, 'kube-system', '')).length > 0,
    publishedCa: await readPublishedCa(reader),
  };
}

/** See {@link BackupContent.publishedCa}. @param configuration Decrypts the value. */
export async function readPublishedCa(
  reader: KeyspaceReader,
  configuration: EncryptionConfiguration = { entries: [] },
): Promise<string | undefined> {
  const [registry = '/registry'] = await knownRegistries(reader);
  const key = bytesFromText(`${registry}/configmaps/kube-system/kube-root-ca.crt`);
  const [stored] = (await reader.range({ key })).keyValues;
  const opened =
    stored && (await decryptAtRest(key, stored.value, configuration).catch(error => void throwIfUnexpected(error)));
  const published = Buffer.from(opened?.plaintext ?? []).toString('latin1');
  return published.includes('BEGIN CERTIFICATE') ? published : undefined;
}

/** Returns true if a certificate, in PEM, is known not to be that of the CA of a backup. */
export function isOtherAuthority({ publishedCa }: BackupContent, certificate: string): boolean {
  return publishedCa?.includes(certificate.trim()) === false;
}
