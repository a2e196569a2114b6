/**
 * Reads the history of a key in a live cluster, as far as it is not compacted. etcd has no call for this, so the key is
 * read at earlier revisions (see earlierStates.ts). This ends at the creation of the key. Earlier revisions are
 * available only as watch events, and for these a server reads all later revisions, of all keys. So only recent ones
 * are searched (see replayLimits.ts).
 */
import { EtcdscopeError, hasCode, throwIfAborted } from '../base/errors';
import type { CallOptions, KeyValue } from '../base/keyValue';
import { laterRevision } from '../base/keyValue';
import { readEarlierStates } from './earlierStates';
import type { KeyspaceReader } from './keyspaceReader';
import { maxPastRevisions } from './replayLimits';

/** The fields of the updates of `EtcdStore.watch` that are used here. */
export type HistoryUpdate =
  | (Pick<KeyRevision, 'modRevision' | 'createRevision' | 'version'> & {
      readonly type: 'put' | 'delete';
      readonly lease?: bigint;
    })
  | { readonly type: 'live' | 'progress' | 'confirmed' }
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
/** The number of revisions that the first step of a walk looks for: more than a screen has rows. */
const revisionsOfFirstStep = 64;
/** Each step begins and ends with a few single reads, so longer steps take fewer round trips in all. */
const revisionsOfLaterStep = 256;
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
  const { signal, max = maxRevisions } = options;
  const { revision } = await source.range({ key, countOnly: true }, { signal });
  const walk = new KeyHistoryWalk(source, key, revision, options);
  while (!walk.end && walk.found.length < max) {
    await walk.step();
  }
  const end = walk.found.length > max ? 'limit' : (walk.end ?? 'limit');
  return { revisions: walk.found.slice(0, max).reverse(), end, revision };
}

/** Reads the history of a key backwards, in steps. A step that has failed can be repeated. */
export class KeyHistoryWalk {
  /** Newest first. */
  readonly found: KeyRevision[] = [];
  /** Why nothing older can be found. Undefined as long as a further step can find more. */
  end: HistoryEnd | undefined;
  private windows = 0;
  private readonly max: number;
  private readonly window: bigint;
  private readonly signal: AbortSignal | undefined;

  /** @param from The newest revision to read. */
  constructor(
    private readonly source: HistorySource,
    private readonly key: Uint8Array,
    private readonly from: bigint,
    { signal, max = maxRevisions, window = maxEvents }: LiveHistoryOptions = {},
  ) {
    this.max = max;
    this.window = window;
    this.signal = signal;
  }

  /**
   * Adds older revisions to `found`, or sets `end`, or does both.
   * @throws {EtcdscopeError} whatever reading throws; `cancelled`.
   */
  async step(): Promise<void> {
    const { source, key, signal } = this;
    const revision = (this.found.at(-1)?.modRevision ?? this.from + 1n) - 1n;
    if (revision <= 0n) {
      this.lastIsReadable();
      this.end = 'beginning';
      return;
    }
    const count = this.found.length === 0 ? revisionsOfFirstStep : revisionsOfLaterStep;
    const { states, isCompacted } = await readEarlierStates(source, key, { revision, count, signal });
    if (states.length > 0 || !isCompacted) {
      this.lastIsReadable();
    }
    this.found.push(...states.map(({ keyValue, readRevision }) => revisionOf(keyValue, readRevision)));
    if (isCompacted) {
      this.end = 'compacted';
    } else if (states.length === 0) {
      await this.searchEvents(revision);
    }
  }

  /** @param last A revision at which the key did not exist. */
  private async searchEvents(last: bigint): Promise<void> {
    const oldestSearched = laterRevision(1n, this.from - maxPastRevisions);
    if (this.windows === maxWindows || last < oldestSearched) {
      this.end = 'limit';
      return;
    }
    const { events, end } = await this.eventsUpTo(last, oldestSearched);
    this.windows++;
    this.found.push(...events);
    if (events.length === 0) {
      this.end = end;
    }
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
    let start = laterRevision(oldestSearched, last - this.window + 1n);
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
