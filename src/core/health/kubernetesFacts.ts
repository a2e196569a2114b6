/** Where the API servers of a cluster keep their objects, and what these show about Kubernetes. */

import { bytesFromText, textFromBytes } from '../base/bytes';
import { groupBy } from '../base/collections';
import { Limiter } from '../base/concurrency';
import { hasCode } from '../base/errors';
import { type KeyValue, prefixRange } from '../base/keyValue';
import type { LevelChild } from '../keyspace/keyReads';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { listLevel } from '../keyspace/listLevel';
import { readTogether } from '../keyspace/readableKeyspace';
import { walkValues } from '../keyspace/walkKeys';
import { isEncryptedAtRest } from '../kubernetes/atRestLabel';
import { decodeValue } from '../kubernetes/decodeValue';
import { possibleRegistryOf } from '../kubernetes/registryObjects';
import {
  describeRegistryKey,
  knownResources,
  type Registries,
  registryPrefixes,
  resourceNameOf,
  usualDirectories,
} from '../kubernetes/registryPath';
import type { Fact, HealthFacts, KubernetesFacts, MemberFacts, ResourceFacts } from './healthFacts';
import { type Directory, isSecrets, readsAtOnce, Sampling, type SamplingOptions } from './internal/kubernetes/sampling';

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
/** Together, values of the default maximum size, 1.5 MiB, then fit into one response. */
const valuesTogether = 32;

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
  const known = [...registryPrefixes, ...(await largeRegistries(reader, signal))];
  const { directories, isComplete } = await directoriesWithMarkers(reader, known, options);
  const added = await registriesAmong(reader, directories, signal);
  // Encrypted objects of a namespace with the name `namespaces` look like one.
  const outer = added.filter(prefix => !added.some(other => prefix.startsWith(`${other}/`)));
  return { found: [...known, ...outer], isComplete };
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
  const places = prefixes.flatMap(prefix =>
    Object.entries(markers).map(([directory, kind]) => ({ prefix, directory, kind })),
  );
  const registries = new Set<string>();
  for (let from = 0; from < places.length; from += valuesTogether) {
    const together = places.slice(from, from + valuesTogether);
    const requests = together.map(({ prefix, directory }) => ({
      ...prefixRange(bytesFromText(`${prefix}/${directory}`)),
      limit: 1,
      allowsMissingValues: true,
    }));
    const answers = await reader.ranges(requests, { signal });
    for (const [index, { prefix, kind }] of together.entries()) {
      if (answers[index]?.keyValues.some(keyValue => isOfKind(keyValue, kind))) {
        registries.add(prefix);
      }
    }
  }
  return [...registries];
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
export async function hasKubernetes(reader: KeyspaceReader, found: readonly string[]): Promise<boolean | undefined> {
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

// Counts the Kubernetes objects in a store and measures a sample of them, with bounded reads.

/** The maximum number of resources to check. Kubernetes has about 80, plus custom resources. */
const maxResources = 1000;

/**
 * Returns undefined if the store contains no Kubernetes objects.
 * @throws {EtcdscopeError} `cancelled`, and any error of the reader.
 */
export async function kubernetesFacts(
  reader: KeyspaceReader,
  options: SamplingOptions = {},
): Promise<KubernetesFacts | undefined> {
  // Most stores have only the usual registries, so these are measured during the search for others, until it finds one.
  let hasOthers = false;
  const [usual, { all, isComplete }] = await Promise.all([
    factsBelow(reader, registryPrefixes, { ...options, isOver: () => hasOthers || options.isOver?.() === true }),
    findRegistries(reader, options)
      .catch(error => orIfLate(error, options, { found: registryPrefixes, isComplete: false }))
      .then(async ({ found, isComplete }) => {
        hasOthers = found.length > registryPrefixes.length;
        return { all: hasOthers ? await factsBelow(reader, found, options) : undefined, isComplete };
      }),
  ]);
  const facts = hasOthers ? all : usual;
  return facts && { ...facts, ...(!isComplete && { hasOtherRegistries: true }) };
}

async function factsBelow(
  reader: KeyspaceReader,
  registries: readonly string[],
  options: SamplingOptions,
): Promise<KubernetesFacts | undefined> {
  const used = await usedDirectories(options.forSecrets?.reader ?? reader, registries, '/', options);
  // The registry with the most keys comes first.
  const prefixes = used.sort((a, b) => b.count - a.count).map(({ prefix }) => prefix);
  if (prefixes.length === 0) {
    return undefined;
  }
  const sampling = new Sampling(reader, options);
  const [{ directories, isComplete }] = await Promise.all([
    listRegistries(reader, prefixes, options),
    sampling.checkSecrets(prefixes.map(prefix => bytesFromText(`${prefix}secrets/`))),
  ]);
  const resources = await sampling.weighAll(directories).catch(error => {
    sampling.wasCutShort = true;
    return orIfLate(error, options, []);
  });
  return {
    prefixes,
    resources: merged(resources).toSorted((a, b) => b.estimatedBytes - a.estimatedBytes),
    isComplete: isComplete && !sampling.wasCutShort,
    secrets: sampling.secrets(directories),
    hasEncrypted: sampling.hasEncrypted,
    largestObjects: sampling.largest,
  };
}

/**
 * Returns a stand-in for what has timed out, if the Secrets have more time: what they show must not be lost with it.
 */
function orIfLate<Result>(error: unknown, { forSecrets }: SamplingOptions, standIn: Result): Result {
  if (!forSecrets || !hasCode(error, 'call.timeout')) {
    throw error;
  }
  return standIn;
}

/** Adds up resources of the same name, which several API servers have. */
function merged(resources: readonly ResourceFacts[]): readonly ResourceFacts[] {
  return [...groupBy(resources, ({ resource }) => resource)].map(([resource, parts]) => {
    const sumOf = (field: 'count' | 'sampled' | 'sampledBytes' | 'estimatedBytes') =>
      parts.reduce((sum, part) => sum + part[field], 0);
    return {
      resource,
      count: sumOf('count'),
      sampled: sumOf('sampled'),
      sampledBytes: sumOf('sampledBytes'),
      estimatedBytes: sumOf('estimatedBytes'),
      ...(parts.some(({ isAtLeast }) => isAtLeast) && { isAtLeast: true }),
    };
  });
}

/** Counts the keys below each parent followed by `ending`, and omits those without any. */
async function usedDirectories(
  reader: KeyspaceReader,
  parents: readonly string[],
  ending: string,
  { signal }: SamplingOptions,
): Promise<{ readonly prefix: string; readonly count: number }[]> {
  const prefixes = parents.map(parent => parent + ending);
  const requests = prefixes.map(prefix => ({ ...prefixRange(bytesFromText(prefix)), countOnly: true }));
  const results = await readTogether(reader, requests, { signal });
  return prefixes
    .map((prefix, index) => ({ prefix, count: results[index]?.count ?? 0 }))
    .filter(({ count }) => count > 0);
}

interface Listing {
  readonly directories: readonly Directory[];
  readonly isComplete: boolean;
}

/**
 * Lists the resources of all registries. The Secrets of each come first and do not depend on the listing, so that
 * neither a larger registry nor a large number of other resources can hide them.
 */
async function listRegistries(
  reader: KeyspaceReader,
  prefixes: readonly string[],
  options: SamplingOptions,
): Promise<Listing> {
  const [secrets, others] = await Promise.all([
    usedDirectories(options.forSecrets?.reader ?? reader, prefixes, 'secrets/', options),
    listOthers(reader, prefixes, options).catch(error =>
      orIfLate(error, options, { directories: [], isComplete: false }),
    ),
  ]);
  const directories = secrets
    .map(({ prefix, count }): Directory => ({ resource: 'secrets', key: bytesFromText(prefix), count }))
    .concat(others.directories);
  return {
    directories: directories.slice(0, maxResources),
    isComplete: others.isComplete && directories.length <= maxResources,
  };
}

/** Lists all resources but Secrets. */
async function listOthers(
  reader: KeyspaceReader,
  prefixes: readonly string[],
  options: SamplingOptions,
): Promise<Listing> {
  const directories: Directory[] = [];
  let isComplete = true;
  for (const prefix of prefixes) {
    if (directories.length >= maxResources || options.isOver?.()) {
      isComplete = false;
      break;
    }
    const listing = await listResources(reader, prefix, options);
    directories.push(...listing.directories.filter(directory => !isSecrets(directory)));
    isComplete &&= listing.isComplete;
  }
  return { directories, isComplete };
}

/** API groups of custom resources, and the two kinds of services, contain one directory per resource. */
async function listResources(reader: KeyspaceReader, prefix: string, { signal }: SamplingOptions): Promise<Listing> {
  const registry = bytesFromText(prefix);
  const listing = await listLevel(reader, registry, {
    limit: maxResources,
    likelyDirectories: usualDirectories(registry, reader.etcdPrefixes),
    signal,
  });
  const limiter = new Limiter(readsAtOnce);
  let isComplete = listing.next === undefined;
  const directories = await Promise.all(
    listing.children.map(async (child): Promise<readonly Directory[]> => {
      if (child.isLeaf) {
        return [];
      }
      if (!hasKindsBelow(child)) {
        return [directoryOf(child, prefix)];
      }
      const below = await limiter.run(() => listLevel(reader, child.key, { limit: maxKindsOfGroup, signal }), signal);
      isComplete &&= below.next === undefined;
      return below.children.filter(({ isLeaf }) => !isLeaf).map(kind => directoryOf(kind, prefix));
    }),
  );
  return { directories: directories.flat(), isComplete };
}

const maxKindsOfGroup = 200;

function hasKindsBelow({ name }: LevelChild): boolean {
  return name.includes('.') || name === 'services' || name === 'ranges';
}

function directoryOf({ key, name, count }: LevelChild, registry: string): Directory {
  return { resource: resourceOf(key, [registry]) ?? name, key, count };
}

/**
 * Returns the resource of a key or directory, such as `widgets.lab.example.com`; undefined outside the registries.
 * @param registries The prefixes of the API servers, with a trailing slash, as far as they are known.
 */
export function resourceOf(key: Uint8Array, registries: readonly string[] = []): string | undefined {
  const prefixes = [...registryPrefixes, ...registries.map(registry => registry.slice(0, -1))];
  const described = describeRegistryKey(key, prefixes);
  return described && resourceNameOf(described);
}

const keyFactNames = [
  'kubernetes',
  'valueSizes',
  'otherPrefixes',
  'membersWithoutNode',
  'unavailableApis',
  'webhooks',
  'apiServersSince',
  'objectProblems',
] as const satisfies readonly (keyof HealthFacts)[];

/**
 * Returns all that a check knows from the keys, for a later check that skips them. Undefined if they could not be read.
 */
export function reusableKeyFacts(facts: HealthFacts): Partial<HealthFacts> | undefined {
  const hasFailed = (fact?: Fact<unknown>) => fact?.problem && !fact.problem.code.startsWith('auth.');
  if (!facts.valueSizes || hasFailed(facts.kubernetes) || hasFailed(facts.valueSizes)) {
    return undefined;
  }
  return {
    ...Object.fromEntries(keyFactNames.map(name => [name, facts[name]])),
    keysReadAt: facts.keysReadAt ?? facts.takenAt,
  };
}

/** etcd recommends at most seven. Each takes two of the 128 operations that a transaction can have. */
const maxMembers = 50;

/**
 * Returns the ids of the members whose machines have no Node object. `kubectl delete node` removes the object, but not
 * the member, and the next `kubeadm join` fails because of that (kubernetes/kubernetes#81071).
 *
 * @param registry The prefix of the API server, with a trailing slash.
 * @returns undefined if few members have the name of a node: then etcd does not run on the nodes of this Kubernetes
 * cluster.
 * @throws any error of the reader.
 */
export async function membersWithoutNode(
  reader: KeyspaceReader,
  members: readonly Pick<MemberFacts, 'id' | 'name'>[],
  { registry = `${registryPrefixes[0]}/`, signal }: { readonly registry?: string; readonly signal?: AbortSignal } = {},
): Promise<readonly bigint[] | undefined> {
  const named = members.filter(({ name }) => name !== '').slice(0, maxMembers);
  if (named.length === 0) {
    return undefined;
  }
  // Kubernetes keeps nodes under `minions`, their first name. k3s and RKE2 append eight digits to the name of the node.
  const keysOf = (name: string) =>
    [name, name.replace(/-[\da-f]{8}$/, '')].map(node => bytesFromText(`${registry}minions/${node}`));
  const found = await reader.ranges(
    named.flatMap(({ name }) => keysOf(name).map(key => ({ key, countOnly: true }))),
    { signal },
  );
  const missing = named.filter((_member, index) => !found[2 * index]?.count && !found[2 * index + 1]?.count);
  // One of several members can have the name of a node by chance.
  return missing.length > named.length / 2 ? undefined : missing.map(({ id }) => id);
}
