/**
 * Finds the namespaces and the directories of resources, with a number of small reads that does not depend on the
 * number of keys.
 */
import { bytesFromText, emptyBytes, equalBytes, startsWithBytes, textFromBytes } from '#core/base/bytes';
import { Limiter } from '#core/base/concurrency';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions } from '#core/base/keyValue';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import type { LevelChild } from '#core/keyspace/levelChild';
import { readRangesInBatches } from '#core/keyspace/limitedReader';
import { listLevel } from '#core/keyspace/listLevel';
import { describeGroupedKey } from '#core/kubernetes/registryObjects';
import { describeRegistryKey, type EtcdPrefixes, knownResources } from '#core/kubernetes/registryPath';

export interface RegistryOutline {
  /** Directories of resources, named as kubectl does. */
  readonly namespaced: readonly LevelChild[];
  readonly clusterWide: readonly LevelChild[];
  /** Everything else in the keyspace, named by its whole text. */
  readonly others: readonly LevelChild[];
  /** The namespaces of the first objects of each resource. Their Namespace objects may no longer exist. */
  readonly seenNamespaces: ReadonlySet<string>;
  /** False if a level had too many children. */
  readonly isComplete: boolean;
}

/** Large clusters have a few hundred resources. */
const maxChildren = 1000;
const maxDirectories = 3000;
const maxCallsAtOnce = 4;
/**
 * The number of keys that are read of each resource. Most resources have fewer, and a transaction of them stays below 2
 * MB.
 */
const firstKeys = 100;
const slash = 0x2f;

/** Directories that contain several resources, although they are not named like a group. */
const sharedDirectories = new Set([
  'oauth',
  ...[...knownResources.keys()].filter(path => path.includes('/')).map(path => path.split('/')[0]),
]);

/**
 * Finds the resources of some registries, and whether each has namespaces.
 * @param registries Prefixes with a slash at the end.
 */
export async function readOutline(
  reader: KeyspaceReader,
  registries: readonly Uint8Array[],
  { signal }: CallOptions,
): Promise<RegistryOutline> {
  const limiter = new Limiter(maxCallsAtOnce);
  const resources: LevelChild[] = [];
  const others: LevelChild[] = [];
  let isComplete = true;
  const descend = async (prefix: Uint8Array, place: 'outside' | 'registry' | 'group'): Promise<void> => {
    const { children, next } = await limiter.run(async () => {
      const isFull = resources.length + others.length >= maxDirectories;
      return isFull ? { children: [], next: true } : listLevel(reader, prefix, { limit: maxChildren, signal });
    }, signal);
    isComplete &&= !next;
    await Promise.all(
      children.map(async child => {
        const { key, name, isLeaf } = child;
        if (!isLeaf && registries.some(registry => startsWithBytes(registry, key))) {
          await descend(key, registries.some(registry => equalBytes(registry, key)) ? 'registry' : 'outside');
        } else if (isLeaf || place === 'outside') {
          others.push({ ...child, name: keyText(isLeaf || key.length === 1 ? key : key.subarray(0, -1)) });
        } else if (place === 'registry' && (name.includes('.') || sharedDirectories.has(name))) {
          await descend(key, 'group');
        } else {
          resources.push(child);
        }
      }),
    );
  };
  await descend(emptyBytes, 'outside');
  const requests = resources.map(({ key }) => ({ ...prefixRange(key), limit: firstKeys, keysOnly: true }));
  const firsts = await readRangesInBatches(reader, requests, { signal });
  const namespaced: LevelChild[] = [];
  const clusterWide: LevelChild[] = [];
  const seenNamespaces = new Set<string>();
  for (const [index, directory] of resources.entries()) {
    const namespaces = (firsts[index]?.keyValues ?? []).map(({ key }) =>
      describeRegistryKey(key, reader.etcdPrefixes)?.namespace === undefined
        ? undefined
        : namespaceIn(directory.key, key),
    );
    // A resource counts as namespaced only if all of these keys are. A key without a namespace would otherwise have no
    // row.
    const isNamespaced = namespaces.length > 0 && !namespaces.includes(undefined);
    const resources = isNamespaced ? namespaced : clusterWide;
    resources.push({ ...directory, name: resourceName(directory, reader.etcdPrefixes) });
    for (const namespace of isNamespaced ? namespaces : []) {
      seenNamespaces.add(namespace as string);
    }
  }
  return { namespaced, clusterWide, others, seenNamespaces, isComplete };
}

/** Returns the namespace of a key or a directory below the directory of its resource; undefined if it is in none. */
export function namespaceIn(directory: Uint8Array, key: Uint8Array): string | undefined {
  // The namespace is taken by its position, because the directory of a custom resource's namespace looks like a
  // cluster-scoped object.
  const end = key.indexOf(slash, directory.length);
  return end > directory.length ? textFromBytes(key.subarray(directory.length, end)) : undefined;
}

/**
 * Returns the label of a resource. Custom resources include their group, because two groups can use the same plural.
 */
function resourceName({ key, name }: LevelChild, etcdPrefixes: EtcdPrefixes): string {
  const { resource, group, what } = describeGroupedKey(key, etcdPrefixes) ?? {};
  return resource ? keyText(bytesFromText(what === 'customResource' ? `${resource}.${group}` : resource)) : name;
}
