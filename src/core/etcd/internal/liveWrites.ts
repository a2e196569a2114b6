import { emptyBytes } from '../../base/bytes';
import { throwUnless } from '../../base/errors';
import { prefixRange } from '../../base/keyRange';
import { laterRevision } from '../../base/keyValue';
import { oldestRevision } from '../../keyspace/oldestRevision';
import { maxPastRevisions } from '../../keyspace/replayLimits';
import { clipSpansToRange } from '../../keyspace/spans';
import type { ReadWrites, TakeWrite, WriteSpan } from '../../keyspace/writeHistory';
import { type WatchEvent, writeOfEvent } from '../watchKeys';
import { type PastSource, readEvents } from './pastEvents';

/** The number of revisions between two progress reports. */
const progressStep = 1000n;

/** Reads the history of a cluster with a watch. If the span is too long, only its end is read. */
export async function liveWrites(
  source: PastSource,
  { prefix = emptyBytes, signal, progress, within, ...asked }: WriteSpan,
  take: TakeWrite,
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
  const takeEvent = (event: WatchEvent) => {
    const { modRevision } = event;
    if (modRevision % progressStep === 0n) {
      progress?.(Number(modRevision - since) / Number(until - since));
    }
    return take(writeOfEvent(event));
  };
  const watched = within && clipSpansToRange(within, range);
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
