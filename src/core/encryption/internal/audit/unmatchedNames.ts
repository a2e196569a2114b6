/** Finds the names in a policy or a configuration that match no resource, and so protect nothing. */

import { bytesFromText, emptyBytes } from '../../../base/bytes';
import { throwUnless } from '../../../base/errors';
import type { CallOptions } from '../../../base/keyValue';
import type { KeyspaceReader } from '../../../keyspace/keyspaceReader';
import { keyText } from '../../../keyspace/keyText';
import { walkKeys } from '../../../keyspace/walkKeys';
import { listBuiltInResources } from '../../../kubernetes/registryObjects';
import { groupResourceFrom } from '../../encryptionConfiguration';

export interface ExistingResources {
  /** The resources of which objects were found. */
  readonly stored: readonly string[];
  /** The prefixes of the API servers, without a trailing slash. */
  readonly registries: readonly string[];
}

/**
 * Returns the names that match neither a built-in resource, nor stored objects, nor a CustomResourceDefinition. It
 * reads the keys of the definitions only if a name is left after the first two.
 * @param names As in an EncryptionConfiguration: `secrets`, `*.apps`.
 * @throws any error of the reader, except for missing permissions.
 */
export async function findUnmatchedNames(
  reader: KeyspaceReader,
  names: readonly string[],
  { stored, registries }: ExistingResources,
  { signal }: CallOptions,
): Promise<ReadonlySet<string>> {
  const unmatched = new Set(names);
  const removeMatches = (resource: string) => {
    for (const name of [resource, `*.${groupResourceFrom(resource).group}`, '*.*']) {
      unmatched.delete(name);
    }
  };
  for (const resource of [...listBuiltInResources(), ...stored]) {
    removeMatches(resource);
  }
  for (const registry of registries) {
    if (unmatched.size === 0) {
      break;
    }
    const directory = bytesFromText(`${registry}/apiextensions.k8s.io/customresourcedefinitions/`);
    try {
      for await (const { keys } of walkKeys(reader, directory, { signal })) {
        for (const key of keys) {
          removeMatches(keyText(key.subarray(directory.length)));
        }
      }
    } catch (error) {
      // The name stays unconfirmed, and the answer names the missing permissions.
      throwUnless(error, 'auth.permissionDenied');
    }
  }
  return unmatched;
}

/**
 * Returns the names whose API group appears in no key. Any other name that matches no resource is a typo, or its
 * objects are in a place that the audit has not read, as those of an aggregated API server can be. Reads the names of
 * all keys, unless there is nothing to look for.
 * @throws any error of the reader, except for missing permissions.
 */
export async function findAbsentNames(
  reader: KeyspaceReader,
  names: readonly string[],
  { signal }: CallOptions,
): Promise<ReadonlySet<string>> {
  const builtInGroups = new Set(listBuiltInResources().map(name => groupResourceFrom(name).group));
  let absent = names.filter(name => !builtInGroups.has(groupResourceFrom(name).group));
  if (absent.length === 0) {
    return new Set();
  }
  try {
    for await (const { keys } of walkKeys(reader, emptyBytes, { signal })) {
      const texts = keys.map(key => keyText(key));
      absent = absent.filter(name => {
        const segment = `/${groupResourceFrom(name).group}/`;
        return !texts.some(text => text.includes(segment));
      });
    }
  } catch (error) {
    throwUnless(error, 'auth.permissionDenied');
    return new Set();
  }
  return new Set(absent);
}
