/**
 * Only a finalizer empties a namespace or a CustomResourceDefinition. If its key is deleted in etcd, its objects stay,
 * and reappear when it is created again.
 */

import { bytesFromText, latin1FromBytes, startsWithBytes } from '../base/bytes';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { walkKeys } from '../keyspace/walkKeys';
import { isInNamespace, namespaceOfKey, placeOfStoredKey } from '../kubernetes/registryObjects';
import { describeRegistryKey, type EtcdPrefixes, registryPrefixes } from '../kubernetes/registryPath';
import { whatItDependsOn } from './objectLinks';

/** The keys that a deletion removes. */
export type DeletedKeys = { readonly keys: readonly Uint8Array[] } | { readonly prefix: Uint8Array };

export interface RemainingObjects {
  /** The key of the namespace or the definition. */
  readonly container: Uint8Array;
  /** The first of its objects that the deletion does not include, and the number of all of them. */
  readonly examples: readonly Uint8Array[];
  readonly count: number;
}

const maxExamples = 3;
const containerDirectories = ['namespaces', 'apiextensions.k8s.io/customresourcedefinitions'];

/**
 * Returns the first namespace or definition whose objects a deletion would leave behind; undefined if there is none.
 * @throws whatever the reader throws.
 */
export async function findRemainingObjects(
  reader: KeyspaceReader,
  deleted: DeletedKeys,
): Promise<RemainingObjects | undefined> {
  const { etcdPrefixes } = reader;
  const registries = [...(etcdPrefixes ?? registryPrefixes)]
    .map(registry => bytesFromText(`${registry}/`))
    .filter(registry => !('prefix' in deleted && startsWithBytes(registry, deleted.prefix)));
  const candidates = 'keys' in deleted ? deleted.keys : await listContainers(reader, registries, deleted.prefix);
  const containers = candidates.filter(key => isContainer(key, etcdPrefixes));
  if (containers.length === 0) {
    return undefined;
  }
  const isDeleted = deletionTest(deleted);
  const findContainer = containerSearch(containers, etcdPrefixes);
  let container: Uint8Array | undefined;
  const examples: Uint8Array[] = [];
  let count = 0;
  for (const registry of registries) {
    for await (const { keys } of walkKeys(reader, registry)) {
      for (const key of keys) {
        const own = isDeleted(key) ? undefined : findContainer(key);
        container ??= own;
        if (own && own === container && ++count <= maxExamples) {
          examples.push(key);
        }
      }
    }
  }
  return container && { container, examples, count };
}

function isContainer(key: Uint8Array, etcdPrefixes: EtcdPrefixes): boolean {
  const { what, name } = describeRegistryKey(key, etcdPrefixes) ?? {};
  return name !== undefined && (what === 'namespace' || what === 'definition');
}

/** Returns the keys of the namespaces and definitions with a prefix. */
async function listContainers(
  reader: KeyspaceReader,
  registries: readonly Uint8Array[],
  prefix: Uint8Array,
): Promise<readonly Uint8Array[]> {
  const directories = registries.flatMap(registry =>
    containerDirectories.map(name => Buffer.concat([registry, bytesFromText(`${name}/`)])),
  );
  const found: Uint8Array[] = [];
  for (const directory of directories.filter(each => startsWithBytes(each, prefix) || startsWithBytes(prefix, each))) {
    for await (const { keys } of walkKeys(reader, directory.length > prefix.length ? directory : prefix)) {
      found.push(...keys);
    }
  }
  return found;
}

function deletionTest(deleted: DeletedKeys): (key: Uint8Array) => boolean {
  if ('prefix' in deleted) {
    return key => startsWithBytes(key, deleted.prefix);
  }
  const names = new Set(deleted.keys.map(key => latin1FromBytes(key)));
  return key => names.has(latin1FromBytes(key));
}

/** Returns a function that finds the one among some namespaces and definitions to which an object belongs. */
function containerSearch(
  containers: readonly Uint8Array[],
  etcdPrefixes: EtcdPrefixes,
): (key: Uint8Array) => Uint8Array | undefined {
  const byKey = new Map(containers.map(key => [latin1FromBytes(key), key]));
  // OpenShift stores objects below a different prefix than their namespace.
  const byNamespace = new Map(containers.map(key => [namespaceOfKey(key, etcdPrefixes)?.namespace, key]));
  return key => {
    const place = placeOfStoredKey(key, etcdPrefixes);
    // Events expire with their leases.
    if (!place || place.described.resource === 'events') {
      return undefined;
    }
    const above = Object.values(whatItDependsOn(place)).map(each => byKey.get(latin1FromBytes(each)));
    const named = place.described.namespace === undefined ? undefined : byNamespace.get(place.described.namespace);
    const namespace = named && namespaceOfKey(named, etcdPrefixes);
    return above.find(Boolean) ?? (namespace && isInNamespace(key, namespace, etcdPrefixes) ? named : undefined);
  };
}
