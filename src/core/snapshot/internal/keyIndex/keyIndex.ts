import { LRUCache } from 'lru-cache';
import { equalBytes } from '../../../base/bytes';
import { firstNotBefore } from '../../../base/collections';
import { EtcdscopeError } from '../../../base/errors';
import { endOfKeyspace } from '../../../base/keyRange';
import type { KeyValue } from '../../../base/keyValue';
import type { IndexPart, KeyIndexData } from './keyIndexData';
import { Keys } from './keys';
import { currentRows } from './sortShare';

/**
 * The number of earlier revisions whose state is cached, because a tree at a revision requests the same one repeatedly.
 */
const maxViews = 3;
/** A range with at most this many rows gets a view of only these. A view of a million rows takes 4 MB and 7 ms. */
const maxPartial = 4096;

/** Looks up keys and revisions in the arrays of {@link KeyIndexData}, without reading the file. */
export class KeyIndex {
  private readonly newest: RevisionView;
  /** By the number of rows that are visible at the revision. The most recently used one is the last. */
  private readonly views = new LRUCache<number, RevisionView>({ max: maxViews });
  /** The result of the last search. In a listing, the next one is close to it. */
  private hint = 0;

  readonly rows: Rows;
  readonly keys: Keys;

  constructor(readonly data: KeyIndexData) {
    this.rows = new Rows(data.parts);
    this.keys = new Keys(data.parts, data.order);
    this.newest = new RevisionView(data.current);
  }

  /**
   * Returns the keys as they were at a revision, or the current ones for 0n or less, as etcd does.
   * @param places A result of `placesIn`. The view can be valid only for these.
   * @throws EtcdscopeError `revision.future`, `revision.compacted`.
   */
  viewAt(revision: bigint, [from, to]: readonly [number, number] = [0, this.keys.count]): RevisionView {
    const { data } = this;
    if (revision > data.revision) {
      throw new EtcdscopeError('revision.future', { revision, current: data.revision });
    }
    if (revision <= 0n) {
      return this.newest;
    }
    if (revision < data.compactRevision) {
      throw new EtcdscopeError('revision.compacted', { revision, compactRevision: data.compactRevision });
    }
    const rows = this.rowsUpTo(revision);
    if (rows === data.order.length) {
      return this.newest;
    }
    const isDeletion = (row: number) => this.rows.isDeletion(row);
    if (to - from <= maxPartial) {
      return new RevisionView(currentRows(data.order.subarray(from, to), isDeletion, rows), from);
    }
    const view = this.views.get(rows) ?? new RevisionView(currentRows(data.order, isDeletion, rows));
    this.views.set(rows, view);
    return view;
  }

  /** Returns the number of rows written at or before a revision, which is also the first row after it. */
  rowsUpTo(revision: bigint): number {
    return firstNotBefore(row => this.rows.revisionOf(row) <= revision, this.data.order.length);
  }

  /** Returns the places in key order of the keys in a range, with etcd's meaning of `rangeEnd`. `to` is exclusive. */
  placesIn(key: Uint8Array, rangeEnd: Uint8Array | undefined): readonly [from: number, to: number] {
    const from = this.firstNotBelow(key);
    if (rangeEnd === undefined || rangeEnd.length === 0) {
      const isThere = from < this.keys.count && this.keys.compare(from, key) === 0;
      return [from, isThere ? this.keys.endOfKey(from) : from];
    }
    if (equalBytes(rangeEnd, endOfKeyspace)) {
      return [from, this.keys.count];
    }
    return [from, Math.max(from, this.firstNotBelow(rangeEnd))];
  }

  /**
   * Doubles the step size away from the last result, then bisects. A search close to the previous one takes two or
   * three comparisons.
   */
  private firstNotBelow(key: Uint8Array): number {
    const keyCount = this.keys.count;
    let low = 0;
    let high = keyCount;
    const start = Math.min(this.hint, keyCount);
    let stride = 1;
    if (start < keyCount && this.keys.compare(start, key) < 0) {
      low = start + 1;
      while (low + stride < keyCount && this.keys.compare(low + stride, key) < 0) {
        low += stride + 1;
        stride *= 2;
      }
      high = Math.min(keyCount, low + stride);
    } else {
      high = start;
      while (high - stride >= 0 && this.keys.compare(high - stride, key) >= 0) {
        high -= stride;
        stride *= 2;
      }
      low = Math.max(0, high - stride);
    }
    this.hint = firstNotBefore(place => this.keys.compare(place, key) < 0, high, low);
    return this.hint;
  }

  /** Returns the rows of one key, oldest first; none if the key is not in the file. */
  rowsOf(key: Uint8Array): readonly number[] {
    const [from, to] = this.placesIn(key, undefined);
    return Array.from({ length: to - from }, (_, offset) => this.keys.rowAt(from + offset));
  }
}

/** The number of places per block with a precomputed count. Counting scans at most one block. */
const blockSize = 64;

/** The keys that exist at one revision, each with its row. A place is the position of a row in key order. */
class RevisionView {
  /** The number of existing keys before each block. */
  private readonly before: Uint32Array;

  /** @param rows For each place from `first` on, the row plus 1 if the key has its value from this row, otherwise 0. */
  constructor(
    private readonly rows: Uint32Array,
    private readonly first = 0,
  ) {
    this.before = new Uint32Array(Math.ceil(rows.length / blockSize) + 1);
    let count = 0;
    for (let block = 1; block < this.before.length; block++) {
      const end = Math.min(rows.length, block * blockSize);
      for (let at = (block - 1) * blockSize; at < end; at++) {
        count += rows[at] === 0 ? 0 : 1;
      }
      this.before[block] = count;
    }
  }

  /** Returns the number of existing keys at the places from `from` up to, but not including, `to`. */
  count(from: number, to: number): number {
    return to > from ? this.countBefore(to - this.first) - this.countBefore(from - this.first) : 0;
  }

  private countBefore(place: number): number {
    const block = Math.floor(place / blockSize);
    let count = this.before[block] as number;
    for (let at = block * blockSize; at < place; at++) {
      count += this.rows[at] === 0 ? 0 : 1;
    }
    return count;
  }

  /**
   * Returns the rows of all existing keys in ascending order: that of their revisions. Only for a view of all places.
   */
  rowsInOrder(): Uint32Array {
    const isCurrent = new Uint8Array(this.rows.length + 1);
    for (const row of this.rows) {
      isCurrent[row] = 1;
    }
    const rows = new Uint32Array(this.before.at(-1) ?? 0);
    for (let at = 0, row = 0; at < rows.length; at++) {
      row = isCurrent.indexOf(1, row + 1);
      rows[at] = row - 1;
    }
    return rows;
  }

  /** Returns the first `maxKeys` existing keys in a range of places, each with its row. */
  take(from: number, to: number, maxKeys: number): { readonly place: number; readonly row: number }[] {
    const found: { readonly place: number; readonly row: number }[] = [];
    for (let place = from - this.first; place < to - this.first && found.length < maxKeys; place++) {
      const block = place / blockSize;
      if (Number.isInteger(block) && this.before[block] === this.before[block + 1]) {
        // The block contains only rows that were overwritten.
        place += blockSize - 1;
        continue;
      }
      const row = this.rows[place] as number;
      if (row !== 0) {
        found.push({ place: this.first + place, row: row - 1 });
      }
    }
    return found;
  }
}

/** The position of a row's record in the file. */
interface RecordPlace {
  readonly page: number;
  readonly element: number;
}

/** The rows of all parts, numbered consecutively in revision order. */
export class Rows {
  private readonly first: IndexPart;
  private readonly second: IndexPart;
  private readonly firstOfSecond: number;

  constructor(parts: readonly IndexPart[]) {
    const [first, second] = parts as readonly [IndexPart, IndexPart?];
    this.first = first;
    this.second = second ?? first;
    this.firstOfSecond = first.entries.count;
  }

  private partOf(row: number): IndexPart {
    return row < this.firstOfSecond ? this.first : this.second;
  }

  private inPart(row: number): number {
    return row < this.firstOfSecond ? row : row - this.firstOfSecond;
  }

  revisionOf(row: number): bigint {
    return this.partOf(row).entries.main[this.inPart(row)] as bigint;
  }

  isDeletion(row: number): boolean {
    return this.partOf(row).entries.isDeletion[this.inPart(row)] === 1;
  }

  /** Returns the bytes of key and value, in a snapshot. */
  sizeOf(row: number): number {
    return this.partOf(row).entries.size?.[this.inPart(row)] ?? 0;
  }

  placeOf(row: number): RecordPlace {
    const { entries } = this.partOf(row);
    const at = this.inPart(row);
    return { page: entries.page[at] as number, element: entries.element[at] as number };
  }

  /** Returns everything that the index contains about a row, except its key. */
  numbersOf(row: number): Omit<KeyValue, 'key' | 'value'> {
    const { entries } = this.partOf(row);
    const at = this.inPart(row);
    return {
      createRevision: entries.createRevision[at] as bigint,
      modRevision: entries.main[at] as bigint,
      version: entries.version[at] as bigint,
      lease: entries.lease[at] as bigint,
    };
  }
}
