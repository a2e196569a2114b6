import { emptyBytes } from '../../base/bytes';
import { throwUnless } from '../../base/errors';
import { prefixRange } from '../../base/keyRange';
import { laterRevision } from '../../base/keyValue';
import { readRangesInBatches } from '../../keyspace/limitedReader';
import { oldestRevision } from '../../keyspace/oldestRevision';
import { maxPastRevisions } from '../../keyspace/replayLimits';
import type { Span } from '../../keyspace/spans';
import { clipSpansToRange, unitedSpans } from '../../keyspace/spans';
import type { HistoryWrite, ReadWrites, WriteSpan } from '../../keyspace/writeHistory';
import { type WatchEvent, writeOfEvent } from '../watchKeys';
import { type PastSource, readEvents } from './pastEvents';

/** The number of revisions between two progress reports. */
const progressStep = 1000n;

/** Reads the history of a cluster with a watch. If the span is too long, only its end is read. */
export async function liveWrites(
  source: PastSource,
  { prefix = emptyBytes, signal, progress, within, ...asked }: WriteSpan,
  take: (write: HistoryWrite) => void,
): Promise<ReadWrites> {
  const range = prefixRange(prefix);
  const [{ revision }, isSinceReadable] = await Promise.all([
    source.range({ key: range.key, countOnly: true }, { signal }),
    canRead(source, range.key, asked.since, signal),
  ]);
  const until = asked.until !== undefined && asked.until < revision ? asked.until : revision;
  // The search takes several round trips, and its result matters only if the span begins before it.
  const oldest = isSinceReadable ? 1n : await oldestRevision(source, range.key, revision, { signal });
  const readable = asked.since !== undefined && asked.since > oldest ? asked.since : oldest;
  // The server reads up to its newest revision, wherever the span ends.
  const affordable = revision - maxPastRevisions;
  const since = laterRevision(readable, affordable < until ? affordable : until);
  const takeEvent = (event: WatchEvent): void => {
    const { modRevision } = event;
    take(writeOfEvent(event));
    if (modRevision % progressStep === 0n) {
      progress?.(Number(modRevision - since) / Number(until - since));
    }
  };
  const watched =
    within && since < until ? await joinSpans(source, clipSpansToRange(within, range), signal) : undefined;
  const past = { ...range, startRevision: since + 1n, previous: true, within: watched };
  const isConfirmed = since >= until || (await readEvents(source, past, until, takeEvent, signal));
  if (since > readable) {
    return { since, until, gap: 'limit' };
  }
  const isCompacted = oldest > 1n && (asked.since ?? oldest) < oldest;
  if (isCompacted) {
    return { since, until, gap: 'compacted' };
  }
  return { since, until, gap: isConfirmed ? undefined : 'unconfirmed' };
}

async function canRead(
  source: PastSource,
  key: Uint8Array,
  revision: bigint | undefined,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  if (!revision) {
    return false;
  }
  try {
    await source.range({ key, revision, countOnly: true }, { signal });
    return true;
  } catch (error) {
    throwUnless(error, 'revision.compacted', 'revision.future');
    return false;
  }
}

/** Each takes a stream, and proxies often permit a hundred. */
const maxWatchedSpans = 48;
/** The history of fewer keys is read faster than the end of a further watch is confirmed. */
const minSkippedKeys = 200;

/** Joins spans across all but the gaps with the most keys. Returns undefined if no gap is worth a watch. */
async function joinSpans(
  source: PastSource,
  spans: readonly Span[],
  signal: AbortSignal | undefined,
): Promise<readonly Span[] | undefined> {
  const gaps = spans.slice(1).map(({ key }, index) => ({ key: (spans[index] as Span).rangeEnd, rangeEnd: key }));
  const counts = await readRangesInBatches(
    source,
    gaps.map(gap => ({ ...gap, countOnly: true })),
    { signal },
  );
  const largest = gaps
    .map((gap, index) => ({ gap, count: counts[index]?.count ?? 0 }))
    .filter(({ count }) => count >= minSkippedKeys)
    .sort((a, b) => b.count - a.count)
    .slice(0, maxWatchedSpans - 1);
  const skipped = new Set(largest.map(({ gap }) => gap));
  return skipped.size > 0 ? unitedSpans([...spans, ...gaps.filter(gap => !skipped.has(gap))]) : undefined;
}
