/** Reads the revisions of a key and the deleted keys, as far as they are not compacted. */

import { emptyBytes } from '../base/bytes';
import { batchesOf } from '../base/collections';
import { EtcdscopeError, hasCode, throwIfAborted } from '../base/errors';
import { type CallOptions, type KeyRange, type KeyValue, later, nextKey } from '../base/keyValue';
import { type CompareOptions, compareKeyspaces, differenceOf, type KeyDifference } from './compareKeyspaces';
import { readPast, readPastKeys } from './keyReads';
import { type KeyspaceReader, keysTogether } from './keyspaceReader';
import { maxPastRevisions } from './writeHistory';

// Reads the history of a key in a live cluster. etcd has no call for this, so the history is read backwards: the state
// of the key just before its last write is the result of the previous write. This ends at the creation of the key.
// Earlier revisions are available only as watch events, and for these a server reads all later revisions, of all keys.
// So only recent ones are searched (see writeHistory.ts).

/** The fields of the updates of `EtcdStore.watch` that are used here. */
export type HistoryUpdate =
  | (Pick<KeyRevision, 'modRevision' | 'createRevision' | 'version'> & {
      readonly type: 'put' | 'delete';
      readonly lease?: bigint;
    })
  | { readonly type: 'live' | 'progress' }
  | { readonly type: 'reconnecting'; readonly error: EtcdscopeError; readonly attempt: number };

export interface HistorySource extends KeyspaceReader {
  watch(options: {
    readonly key: Uint8Array;
    readonly startRevision: bigint;
    readonly isBrief: boolean;
    readonly signal: AbortSignal;
  }): AsyncIterable<readonly HistoryUpdate[]>;
}

/** Limits on how much {@link liveHistory} reads. */
export interface LiveHistoryOptions extends CallOptions {
  /** The maximum number of revisions of the key to return. Defaults to {@link maxRevisions}. */
  readonly max?: number;
  /** The number of revisions of the store whose events are requested at once. Defaults to {@link maxEvents}. */
  readonly window?: bigint;
}

const maxRevisions = 500;
const maxEvents = 10_000n;
/** The maximum number of times to search the events for revisions before a creation of the key. */
const maxWindows = 4;
/** The maximum time to wait for the events of one window, in milliseconds. */
const maxMilliseconds = 20_000;
/**
 * The time without events, in milliseconds, after which all past events count as received. This is used only for a key
 * that does not exist now: it has no later event to prove it, and up to 3.5.7 a server could report its progress before
 * it sent the events themselves.
 */
const silence = 1500;
const maxAttempts = 3;

/**
 * Returns all revisions of a key that can be found within the limits.
 * @throws {EtcdscopeError} whatever reading throws; `cancelled`.
 */
export async function liveHistory(
  source: HistorySource,
  key: Uint8Array,
  options: LiveHistoryOptions = {},
): Promise<KeyHistory> {
  const { signal, max = maxRevisions, window = maxEvents } = options;
  const { revision } = await source.range({ key, countOnly: true }, { signal });
  const walk = new HistoryWalk(source, key, max, window, signal);
  const end = await walk.run(revision);
  return { revisions: walk.found.reverse(), end, revision };
}

class HistoryWalk {
  /** Newest first. */
  readonly found: KeyRevision[] = [];

  constructor(
    private readonly source: HistorySource,
    private readonly key: Uint8Array,
    private readonly max: number,
    private readonly window: bigint,
    private readonly signal: AbortSignal | undefined,
  ) {}

  /** Reads the key at a revision, and its history before it. */
  async run(from: bigint): Promise<HistoryEnd> {
    const oldestSearched = later(1n, from - maxPastRevisions);
    let at = from;
    for (let windows = 0; at > 0n; ) {
      if (this.found.length >= this.max) {
        return 'limit';
      }
      throwIfAborted(this.signal);
      const keyValue = await readPast(this.source, this.key, { signal: this.signal, revision: at, keysOnly: true });
      if (keyValue === 'compacted') {
        return 'compacted';
      }
      this.lastIsReadable();
      if (keyValue) {
        this.found.push(revisionOf(keyValue, at));
        at = keyValue.modRevision - 1n;
        continue;
      }
      if (windows++ === maxWindows || at < oldestSearched) {
        return 'limit';
      }
      const earlier = await this.eventsUpTo(at, oldestSearched);
      this.found.push(...earlier.events);
      const oldest = earlier.events.at(-1);
      if (!oldest) {
        return earlier.end;
      }
      at = oldest.modRevision - 1n;
    }
    this.lastIsReadable();
    return 'beginning';
  }

  /** Marks the last revision found as readable at its own revision, because an earlier revision could be read. */
  private lastIsReadable(): void {
    const last = this.found.pop();
    if (last) {
      this.found.push({ ...last, readRevision: last.modRevision });
    }
  }

  /**
   * Returns the events of the key, newest first, in the window that ends with `last`, a revision at which the key did
   * not exist.
   */
  private async eventsUpTo(
    last: bigint,
    oldestSearched: bigint,
  ): Promise<{ events: readonly KeyRevision[]; end: HistoryEnd }> {
    let start = later(oldestSearched, last - this.window + 1n);
    let end: HistoryEnd = start === 1n ? 'beginning' : 'limit';
    for (let attempts = 0; attempts < maxAttempts; attempts++) {
      try {
        const { events, isProven } = start > last ? { events: [], isProven: true } : await this.collect(start, last);
        return { events, end: isProven || events.length > 0 ? end : 'limit' };
      } catch (error) {
        const compacted = hasCode(error, 'revision.compacted') ? error.facts.compactRevision : undefined;
        if (typeof compacted === 'bigint' && compacted >= start) {
          // etcd keeps what was deleted at exactly the compacted revision as an event.
          start = compacted > start ? compacted : compacted + 1n;
          end = 'compacted';
        } else if (hasCode(error, 'call.unsupported', 'auth.permissionDenied', 'call.timeout')) {
          break;
        } else {
          throw error;
        }
      }
    }
    return { events: [], end: 'limit' };
  }

  private async collect(
    startRevision: bigint,
    last: bigint,
  ): Promise<{ events: readonly KeyRevision[]; isProven: boolean }> {
    const events: KeyRevision[] = [];
    const controller = new AbortController();
    const hasLaterEvent = this.found.length > 0;
    let isLive = false;
    let timer = setTimeout(() => controller.abort(), maxMilliseconds);
    const signal = this.signal ? AbortSignal.any([this.signal, controller.signal]) : controller.signal;
    try {
      for await (const updates of this.source.watch({ key: this.key, startRevision, isBrief: true, signal })) {
        for (const update of updates) {
          if (isPast(update, last)) {
            return { events: newestFirst(events, this.max), isProven: true };
          }
          if (update.type === 'put' || update.type === 'delete') {
            events.push(revisionOfEvent(update));
          } else if (update.type === 'reconnecting' && update.attempt >= maxAttempts) {
            throw update.error;
          }
          isLive ||= update.type === 'live';
        }
        if (isLive && !hasLaterEvent) {
          clearTimeout(timer);
          timer = setTimeout(() => controller.abort(), silence);
        }
      }
    } finally {
      clearTimeout(timer);
      // The watch does not end on its own.
      controller.abort();
    }
    throwIfAborted(this.signal);
    if (isLive && !hasLaterEvent) {
      return { events: newestFirst(events, this.max), isProven: false };
    }
    throw new EtcdscopeError('call.timeout', { milliseconds: maxMilliseconds });
  }
}

/** Returns true if all events up to a revision have arrived. Events arrive in order. */
function isPast(update: HistoryUpdate, last: bigint): boolean {
  return (update.type === 'put' || update.type === 'delete') && update.modRevision > last;
}

function newestFirst(events: readonly KeyRevision[], max: number): readonly KeyRevision[] {
  return [...events].reverse().slice(0, max);
}

function revisionOf({ modRevision, createRevision, version, lease }: KeyValue, readRevision: bigint): KeyRevision {
  return { type: 'put', modRevision, readRevision, createRevision, version, lease };
}

function revisionOfEvent(event: Extract<HistoryUpdate, { type: 'put' | 'delete' }>): KeyRevision {
  const { type, modRevision, createRevision, version, lease = 0n } = event;
  return { type, modRevision, readRevision: modRevision, createRevision, version, lease };
}

/** One revision of one key. */
export interface KeyRevision {
  readonly type: 'put' | 'delete';
  readonly modRevision: bigint;
  /** The revision at which to read this state of the key: that of the write, or a later one if that was compacted. */
  readonly readRevision: bigint;
  /** 0n for a deletion, like all fields below. */
  readonly createRevision: bigint;
  readonly version: bigint;
  readonly lease: bigint;
  /** True if the revision was reconstructed from an incomplete log, and can differ by a few. */
  readonly isLikely?: boolean;
  /** True if no file has the value: to read it throws `log.valueMissing`. */
  readonly isValueMissing?: boolean;
}

/**
 * The reason why there is nothing before the oldest revision: it is the `beginning` of the store, older revisions were
 * `compacted`, or the search reached its `limit`.
 */
export type HistoryEnd = 'beginning' | 'compacted' | 'limit';

/** The known revisions of one key. `end` says why no older ones are listed. */
export interface KeyHistory {
  /** Oldest first, deletions included. */
  readonly revisions: readonly KeyRevision[];
  readonly end: HistoryEnd;
  /** The revision of the store at the time of the request. */
  readonly revision: bigint;
}

/** A source that can return the history of a key. */
export interface HistoryReader {
  /** @throws {EtcdscopeError} whatever reading throws; `cancelled`. */
  historyOf(key: Uint8Array, options?: CallOptions): Promise<KeyHistory>;
}

const readsAtOnce = 8;

/**
 * Returns the oldest revision that can be read: that of the last compaction, or 1n. etcd has no call for this, so it is
 * searched for with small reads, in about eight round trips.
 * @param key Any key that the user can read. It need not exist.
 * @param newest The current revision.
 * @throws {EtcdscopeError} whatever reading throws; `cancelled`.
 */
export async function oldestRevision(
  reader: Pick<KeyspaceReader, 'range'>,
  key: Uint8Array,
  newest: bigint,
  options: CallOptions = {},
): Promise<bigint> {
  let low = 1n;
  let high = newest;
  while (low < high) {
    const tried = [
      ...new Set(
        Array.from({ length: readsAtOnce }, (_, index) => low + ((high - low) * BigInt(index)) / BigInt(readsAtOnce)),
      ),
    ];
    const answers = await Promise.all(
      tried.map(revision => readPast(reader, key, { ...options, revision, keysOnly: true })),
    );
    const compacted = answers.lastIndexOf('compacted');
    low = (tried[compacted] ?? low - 1n) + 1n;
    high = tried[compacted + 1] ?? high;
  }
  return high;
}

/**
 * Returns a revision at which a key can be read as it was at the given one. A compaction keeps the last write before
 * it, but etcd refuses to read at the revision of that write. Returns the given revision if it is readable, or if that
 * state of the key is gone.
 * @throws {EtcdscopeError} whatever reading throws; `cancelled`.
 */
export async function readableRevision(
  reader: Pick<KeyspaceReader, 'range'>,
  key: Uint8Array,
  revision: bigint,
  { signal }: CallOptions = {},
): Promise<bigint> {
  const readAt = (at: bigint) => readPast(reader, key, { revision: at, keysOnly: true, signal });
  if ((await readAt(revision)) !== 'compacted') {
    return revision;
  }
  const newest = await reader.range({ key, countOnly: true }, { signal });
  const oldest = await oldestRevision(reader, key, newest.revision, { signal });
  const kept = await readAt(oldest);
  return kept && kept !== 'compacted' && kept.modRevision <= revision && revision < oldest ? oldest : revision;
}

/** The last deletion of a key. The key can exist again. */
export interface Deletion {
  readonly key: Uint8Array;
  readonly revision: bigint;
  /** True if the key had a lease, with which it may have expired. Absent if the source does not say. */
  readonly hadLease?: boolean;
  /** True if the revision is an estimate, as in `KeyValue`. */
  readonly isLikely?: boolean;
  /** True if no file has the last value. */
  readonly isValueMissing?: boolean;
}

export interface Deletions {
  /** In key order. */
  readonly deletions: readonly Deletion[];
  /** The first revision that was searched. */
  readonly since: bigint;
  /** The current revision of the store. */
  readonly revision: bigint;
  /** False if deletions can be missing, because the server did not confirm that it has sent all. */
  readonly isComplete: boolean;
  /** The maximum number of deletions, if there can be more: these are the last ones. */
  readonly limit?: number;
}

export interface DeletionsOptions extends CallOptions {
  /** The parts of the prefix that the user can read; absent if that is all of it. A file has no such limits. */
  readonly parts?: readonly KeyRange[] | undefined;
}

/** A key that does not exist. The left side is its last state. */
export interface DeletedKey extends KeyDifference {
  /** The revision before the deletion, at which the last value can be read. */
  readonly leftRevision: bigint;
  /** True if it was deleted after the end of a file: other writes may have come before that. */
  readonly isAfterEnd?: boolean;
  /** True if only unused parts of a file have it: later values can be missing. */
  readonly isRemnant?: boolean;
}

export interface DeletedKeysOptions extends CallOptions {
  /**
   * The keyspace in which the keys are missing, if it is not that of the deletions: the cluster to which a file
   * belongs.
   */
  readonly current?: KeyspaceReader;
}

/** Yields the keys that were deleted and do not exist now, in key order. */
export async function* deletedKeys(
  reader: KeyspaceReader,
  deletions: readonly Deletion[],
  { signal, current: now = reader }: DeletedKeysOptions = {},
): AsyncGenerator<DeletedKey, void, undefined> {
  for (const part of batchesOf(deletions, keysTogether)) {
    throwIfAborted(signal);
    const requests = part.map(({ key }) => ({ key, countOnly: true }));
    // A key that a file has again at its end has a later value than this deletion: see `keysDeletedLater`.
    const counts = await Promise.all([...new Set([reader, now])].map(each => each.ranges(requests, { signal })));
    const missing = part.filter((_, index) => counts.every(results => results[index]?.count === 0));
    const before = missing.map(({ key, revision }) => ({ key, revision: revision - 1n }));
    for (const [index, left] of (await readPastKeys(reader, before, { signal, keysOnly: true })).entries()) {
      const difference = left === 'compacted' ? undefined : differenceOf(left, undefined);
      if (difference) {
        yield { ...difference, leftRevision: before[index]?.revision ?? 0n };
      }
    }
  }
}

/** Yields the keys that exist at the end of a file, but no longer in its cluster, in key order. */
export async function* keysDeletedLater(
  file: KeyspaceReader,
  cluster: KeyspaceReader,
  options: Pick<CompareOptions, 'prefix' | 'signal' | 'onProgress'> = {},
): AsyncGenerator<DeletedKey, void, undefined> {
  const { revision } = await file.range({ key: nextKey(emptyBytes), countOnly: true }, options);
  for await (const difference of compareKeyspaces(file, cluster, { ...options, keysOnly: true })) {
    if (difference.kind === 'deleted') {
      yield { ...difference, leftRevision: revision, isAfterEnd: true };
    }
  }
}
