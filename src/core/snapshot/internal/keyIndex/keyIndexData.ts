import { copiedInto } from '../../../base/collections';
import type { DamagedPage, DamageReport } from '../../damageReport';
import type { ReachedShare } from '../pages/reachedPages';

/** The directories of one or two parts, sorted by their bytes and without duplicates. */
export interface JoinedDirectories extends KeyList {
  readonly count: number;
  /** For each directory, its number in the part plus 1; 0 if the part does not have it. */
  readonly inFirst: Uint32Array;
  readonly inSecond: Uint32Array;
  /** The number of rows in all directories before each one; the last element is the total. */
  readonly rowsBefore: Uint32Array;
}

/** The data of a part that sorting requires. Shared between threads. */
export interface SharedPart {
  readonly keys: GroupedKeys;
  /** For each row, 1 if it deletes its key. */
  readonly isDeletion: Uint8Array;
}

/** The rows of a share of the directories. */
export interface SortedShare {
  /** All directories, not only those in the share. */
  readonly directories: JoinedDirectories;
  /**
   * The rows of the directories in the share. Within each directory, they are sorted by name and flagged like in
   * `sortKeys`.
   */
  readonly rows: Uint32Array;
  /** For each place in `rows`, the same as in `KeyIndexData`. */
  readonly current: Uint32Array;
}

/** Concatenated keys: key `n` is in `bytes` from `starts[n]` up to `starts[n + 1]`. */
export interface KeyList {
  readonly bytes: Uint8Array;
  readonly starts: Uint32Array;
}

/**
 * Rows grouped by directory: those of directory `n` are in `rows` from `starts[n]` up to `starts[n + 1]`, in their
 * original order.
 */
export interface RowGroups {
  readonly rows: Uint32Array;
  readonly starts: Uint32Array;
  /** For each row, its position in `rows`. */
  readonly places: Uint32Array;
}

/**
 * The keys of rows, with the names of each directory stored contiguously, so that processing a directory accesses
 * memory sequentially. Shared between threads.
 */
export interface GroupedKeys {
  readonly directories: KeyList;
  /** The numbers of the directories, sorted by their bytes. */
  readonly sortedDirectories: Uint32Array;
  /** For each row, the number of its directory. */
  readonly directory: Uint32Array;
  readonly groups: RowGroups;
  /** In the order of `groups.rows`. */
  readonly names: KeyList;
}

/** The rows of a share of the `key` bucket, in revision order. */
export interface IndexPart {
  readonly entries: Entries;
  readonly keys: Pick<GroupedKeys, 'directories' | 'directory' | 'names'> & Pick<RowGroups, 'places'>;
}

/** A part of the index as the thread that read it returns it. */
export interface ReadPart {
  readonly entries: Entries;
  readonly keys: GroupedKeys;
  /** The highest revision of entries without a key; 0n if there are none. */
  readonly bumpedRevision: bigint;
  readonly compactRevision: bigint;
  readonly inlinePage?: Uint8Array;
  readonly reached: ReachedShare;
  readonly damagedPages: readonly DamagedPage[];
}

/**
 * An index by key over the revisions of a file, in typed arrays that a thread can transfer without copying. Rows are
 * numbered consecutively through all parts.
 */
export interface KeyIndexData {
  readonly parts: readonly IndexPart[];
  /** All rows in key order. The rows of one key are in revision order, and all but the first have `sameKeyFlag`. */
  readonly order: Uint32Array;
  /** For each place in this order, the row plus 1 if the key currently has its value from this row, otherwise 0. */
  readonly current: Uint32Array;
  /** The current revision of a server that starts with this file. */
  readonly revision: bigint;
  /** The oldest revision that a server with this file would read; 0n if it was never compacted. */
  readonly compactRevision: bigint;
  /** The page of a `key` bucket that is so small that it has no separate page. */
  readonly inlinePage?: Uint8Array;
  readonly damage: DamageReport;
}

/**
 * Creates an array that several threads can read. Memory that is never written is not allocated by the operating
 * system.
 */
export function sharedBytes(length: number): Uint8Array {
  return new Uint8Array(new SharedArrayBuffer(length));
}

export function sharedWords(length: number): Uint32Array {
  return new Uint32Array(new SharedArrayBuffer(length * Uint32Array.BYTES_PER_ELEMENT));
}

/** One row per record of the `key` bucket, in revision order, and one typed array per column: 43 bytes per row. */
interface Entries {
  readonly count: number;
  /** The revision that wrote the record. */
  readonly main: BigInt64Array;
  readonly createRevision: BigInt64Array;
  readonly version: BigInt64Array;
  readonly lease: BigInt64Array;
  readonly page: Uint32Array;
  readonly element: Uint16Array;
  /** The bytes of key and value. Absent for a write-ahead log. */
  readonly size?: Uint32Array;
  /** 1 if the row deletes its key. Shared between threads. */
  readonly isDeletion: Uint8Array;
}

/**
 * The columns while they are being filled. 64-bit values are stored as halves, low half first, as on every host that
 * runs VS Code.
 */
export class EntryColumns {
  count = 0;
  main = new Uint32Array(0);
  createRevision = new Uint32Array(0);
  version = new Uint32Array(0);
  lease = new Uint32Array(0);
  page = new Uint32Array(0);
  element = new Uint16Array(0);
  size = new Uint32Array(0);
  isDeletion = sharedBytes(0);

  /**
   * Reserves space for the given number of rows. Memory that is never written is not allocated by the operating system.
   */
  reserve(rows: number): void {
    if (rows <= this.page.length) {
      return;
    }
    this.main = copiedInto(this.main, new Uint32Array(rows * 2), this.count * 2);
    this.createRevision = copiedInto(this.createRevision, new Uint32Array(rows * 2), this.count * 2);
    this.version = copiedInto(this.version, new Uint32Array(rows * 2), this.count * 2);
    this.lease = copiedInto(this.lease, new Uint32Array(rows * 2), this.count * 2);
    this.page = copiedInto(this.page, new Uint32Array(rows), this.count);
    this.element = copiedInto(this.element, new Uint16Array(rows), this.count);
    this.size = copiedInto(this.size, new Uint32Array(rows), this.count);
    this.isDeletion = copiedInto(this.isDeletion, sharedBytes(rows), this.count);
  }

  /** Returns the columns for reading. */
  finish(): Entries {
    const { count } = this;
    return {
      count,
      main: whole(this.main, count),
      createRevision: whole(this.createRevision, count),
      version: whole(this.version, count),
      lease: whole(this.lease, count),
      page: this.page.subarray(0, count),
      element: this.element.subarray(0, count),
      size: this.size.subarray(0, count),
      isDeletion: this.isDeletion.subarray(0, count),
    };
  }
}

function whole(halves: Uint32Array, count: number): BigInt64Array {
  return new BigInt64Array(halves.buffer, halves.byteOffset, count);
}
