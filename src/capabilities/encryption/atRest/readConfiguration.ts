import { createHash } from 'node:crypto';
import { readRegularFile, statRegularFile, withPurpose } from '../../../core/base/regularFile';
import type { EncryptionConfiguration } from '../../../core/encryption/configuration/encryptionConfiguration';
import { parseEncryptionConfiguration } from '../../../core/encryption/configuration/parseEncryptionConfiguration';

/** Maximum size in bytes. A real file has a few thousand. */
const maxBytes = 1024 * 1024;

/**
 * Reads an EncryptionConfiguration. The result contains keys: use it and drop it, never write or log it.
 *
 * @param path absolute, or beginning with `~/`.
 * @throws EtcdscopeError `file.unreadable`; ConfigurationError with each problem and its position.
 */
export async function readConfiguration(path: string): Promise<EncryptionConfiguration> {
  return (await readHashedConfiguration(path)).configuration;
}

/**
 * Reads an EncryptionConfiguration as {@link readConfiguration}.
 * @returns also the SHA-256 hash of the file in hexadecimal, by which API servers identify it.
 */
export async function readHashedConfiguration(
  path: string,
): Promise<{ readonly configuration: EncryptionConfiguration; readonly hash: string }> {
  const bytes = await withPurpose('encryptionConfiguration', readRegularFile(path, maxBytes));
  return {
    configuration: parseEncryptionConfiguration(bytes.toString('utf8')),
    hash: createHash('sha256').update(bytes).digest('hex'),
  };
}

/** Returns a string that changes when the file does. @throws EtcdscopeError `file.unreadable` if the path is not a regular file. */
export async function configurationVersion(path: string): Promise<string> {
  const { mtimeMs, size } = await withPurpose('encryptionConfiguration', statRegularFile(path));
  return `${size} ${mtimeMs}`;
}
