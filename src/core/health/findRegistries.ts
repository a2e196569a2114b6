/** Finds the prefixes below which API servers keep their objects. */

import { bytesFromText, textFromBytes } from '../base/bytes';
import { batchesOf } from '../base/collections';
import { mapAtOnce } from '../base/concurrency';
import { prefixRange } from '../base/keyRange';
import type { KeyValue } from '../base/keyValue';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { multiRangeLimits } from '../keyspace/keyspaceReader';
import { listLevel } from '../keyspace/listLevel';
import { disjointSpans, type Span, subtractSpans } from '../keyspace/spans';
import { walkValues } from '../keyspace/walkValues';
import { possibleRegistryOf } from '../kubernetes/registryObjects';
import type { Registries } from '../kubernetes/registryPath';
import { knownResources, registryPrefixes, usualDirectories } from '../kubernetes/registryPath';
import { isEncryptedAtRest } from '../values/atRestLabel';
import { decodeValue } from '../values/decodeValue';
import type { SamplingOptions } from './internal/kubernetes/sampling';

/**
 * The maximum number of directories of a level to check. One etcd can serve many API servers, each with its own prefix.
 */
const maxDirectories = 1000;
/**
 * The maximum number of resources and API groups of an API server. Kubernetes has about 80, plus those of custom
 * resources.
 */
const maxSearchedResources = 10_000;
/** The maximum number of directories without a registry whose subdirectories are checked: those with the most keys. */
const maxParents = 10;
/** The maximum number of other keys to read, without their values: 20 requests. */
const maxOtherKeys = 100_000;
/** The number of keys between two usual registries that are read before any search. */
const fewKeys = 500;
/** Together, values of the default maximum size, 1.5 MiB, then fit into one response. */
const valuesTogether = 32;
const countsAtOnce = 4;

/** The last two have their resources one level below. */
const knownDirectories: ReadonlySet<string> = new Set([...knownResources.keys(), 'services', 'ranges']);

const root = bytesFromText('/');
/**
 * Directories that show an API server, and the kinds of their objects. What is left of an old one can be Secrets alone.
 */
const markers = { 'namespaces/': 'Namespace', 'secrets/': 'Secret' } as const;

/**
 * Finds the prefixes below which API servers keep their objects: the usual ones, and those in this store that contain
 * namespaces, which every API server has (`--etcd-prefix`), or Secrets.
 *
 * Large API servers are found by their directories, such as `/east` and `/clusters/east`. Then the names of all keys
 * outside of them are read, which finds any others. If there are too many of these keys, or if the time is over, the
 * result is not complete.
 * @throws any error of the reader.
 */
export async function findRegistries(reader: KeyspaceReader, options: SamplingOptions = {}): Promise<Registries> {
  const [inner, { found, isComplete }] = await Promise.all([
    registriesInUsual(reader, options.signal),
    findOuterRegistries(reader, options),
  ]);
  // The inner ones come first, because a key belongs to the first prefix that it has.
  return { found: [...inner, ...found], isComplete };
}

async function findOuterRegistries(reader: KeyspaceReader, options: SamplingOptions): Promise<Registries> {
  const { signal } = options;
  if (await hasOnlyFewOtherKeys(reader, signal)) {
    return { found: registryPrefixes, isComplete: true };
  }
  const known = [...registryPrefixes, ...(await largeRegistries(reader, signal))];
  const { directories, isComplete } = await directoriesWithMarkers(reader, known, options);
  const added = await registriesAmong(reader, directories, signal);
  // Encrypted objects of a namespace with the name `namespaces` look like one.
  const outer = added.filter(prefix => !added.some(other => prefix.startsWith(`${other}/`)));
  return { found: [...known, ...outer], isComplete };
}

/**
 * Returns true if one request shows that no key outside of the usual registries can be of an API server. That is so in
 * most stores, which then need no search.
 */
async function hasOnlyFewOtherKeys(reader: KeyspaceReader, signal: AbortSignal | undefined): Promise<boolean> {
  const usual = disjointSpans(registryPrefixes.map(prefix => bytesFromText(`${prefix}/`)));
  const requests = subtractSpans([prefixRange(root)], usual).map(span => ({ ...span, keysOnly: true, limit: fewKeys }));
  const results = await reader.ranges(requests, { signal });
  return results.every(
    ({ keyValues, count }) => keyValues.length === count && keyValues.every(({ key }) => !possibleRegistryOf(key)),
  );
}

/** Returns the registries inside the usual ones, such as `/registry/east`. */
async function registriesInUsual(reader: KeyspaceReader, signal: AbortSignal | undefined): Promise<readonly string[]> {
  const levels = await Promise.all(
    registryPrefixes.map(async registry => {
      const prefix = bytesFromText(`${registry}/`);
      const { children } = await listLevel(reader, prefix, {
        limit: maxSearchedResources,
        likelyDirectories: usualDirectories(prefix, reader.etcdPrefixes),
        signal,
      });
      // What has a dot is an API group.
      return children.flatMap(({ name, isLeaf }) =>
        isLeaf || name.includes('.') || knownDirectories.has(name) ? [] : [`${registry}/${name}`],
      );
    }),
  );
  return registriesAmong(reader, levels.flat(), signal);
}

/** Returns the registries with one or two segments, except the usual ones. Can miss some. */
async function largeRegistries(reader: KeyspaceReader, signal: AbortSignal | undefined): Promise<readonly string[]> {
  const first = await registriesIn(reader, root, signal);
  const second = await Promise.all(first.others.map(directory => registriesIn(reader, directory, signal)));
  return [first, ...second].flatMap(({ registries }) => registries);
}

/**
 * Returns the registries that are subdirectories, except the usual ones, and the largest of the other subdirectories.
 */
async function registriesIn(reader: KeyspaceReader, directory: Uint8Array, signal: AbortSignal | undefined) {
  const { children } = await listLevel(reader, directory, {
    limit: maxDirectories,
    likelyDirectories: usualDirectories(directory, reader.etcdPrefixes),
    signal,
  });
  const candidates = children.flatMap(({ key, isLeaf, count }) => {
    const prefix = isLeaf ? undefined : textFromBytes(key)?.replace(/\/$/, '');
    return prefix === undefined || prefix === '' || registryPrefixes.includes(prefix) ? [] : [{ key, prefix, count }];
  });
  const registries = await registriesAmong(
    reader,
    candidates.map(({ prefix }) => prefix),
    signal,
  );
  const others = candidates
    .filter(({ prefix }) => !registries.includes(prefix))
    .sort((a, b) => b.count - a.count)
    .slice(0, maxParents);
  return { registries, others: others.map(({ key }) => key) };
}

/**
 * Returns the directories with a subdirectory for namespaces or Secrets, except the known registries and what is inside
 * them. These are not all if there are too many keys or directories to check.
 */
async function directoriesWithMarkers(
  reader: KeyspaceReader,
  known: readonly string[],
  { signal, isOver }: SamplingOptions,
): Promise<{ readonly directories: readonly string[]; readonly isComplete: boolean }> {
  const found = new Set<string>();
  const except = known.map(prefix => bytesFromText(`${prefix}/`));
  for await (const { keyValues, total } of walkValues(reader, [root], { keysOnly: true, except, signal })) {
    for (const { key } of keyValues) {
      const registry = possibleRegistryOf(key);
      if (registry !== undefined && found.size <= maxDirectories) {
        found.add(registry);
      }
    }
    if (total > maxOtherKeys || found.size > maxDirectories || (total > 0 && isOver?.())) {
      return { directories: [...found], isComplete: false };
    }
  }
  return { directories: [...found], isComplete: true };
}

/** Returns those of the prefixes below which there are namespaces or Secrets of Kubernetes. */
export async function registriesAmong(
  reader: KeyspaceReader,
  prefixes: readonly string[],
  signal?: AbortSignal,
): Promise<readonly string[]> {
  const possible = prefixes.flatMap(prefix =>
    Object.entries(markers).map(([directory, kind]) => ({
      prefix,
      kind,
      range: prefixRange(bytesFromText(`${prefix}/${directory}`)),
    })),
  );
  const places = possible.length > valuesTogether ? await keepWithKeys(reader, possible, signal) : possible;
  const registries = new Set<string>();
  for (let from = 0; from < places.length; from += valuesTogether) {
    const together = places.slice(from, from + valuesTogether);
    const requests = together.map(({ range }) => ({ ...range, limit: 1, allowsMissingValues: true }));
    const answers = await reader.ranges(requests, { signal });
    for (const [index, { prefix, kind }] of together.entries()) {
      if (answers[index]?.keyValues.some(keyValue => isOfKind(keyValue, kind))) {
        registries.add(prefix);
      }
    }
  }
  return [...registries];
}

/** Counts take far fewer round trips than values, and most directories of an application have no such range. */
async function keepWithKeys<Place extends { readonly range: Span }>(
  reader: KeyspaceReader,
  places: readonly Place[],
  signal: AbortSignal | undefined,
): Promise<readonly Place[]> {
  const requests = places.map(({ range }) => ({ ...range, countOnly: true }));
  const batches = batchesOf(requests, multiRangeLimits);
  const counts = (await mapAtOnce(batches, countsAtOnce, batch => reader.ranges(batch, { signal }))).flat();
  return places.filter((_, index) => counts[index]?.count);
}

/**
 * Other applications have such directories too, and so do the objects of a Kubernetes namespace with the name
 * `namespaces`.
 */
function isOfKind({ key, value, isValueMissing }: KeyValue, kind: string): boolean {
  if (isValueMissing) {
    // A write-ahead log can have only the names. This is the first namespace of every API server.
    return textFromBytes(key)?.endsWith('/namespaces/default') ?? false;
  }
  return isEncryptedAtRest(value) || decodeValue(key, value).kind === kind;
}

/**
 * Returns true if an API server keeps its objects in this store. For menus, not for verdicts.
 * @param found The prefixes that {@link findRegistries} returned.
 * @returns undefined for a store without any keys: an API server may be about to use it.
 * @throws any error of the reader.
 */
export async function hasKubernetesRegistry(
  reader: KeyspaceReader,
  found: readonly string[],
): Promise<boolean | undefined> {
  const [all, ...usual] = await reader.ranges(
    ['', ...registryPrefixes.map(prefix => `${prefix}/`)].map(prefix => ({
      ...prefixRange(bytesFromText(prefix)),
      limit: 1,
      keysOnly: true,
    })),
  );
  if (!all?.count) {
    return undefined;
  }
  return found.length > registryPrefixes.length || usual.some(({ count }) => count > 0);
}
