/** The updates of a watch, and how to follow keys with one. */

import { latin1FromBytes } from '../base/bytes';
import { EtcdscopeError, hasCode } from '../base/errors';
import { type KeyRange, prefixRange } from '../base/keyRange';
import type { CallOptions, KeyValue } from '../base/keyValue';
import type { Span } from '../keyspace/spans';
import type { HistoryWrite } from '../keyspace/writeHistory';

/** A change to one key. */
export interface WatchEvent {
  readonly type: 'put' | 'delete';
  readonly key: Uint8Array;
  /** Only for a put. */
  readonly value?: Uint8Array;
  readonly modRevision: bigint;
  /** 0n for a delete, like the version: etcd does not keep them. */
  readonly createRevision: bigint;
  readonly version: bigint;
  /** The lease id; absent if there is none. */
  readonly lease?: bigint;
  /** The previous state of the key, if it was requested and the server still has it. */
  readonly previous?: KeyValue;
}

/** An event of a watch, and when it has arrived, in milliseconds since 1970. The time is absent if the event was replayed. */
export interface ArrivedEvent {
  readonly event: WatchEvent;
  readonly arrivedAt?: number | undefined;
}

/** Returns an event in the form that the writes of files have too. */
export function writeOfEvent(event: WatchEvent): HistoryWrite {
  const { type, key, value, modRevision, lease, previous } = event;
  return {
    key,
    id: latin1FromBytes(key),
    revision: modRevision,
    action: classifyEvent(event),
    lease: () => (type === 'delete' ? previous?.lease : lease) ?? 0n,
    stateBefore: () => previous,
    value: () => value,
    before: () => previous?.value,
  };
}

function classifyEvent({ type, createRevision, modRevision }: WatchEvent): HistoryWrite['action'] {
  if (type === 'delete') {
    return 'deleted';
  }
  return createRevision === modRevision ? 'created' : 'changed';
}

/** A change of the state of the watch itself. */
export type WatchStateChange =
  /** The watch is established (again): everything up to the revision has been delivered, or will be. */
  | { readonly type: 'live'; readonly revision: bigint; readonly endpoint: string }
  /** The member is alive, and no event up to the revision is missing. */
  | {
      readonly type: 'progress';
      readonly revision: bigint;
      /** True if the member responded to another call, but not yet to the watch: it can be reading its history. */
      readonly isBusy?: boolean;
    }
  /** Only with `isVerified`: no write is missing that was complete at this time, in milliseconds since 1970. */
  | { readonly type: 'confirmed'; readonly time: number }
  /** The stream broke. The next attempt follows after the delay. */
  | {
      readonly type: 'reconnecting';
      readonly error: EtcdscopeError;
      /** 1 for the first attempt since the last event or progress. */
      readonly attempt: number;
      readonly delayMilliseconds: number;
    };

/** What a watch yields: an event of a key, or a change of the state of the watch. */
export type WatchUpdate = WatchEvent | WatchStateChange;

/** The keys to watch, the revision to start from, and what the events contain. */
export interface WatchOptions extends KeyRange, CallOptions {
  /** The first revision to return. Defaults to the next revision. */
  readonly startRevision?: bigint;
  /**
   * Requests the previous state of the key with each event. This costs the server a read for each event and halves the
   * speed of a long replay. `recent` omits it for events before the start of a stream if there are many.
   */
  readonly previous?: boolean | 'recent';
  /**
   * The parts of the range that are needed of its history: disjoint, and in key order. The past events of other keys
   * can be omitted.
   */
  readonly within?: readonly Span[] | undefined;
  /** True if the caller stops after the first events, so that a start far in the past is not worth a warning. */
  readonly isBrief?: boolean;
  /** Makes the server divide large responses from the start. That bounds the memory here, and costs time there. */
  readonly isFragmented?: boolean;
  /** Returns no puts. The server filters them, so their values are not sent. */
  readonly onlyDeletions?: boolean;
  /**
   * The time without an event, in milliseconds, after which the member is asked for its progress. Defaults to the
   * timeout of the connection. For a watch that ends at a known revision.
   */
  readonly silentMilliseconds?: number;
  /**
   * The revision at which the caller stops. A member with reliable progress is asked for it as soon as it can have sent
   * the events up to there, and not only after a silence.
   */
  readonly endRevision?: bigint | undefined;
  /** True if the server can report progress shortly before the events up to it, which must not be skipped then. */
  readonly isProgressEarly?: boolean;
  /**
   * True for a watch that somebody takes for current. It is compared with a linearizable read at the interval of
   * `silentMilliseconds`, and yields `confirmed` each time. If it is behind, or if this machine has slept, it reconnects
   * with `watch.behind` or `watch.slept`. Not together with `onlyDeletions`.
   */
  readonly isVerified?: boolean;
  /** True if the server has the only copy of the keys, so that it cannot lag behind a quorum. */
  readonly isSingleServer?: boolean;
}

/** A store that can be watched: a live cluster. */
export interface Watchable {
  watch(options: WatchOptions): AsyncIterable<readonly WatchUpdate[]>;
}

/** One of `prefix` (an empty one means all keys), `key`, or `key` with `rangeEnd`. */
export interface WatchKeysOptions extends CallOptions {
  readonly prefix?: Uint8Array;
  readonly key?: Uint8Array;
  readonly rangeEnd?: Uint8Array;
  /** The first revision to return. Defaults to the next revision. */
  readonly startRevision?: bigint;
  /** Determines whether events contain the previous state of the key; see {@link WatchOptions}. */
  readonly previous?: WatchOptions['previous'];
}

/**
 * Yields the changes to a key, a prefix or a range one by one. See `EtcdStore.watch`, which returns them in batches.
 * @throws {EtcdscopeError} as `EtcdStore.watch`; `configuration.invalid` unless exactly one of key and prefix is given.
 */
export async function* watchKeys(
  store: Watchable,
  options: WatchKeysOptions,
): AsyncGenerator<WatchUpdate, void, undefined> {
  const { startRevision, previous, signal } = options;
  for await (const updates of store.watch({ ...rangeOf(options), startRevision, previous, signal })) {
    for (const update of updates) {
      // A batch can be long: stop in the middle of it if the watch was cancelled.
      if (signal?.aborted) {
        return;
      }
      yield update;
    }
  }
}

function rangeOf({ prefix, key, rangeEnd }: WatchKeysOptions): KeyRange {
  if ((prefix === undefined) === (key === undefined)) {
    throw new EtcdscopeError('configuration.invalid', { field: 'prefix', reason: 'oneOfKeyAndPrefix' });
  }
  return prefix !== undefined ? prefixRange(prefix) : { key: key as Uint8Array, rangeEnd };
}

/**
 * Returns true for an error after which the store is of no use. Its connection gets a new one, and its views get new
 * rows.
 */
export function isFatalToConnection(error: unknown): boolean {
  return hasCode(error, 'cluster.replaced', 'connection.closed');
}
