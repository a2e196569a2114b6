/**
 * Relates revisions and times by the Leases of Kubernetes. Use `revisionTimes.ts`, which also knows other times.
 * Kubernetes renews its Leases every few seconds (coordination.k8s.io/v1, spec.renewTime): the state of a Lease at a
 * revision shows the time of that revision, with the precision of one renewal.
 */

import { bytesFromText } from '#core/base/bytes';
import { throwIfUnanswered } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions, KeyValue } from '#core/base/keyValue';
import { type KeyspaceReader, maxRangesTogether } from '#core/keyspace/keyspaceReader';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import { decodeValue } from '#core/kubernetes/decodeValue';
import { timeAt } from '#core/kubernetes/json';
import { registryPrefixes } from '#core/kubernetes/registryPath';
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

/** Returns true if the user can read Leases, so that they show the times of revisions. Never rejects. */
export async function hasLeases(reader: KeyspaceReader, options: CallOptions = {}): Promise<boolean> {
  return (await leasesAt(reader, undefined, options).catch(() => [])).length > 0;
}

/**
 * Returns the time between the last renewal before a revision and the next one. It is long if no API server was
 * running. Undefined if there was no Lease.
 * @throws whatever the reader throws.
 */
export async function readLeaseSpan(
  reader: KeyspaceReader,
  revision: bigint,
  options: CallOptions = {},
): Promise<RevisionTimeSpan | undefined> {
  const leases = await leasesAt(reader, revision, options);
  const [readable] = leases;
  if (!readable) {
    return undefined;
  }
  const from = newestOf(leases);
  const { revision: current } = await reader.range({ key: readable.keyValue.key, countOnly: true }, options);
  const later: bigint[] = [];
  for (let distance = 1n; later.at(-1) !== current && revision < current; distance *= 2n) {
    later.push(revision + distance < current ? revision + distance : current);
  }
  const followed = leases.toSorted((a, b) => b.time - a.time).slice(0, maxFollowed);
  const requests = followed.flatMap(({ keyValue: { key } }) => later.map(each => ({ key, revision: each })));
  // A log does not have every value.
  const results = await reader.ranges(requests.slice(0, maxRangesTogether), options).catch(throwIfUnanswered);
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

async function leasesAt(
  reader: KeyspaceReader,
  revision: bigint | undefined,
  options: CallOptions,
): Promise<readonly RenewedLease[]> {
  const registries = (await knownRegistries(reader).catch(throwIfUnanswered)) ?? registryPrefixes;
  // Outside of kube-system and kube-node-lease, any tenant could write a wrong time.
  const ranges = registries
    .slice(0, maxRegistries)
    .map(prefix => ({ ...prefixRange(bytesFromText(`${prefix}/leases/kube-`)), limit: maxLeases, revision }));
  const results = await reader.ranges(ranges, options);
  const latest = Date.now() + maxAhead;
  return results
    .flatMap(({ keyValues }) => keyValues)
    .map(keyValue => ({ keyValue, time: renewTime(keyValue) ?? Number.POSITIVE_INFINITY }))
    .filter(({ time }) => time <= latest);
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
