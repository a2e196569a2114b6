/**
 * The keyspace facts of a health check: the Kubernetes objects, the sizes of values, and the age of the oldest
 * revision.
 */

import { bytesFromText, emptyBytes, equalBytes } from '../../../base/bytes';
import { prefixRange } from '../../../base/keyRange';
import type { RangeRequest } from '../../../base/keyValue';
import { timeAt } from '../../../formats/json';
import type { KeyspaceReader } from '../../../keyspace/keyspaceReader';
import { keyText } from '../../../keyspace/keyText';
import { listLevel } from '../../../keyspace/listLevel';
import { largestField } from '../../../kubernetes/largestField';
import { registryPrefixes } from '../../../kubernetes/registryPath';
import { decodeValue } from '../../../values/decodeValue';
import { unavailableApis } from '../../apiServices';
import type { Deadline } from '../../deadline';
import { type Fact, settleAsFact } from '../../fact';
import type { HealthFacts, LargeObject, ResourceFacts, ValueSizeFacts } from '../../healthFacts';
import { findKubernetes, type KubernetesSearch } from '../../kubernetesFacts';
import { membersWithoutNode } from '../../membersWithoutNode';
import { nearRequestLimit } from '../../thresholds';
import { deadWebhooks } from './deadWebhooks';
import { estimateBytes } from './estimateBytes';
import { Sampling, type SamplingOptions } from './sampling';
import { valueSizes } from './valueSizes';

/** The share of the remaining time for sampling, so that other requests are not starved. */
const shareForSampling = 0.5;

export interface SampledKeyspace {
  readonly reader: KeyspaceReader;
  readonly search: Fact<KubernetesSearch>;
  readonly otherPrefixes: Fact<readonly ResourceFacts[]>;
  readonly valueSizes: Fact<ValueSizeFacts>;
}

export type UnsampledKeyspace = Pick<SampledKeyspace, 'reader'>;

interface KeyspaceOptions extends Pick<SamplingOptions, 'forSecrets'> {
  /** Of the values to read in search of large ones. */
  readonly maxBytes?: number;
  /** True if the reader is a copy in memory. Reading all of it costs the cluster nothing. */
  readonly isCopy?: boolean;
}

/**
 * Reads samples of the keyspace within the deadline.
 *
 * @param reader uses a member that is known to answer. The store might choose a different one.
 */
export async function sampleKeyspace(
  reader: KeyspaceReader,
  deadline: Deadline,
  signal?: AbortSignal,
  { maxBytes, forSecrets, isCopy }: KeyspaceOptions = {},
): Promise<SampledKeyspace> {
  const enough = deadline.usedShare + (1 - deadline.usedShare) * shareForSampling;
  const isOver = () => !isCopy && deadline.usedShare > enough;
  const measuring = settleAsFact(findKubernetes(reader, { signal, isOver, forSecrets }));
  const registries = measuring.then(({ value }) => value?.kubernetes?.prefixes ?? []);
  const [search, others, sizes] = await Promise.all([
    measuring,
    settleAsFact(otherPrefixes(reader, registries, { signal, isOver })),
    measuring.then(({ value }) => settleAsFact(valueSizes(reader, value?.kubernetes, { signal, isOver, maxBytes }))),
  ]);
  // Without the registries, Kubernetes is among the others.
  const { problem } = search;
  return { reader, search, otherPrefixes: problem ? { problem } : others, valueSizes: sizes };
}

/** Adds the sampled facts to those of the members. */
export async function withKeyspace(
  known: HealthFacts,
  sampled: SampledKeyspace | UnsampledKeyspace,
  signal?: AbortSignal,
): Promise<HealthFacts> {
  if (!('search' in sampled)) {
    const registries = registryPrefixes.map(registry => `${registry}/`);
    return { ...known, compaction: await withAge(known.compaction, sampled.reader, registries, signal) };
  }
  const { search, reader } = sampled;
  const facts = { ...known, valueSizes: sampled.valueSizes, otherPrefixes: sampled.otherPrefixes };
  if (search.problem) {
    return { ...facts, kubernetes: { problem: search.problem } };
  }
  const { kubernetes, isComplete } = search.value;
  if (!kubernetes) {
    return isComplete ? facts : { ...facts, mayHaveKubernetes: true };
  }
  const [registry] = kubernetes.prefixes;
  const registries = kubernetes.prefixes.map(prefix => prefix.slice(0, -1));
  const [{ value: withoutNode }, compaction, apis, sizes, webhooks, since] = await Promise.all([
    // Not permitted for every user.
    settleAsFact(membersWithoutNode(reader, known.members, { ...(registry && { registry }), signal })),
    withAge(facts.compaction, reader, kubernetes.prefixes, signal),
    settleAsFact(unavailableApis(reader, registries, { signal })),
    withLargestFields(sampled.valueSizes, reader, signal),
    known.isLight ? undefined : settleAsFact(deadWebhooks(reader, kubernetes.prefixes, { signal })),
    settleAsFact(readOldestRegistration(reader, registries, signal)),
  ]);
  return {
    ...facts,
    kubernetes: { value: kubernetes },
    ...(withoutNode && { membersWithoutNode: withoutNode }),
    unavailableApis: apis,
    ...(webhooks && { webhooks }),
    ...(since.value && { apiServersSince: since.value }),
    valueSizes: sizes,
    compaction,
  };
}

const maxApiServers = 100;

/** An API server deletes its key when it starts, and creates it again (seen with Kubernetes 1.34.3). */
async function readOldestRegistration(
  reader: KeyspaceReader,
  registries: readonly string[],
  signal: AbortSignal | undefined,
): Promise<bigint | undefined> {
  const requests = registries
    .slice(0, maxRegistries)
    .map(registry => ({ ...prefixRange(bytesFromText(`${registry}/masterleases/`)), limit: maxApiServers }));
  const registrations = (await reader.ranges(requests, { signal })).flatMap(({ keyValues }) => keyValues);
  return registrations.map(({ createRevision }) => createRevision).sort((a, b) => Number(a - b))[0];
}

/** The number of objects near the limit that are read again, for their largest fields. */
const maxExplained = 3;

async function withLargestFields(
  sizes: Fact<ValueSizeFacts>,
  reader: KeyspaceReader,
  signal: AbortSignal | undefined,
): Promise<Fact<ValueSizeFacts>> {
  const explained = async (object: LargeObject, index: number): Promise<LargeObject> => {
    const { key, resource, size } = object;
    const isNear = resource !== '' && size >= nearRequestLimit && index < maxExplained;
    const [stored] = (isNear && (await settleAsFact(reader.range({ key }, { signal }))).value?.keyValues) || [];
    const field = stored && largestField(decodeValue(key, stored.value).object);
    return field ? { ...object, largestField: field } : object;
  };
  return sizes.value
    ? { value: { ...sizes.value, largest: await Promise.all(sizes.value.largest.map(explained)) } }
    : sizes;
}

async function withAge(
  compaction: HealthFacts['compaction'],
  reader: KeyspaceReader,
  registries: readonly string[],
  signal: AbortSignal | undefined,
): Promise<HealthFacts['compaction']> {
  const { value } = compaction;
  if (!value) {
    return compaction;
  }
  const oldest = value.compactRevision > 0n ? value.compactRevision : 1n;
  // The age is optional. The revision may have just been compacted.
  const written = await settleAsFact(revisionWrittenAt(reader, registries, oldest, signal));
  return written.value === undefined ? compaction : { value: { ...value, oldestRevisionAt: written.value } };
}

/** Leases that are renewed every few seconds while the cluster is running: of controllers, then of nodes. */
const renewedLeases = ['leases/kube-system/kube-controller-manager', 'leases/kube-system/kube-scheduler'];

const nodeLeases = 'leases/kube-node-lease/';

/** The maximum number of API servers whose leases are read. One of them is sufficient. */
const maxRegistries = 8;

/**
 * Returns the time at which a revision was written, in milliseconds since 1970. etcd stores no times, but Kubernetes
 * leases do. The time of a lease at that revision is at most one renewal interval too early, about ten seconds.
 * Undefined if no lease was renewed after that revision: then the API server may have been stopped long before it was
 * written.
 *
 * @param registries The prefixes of the API servers, with a trailing slash.
 * @throws {EtcdscopeError} any error of the reader, including `revision.compacted`.
 */
async function revisionWrittenAt(
  reader: KeyspaceReader,
  registries: readonly string[],
  revision: bigint,
  signal?: AbortSignal,
): Promise<number | undefined> {
  const requests = registries
    .slice(0, maxRegistries)
    .flatMap(registry => [
      ...renewedLeases.map(name => ({ key: bytesFromText(registry + name) })),
      { ...prefixRange(bytesFromText(registry + nodeLeases)), limit: 3 },
    ]);
  const leasesAt = async (asked: readonly RangeRequest[]) =>
    (await reader.ranges(asked, { signal })).flatMap(({ keyValues }) => keyValues);
  const past = requests.map(request => ({ ...request, revision }));
  const [before, current] = await Promise.all([leasesAt(past), leasesAt(requests)]);
  const leases = before.filter(({ key, modRevision }) =>
    current.some(lease => equalBytes(lease.key, key) && lease.modRevision > modRevision),
  );
  const times = leases.flatMap(({ key, value }) => timeAt(decodeValue(key, value).object, 'spec', 'renewTime') ?? []);
  return times.length > 0 ? Math.max(...times) : undefined;
}

/** The maximum number of prefixes per level. */
const maxPrefixes = 500;
/** Values of the default maximum size, 1.5 MiB, then fit into a response from an advertised address. */
const maxSampledKeys = 8;
const maxNameCharacters = 200;

const slash = bytesFromText('/');

/**
 * Estimates the size of what is outside Kubernetes, by top-level prefix: `/app/` and `app/`. The last entry, with an
 * empty name, has all other keys.
 * @param registries The prefixes of the API servers, with a trailing slash.
 * @throws {EtcdscopeError} `cancelled`, and any error of the reader.
 */
export async function otherPrefixes(
  reader: KeyspaceReader,
  registries: readonly string[] | Promise<readonly string[]>,
  options: SamplingOptions,
): Promise<readonly ResourceFacts[]> {
  const { signal } = options;
  const [known, all, ...levels] = await Promise.all([
    registries,
    reader.range({ ...prefixRange(emptyBytes), countOnly: true }, { signal }),
    ...[emptyBytes, slash].map(prefix => listLevel(reader, prefix, { limit: maxPrefixes, signal })),
  ]);
  const children = levels.flatMap(level => level.children).filter(({ key }) => !equalBytes(key, slash));
  const directories = children.filter(({ isLeaf }) => !isLeaf);
  const isRegistry = (key: Uint8Array) => known.some(registry => equalBytes(key, bytesFromText(registry)));
  const found = await new Sampling(reader, options).weighAll(
    directories
      .filter(({ key }) => !isRegistry(key))
      .map(({ key, count }) => ({ resource: keyText(key).slice(0, maxNameCharacters), key, count })),
  );
  const count = all.count - directories.reduce((sum, directory) => sum + directory.count, 0);
  const leaves = children.filter(({ isLeaf }) => isLeaf).slice(0, maxSampledKeys);
  const requests = leaves.map(({ key }) => ({ key }));
  const values = (await reader.ranges(requests, { signal })).flatMap(({ keyValues }) => keyValues);
  return count > 0 ? [...found, { resource: '', count, ...estimateBytes(values, count) }] : found;
}
