import * as l10n from '@vscode/l10n';
import { bytesFromText, startsWithBytes } from '#core/base/bytes';
import { throwUnless } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { walkValues } from '#core/keyspace/walkValues';
import { findResourceDirectory } from '#core/kubernetes/registryObjects';
import { registryOfKey } from '#core/kubernetes/registryPath';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import type { Encryption } from './atRestValues';

/** Maximum number of objects of the same resource that are searched for the new key. */
const maxSearched = 2000;
/** One sample is not enough, because a single object can be corrupted. */
const maxSamples = 5;

export const plaintextProvider: Encryption = { provider: 'identity', version: '', keyName: 'identity' };

/**
 * Returns true if an object of the same resource as a key is encrypted, which means that an API server has loaded the
 * encryption key.
 * @param encryption Without it, any encryption counts. With {@link plaintextProvider}, only plaintext does.
 */
export async function isEncryptionInUse(
  reader: KeyspaceReader,
  key: Uint8Array,
  encryption?: Encryption,
): Promise<boolean> {
  const directory = findResourceDirectory(key, reader.etcdPrefixes);
  if (!directory) {
    return false;
  }
  const isMatch = ({ value }: KeyValue) => isStoredWith(value, encryption);
  const found = await hasMatch(reader, directory, isMatch);
  const registry = registryOfKey(key, reader.etcdPrefixes);
  if (found !== undefined || registry === undefined) {
    return found === true;
  }
  // Without any object, the namespaces show whether a wildcard encrypts all resources.
  const ofNamespaces = hasMatch(reader, bytesFromText(`${registry}/namespaces/`), isMatch);
  return (await ofNamespaces.catch(error => throwUnless(error, 'auth.permissionDenied'))) === true;
}

/**
 * Returns a few objects below a prefix that are stored in one way.
 * @param encryption As for {@link isEncryptionInUse}.
 */
export async function findStoredWith(
  reader: KeyspaceReader,
  directory: Uint8Array,
  encryption?: Encryption,
): Promise<readonly KeyValue[]> {
  for await (const { keyValues, walked } of walkValues(reader, [directory], {})) {
    const found = keyValues.filter(({ value }) => isStoredWith(value, encryption));
    if (found.length > 0 || walked >= maxSearched) {
      return found.slice(0, maxSamples);
    }
  }
  return [];
}

/** @param encryption As for {@link isEncryptionInUse}. */
export function isStoredWith(value: Uint8Array, encryption?: Encryption): boolean {
  if (encryption === plaintextProvider) {
    return !isEncryptedAtRest(value);
  }
  const label = encryption ? `${encryption.provider}:${encryption.version}:${encryption.keyName}:` : '';
  return startsWithBytes(value, bytesFromText(`k8s:enc:${label}`));
}

/** Returns undefined for an empty directory. */
async function hasMatch(
  reader: KeyspaceReader,
  directory: Uint8Array,
  isMatch: (keyValue: KeyValue) => boolean,
): Promise<boolean | undefined> {
  for await (const { keyValues, walked, total } of walkValues(reader, [directory], { sharesMemory: true })) {
    if (keyValues.some(isMatch)) {
      return true;
    }
    if (total > 0 && walked >= Math.min(total, maxSearched)) {
      return false;
    }
  }
  return undefined;
}

export function unusedKeyText(): string {
  return l10n.t(
    'No stored object uses this key yet. An API server that has not loaded this EncryptionConfiguration cannot read the object, and cannot list the resource while it exists.',
  );
}
