import { createHash } from 'node:crypto';
import { EtcdscopeError } from '#core/base/errors';
import { readRegularFile, statRegularFile, withFilePurpose } from '#core/base/regularFile';
import { decodeTextFile, readTextFile, refuseAsNotText } from '#core/base/textFile';
import { parseBootstrapToken, readBootstrapConfiguration } from '#core/encryption/bootstrapData';
import type { EncryptionConfiguration } from '#core/encryption/encryptionConfiguration';
import { extractEncryptionConfiguration } from '#core/encryption/extractEncryptionConfiguration';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { readSmallFiles } from '#core/snapshot/archiveEntries';
import { readPackedFormat, unpackError } from '#core/snapshot/unpacking';

/** Maximum size in bytes. A real file has a few thousand. */
const maxBytes = 1024 * 1024;

const maxArchiveBytes = 32 * maxBytes;

/** Source: openshift/cluster-etcd-operator, bindata/etcd/cluster-backup.sh. */
const openShiftEntry = /kube-apiserver-pod-\d+\/secrets\/encryption-config\/encryption-config$/;

/**
 * An EncryptionConfiguration, a document that contains one or the keys of Talos, the archive `static_kuberesources` of
 * OpenShift, or the token of k3s or RKE2.
 */
export type KeyFile =
  | { readonly kind: 'configuration' | 'nested' | 'archive'; readonly configuration: EncryptionConfiguration }
  | { readonly kind: 'token'; readonly password: string };

/**
 * The result contains keys: use it and drop it, never write or log it.
 *
 * @param path absolute, or beginning with `~/`.
 * @throws EtcdscopeError `file.unreadable`, `encryption.noConfiguration`; ConfigurationError with each problem and its
 * position.
 */
export async function readKeyFile(path: string): Promise<KeyFile> {
  if ((await readPackedFormat(path)).content === 'tar') {
    const archive = await withFilePurpose('encryptionConfiguration', readRegularFile(path, maxArchiveBytes));
    return { kind: 'archive', configuration: parseEncryptionConfiguration(await findInArchive(archive, path)) };
  }
  const text = await withFilePurpose('encryptionConfiguration', readTextFile(path, maxBytes));
  const password = parseBootstrapToken(text);
  if (password !== undefined) {
    return { kind: 'token', password };
  }
  const { configuration, isNested } = extractEncryptionConfiguration(text);
  return { kind: isNested ? 'nested' : 'configuration', configuration };
}

async function findInArchive(archive: Buffer, path: string): Promise<string> {
  const files = await readSmallFiles(archive, openShiftEntry).catch(error => Promise.reject(unpackError(error, path)));
  const [newest] = [...files].sort(([a], [b]) => b.localeCompare(a, 'en', { numeric: true }));
  if (!newest) {
    throw new EtcdscopeError('encryption.noConfiguration', { reason: 'notInArchive' });
  }
  return decodeTextFile(newest[1]) ?? refuseAsNotText(path);
}

/**
 * Returns the EncryptionConfiguration that a {@link KeyFile} has or opens.
 * @param reader The keyspace in which a token finds it.
 * @throws as {@link readKeyFile} and the reader.
 */
export async function readConfiguration(path: string, reader?: KeyspaceReader): Promise<EncryptionConfiguration> {
  return openKeyFile(await readKeyFile(path), reader);
}

export async function openKeyFile(file: KeyFile, reader: KeyspaceReader | undefined): Promise<EncryptionConfiguration> {
  if (file.kind !== 'token') {
    return file.configuration;
  }
  const text = reader && (await readBootstrapConfiguration(reader, file.password));
  if (text === undefined) {
    throw new EtcdscopeError('encryption.noConfiguration', { reason: reader ? 'notEnabled' : 'token' });
  }
  return parseEncryptionConfiguration(text);
}

/**
 * Reads a file that is an EncryptionConfiguration itself.
 * @returns also the SHA-256 hash of the file in hexadecimal, by which API servers identify it.
 */
export async function readHashedConfiguration(
  path: string,
): Promise<{ readonly configuration: EncryptionConfiguration; readonly hash: string }> {
  const bytes = await withFilePurpose('encryptionConfiguration', readRegularFile(path, maxBytes));
  return {
    configuration: parseEncryptionConfiguration(decodeTextFile(bytes) ?? refuseAsNotText(path)),
    hash: createHash('sha256').update(bytes).digest('hex'),
  };
}

/**
 * Returns a string that changes when the file does.
 * @throws EtcdscopeError `file.unreadable` if the path is not a regular file.
 */
export async function configurationVersion(path: string): Promise<string> {
  const { mtimeMs, size } = await withFilePurpose('encryptionConfiguration', statRegularFile(path));
  return `${size} ${mtimeMs}`;
}
