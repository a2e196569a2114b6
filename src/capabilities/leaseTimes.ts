/**
 * Relates revisions and times by the Leases of Kubernetes. Use `revisionTimes.ts`, which also knows other times.
 * Kubernetes renews its Leases every few seconds (coordination.k8s.io/v1, spec.renewTime): the state of a Lease at a
 * revision shows the time of that revision, with the precision of one renewal.
 */

import { bytesFromText } from '#core/base/bytes';
import { throwIfUnanswered } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions, KeyValue } from '#core/base/keyValue';
import { timeAt } from '#core/formats/json';
import { BatchedReader } from '#core/keyspace/batchedReader';
import { type KeyspaceReader, maxRangesTogether } from '#core/keyspace/keyspaceReader';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { knownRegistries } from './knownRegistries';

/**
 * The maximum number of Leases that are read to find the most recent renewal. Each node has one, so there can be
 * thousands.
 */
const maxLeases = 500;
/** The maximum number of API servers whose Leases are read. */
const maxRegistries = 16;
/**
 * Milliseconds by which a renewal can be ahead of this machine's clock. A Lease from the future says nothing about the
 * present.
 */
const maxAhead = 60_000;
/** The maximum number of Leases whose next renewal is looked for. One of them can belong to a node that has stopped. */
const maxFollowed = 3;

/** What the times of one answer are read from. */
export interface TimeSource {
  readonly reader: KeyspaceReader;
  /** Reads the same keyspace. With it, the times of many revisions take the round trips of one. */
  readonly batched: BatchedReader;
}

export function timeSourceOf(reader: KeyspaceReader, { signal }: CallOptions): TimeSource {
  return { reader, batched: new BatchedReader(reader, { signal }) };
}

/** Returns true if the user can read Leases, so that they show the times of revisions. Never rejects. */
export async function hasLeases(reader: KeyspaceReader, options: CallOptions = {}): Promise<boolean> {
  return (await leasesAt(timeSourceOf(reader, options), undefined).catch(() => undefined))?.leases[0] !== undefined;
}

/**
 * Returns the time between the last renewal before a revision and the next one. It is long if no API server was
 * running. Undefined if there was no Lease.
 * @throws whatever the reader throws.
 */
export async function readLeaseSpan(source: TimeSource, revision: bigint): Promise<RevisionTimeSpan | undefined> {
  const { reader, batched } = source;
  const { leases, current } = await leasesAt(source, revision);
  if (leases.length === 0) {
    return undefined;
  }
  const from = newestOf(leases);
  const later: bigint[] = [];
  for (let distance = 1n; later.at(-1) !== current && revision < current; distance *= 2n) {
    later.push(revision + distance < current ? revision + distance : current);
  }
  const followed = leases.toSorted((a, b) => b.time - a.time).slice(0, maxFollowed);
  const requests = followed.flatMap(({ keyValue: { key } }) => later.map(each => ({ key, revision: each })));
  // A log does not have every value.
  const results = await batched.ranges(requests.slice(0, maxRangesTogether)).catch(throwIfUnanswered);
  const renewals = (results ?? []).flatMap(({ keyValues: [state] }, index) => {
    const { keyValue } = followed[Math.floor(index / later.length)] as RenewedLease;
    const time = state && state.modRevision !== keyValue.modRevision ? renewTime(state) : undefined;
    return time !== undefined && time >= from ? [time] : [];
  });
  if (renewals.length > 0) {
    return { from, to: Math.min(...renewals) };
  }
  // Only a cluster shows that there is still no renewal. A file can have writes from long after its API servers have
  // stopped.
  return reader.clock ? { from, to: Math.max(from, Date.now()) } : { from, to: from, isOpenEnded: true };
}

interface RenewedLease {
  readonly keyValue: KeyValue;
  readonly time: number;
}

/** Returns the Leases at a revision, and the current revision. */
async function leasesAt(
  { reader, batched }: TimeSource,
  revision: bigint | undefined,
): Promise<{ readonly leases: readonly RenewedLease[]; readonly current: bigint }> {
  const registries = (await knownRegistries(reader).catch(throwIfUnanswered)) ?? registryPrefixes;
  // Outside of kube-system and kube-node-lease, any tenant could write a wrong time.
  const ranges = registries
    .slice(0, maxRegistries)
    .map(prefix => ({ ...prefixRange(bytesFromText(`${prefix}/leases/kube-`)), limit: maxLeases, revision }));
  const results = await batched.ranges(ranges);
  const latest = Date.now() + maxAhead;
  const leases = results
    .flatMap(({ keyValues }) => keyValues)
    .map(keyValue => ({ keyValue, time: renewTime(keyValue) ?? Number.POSITIVE_INFINITY }))
    .filter(({ time }) => time <= latest);
  return { leases, current: results[0]?.revision ?? 0n };
}

function newestOf(leases: readonly RenewedLease[]): number {
  return leases.reduce((highest, { time }) => Math.max(highest, time), 0);
}

/**
 * Returns the time in milliseconds since 1970 at which a Kubernetes Lease was renewed; undefined for all other values.
 */
export function renewTime({ key, value }: KeyValue): number | undefined {
  return timeAt(decodeValue(key, value).object, 'spec', 'renewTime');
}
