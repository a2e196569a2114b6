/**
 * Reads the writes and the objects of a timeline. A question about one object begins with a few namespaces, and is
 * answered again if it needs more. A cluster is then asked only for the keys that are new.
 */

import { compareBytes, emptyBytes } from '../../base/bytes';
import { firstNotBefore } from '../../base/collections';
import { yieldIfDue } from '../../base/eventLoop';
import { isBeforeRangeEnd, nextKey, prefixRange } from '../../base/keyRange';
import type { KeyValue, RangeRequest } from '../../base/keyValue';
import { isInSpans, type Span, subtractSpans, unitedSpans } from '../../keyspace/spans';
import { walkSpans } from '../../keyspace/walkValues';
import { chooseWatchedSpans } from '../../keyspace/watchedSpans';
import type { HistoryWrite, ReadWrites, WriteHistory, WriteSpan } from '../../keyspace/writeHistory';
import { decompressObject, isCompressedObject } from '../../values/compressedStorage';
import { ObjectReader } from '../objectReader';

/** The bytes of the writes that are kept, and those of the objects. If there are more, they are read again. */
const maxKeptBytes = 32 * 1024 * 1024;
/** What an item takes in memory beside its bytes. */
const overhead = 256;
const allKeys = [prefixRange(emptyBytes)];

export class TimelineReads {
  readonly objects: ObjectReader;
  private readonly writes = new KeptItems<HistoryWrite>(
    (a, b) => Number(a.revision - b.revision) || compareBytes(a.key, b.key),
    write => (write.value()?.length ?? 0) + (write.before()?.length ?? 0),
  );
  private readonly states = new KeptItems<KeyValue>(
    (a, b) => compareBytes(a.key, b.key),
    ({ value }) => value.length,
  );
  /** The result of the earlier reads of the history. All of them are about the same revisions. */
  private read: ReadWrites | undefined;
  /** A file is read again as fast as memory. */
  private readonly isCluster: boolean;

  constructor(
    private readonly source: WriteHistory,
    private readonly signal: AbortSignal | undefined,
  ) {
    this.objects = new ObjectReader(source, signal, request => this.findKept(request));
    this.isCluster = source.clock !== undefined;
  }

  /** As `WriteHistory.readWrites`, with compressed objects unpacked. Later calls get the revisions of the first one. */
  async readWrites(asked: WriteSpan, takeUnpacked: (write: HistoryWrite) => void): Promise<ReadWrites> {
    const take = (write: HistoryWrite) => takeUnpacked(new UnpackedWrite(write));
    const { source, read: earlier } = this;
    const span = earlier ? { ...asked, until: earlier.until } : asked;
    const known = this.writes.spans;
    if (!this.isCluster || (!span.within && known.length === 0)) {
      this.read = await source.readWrites(span, take);
      return this.read;
    }
    const missing = subtractSpans(span.within ?? allKeys, known);
    const within = await chooseWatchedSpans(source, missing, known, { signal: this.signal });
    const merge = this.writes.startMerge(within, take, { keeps: span.within !== undefined });
    if (!earlier || known.length === 0) {
      this.read = await source.readWrites({ ...span, within }, merge.add);
    } else if (within.length > 0) {
      const later = await source.readWrites({ ...span, within, since: earlier.since }, merge.add);
      this.read = { ...later, gap: later.gap ?? earlier.gap };
    }
    await merge.end();
    return this.read as ReadWrites;
  }

  /**
   * Passes the keys of some spans on in key order, with compressed objects unpacked. The revision must be the last one
   * of the history.
   * @param spans Disjoint and in key order. They include those of the earlier calls.
   * @throws as `walkSpans`.
   */
  async readStates(
    spans: readonly Span[],
    revision: bigint,
    takeUnpacked: (keyValue: KeyValue) => void,
  ): Promise<void> {
    const take = (stored: KeyValue) =>
      takeUnpacked(isCompressedObject(stored.value) ? { ...stored, value: decompressObject(stored.value) } : stored);
    const missing = subtractSpans(spans, this.states.spans);
    const merge = this.states.startMerge(missing, take, { keeps: this.isCluster });
    const reading = { revision, allowsMissingValues: true, signal: this.signal };
    for await (const { keyValues } of walkSpans(this.source, missing, reading)) {
      for (const keyValue of keyValues) {
        const merging = merge.add(keyValue);
        // An `await` takes as long as the work on a small value.
        if (merging) {
          await merging;
        }
      }
    }
    await merge.end();
  }

  /** Returns the keys of a request if {@link readStates} has read them. */
  private findKept({ key, rangeEnd = nextKey(key), limit, revision }: RangeRequest): readonly KeyValue[] | undefined {
    const { items, spans } = this.states;
    if (revision !== this.read?.until || subtractSpans([{ key, rangeEnd }], spans).length > 0) {
      return undefined;
    }
    const keyAt = (index: number) => (items[index] as KeyValue).key;
    const start = firstNotBefore(index => compareBytes(keyAt(index), key) < 0, items.length);
    const end = firstNotBefore(index => isBeforeRangeEnd(keyAt(index), rangeEnd), items.length);
    return items.slice(start, limit ? Math.min(end, start + limit) : end);
  }
}

/** The rules search the bytes of a value, often several times. So each value is unpacked once, when it is first read. */
class UnpackedWrite implements HistoryWrite {
  readonly key: Uint8Array;
  readonly id: string;
  readonly revision: bigint;
  readonly action: HistoryWrite['action'];
  private unpackedValue: Uint8Array | undefined;
  private unpackedBefore: Uint8Array | undefined;

  constructor(private readonly stored: HistoryWrite) {
    this.key = stored.key;
    this.id = stored.id;
    this.revision = stored.revision;
    this.action = stored.action;
  }

  lease(): bigint {
    return this.stored.lease();
  }

  stateBefore(): ReturnType<NonNullable<HistoryWrite['stateBefore']>> {
    return this.stored.stateBefore?.();
  }

  readonly value = (): Uint8Array | undefined => {
    const value = this.unpackedValue ?? this.stored.value();
    if (value && isCompressedObject(value)) {
      this.unpackedValue = decompressObject(value);
    }
    return this.unpackedValue ?? value;
  };

  readonly before = (): Uint8Array | undefined => {
    const before = this.unpackedBefore ?? this.stored.before();
    if (before && isCompressedObject(before)) {
      this.unpackedBefore = decompressObject(before);
    }
    return this.unpackedBefore ?? before;
  };
}

interface Merge<Item> {
  /** Passes on a new item, after the kept ones that precede it. If it returns a promise, the next call must wait. */
  add(item: Item): Promise<void> | undefined;
  /** Passes on the remaining kept items. */
  end(): Promise<void>;
}

/** All items of some spans, in their order. */
class KeptItems<Item extends { readonly key: Uint8Array }> {
  spans: readonly Span[] = [];
  items: readonly Item[] = [];

  constructor(
    private readonly compare: (a: Item, b: Item) => number,
    private readonly sizeOf: (item: Item) => number,
  ) {}

  /** Passes the kept items and those of further spans to `take`, as if one read had returned all of them. */
  startMerge(further: readonly Span[], take: (item: Item) => void, { keeps }: { keeps: boolean }): Merge<Item> {
    const { items, spans } = this;
    let kept: Item[] | undefined = keeps ? [] : undefined;
    let bytes = 0;
    let next = 0;
    const pass = (item: Item) => {
      take(item);
      bytes += kept ? item.key.length + this.sizeOf(item) + overhead : 0;
      kept = bytes > maxKeptBytes ? undefined : kept;
      kept?.push(item);
    };
    const isDue = (before?: Item) => next < items.length && (!before || this.compare(items[next] as Item, before) < 0);
    const passKept = async (before?: Item) => {
      while (isDue(before)) {
        pass(items[next++] as Item);
        await yieldIfDue();
      }
    };
    return {
      add: item => {
        // A source can return more than it was asked for.
        if (isInSpans(item.key, spans) || !isInSpans(item.key, further)) {
          return undefined;
        }
        if (isDue(item)) {
          return passKept(item).then(() => pass(item));
        }
        pass(item);
        return undefined;
      },
      end: async () => {
        await passKept();
        this.items = kept ?? [];
        this.spans = kept ? unitedSpans([...spans, ...further]) : [];
      },
    };
  }
}
