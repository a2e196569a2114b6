/**
 * Counts the Kubernetes objects in a store and measures a sample of them, with bounded reads.
 */
import { bytesFromText } from '../base/bytes';
import { groupBy } from '../base/collections';
import { Limiter } from '../base/concurrency';
import { hasCode } from '../base/errors';
import { prefixRange } from '../base/keyRange';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import type { LevelChild } from '../keyspace/levelChild';
import { readRangesInBatches } from '../keyspace/limitedReader';
import { listLevel } from '../keyspace/listLevel';
import { describeRegistryKey, registryPrefixes, resourceNameOf, usualDirectories } from '../kubernetes/registryPath';
import { findRegistries } from './findRegistries';
import type { KubernetesFacts, ResourceFacts } from './healthFacts';
import type { Directory, SamplingOptions } from './internal/kubernetes/sampling';
import { isSecrets, readsAtOnce, Sampling } from './internal/kubernetes/sampling';

/** The maximum number of resources to check. Kubernetes has about 80, plus custom resources. */
const maxResources = 1000;

export interface KubernetesSearch {
  /** Undefined if no Kubernetes objects were found. */
  readonly kubernetes: KubernetesFacts | undefined;
  /** False if the search for API servers ended early. */
  readonly isComplete: boolean;
}

/** @throws {EtcdscopeError} `cancelled`, and any error of the reader. */
export async function findKubernetes(reader: KeyspaceReader, options: SamplingOptions = {}): Promise<KubernetesSearch> {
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
  return { kubernetes: facts && { ...facts, ...(!isComplete && { hasOtherRegistries: true }) }, isComplete };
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
    sampling.checkSecrets(prefixes),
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
  const results = await readRangesInBatches(reader, requests, { signal });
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
