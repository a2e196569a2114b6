import { EtcdscopeError } from '../../base/errors';
import { type IndexPart, sharedBytes } from '../../snapshot/internal/keyIndex/keyIndexData';

/** More than any log has: each row is a change of a key. */
const maxRows = 2 ** 27;

/** The file of a value that is unknown, and of one that is the same as in an earlier row. Others count from 1. */
export const noSource = 0;
export const earlierRow = 0xffff;

/** The request that has deleted a key. Incremental backups do not record it. */
export const deletionCauses = { unknown: 0, deleteRequest: 1, leaseEnd: 2 } as const;

/** The position of a value. */
export interface ValuePlace {
  /** The number of the file, `noSource` or `earlierRow`. */
  readonly source: number;
  /** The offset in a file of the log, the page in a database, or the number of the earlier row. */
  readonly position: number;
  /** The number of the element in a page of a database. */
  readonly element?: number;
  /** The size of a value in the log in bytes. */
  readonly length?: number;
}

export interface RecordedChange extends ValuePlace {
  /** The number of the key. */
  readonly key: number;
  readonly revision: bigint;
  /** 0n if unknown, like the version. */
  readonly createRevision: bigint;
  readonly version: bigint;
  readonly lease: bigint;
  readonly isDeletion?: boolean;
  readonly isLikely?: boolean;
  /** One of {@link deletionCauses}. */
  readonly cause?: number;
}

/** One row per change of a key, in revision order, in the columns of a key index and some of its own. */
export class RecordedRows {
  count = 0;
  key = new Uint32Array(0);
  revision = new BigInt64Array(0);
  createRevision = new BigInt64Array(0);
  version = new BigInt64Array(0);
  lease = new BigInt64Array(0);
  position = new Uint32Array(0);
  element = new Uint16Array(0);
  length = new Uint32Array(0);
  source = new Uint16Array(0);
  isDeletion = sharedBytes(0);
  /** 1 if the revision can differ by a few. */
  isLikely = new Uint8Array(0);
  cause = new Uint8Array(0);

  /** Reserves space. Memory that is never written is not allocated by the operating system. */
  reserve(rows: number): void {
    if (rows <= this.key.length) {
      return;
    }
    if (rows > maxRows) {
      throw new EtcdscopeError('snapshot.tooLarge', { rows, limit: maxRows });
    }
    this.key = enlarged(this.key, new Uint32Array(rows));
    this.revision = enlarged(this.revision, new BigInt64Array(rows));
    this.createRevision = enlarged(this.createRevision, new BigInt64Array(rows));
    this.version = enlarged(this.version, new BigInt64Array(rows));
    this.lease = enlarged(this.lease, new BigInt64Array(rows));
    this.position = enlarged(this.position, new Uint32Array(rows));
    this.element = enlarged(this.element, new Uint16Array(rows));
    this.length = enlarged(this.length, new Uint32Array(rows));
    this.source = enlarged(this.source, new Uint16Array(rows));
    this.isDeletion = enlarged(this.isDeletion, sharedBytes(rows));
    this.isLikely = enlarged(this.isLikely, new Uint8Array(rows));
    this.cause = enlarged(this.cause, new Uint8Array(rows));
  }

  /** Returns the number of the new row. */
  add(change: RecordedChange): number {
    const row = this.count;
    if (row === this.key.length) {
      this.reserve(Math.min(maxRows, Math.ceil(row * 1.5) + 1024) + (row === maxRows ? 1 : 0));
    }
    this.key[row] = change.key;
    this.revision[row] = change.revision;
    this.createRevision[row] = change.createRevision;
    this.version[row] = change.version;
    if (change.lease !== 0n) {
      this.lease[row] = change.lease;
    }
    this.place(row, change);
    if (change.isDeletion) {
      this.isDeletion[row] = 1;
    }
    if (change.isLikely) {
      this.isLikely[row] = 1;
    }
    if (change.cause) {
      this.cause[row] = change.cause;
    }
    this.count++;
    return row;
  }

  addDeletion(key: number, revision: bigint, isLikely = false, cause: number = deletionCauses.unknown): void {
    const numbers = { createRevision: 0n, version: 0n, lease: 0n };
    this.add({ key, revision, ...numbers, source: noSource, position: 0, isDeletion: true, isLikely, cause });
  }

  /** Returns the content of a row. */
  at(row: number): RecordedChange {
    return {
      key: this.key[row] as number,
      revision: this.revision[row] as bigint,
      createRevision: this.createRevision[row] as bigint,
      version: this.version[row] as bigint,
      lease: this.lease[row] as bigint,
      source: this.source[row] as number,
      position: this.position[row] as number,
      element: this.element[row] as number,
      length: this.length[row] as number,
      isDeletion: this.isDeletion[row] === 1,
      isLikely: this.isLikely[row] === 1,
      cause: this.cause[row] as number,
    };
  }

  /** Returns true if no file is known to have the value of a row. */
  lacksValue(row: number): boolean {
    const at = this.source[row] === earlierRow ? (this.position[row] as number) : row;
    return this.source[at] === noSource;
  }

  place(row: number, { source, position, element = 0, length = 0 }: ValuePlace): void {
    this.source[row] = source;
    this.position[row] = position;
    this.element[row] = element;
    this.length[row] = length;
  }

  /** Returns the columns of a key index. */
  entries(): IndexPart['entries'] {
    const { count } = this;
    return {
      count,
      main: this.revision.subarray(0, count),
      createRevision: this.createRevision.subarray(0, count),
      version: this.version.subarray(0, count),
      lease: this.lease.subarray(0, count),
      page: this.position.subarray(0, count),
      element: this.element.subarray(0, count),
      isDeletion: this.isDeletion.subarray(0, count),
    };
  }
}

function enlarged<T extends Uint8Array | Uint16Array | Uint32Array | BigInt64Array>(from: T, to: T): T {
  to.set(from as never);
  return to;
}
