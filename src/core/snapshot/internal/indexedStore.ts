import { EtcdscopeError, isEtcdscopeError, throwIfAborted } from '../../base/errors';
import { yieldIfDue } from '../../base/eventLoop';
import { prefixRange } from '../../base/keyRange';
import { type CallOptions, type KeyValue, noValue, type RangeRequest, type RangeResult } from '../../base/keyValue';
import type { Deletion, Deletions } from '../../keyspace/deletedKeys';
import { type KeyspaceReader, maxRangesTogether } from '../../keyspace/keyspaceReader';
import type { KeyHistory, KeyRevision } from '../../keyspace/liveHistory';
import type { HistoryWrite, ReadWrites, WriteSpan } from '../../keyspace/writeHistory';
import { registryPrefixes } from '../../kubernetes/registryPath';
import { fileWrites } from './fileWrites';
import type { KeyIndex } from './keyIndex/keyIndex';

/** A put or a deletion in the history of a file. */
export interface SnapshotEvent {
  readonly type: 'put' | 'delete';
  readonly key: Uint8Array;
  readonly modRevision: bigint;
  /** Absent for a deletion, and if no file has the value. */
  readonly keyValue?: KeyValue;
  /** As in {@link KeyRevision}. */
  readonly isLikely?: boolean;
}

/** Where to start reading the events of a file. */
export interface EventOptions extends CallOptions {
  /** The first revision to include; by default the oldest readable one. */
  readonly startRevision?: bigint;
}

/** The maximum size of the values in one result, which must fit into memory. */
const maxAnswerBytes = 256 * 1024 * 1024;

/** The number of records that are held together, and of those after which the event loop can run. */
const recordsABatch = 64;
const recordsATurn = 16;

/** Reads the records of a {@link KeyIndex}. */
export interface RowReader {
  /** See `RecordReader.record`. */
  record(row: number, sharesMemory?: boolean): KeyValue;
  /** Returns only the value; undefined if no file has it. */
  value(row: number): Uint8Array | undefined;
}

/** A keyspace with its history, in files that are only read. */
export abstract class IndexedStore implements KeyspaceReader {
  readonly etcdPrefixes = new Set(registryPrefixes);
  private isClosed = false;

  constructor(
    readonly path: string,
    protected readonly index: KeyIndex,
    private readonly release: () => Promise<void>,
  ) {}

  protected abstract readonly records: RowReader;
  abstract get isIncomplete(): boolean;

  get completeSince(): bigint {
    return 0n;
  }

  /** The current revision of the store. */
  get revision(): bigint {
    return this.index.data.revision;
  }

  /** The oldest readable revision; 0n if everything since the beginning is readable. */
  get compactRevision(): bigint {
    return this.index.data.compactRevision;
  }

  /** Returns what is known about the revision in a row in addition to the numbers that etcd stores. */
  protected marksOf(_row: number): Pick<KeyRevision, 'isLikely' | 'isValueMissing'> {
    return {};
  }

  /** Returns true if the row can be wrong, because the file lacks what came before it. */
  protected isLikely(_row: number): boolean {
    return false;
  }

  /** Returns true if no file has the value of a row. */
  protected lacksValue(_row: number): boolean {
    return false;
  }

  /**
   * @throws {EtcdscopeError} `revision.compacted`, `revision.future`, `key.invalid`, `message.tooLarge`,
   * `snapshot.changed`, `snapshot.unreadable`, `snapshot.closed`, `cancelled`.
   */
  async range(request: RangeRequest, { signal }: CallOptions = {}): Promise<RangeResult> {
    this.check(signal);
    return await this.answer(request, signal);
  }

  async ranges(requests: readonly RangeRequest[], { signal }: CallOptions = {}): Promise<readonly RangeResult[]> {
    this.check(signal);
    if (requests.length > maxRangesTogether) {
      throw new EtcdscopeError('request.tooLarge', { operations: requests.length, limit: maxRangesTogether });
    }
    const results: RangeResult[] = [];
    for (const request of requests) {
      results.push(await this.answer(request, signal));
    }
    return results;
  }

  protected answer(request: RangeRequest, signal: AbortSignal | undefined): RangeResult | Promise<RangeResult> {
    const { key, rangeEnd, limit = 0, revision = 0n, keysOnly = false, countOnly = false } = request;
    if (key.length === 0) {
      throw new EtcdscopeError('key.invalid', { reason: 'empty' });
    }
    const [from, to] = this.index.placesIn(key, rangeEnd);
    const view = this.index.viewAt(revision, [from, to]);
    const count = view.count(from, to);
    const result = { count, revision: this.revision, more: false };
    if (countOnly || count === 0) {
      return { ...result, keyValues: [] };
    }
    const wanted = view.take(from, to, limit > 0 ? Math.min(limit, count) : count);
    const more = wanted.length < count;
    if (keysOnly) {
      const { keys, rows } = this.index;
      const keyValues = wanted.map(({ place, row }) => ({
        key: keys.at(place),
        value: noValue,
        ...rows.numbersOf(row),
        ...(this.lacksValue(row) && { isValueMissing: true as const }),
        ...(this.isLikely(row) && { isLikely: true as const }),
      }));
      return { ...result, more, keyValues };
    }
    const rows = wanted.map(({ row }) => row);
    return this.read(rows, { ...request, signal }).then(keyValues => ({ ...result, more, keyValues }));
  }

  protected async read(
    rows: Iterable<number>,
    {
      signal,
      allowsMissingValues,
      sharesMemory,
    }: CallOptions & Pick<RangeRequest, 'allowsMissingValues' | 'sharesMemory'>,
  ): Promise<readonly KeyValue[]> {
    const keyValues: KeyValue[] = [];
    let bytes = 0;
    await namingPath(this.path, async () => {
      for (const row of rows) {
        if (keyValues.length % recordsATurn === 0) {
          await yieldIfDue();
          this.check(signal);
        }
        const isMissing = allowsMissingValues && this.lacksValue(row);
        const keyValue = isMissing ? this.withoutValue(row) : this.records.record(row, sharesMemory);
        bytes += keyValue.key.length + keyValue.value.length;
        if (bytes > maxAnswerBytes) {
          throw new EtcdscopeError('message.tooLarge', { limit: maxAnswerBytes });
        }
        keyValues.push(keyValue);
      }
    });
    return keyValues;
  }

  private withoutValue(row: number): KeyValue {
    const { keys, rows } = this.index;
    return { key: keys.ofRow(row), value: noValue, ...rows.numbersOf(row), isValueMissing: true };
  }

  /**
   * Returns all readable revisions of a key, oldest first, including deletions. To get their values, call `range` at
   * `readRevision`. Returns none if the key is not in the file.
   */
  async history(key: Uint8Array, { signal }: CallOptions = {}): Promise<readonly KeyRevision[]> {
    this.check(signal);
    const { rows } = this.index;
    const { compactRevision } = this.index.data;
    const all = this.index.rowsOf(key);
    // The oldest readable revision is the one that was current at the last compaction.
    const base = all.findLastIndex(row => rows.revisionOf(row) <= compactRevision);
    return all.slice(Math.max(0, base)).flatMap(row => {
      const { modRevision, createRevision, version, lease } = rows.numbersOf(row);
      const isDeletion = rows.isDeletion(row);
      if (isDeletion && modRevision < compactRevision) {
        return [];
      }
      const readRevision = modRevision < compactRevision ? compactRevision : modRevision;
      return {
        type: isDeletion ? 'delete' : 'put',
        modRevision,
        readRevision,
        createRevision,
        version,
        lease,
        ...this.marksOf(row),
      };
    });
  }

  /** Returns the same as `history`, and the reason why it does not go back further. */
  async historyOf(key: Uint8Array, options: CallOptions = {}): Promise<KeyHistory> {
    const revisions = await this.history(key, options);
    return { revisions, end: this.compactRevision > 0n ? 'compacted' : 'beginning', revision: this.revision };
  }

  /** Returns the keys below a prefix whose last readable revision is a deletion. */
  async deletions(prefix: Uint8Array, { signal }: CallOptions = {}): Promise<Deletions> {
    this.check(signal);
    const { keys, rows } = this.index;
    const { key, rangeEnd } = prefixRange(prefix);
    const [from, to] = this.index.placesIn(key, rangeEnd);
    const deletions: Deletion[] = [];
    for (let place = from; place < to; ) {
      const end = keys.endOfKey(place);
      const last = keys.rowAt(end - 1);
      // Without a readable revision before it, there is nothing to show.
      if (rows.isDeletion(last) && end - place > 1) {
        const before = keys.rowAt(end - 2);
        deletions.push({
          key: keys.at(place),
          revision: rows.revisionOf(last),
          lease: rows.numbersOf(before).lease,
          ...(this.isLikely(last) && { isLikely: true }),
          ...(this.lacksValue(before) && { isValueMissing: true }),
        });
      }
      place = end;
    }
    const isComplete = !this.isIncomplete && this.completeSince === 0n;
    return { deletions, since: this.compactRevision, revision: this.revision, isComplete };
  }

  /** Returns true if any of these revisions is an estimate, because the file does not say with which one it begins. */
  hasEstimates(from: bigint, to = from): boolean {
    const last = this.index.data.order.length - 1;
    // A revision without a change is as certain as the next one.
    const first = Math.min(last, this.index.rowsUpTo(from - 1n));
    const end = Math.max(first + 1, this.index.rowsUpTo(to));
    for (let row = first; row >= 0 && row < end; row++) {
      if (this.isLikely(row)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Yields all events since a revision in order, like a watch that starts there.
   * @throws {EtcdscopeError} `revision.compacted` for a revision before the last compaction, and the errors of `range`.
   */
  async *events({ startRevision, signal }: EventOptions = {}): AsyncGenerator<SnapshotEvent, void> {
    this.check(signal);
    const { order, compactRevision } = this.index.data;
    const rowCount = order.length;
    const start = startRevision ?? compactRevision;
    if (start < compactRevision) {
      throw new EtcdscopeError('revision.compacted', { revision: start, compactRevision });
    }
    for (let from = this.index.rowsUpTo(start - 1n); from < rowCount; from += recordsABatch) {
      const rows = Array.from({ length: Math.min(recordsABatch, rowCount - from) }, (_, offset) => from + offset);
      const readable = rows.filter(row => !this.index.rows.isDeletion(row) && !this.lacksValue(row));
      const found = await this.read(readable, { signal });
      const keyValues = new Map(readable.map((row, at) => [row, found[at]]));
      for (const row of rows) {
        const keyValue = keyValues.get(row);
        yield {
          type: this.index.rows.isDeletion(row) ? 'delete' : 'put',
          key: keyValue?.key ?? this.index.keys.ofRow(row),
          modRevision: this.index.rows.revisionOf(row),
          ...(keyValue && { keyValue }),
          ...(this.marksOf(row).isLikely && { isLikely: true }),
        };
      }
    }
  }

  /** See `WriteHistory`. */
  readWrites(span: WriteSpan, take: (write: HistoryWrite) => void): Promise<ReadWrites> {
    const source = {
      index: this.index,
      valueOf: (row: number) => this.records.value(row),
      check: () => this.check(span.signal),
    };
    return namingPath(this.path, () => fileWrites(source, span, take));
  }

  /** Pending calls fail with `snapshot.closed`. */
  async close(): Promise<void> {
    if (!this.isClosed) {
      this.isClosed = true;
      await this.release();
    }
  }

  protected check(signal: AbortSignal | undefined): void {
    throwIfAborted(signal);
    if (this.isClosed) {
      throw new EtcdscopeError('snapshot.closed', { path: this.path });
    }
  }
}

/** Adds the path to the facts of errors from code that knows only the open file. */
export async function namingPath<T>(path: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (isEtcdscopeError(error) && /^(snapshot|log|file)\./.test(error.code) && error.facts.path === undefined) {
      throw new EtcdscopeError(error.code, { path, ...error.facts }, { cause: error.cause });
    }
    throw error;
  }
}
