import { compareBytes } from '../../base/bytes';
import { earlierRow, noSource, type RecordedRows } from './recordedRows';
import type { Replay } from './replay';

/**
 * Adds the history that was read from a log to that of a database from the same time. The database has every revision
 * since its last compaction, and before that only the last one of each key. The history has the others.
 */
export class EarlierHistory {
  private readonly rows: RecordedRows;
  private next = 0;
  /** For each row of the history, its new number plus 1; 0 if it is not used. */
  private readonly numbers: Uint32Array;
  private readonly keyBytes: { readonly bytes: Uint8Array; readonly view: DataView };

  constructor(
    private readonly earlier: Replay,
    private readonly replay: Replay,
    /** The number of the database, see `recordedRows.ts`. */
    private readonly database: number,
  ) {
    const { rows, keys } = earlier;
    this.rows = rows;
    this.numbers = new Uint32Array(rows.count);
    this.keyBytes = { bytes: keys.table.bytes, view: new DataView(keys.table.bytes.buffer) };
  }

  /** Adds the rows before a revision. Call it before a row of the database is added. */
  addBefore(revision: bigint): void {
    for (; this.next < this.rows.count && (this.rows.revision[this.next] as bigint) < revision; this.next++) {
      this.add(this.next);
    }
  }

  /** Adds the rest up to the compaction, after which the database is complete. */
  finish(compactRevision: bigint): void {
    this.addBefore(compactRevision + 1n);
    this.next = this.rows.count;
    this.deleteMissing(compactRevision);
  }

  private add(row: number): void {
    const { keys, rows } = this.replay;
    const { starts } = this.earlier.keys.table;
    const change = this.rows.at(row);
    const span = { start: starts[change.key] as number, end: starts[change.key + 1] as number };
    const key = keys.numberOf(this.keyBytes, span);
    const current = keys.rowOf(key);
    if (current !== undefined && rows.source[current] === this.database) {
      // The database has the last revision of the key, so this is the same one, or it is wrong.
      this.numbers[row] = rows.revision[current] === change.revision ? current + 1 : 0;
      return;
    }
    if (current === undefined && change.isDeletion) {
      // Until a compaction is finished, the database has its old deletions as well.
      return;
    }
    const added = rows.add({ ...change, key, ...this.placeOf(row) });
    this.numbers[row] = added + 1;
    if (change.isDeletion) {
      keys.delete(key);
    } else {
      keys.put(key, added);
    }
  }

  private placeOf(row: number): { readonly source: number; readonly position: number } {
    const source = this.rows.source[row] as number;
    const position = this.rows.position[row] as number;
    if (source !== earlierRow) {
      return { source, position };
    }
    const number = this.numbers[position] as number;
    return number === 0 ? { source: noSource, position: 0 } : { source, position: number - 1 };
  }

  /** Deletes the keys that the database does not have: their leases from before the log have expired. */
  private deleteMissing(revision: bigint): void {
    const { keys, rows } = this.replay;
    const missing = new Set<number>();
    for (const number of this.numbers) {
      const key = number === 0 ? undefined : (rows.key[number - 1] as number);
      if (key !== undefined && keys.rowOf(key) === number - 1 && rows.source[number - 1] !== this.database) {
        missing.add(key);
      }
    }
    for (const key of [...missing].sort((a, b) => compareBytes(keys.bytesOf(a), keys.bytesOf(b)))) {
      rows.addDeletion(key, revision, true);
      keys.delete(key);
    }
  }
}
