import { emptyBytes, latin1FromBytes } from '../base/bytes';
import { later, prefixRange } from '../base/keyValue';
import { oldestRevision } from '../keyspace/history/oldestRevision';
import { maxPastRevisions } from '../keyspace/history/replayLimits';
import type { ReadWrites, Write, WriteSpan } from '../keyspace/history/writeHistory';
import { type PastSource, readEvents } from './pastEvents';
import type { WatchEvent } from './watch/watchUpdate';

/** The number of revisions between two progress reports. */
const progressStep = 1000n;

/** Reads the history of a cluster with a watch. If the span is too long, only its end is read. */
export async function liveWrites(
  source: PastSource,
  { prefix = emptyBytes, signal, progress, ...asked }: WriteSpan,
  take: (write: Write) => void,
): Promise<ReadWrites> {
  const range = prefixRange(prefix);
  const { revision } = await source.range({ key: range.key, countOnly: true }, { signal });
  const until = asked.until !== undefined && asked.until < revision ? asked.until : revision;
  const oldest = await oldestRevision(source, range.key, revision, { signal });
  const readable = asked.since !== undefined && asked.since > oldest ? asked.since : oldest;
  // The server reads up to its newest revision, wherever the span ends.
  const affordable = revision - maxPastRevisions;
  const since = later(readable, affordable < until ? affordable : until);
  const takeEvent = (event: WatchEvent): void => {
    const { type, key, value, modRevision, lease, previous } = event;
    take({
      key,
      id: latin1FromBytes(key),
      revision: modRevision,
      action: classifyEvent(event),
      lease: () => (type === 'delete' ? previous?.lease : lease) ?? 0n,
      value: () => value,
      before: () => previous?.value,
    });
    if (modRevision % progressStep === 0n) {
      progress?.(Number(modRevision - since) / Number(until - since));
    }
  };
  const past = { ...range, startRevision: since + 1n, previous: true };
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

function classifyEvent({ type, createRevision, modRevision }: WatchEvent): Write['action'] {
  if (type === 'delete') {
    return 'deleted';
  }
  return createRevision === modRevision ? 'created' : 'changed';
}
