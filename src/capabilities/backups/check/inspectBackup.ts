import { bytesFromText } from '#core/base/bytes';
import { knownRegistries, namespaceKeys } from '../../knownRegistries';
import type { FileSource } from '../../source';
import { type EncryptedSamples, sampleEncryptedValues } from '../restoreGuide/snapshotNeeds';

/**
 * What a snapshot has, and what it requires of the machines that restore it. A repair and a check of backups both
 * decide by this.
 */
export interface BackupContent {
  readonly hasKubernetes: boolean;
  readonly samples: EncryptedSamples;
  /**
   * The value in which Kubernetes has published the certificate of its CA; undefined if there is none, or if it is
   * encrypted.
   */
  readonly publishedCa: string | undefined;
}

/** Reads all values. @throws EtcdscopeError as the reader. */
export async function inspectBackup({ reader }: FileSource, signal: AbortSignal): Promise<BackupContent> {
  const samples = await sampleEncryptedValues(reader, signal);
  const [registry = '/registry'] = await knownRegistries(reader);
  const { keyValues } = await reader.range({
    key: bytesFromText(`${registry}/configmaps/kube-system/kube-root-ca.crt`),
  });
  const published = Buffer.from(keyValues[0]?.value ?? []).toString('latin1');
  return {
    samples,
    hasKubernetes: (await namespaceKeys(reader, 'kube-system', '')).length > 0,
    publishedCa: published.includes('BEGIN CERTIFICATE') ? published : undefined,
  };
}

/** Returns true if a certificate, in PEM, is known not to be that of the CA of a backup. */
export function isOtherAuthority({ publishedCa }: BackupContent, certificate: string): boolean {
  return publishedCa?.includes(certificate.trim()) === false;
}
