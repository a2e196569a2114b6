/**
 * Replays a long history with less work for the server. etcd sends a watch that is behind 1,000 revisions in each pass,
 * and each pass decodes everything up to the newest revision under the lock of all writes (etcd-io/etcd,
 * server/storage/mvcc/watchable_store.go, syncWatchers). All watches share a pass, so eight ranges of keys need an
 * eighth of the passes.
 */

import { compareBytes } from '../../../base/bytes';
import { presentItems } from '../../../base/collections';
import { throwIfUnexpected } from '../../../base/errors';
import { isInRange } from '../../../base/keyRange';
import { minCostlyRevisions } from '../../../keyspace/replayLimits';
import { cutSpan, isInSpans, type Span } from '../../../keyspace/spans';
import type { WatchEvent, WatchOptions, WatchUpdate } from '../../watchKeys';

type Watch = (options: WatchOptions) => AsyncIterable<readonly WatchUpdate[]>;

/** etcd's watchBatchMaxRevs. */
const revisionsOfPass = 1000;
/** A shorter replay takes no more passes than finding out how to split it. */
export const minSplitRevisions = 4 * revisionsOfPass;
/** Each can buffer a flow-control window and a response. */
const maxParts = 8;
/**
 * The values of one pass, in all parts together. The member holds them until they are read, with their earlier values.
 */
const maxBytesOfPass = 48 * 1024 * 1024;
/** The others wait for a part without events until it has asked for its progress. */
const silentMilliseconds = 250;
const maxInBatch = 1000;
/** A thousand large transactions can have gigabytes. */
const maxSamplingMilliseconds = 3000;

/**
 * Yields what `watch` would, except that the events of one revision can be in the order of their keys.
 * @param newest The revision up to which the replay is split. The server must report its progress reliably.
 */
export async function* splitReplay(
  watch: Watch,
  options: WatchOptions & Span & { readonly startRevision: bigint },
  newest: bigint,
): AsyncGenerator<readonly WatchUpdate[], void, undefined> {
  const { key, rangeEnd, startRevision, previous, within } = options;
  const recent = { key, rangeEnd, signal: options.signal, startRevision: newest - BigInt(revisionsOfPass) + 1n };
  const revisions = Number(newest - startRevision);
  // The spans already share the passes, and the sample would read the keys between them.
  const isShort = within !== undefined && within.length > 1 && revisions < minCostlyRevisions;
  const boundaries =
    isShort || revisions < minSplitRevisions
      ? []
      : chooseBoundaries(await sampleKeys(watch, recent, newest, within), revisions);
  const spans = (within ?? [{ key, rangeEnd }]).flatMap(span => cutSpan(span, boundaries));
  if (spans.length === 1 && !within) {
    yield* watch(options);
    return;
  }
  // Without fragments, each part would hold a thousand values, however large they are.
  const isFragmented = !options.onlyDeletions;
  const parts = spans.map(span => ({ ...options, ...span, previous: previous === true, isFragmented }));
  const delivered = new DeliveredEvents(spans, startRevision);
  let isInterrupted = false;
  for await (const updates of mergeWatches(watch, parts, newest)) {
    isInterrupted = updates[0]?.type === 'reconnecting';
    delivered.add(updates.filter(isEvent));
    yield updates;
  }
  // One watch also finishes an interrupted replay: the cause can be a server or a proxy that permits only a few
  // streams.
  let isKnownLive = !isInterrupted;
  for await (const updates of watch({ ...options, startRevision: isInterrupted ? delivered.revision : newest + 1n })) {
    const fresh = updates
      .slice(isKnownLive && updates[0]?.type === 'live' ? 1 : 0)
      .filter(update => !(isEvent(update) && delivered.skip(update)));
    isKnownLive = false;
    if (fresh.length > 0) {
      yield fresh;
    }
  }
}

/**
 * Counts the delivered events of the last revision in each span. Within a span, every watch has them in the same order.
 */
class DeliveredEvents {
  private readonly counts = new Map<Span | undefined, number>();

  constructor(
    private readonly spans: readonly Span[],
    public revision: bigint,
  ) {}

  add(events: readonly WatchEvent[]): void {
    const last = events.at(-1)?.modRevision ?? this.revision;
    if (last > this.revision) {
      this.revision = last;
      this.counts.clear();
    }
    for (const event of events.filter(({ modRevision }) => modRevision === last)) {
      this.count(event, 1);
    }
  }

  /** Returns true as often as an event of that revision and span was added. */
  skip(event: WatchEvent): boolean {
    return event.modRevision === this.revision && this.count(event, -1) >= 0;
  }

  private count({ key }: WatchEvent, step: number): number {
    const span = this.spans.find(each => isInRange(key, each));
    const count = (this.counts.get(span) ?? 0) + step;
    this.counts.set(span, count);
    return count;
  }
}

interface Sample {
  /** One of each revision, in key order. */
  readonly keys: readonly Uint8Array[];
  /** Of all values. */
  readonly bytes: number;
}

/** Reads the recent revisions. They represent the earlier ones, which cannot be read as cheaply. */
async function sampleKeys(
  watch: Watch,
  recent: WatchOptions,
  newest: bigint,
  within: readonly Span[] | undefined,
): Promise<Sample> {
  let bytes = 0;
  const keys = new Map<bigint, Uint8Array>();
  const deadline = performance.now() + maxSamplingMilliseconds;
  try {
    for await (const updates of mergeWatches(watch, [recent], newest)) {
      for (const { modRevision, key, value } of updates.filter(isEvent)) {
        if (!within || isInSpans(key, within)) {
          keys.set(modRevision, key);
          bytes += value?.length ?? 0;
        }
      }
      if (performance.now() > deadline) {
        break;
      }
    }
  } catch (error) {
    // The replay itself reports the error, with its own revision.
    throwIfUnexpected(error);
  }
  return { keys: [...keys.values()].sort(compareBytes), bytes };
}

function chooseBoundaries({ keys: sample, bytes }: Sample, revisions: number): readonly Uint8Array[] {
  const passes = (revisions / revisionsOfPass) * (sample.length / revisionsOfPass);
  const bytesOfPart = (bytes / Math.max(1, sample.length)) * revisionsOfPass;
  const parts = Math.max(1, Math.floor(Math.min(maxParts, passes, maxBytesOfPass / bytesOfPart)));
  return Array.from(
    { length: parts - 1 },
    (_, index) => sample[Math.floor(((index + 1) * sample.length) / parts)] as Uint8Array,
  );
}

interface Part {
  readonly updates: AsyncIterator<readonly WatchUpdate[]>;
  /** Asked for early, so that all parts join the same pass. */
  coming: Promise<IteratorResult<readonly WatchUpdate[]>>;
  /** Those that wait for their turn, the next one last. */
  events: WatchEvent[];
  /** No earlier event can still arrive. */
  reached: bigint;
}

/**
 * Yields the events of disjoint ranges up to a revision in their order, and at last that progress. Ends early with
 * `reconnecting`.
 */
async function* mergeWatches(
  watch: Watch,
  all: readonly WatchOptions[],
  last: bigint,
): AsyncGenerator<readonly WatchUpdate[], void, undefined> {
  const ending = new AbortController();
  const parts = all.map((options): Part => {
    const signal = AbortSignal.any(presentItems([ending.signal, options.signal]));
    const watched = watch({ ...options, silentMilliseconds, endRevision: last, isVerified: false, signal });
    const updates = watched[Symbol.asyncIterator]();
    return { updates, coming: askNext(updates), events: [], reached: options.startRevision ?? 0n };
  });
  let isLive = false;
  try {
    for (let part = earliest(parts); positionOf(part) <= last; part = earliest(parts)) {
      if (part.events.length > 0) {
        yield takeEvents(parts, last);
        continue;
      }
      const { done, value: updates } = await part.coming;
      if (done) {
        return;
      }
      const complete = part.reached - 1n;
      receive(part, updates);
      for (const update of updates) {
        if (update.type === 'reconnecting') {
          yield [update];
          return;
        }
        if (update.type === 'live' && !isLive) {
          isLive = true;
          yield [update];
        } else if (update.type === 'progress' && update.isBusy) {
          yield [{ ...update, revision: complete }];
        }
      }
    }
    ending.abort();
    yield [{ type: 'progress', revision: last }];
  } finally {
    ending.abort();
    await Promise.allSettled(parts.map(({ updates }) => updates.return?.()));
  }
}

function askNext(updates: Part['updates']): Part['coming'] {
  const coming = updates.next();
  // It can fail before it is awaited, or after the consumer has stopped.
  coming.catch(() => undefined);
  return coming;
}

function receive(part: Part, updates: readonly WatchUpdate[]): void {
  part.coming = askNext(part.updates);
  part.events = updates.filter(isEvent).reverse();
  for (const update of updates) {
    // A batch can end in the middle of a revision.
    const reached = update.type === 'progress' ? update.revision + 1n : isEvent(update) && update.modRevision;
    part.reached = reached && reached > part.reached ? reached : part.reached;
  }
}

/** Removes the events that no part can precede anymore. */
function takeEvents(parts: readonly Part[], last: bigint): readonly WatchEvent[] {
  const events: WatchEvent[] = [];
  while (events.length < maxInBatch) {
    const part = earliest(parts);
    const event = positionOf(part) <= last ? part.events.pop() : undefined;
    if (!event) {
      break;
    }
    events.push(event);
  }
  return events;
}

function positionOf({ events, reached }: Part): bigint {
  return events.at(-1)?.modRevision ?? reached;
}

function earliest(parts: readonly Part[]): Part {
  return parts.reduce((first, part) => (positionOf(part) < positionOf(first) ? part : first));
}

function isEvent(update: WatchUpdate): update is WatchEvent {
  return update.type === 'put' || update.type === 'delete';
}
