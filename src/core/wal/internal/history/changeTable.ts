/** Every change that is known, from databases and from the log, without its value. */

import { EtcdscopeError } from '../../../base/errors';
import { type JobFile, readInto } from '../../../snapshot/internal/pages/fileReads';
import { earlierRow, RecordedRows, type ValuePlace } from '../recordedRows';
import { Replay } from '../replay';
import type { StoredChange } from './storedRevisions';

export const mark = {
  /** Replayed, and then taken back. */
  void: 1,
  /** Replayed from a state that lacks something, so that its outcome or its numbers can be wrong. */
  estimated: 2,
  /** The value matches a digest, a checksum of the log, or a different copy. */
  verified: 4,
  /** There is a sign that bytes of the value have changed. */
  suspect: 8,
  /**
   * A deletion that no file has: a database lacks the key, so a compaction has removed it, or its later changes are
   * unreadable.
   */
  inferred: 16,
  /** The second case cannot be ruled out. */
  maybe: 32,
  /** A page of a database has it, even if no tree refers to that page. */
  stored: 64,
} as const;

/** `RecordedRows` has 32 and 16 bits for a position, which together reach through any file. */
const lowPosition = 2 ** 16;

export class ChangeTable {
  readonly rows: RecordedRows;
  readonly replay: Replay;
  /** For each row: its `mark`s, the `holders` of a `StoredChange`, and the row of its key before it or -1. */
  readonly marks: number[] = [];
  readonly holders: number[] = [];
  readonly before: number[] = [];
  /** For each key, its last row, which can be a deletion; -1 if it has none. */
  private readonly last: number[] = [];
  private readonly windows: readonly FileWindow[];

  /**
   * A row names the databases, and then the files of the log, by their position plus 1.
   * @param started A replay to continue, which reads its values itself.
   */
  constructor(
    private readonly databases: readonly JobFile[],
    segments: readonly JobFile[],
    started?: Replay,
  ) {
    this.replay = started ?? new Replay(new RecordedRows(), row => this.valueOf(row));
    this.rows = this.replay.rows;
    this.register(0);
    this.windows = [...databases, ...segments].map(({ file }) => new FileWindow(file));
  }

  lastRowOf(key: number): number {
    return this.last[key] ?? -1;
  }

  revisionOf(row: number): number {
    return Number(this.rows.revision[row]);
  }

  has(row: number, marks: number): boolean {
    return ((this.marks[row] ?? 0) & marks) !== 0;
  }

  addMarks(row: number, marks: number): void {
    this.marks[row] = (this.marks[row] ?? 0) | marks;
  }

  addStored(change: StoredChange): void {
    const { key, holders, value } = change;
    const { revision, createRevision, version, lease, isDeletion } = change.row;
    const { source, position, element, length } = this.placeOf(change);
    const row = this.rows.add({
      key,
      revision: BigInt(revision),
      createRevision,
      version,
      lease,
      isDeletion,
      source,
      position,
      element,
      length,
    });
    this.makeCurrent(key, row);
    this.register(mark.stored | (value === 'unchecked' ? 0 : mark[value]), holders);
  }

  addInferredDeletion(key: number, revision: number, marks: number): void {
    this.rows.addDeletion(key, BigInt(revision));
    this.replay.keys.delete(key);
    this.register(mark.inferred | marks);
  }

  /** Takes over the rows that were added to `rows` since the last call. */
  register(marks: number, holders = 0): void {
    for (let row = this.marks.length; row < this.rows.count; row++) {
      const key = this.rows.key[row] as number;
      while (this.last.length <= key) {
        this.last.push(-1);
      }
      this.marks.push(marks);
      this.holders.push(holders);
      this.before.push(this.lastRowOf(key));
      this.last[key] = row;
    }
  }

  /** Takes back all rows from one on. */
  takeBack(firstRow: number): void {
    const { rows } = this;
    const keys = new Set<number>();
    for (let row = rows.count - 1; row >= firstRow; row--) {
      if (!this.has(row, mark.void)) {
        this.addMarks(row, mark.void);
        this.last[rows.key[row] as number] = this.before[row] as number;
        keys.add(rows.key[row] as number);
      }
    }
    for (const key of keys) {
      this.makeCurrent(key, this.lastRowOf(key));
    }
  }

  /**
   * Returns bytes that are valid until the next call.
   * @throws EtcdscopeError `snapshot.changed`, `snapshot.unreadable`.
   */
  valueOf(row: number): Uint8Array {
    const { source, position, element, length } = this.rows;
    const own = source[row] === earlierRow ? (position[row] as number) : row;
    return this.read(source[own] as number, position[own] as number, element[own] as number, length[own] as number);
  }

  storedValue(change: StoredChange): Uint8Array {
    const { source, position, element, length } = this.placeOf(change);
    return this.read(source, position, element, length);
  }

  private read(source: number, position: number, element: number, length: number): Uint8Array {
    const offset = source > this.databases.length ? position : position * lowPosition + element;
    return (this.windows[source - 1] as FileWindow).read(offset, length);
  }

  private placeOf({ tree, row: { offset, value } }: StoredChange): Required<ValuePlace> {
    const source = this.databases.indexOf(tree.database) + 1;
    return {
      source,
      position: Math.floor(offset / lowPosition),
      element: offset % lowPosition,
      length: value.end - value.start,
    };
  }

  makeCurrent(key: number, row: number): void {
    const { keys, leases } = this.replay;
    if (row < 0 || this.rows.isDeletion[row] === 1) {
      keys.delete(key);
      return;
    }
    keys.put(key, row);
    const lease = this.rows.lease[row] as bigint;
    if (lease !== 0n) {
      leases.grant(lease);
      leases.attach(lease, key);
    }
  }
}

/** The number of bytes to read at a new place, and while the reads follow each other. */
const smallWindow = 8 * 1024;
const largeWindow = 128 * 1024;

/** Reads small parts of a file with few system calls, if they are near each other. */
class FileWindow {
  private bytes = new Uint8Array(0);
  private start = 0;
  private end = 0;

  constructor(private readonly file: number) {}

  read(offset: number, length: number): Uint8Array {
    if (offset < this.start || offset + length > this.end) {
      const wanted = Math.max(length, Math.abs(offset - this.end) < smallWindow ? largeWindow : smallWindow);
      this.bytes = wanted > this.bytes.length ? new Uint8Array(wanted) : this.bytes;
      this.start = offset;
      this.end = offset + readInto(this.file, offset, this.bytes.subarray(0, wanted));
      if (offset + length > this.end) {
        throw new EtcdscopeError('snapshot.changed', { change: 'shorter' });
      }
    }
    return this.bytes.subarray(offset - this.start, offset - this.start + length);
  }
}
