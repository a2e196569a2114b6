import { equalBytes } from '../../base/bytes';
import { copiedInto, firstNotBefore } from '../../base/collections';
import { endOfKeyspace } from '../../base/keyRange';
import { KeyTable } from '../../snapshot/internal/keyIndex/keyTable';
import { SortingRoom, sortKeys } from '../../snapshot/internal/keyIndex/sortKeys';
import type { Span } from './loggedRequest';

/** Bytes with a view of them, which is the fastest way to compare keys. */
export interface KeyBytes {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

/** The maximum number of keys in a block. */
const fullBlock = 512;

/** The keys of a log and the row of their current value. */
export class ReplayedKeys {
  readonly table = new KeyTable(1024, 64 * 1024);
  /** For each key, the row of its current value plus 1; 0 if it does not exist. */
  private rows = new Uint32Array(1024);
  /** All existing keys in order, in blocks. Created by the first request for a range; Kubernetes has none. */
  private blocks: number[][] | undefined;

  numberOf(source: KeyBytes, { start, end }: Span): number {
    const key = this.table.numberOf(source, start, end);
    if (key >= this.rows.length) {
      this.rows = copiedInto(this.rows, new Uint32Array(this.rows.length * 2));
    }
    return key;
  }

  /** Returns the row of the current value, or undefined if the key does not exist. */
  rowOf(key: number): number | undefined {
    const row = this.rows[key] as number;
    return row === 0 ? undefined : row - 1;
  }

  put(key: number, row: number): void {
    if (this.rows[key] === 0) {
      this.insert(key);
    }
    this.rows[key] = row + 1;
  }

  delete(key: number): void {
    this.remove(key);
    this.rows[key] = 0;
  }

  /**
   * Yields the existing keys from `start` up to, but not including, `rangeEnd` in order. They must not change in the
   * meantime.
   */
  *between(start: Uint8Array, rangeEnd: Uint8Array): Generator<number, void> {
    this.blocks ??= this.sorted();
    const { blocks } = this;
    const isOpen = equalBytes(rangeEnd, endOfKeyspace);
    for (let block = this.blockOf(start); block < blocks.length; block++) {
      for (const key of blocks[block] as number[]) {
        if (this.compare(key, start) < 0) {
          continue;
        }
        if (!isOpen && this.compare(key, rangeEnd) >= 0) {
          return;
        }
        yield key;
      }
    }
  }

  bytesOf(key: number): Uint8Array {
    const { bytes, starts } = this.table;
    return bytes.subarray(starts[key], starts[key + 1]);
  }

  /** Returns a negative number if a key sorts before the bytes. */
  private compare(key: number, bytes: Uint8Array): number {
    return Buffer.compare(this.bytesOf(key), bytes);
  }

  private sorted(): number[][] {
    const keys = Uint32Array.from(Array.from(this.rows.keys()).filter(key => this.rows[key] !== 0));
    sortKeys(this.table, keys, new SortingRoom(keys.length));
    const blocks: number[][] = [];
    for (let at = 0; at < keys.length; at += fullBlock / 2) {
      blocks.push([...keys.subarray(at, at + fullBlock / 2)]);
    }
    return blocks;
  }

  /** Returns the last block that begins at or before a key, or the first one. */
  private blockOf(bytes: Uint8Array): number {
    const blocks = this.blocks ?? [];
    const after = firstNotBefore(at => this.compare(blocks[at]?.[0] ?? 0, bytes) <= 0, blocks.length);
    return Math.max(0, after - 1);
  }

  private insert(key: number): void {
    const { blocks } = this;
    if (!blocks) {
      return;
    }
    const bytes = this.bytesOf(key);
    const index = this.blockOf(bytes);
    const block = blocks[index];
    if (!block) {
      blocks.push([key]);
      return;
    }
    block.splice(this.placeIn(block, bytes), 0, key);
    if (block.length > fullBlock) {
      blocks.splice(index + 1, 0, block.splice(fullBlock / 2));
    }
  }

  private remove(key: number): void {
    const { blocks } = this;
    if (!blocks || this.rows[key] === 0) {
      return;
    }
    const bytes = this.bytesOf(key);
    const index = this.blockOf(bytes);
    const block = blocks[index] as number[];
    block.splice(this.placeIn(block, bytes), 1);
    if (block.length === 0) {
      blocks.splice(index, 1);
    }
  }

  private placeIn(block: readonly number[], bytes: Uint8Array): number {
    return firstNotBefore(at => this.compare(block[at] as number, bytes) < 0, block.length);
  }
}
