/** The part of a cluster that a question about one object reads: some namespaces, and all that is cluster-wide. */

import { bytesFromText, textFromBytes } from '../../base/bytes';
import { prefixRange } from '../../base/keyRange';
import type { CallOptions } from '../../base/keyValue';
import type { KeyspaceReader } from '../../keyspace/keyspaceReader';
import { readRangesInBatches } from '../../keyspace/limitedReader';
import type { Span } from '../../keyspace/spans';
import { subtractSpans, unitedSpans } from '../../keyspace/spans';
import { describeRegistryKey, knownResources } from '../../kubernetes/registryPath';

/** The objects of further definitions are read in all namespaces. */
const maxDefinitions = 2000;

/** What every question needs of other namespaces, by the directory of a resource. */
const alwaysRead = new Map([
  // They date the changes.
  ['leases', 'kube-node-lease'],
  // It has the Events of cluster-wide objects.
  ['events', 'default'],
]);

/** The directory of a resource whose objects are in namespaces. */
export interface NamespacedDirectory {
  readonly registry: string;
  /** Such as `pods` or `cert-manager.io/certificates`. */
  readonly path: string;
}

/**
 * Returns those of Kubernetes, and those of the custom resources that have objects.
 * @throws any error of the reader.
 */
export async function findNamespacedDirectories(
  reader: KeyspaceReader,
  registry: string,
  options: CallOptions,
): Promise<readonly NamespacedDirectory[]> {
  const builtIn = [...knownResources].filter(([, { isNamespaced }]) => isNamespaced).map(([path]) => path);
  const definitions = `${registry}/apiextensions.k8s.io/customresourcedefinitions/`;
  const listing = { ...prefixRange(bytesFromText(definitions)), keysOnly: true, limit: maxDefinitions };
  const { keyValues } = await reader.range(listing, options);
  const custom = keyValues.flatMap(({ key }) => {
    const [, resource, group] =
      /^([a-z\d-]+)\.([a-z\d.-]+)$/.exec(textFromBytes(key)?.slice(definitions.length) ?? '') ?? [];
    return resource === undefined ? [] : [`${group}/${resource}`];
  });
  // A key shows the scope of its resource, and is much smaller than the definition.
  const peeks = custom.map(path => ({
    ...prefixRange(bytesFromText(`${registry}/${path}/`)),
    keysOnly: true,
    limit: 1,
  }));
  const firstKeys = (await readRangesInBatches(reader, peeks, options)).map(result => result.keyValues[0]?.key);
  const namespaced = custom.filter((_, index) => {
    const key = firstKeys[index];
    return key && describeRegistryKey(key, reader.etcdPrefixes)?.namespace !== undefined;
  });
  return [...new Set([...builtIn, ...namespaced])].map(path => ({ registry, path }));
}

export function spanOfNamespaceObjects(registry: string): Span {
  return prefixRange(bytesFromText(`${registry}/namespaces/`));
}

/** Returns all keys of the registries except those of other namespaces: disjoint, and in key order. */
export function spansOfNamespaces(
  registries: readonly string[],
  directories: readonly NamespacedDirectory[],
  namespaces: readonly string[],
): readonly Span[] {
  const spanOf = (prefix: string) => prefixRange(bytesFromText(`${prefix}/`));
  const skipped = unitedSpans([
    ...directories.map(({ registry, path }) => spanOf(`${registry}/${path}`)),
    ...registries.map(spanOfNamespaceObjects),
  ]);
  const clusterWide = subtractSpans(unitedSpans(registries.map(spanOf)), skipped);
  const ofNamespaces = directories.flatMap(({ registry, path }) => {
    const names = [...namespaces, ...[alwaysRead.get(path) ?? []].flat()];
    return names.map(name => spanOf(`${registry}/${path}/${name}`));
  });
  const ownKeys = registries.flatMap(registry =>
    namespaces.map(name => bytesFromText(`${registry}/namespaces/${name}`)),
  );
  return unitedSpans([...clusterWide, ...ofNamespaces, ...ownKeys.map(key => ({ key }))]);
}
