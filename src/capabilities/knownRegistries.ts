import { bytesFromText } from '#core/base/bytes';
import { throwIfUnanswered, throwUnless } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import { findRegistries, hasKubernetesRegistry, registriesAmong } from '#core/health/findRegistries';
import { type KeyspaceReader, maxRangesTogether } from '#core/keyspace/keyspaceReader';
import { prefixesOfBoth } from '#core/kubernetes/registryObjects';
import { addEtcdPrefixes } from '#core/kubernetes/registryPath';
import type { Source } from './source';
import { sourceGaps } from './sourceGaps';

/** By the reader of a store, which is replaced when the connection is opened again. */
const searches = new WeakMap<KeyspaceReader, Promise<readonly string[]>>();

/**
 * Returns the prefixes below which API servers keep their objects. Afterwards, they are in `reader.etcdPrefixes`.
 * Searches once per connection, and again after a failure. Of the keys outside of large API servers, it reads only one
 * page of names.
 * @param reader As `readableReader` or `shownSource` returns it.
 * @throws any error of the reader.
 */
export function knownRegistries(reader: KeyspaceReader): Promise<readonly string[]> {
  const known = searches.get(reader);
  if (known !== undefined) {
    return known;
  }
  const search = findRegistries(reader, { isOver: () => true }).then(({ found }) => {
    addEtcdPrefixes(reader, found);
    return found;
  });
  searches.set(reader, search);
  search.catch(() => searches.delete(reader));
  return search;
}

/** As {@link hasKubernetesRegistry}, for a connection. */
export async function storesKubernetes(reader: KeyspaceReader): Promise<boolean | undefined> {
  const result = await hasKubernetesRegistry(reader, await knownRegistries(reader));
  if (result === undefined) {
    // The store is empty, and its API server can start later.
    searches.delete(reader);
  }
  return result;
}

/**
 * Returns those of the {@link knownRegistries} that have namespaces or Secrets.
 * @throws any error of the reader.
 */
export async function listUsedRegistries(reader: KeyspaceReader): Promise<readonly string[]> {
  const registries = (await knownRegistries(reader)).slice(0, maxRangesTogether / 2);
  // Counting a whole registry would walk the index of all its keys.
  const requests = registries.flatMap(registry =>
    ['namespaces', 'secrets'].map(name => ({ ...prefixRange(bytesFromText(`${registry}/${name}/`)), countOnly: true })),
  );
  const counts = (await reader.ranges(requests)).map(({ count }) => count);
  return registries.filter((_, index) => counts.slice(2 * index, 2 * index + 2).some(count => count > 0));
}

/**
 * Returns the key of a namespace for each API server that has one of this name, and whose prefix begins with `prefix`.
 */
export async function namespaceKeys(
  reader: KeyspaceReader,
  name: string,
  prefix: string,
): Promise<readonly Uint8Array[]> {
  const registries = (await knownRegistries(reader)).filter(each => `${each}/`.startsWith(prefix));
  const keys = registries.slice(0, maxRangesTogether).map(registry => bytesFromText(`${registry}/namespaces/${name}`));
  const results = await reader.ranges(keys.map(key => ({ key, countOnly: true })));
  return keys.filter((_, index) => results[index]?.count === 1);
}

/**
 * Returns the prefixes for keys that can be from any of these sources. A source that may not be searched, or is
 * corrupted, adds only what is known.
 * @throws EtcdscopeError if a cluster does not answer. Its Secrets would not be recognized below a different prefix.
 */
export async function prefixesOfSources(...sources: readonly Source[]): Promise<Set<string>> {
  await Promise.all(sources.map(({ reader }) => knownRegistries(reader).catch(throwIfUnanswered)));
  return prefixesOfBoth(...sources);
}

/**
 * Adds those of the prefixes to `reader.etcdPrefixes` below which an API server keeps its objects. Ignores errors of
 * the reader.
 */
export async function learnRegistries(
  reader: KeyspaceReader,
  prefixes: readonly string[],
  signal?: AbortSignal,
): Promise<void> {
  addEtcdPrefixes(reader, await registriesAmong(reader, prefixes, signal).catch(() => []));
}

/**
 * Returns true if Kubernetes has no namespace of this name, so that an empty answer is no all-clear. An incomplete
 * source cannot show that.
 */
export async function lacksNamespace(source: Source, name: string): Promise<boolean> {
  const keys = await namespaceKeys(source.reader, name, '').catch(error => throwUnless(error, 'auth.permissionDenied'));
  return keys?.length === 0 && sourceGaps(source).length === 0;
}
