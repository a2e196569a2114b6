/**
 * The only place that relates revisions to times, for everything that shows or asks for one. etcd stores no times. They are known from the
 * responses of the cluster while the extension was connected ({@link RevisionClock}), and from the Leases of Kubernetes (`recentRevision.ts`).
 */
import type { CallOptions } from '../../core/base/keyValue';
import type { PastRevision, TimeSpan } from '../../core/keyspace/history/revisionClock';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import { loadKubernetes } from '../../core/lazy';
import { hasLeases, leaseSpanOf, recentRevision } from './recentRevision';

/** Milliseconds. Somebody who has just connected has no use for the times since then. */
const minKnown = 60_000;

/** Milliseconds. A shorter time between two renewals of Leases is shown as one moment. */
const moment = 60_000;

/** Milliseconds. Kubernetes renews its Leases every few seconds, so they are only read if they can be more exact than this. */
const exact = 10_000;

export interface RevisionOfTime extends PastRevision {
  /** The first revision after that time. */
  readonly next: bigint;
}

export interface TimeOptions extends CallOptions {
  /** True if the time is shown with seconds: then a short span is not reduced to its beginning. */
  readonly isExact?: boolean;
}

/** Returns when a revision was written; undefined if that is unknown. Never rejects: the time is an addition to a revision. */
export async function timeOfRevision(
  reader: KeyspaceReader,
  revision: bigint,
  { isExact = false, ...options }: TimeOptions = {},
): Promise<TimeSpan | undefined> {
  const seen = reader.clock?.timeOf(revision);
  if (seen && seen.to - seen.from <= exact) {
    return seen;
  }
  const renewed = await loadKubernetes()
    .then(({ decodeValue }) => leaseSpanOf(reader, revision, decodeValue, options))
    .catch(() => undefined);
  const from = Math.max(renewed?.from ?? 0, seen?.from ?? 0);
  const to = Math.min(renewed?.to ?? Number.POSITIVE_INFINITY, seen?.to ?? Number.POSITIVE_INFINITY);
  // The clock of whoever renews a Lease can be wrong, and anybody who can write one can set any time.
  return !renewed || from > to ? seen : { from, to: to - from <= moment && !isExact ? from : to };
}

/**
 * Returns the revision that was the current one some milliseconds ago, or the oldest readable one after it; undefined if that is unknown.
 * @throws any error of the reader.
 */
export async function revisionAgo(
  reader: KeyspaceReader,
  milliseconds: number,
  signal?: AbortSignal,
): Promise<RevisionOfTime | undefined> {
  const time = Date.now() - milliseconds;
  const known = reader.clock?.revisionAt(time);
  const seen = known && { ...known, next: known.revision + 1n };
  if (seen && time - seen.time <= exact) {
    return seen;
  }
  const { decodeValue } = await loadKubernetes();
  const latest = await recentRevision(reader, 0, decodeValue, signal);
  // In a snapshot, and while the API servers are down, the last renewal is long ago.
  const age = latest ? Date.now() - latest.since : 0;
  const found = latest && (await recentRevision(reader, Math.max(0, milliseconds - age), decodeValue, signal));
  return found && found.since >= (seen?.time ?? 0)
    ? { revision: found.revision, next: found.revision, time: found.since }
    : seen;
}

/**
 * Returns the time since which revisions can be found by their time: 0 if Kubernetes knows all of them, undefined if no time is known.
 * Never rejects.
 */
export async function timesSince(reader: KeyspaceReader, options: CallOptions = {}): Promise<number | undefined> {
  const areKnown = await loadKubernetes()
    .then(({ decodeValue }) => hasLeases(reader, decodeValue, options))
    .catch(() => false);
  const { since } = reader.clock ?? {};
  return areKnown ? 0 : since !== undefined && Date.now() - since >= minKnown ? since : undefined;
}
