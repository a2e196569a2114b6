/** What a source knows of its past: its writes and its earlier values. */

import type { CallOptions, KeyValue, RangeRequest, RangeResult } from '../base/keyValue';
import type { KeyspaceReader, Span } from './keyspaceReader';
import { keyText } from './keyText';

export interface PastValuesOptions extends CallOptions {
  /** The prefixes of the keys to count. No prefix begins with another one. */
  readonly prefixes: readonly Uint8Array[];
  /** The newest revision to include. */
  readonly revision: bigint;
}

export interface PastValues {
  /**
   * The revision of the last compaction, 0n for none. Values that were replaced before it are no longer in the store.
   */
  readonly compactRevision: bigint;
  /**
   * For each prefix, in the given order: the number of values written up to the revision that are not encrypted at
   * rest, including the current ones.
   */
  readonly stored: readonly number[];
  /** The first {@link maxPastKeys} keys with such values, in the order in which they were found. */
  readonly keys: readonly Uint8Array[];
  /**
   * For each prefix: the number of additional values that remain in free pages of the file. Absent if those cannot be
   * read.
   */
  readonly freed?: readonly number[];
  /** The number of free pages whose content is no longer readable: they can contain parts of older values. */
  readonly fragments?: number;
  /** False if the server could not confirm that no event is missing: etcd before 3.4.31 and 3.5.13. */
  readonly isConfirmed: boolean;
}

export const maxPastKeys = 5000;

/** Collects different keys, up to a maximum number. */
export class PastKeys {
  private readonly keys = new Map<string, Uint8Array>();

  add(bytes: Uint8Array, start = 0, end = bytes.length): void {
    if (this.keys.size < maxPastKeys) {
      const name = Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString('latin1');
      if (!this.keys.has(name)) {
        // The memory belongs to a page or a message.
        this.keys.set(name, new Uint8Array(bytes.subarray(start, end)));
      }
    }
  }

  list(): readonly Uint8Array[] {
    return [...this.keys.values()];
  }
}

/** A source that can read not only the current value of each key. */
export interface PastValuesReader {
  /** @throws {EtcdscopeError} whatever reading throws; `cancelled`. */
  countPastValues(options: PastValuesOptions): Promise<PastValues>;
}

export function hasPastValues(reader: object): reader is PastValuesReader {
  return 'countPastValues' in reader;
}

// How far a watch may start behind the newest revision. A member loads all revisions in between, of all keys, while it
// holds the lock of its writes, and that cannot be cancelled (etcd-io/etcd, server/storage/mvcc/watchable_store.go,
// syncWatchers). A cluster that is never compacted has millions.

/** From here on, the user is warned. With objects of Kubernetes, each pass holds the lock for about 0.1 s. */
export const minCostlyRevisions = 20_000n;

/** Searches of the history end here, and report that. */
export const maxPastRevisions = 50_000n;

/** Beyond this, a watch is refused. With objects of Kubernetes, each pass takes about 500 MB. */
export const maxReplayedRevisions = 200_000n;

/**
 * A put or a deletion. The values of a file are read only on request, because most writes are classified by their keys
 * alone.
 */
export interface Write {
  readonly key: Uint8Array;
  /** The key as a Latin-1 string, for use in maps. */
  readonly id: string;
  readonly revision: bigint;
  readonly action: 'created' | 'changed' | 'deleted';
  /** For a deletion, the lease that the key had. 0n for none. */
  lease(): bigint;
  /** Returns the written value; undefined for a deletion, and if the source does not have it. */
  value(): Uint8Array | undefined;
  /** Returns the previous value; undefined for a new key, and if the source does not have it. */
  before(): Uint8Array | undefined;
}

export interface WriteSpan extends CallOptions {
  /** The revision of the state before the first write. Defaults to the oldest one that can be read. */
  readonly since?: bigint | undefined;
  /** The last revision. Defaults to the current one. */
  readonly until?: bigint | undefined;
  readonly prefix?: Uint8Array | undefined;
  /**
   * The keys that are needed: disjoint, and in key order. A source omits the writes of other keys if that saves work.
   */
  readonly within?: readonly Span[] | undefined;
  /** Called with the part of the work that is done, from 0 to 1. */
  readonly progress?: ((share: number) => void) | undefined;
}

export interface ReadWrites {
  /**
   * The revision at which reading began. It is later than requested if the history was compacted, or if a limit was
   * reached.
   */
  readonly since: bigint;
  readonly until: bigint;
  /** Why writes of the requested span can be missing. `overtaken` means that a compaction came during the read. */
  readonly gap?: 'compacted' | 'limit' | 'overtaken' | 'unconfirmed' | undefined;
}

/**
 * A source of writes: the history of a cluster or a snapshot, a write-ahead log, or the difference of two keyspaces.
 * Its keys are those of the later one.
 */
export interface WriteHistory extends KeyspaceReader {
  /** True if each key has at most one write, and their order is not that of time. */
  readonly isDifference?: boolean;
  /**
   * Passes each write to `take`, the oldest first.
   * @throws {EtcdscopeError} whatever reading throws; `cancelled`.
   */
  readWrites(span: WriteSpan, take: (write: Write) => void): Promise<ReadWrites>;
}

export function hasWriteHistory<Reader extends object>(reader: Reader): reader is Reader & WriteHistory {
  return 'readWrites' in reader;
}

/** The bytes that a state takes besides its key and its value. */
const overhead = 200;

/** Earlier states of single keys in memory, as they are stored, so that a compaction cannot take them away. */
export class HeldStates {
  /** Each was the state of its key from its `modRevision` up to `until`. */
  private readonly states = new Map<string, { readonly keyValue: KeyValue; until: bigint }[]>();
  private bytes = 0;
  /** True once a state had no room. */
  isFull = false;

  constructor(private readonly maxBytes: number) {}

  find(key: Uint8Array, revision: bigint): KeyValue | undefined {
    return this.states
      .get(keyText(key))
      ?.find(({ keyValue, until }) => keyValue.modRevision <= revision && revision <= until)?.keyValue;
  }

  /** Returns a reader that holds each key that it reads at a revision, and answers from memory where it can. */
  over(source: KeyspaceReader): KeyspaceReader {
    const ranges: KeyspaceReader['ranges'] = async (requests, options) => {
      const known = requests.map(request => this.answerTo(request));
      const asked = requests.filter((_, index) => !known[index]);
      const results = asked.length > 0 ? [...(await source.ranges(asked, options))] : [];
      return requests.map((request, index) => known[index] ?? this.hold(request, results.shift() as RangeResult));
    };
    return {
      etcdPrefixes: source.etcdPrefixes,
      range: async (request, options) =>
        this.answerTo(request) ?? this.hold(request, await source.range(request, options)),
      ranges,
    };
  }

  private answerTo({ key, rangeEnd, revision = 0n }: RangeRequest): RangeResult | undefined {
    const keyValue = rangeEnd ? undefined : this.find(key, revision);
    return keyValue && { keyValues: [keyValue], count: 1, more: false, revision };
  }

  private hold({ rangeEnd, revision, keysOnly }: RangeRequest, result: RangeResult): RangeResult {
    const [read] = result.keyValues;
    if (!read || !revision || rangeEnd || keysOnly) {
      return result;
    }
    const states = this.states.get(keyText(read.key)) ?? [];
    const same = states.find(({ keyValue }) => keyValue.modRevision === read.modRevision);
    const size = 2 * read.key.length + read.value.length + overhead;
    if (same) {
      same.until = revision > same.until ? revision : same.until;
    } else if (this.bytes + size > this.maxBytes) {
      this.isFull = true;
    } else {
      this.bytes += size;
      // The bytes are copied, because they share the memory of a whole response.
      const keyValue = { ...read, key: new Uint8Array(read.key), value: new Uint8Array(read.value) };
      this.states.set(keyText(read.key), [...states, { keyValue, until: revision }]);
    }
    return result;
  }
}
