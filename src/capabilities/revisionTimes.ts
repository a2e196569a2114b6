/**
 * Relates revisions to times, for everything that shows or asks for one. etcd stores no times. They are known from the
 * responses of the cluster while the extension was connected ({@link RevisionClock}), from incremental backups, and
 * from the Leases of Kubernetes (`leaseTimes.ts`).
 */

import { getOrCreate, runsOf } from '#core/base/collections';
import { isUnanswered, throwIfAborted, throwUnless } from '#core/base/errors';
import type { CallOptions } from '#core/base/keyValue';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { currentRevision } from '#core/keyspace/readKey';
import type { PastRevision, RevisionTimeSpan } from '#core/keyspace/revisionClock';
import { hasLeases, readLeaseSpan, type TimeSource, timeSourceOf } from './leaseTimes';

/** Milliseconds. Somebody who has just connected has no use for the times since then. */
const minKnown = 60_000;

/** Milliseconds. A shorter time between two renewals of Leases is shown as one moment. */
const moment = 60_000;

/**
 * Milliseconds. Kubernetes renews its Leases every few seconds, so they are only read if they can be more exact than
 * this.
 */
const exact = 10_000;

export interface TimeOptions extends CallOptions {
  /** True if the time is shown with seconds: then a short span is not reduced to its beginning. */
  readonly isExact?: boolean;
  /** Is called if a time is unknown or less exact because the cluster did not answer. */
  readonly onUnanswered?: () => void;
}

/**
 * Returns when a revision was written; undefined if that is unknown. Never rejects: the time is an addition to a
 * revision.
 */
export function timeOfRevision(
  reader: KeyspaceReader,
  revision: bigint,
  options: TimeOptions = {},
): Promise<RevisionTimeSpan | undefined> {
  return findTime(timeSourceOf(reader, options), revision, options);
}

function findTime(
  source: TimeSource,
  revision: bigint,
  { onUnanswered, isExact }: TimeOptions,
): Promise<RevisionTimeSpan | undefined> {
  return readTime(source, revision, isExact).catch(error => {
    if (isUnanswered(error)) {
      onUnanswered?.();
    }
    return source.reader.clock?.timeOf(revision);
  });
}

/** The number of times that are read first. Each can read the Leases of all nodes, and often they settle the others. */
const firstTimes = 16;
const maxTimesAtOnce = 256;

/**
 * Returns when each of several revisions was written, in few round trips. A revision between two revisions with the
 * same time needs no read. Never rejects.
 * @param options.maxReads After this many reads, a revision gets the span from the read time before it to that after it.
 */
export async function timesOfRevisions(
  reader: KeyspaceReader,
  revisions: readonly bigint[],
  { maxReads = Number.POSITIVE_INFINITY, ...options }: TimeOptions & { readonly maxReads?: number } = {},
): Promise<ReadonlyMap<bigint, RevisionTimeSpan | undefined>> {
  const sorted = [...new Set(revisions)].sort((a, b) => Number(a - b));
  const read = new Map<bigint, RevisionTimeSpan | undefined>();
  const source = timeSourceOf(reader, options);
  let open: readonly bigint[] = sorted;
  while (open.length > 0 && read.size < maxReads && !options.signal?.aborted) {
    // With a limit, each round must show where the next reads are of most use.
    const chosen = spreadOver(open, read.size === 0 || Number.isFinite(maxReads) ? firstTimes : maxTimesAtOnce);
    await Promise.all(chosen.map(async each => read.set(each, await findTime(source, each, options))));
    open = listUnread(sorted, read)
      .filter(({ before, after }) => before?.from !== after?.from || before?.to !== after?.to)
      .flatMap(run => run.revisions);
  }
  const times = new Map(read);
  for (const { revisions: unread, before, after } of listUnread(sorted, read)) {
    const span = before && after && before.from <= after.to ? { ...after, from: before.from } : undefined;
    for (const revision of unread) {
      times.set(revision, span);
    }
  }
  return times;
}

/** Returns the runs of revisions whose times were not read, each with the times before and after it. */
function listUnread(sorted: readonly bigint[], read: ReadonlyMap<bigint, RevisionTimeSpan | undefined>) {
  const runs = runsOf(sorted, revision => read.has(revision));
  return runs.flatMap((revisions, index) => {
    const [before, after] = [runs[index - 1]?.at(-1), runs[index + 1]?.[0]].map(each => read.get(each ?? -1n));
    return read.has(revisions[0] ?? -1n) ? [] : { revisions, before, after };
  });
}

/** Returns up to `count` items at equal distances, including the first and the last one. */
function spreadOver<Item>(items: readonly Item[], count: number): readonly Item[] {
  const step = (items.length - 1) / (count - 1);
  const indexes = new Set(Array.from({ length: count }, (_, index) => Math.round(index * step)));
  return items.filter((_, index) => indexes.has(index));
}

/**
 * Like {@link timeOfRevision}.
 * @throws any error of the reader, unless it means that no Lease of that revision can be read.
 */
async function readTime(source: TimeSource, revision: bigint, isExact = false): Promise<RevisionTimeSpan | undefined> {
  const { reader } = source;
  const recorded = reader.recordedTimeOf?.(revision);
  if (recorded !== undefined) {
    return { from: recorded, to: recorded };
  }
  const seen = reader.clock?.timeOf(revision);
  if (seen && seen.to - seen.from <= exact) {
    return seen;
  }
  const renewed = await readLeaseSpan(source, revision).catch((error: unknown) => {
    throwUnless(error, 'revision.compacted', 'revision.future', 'log.valueMissing', 'auth.permissionDenied');
    return undefined;
  });
  const from = Math.max(renewed?.from ?? 0, seen?.from ?? 0);
  const to = Math.min(renewed?.to ?? Number.POSITIVE_INFINITY, seen?.to ?? Number.POSITIVE_INFINITY);
  // The clock of whoever renews a Lease can be wrong, and anybody who can write one can set any time.
  return !renewed || from > to ? seen : { ...renewed, from, to: to - from <= moment && !isExact ? from : to };
}

export type RevisionAtTime =
  /** `time` is when the revision is last known to have been the current one. */
  | ({ readonly kind: 'found' } & PastRevision)
  /** The first revision with a known time is later. */
  | { readonly kind: 'tooEarly'; readonly first: PastRevision }
  /** The file ends before that time. */
  | { readonly kind: 'tooLate'; readonly end: RevisionTimeSpan }
  | { readonly kind: 'unknown' };

/** Milliseconds after the last renewal of a Lease that a file can still cover. */
const maxAfterEnd = 60_000;

/**
 * Returns the last revision that is known to be before a time.
 * @param time In milliseconds since 1970.
 * @throws any error of the reader; `cancelled`.
 */
export async function revisionAtTime(
  reader: KeyspaceReader,
  time: number,
  signal?: AbortSignal,
): Promise<RevisionAtTime> {
  const seen = reader.clock?.revisionAt(time);
  if (seen && time - seen.time <= exact) {
    return { kind: 'found', ...seen };
  }
  const source = timeSourceOf(reader, { signal });
  const times = new Map<bigint, Promise<RevisionTimeSpan | undefined>>();
  // A read that fails must not pass for a revision without a time: a compaction would remove too much.
  const timeOf = (revision: bigint) => getOrCreate(times, revision, () => readTime(source, revision, true));
  const current = await currentRevision(reader, { signal });
  const end = reader.clock ? undefined : await timeOf(current);
  // With 02:40 for a file of last week, its last state would pass for that of today.
  if (end && time > end.to + maxAfterEnd) {
    return { kind: 'tooLate', end };
  }
  // Revisions without a time are the oldest ones: compacted, or from before the first Lease.
  let last = seen?.revision ?? 0n;
  let firstLater = current + 1n;
  while (firstLater - last > 1n) {
    throwIfAborted(signal);
    const middle = (last + firstLater) / 2n;
    if (reader.clock && !times.has(middle)) {
      await Promise.all(listMiddles(last, firstLater, stepsAtOnce).map(timeOf));
    }
    [last, firstLater] = ((await timeOf(middle))?.to ?? 0) > time ? [last, middle] : [middle, firstLater];
  }
  let lastTime: number | undefined;
  if (last === seen?.revision) {
    lastTime = seen.time;
  } else if (last !== 0n) {
    lastTime = (await timeOf(last))?.to;
  }
  if (lastTime !== undefined) {
    return lastTime <= time ? { kind: 'found', revision: last, time: lastTime } : { kind: 'unknown' };
  }
  const first = await timeOf(firstLater);
  return first ? { kind: 'tooEarly', first: { revision: firstLater, time: first.to } } : { kind: 'unknown' };
}

/** The steps of a binary search in a cluster that share their round trips. They take 15 times instead of 4. */
const stepsAtOnce = 4;

/** Returns the revisions that the next steps of a binary search can ask for. */
function listMiddles(low: bigint, high: bigint, steps: number): readonly bigint[] {
  if (steps === 0 || high - low <= 1n) {
    return [];
  }
  const middle = (low + high) / 2n;
  return [middle, ...listMiddles(low, middle, steps - 1), ...listMiddles(middle, high, steps - 1)];
}

/**
 * Returns the time since which revisions can be found by their time: 0 if Kubernetes knows all of them, undefined if no
 * time is known. Never rejects.
 */
export async function timesSince(reader: KeyspaceReader, options: CallOptions = {}): Promise<number | undefined> {
  const areKnown = await hasLeases(reader, options);
  const { since } = reader.clock ?? {};
  if (areKnown) {
    return 0;
  }
  return since !== undefined && Date.now() - since >= minKnown ? since : undefined;
}
