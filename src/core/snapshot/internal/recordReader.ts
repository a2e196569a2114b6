import type { FileHandle } from 'node:fs/promises';
import { EtcdscopeError } from '../../base/errors';
import type { KeyValue } from '../../base/keyValue';
import type { Rows } from './keyIndex/keyIndex';
import { bigEndian32, isDeletion, isRevision, keyValueFrom, signed64 } from './keyIndex/storedRecord';
import { elementCount, elementHeaderRange, elementRange, pageKind } from './pages/boltPage';
import { readInto } from './pages/fileReads';

/**
 * The size of the memory that shared records are read into, in bytes. Allocating it for each of them takes longer than
 * the read.
 */
const blockBytes = 256 * 1024;
/**
 * The bytes of the records of a scan that are read together, and of the part of the file in which they must be for a
 * single read.
 */
const batchBytes = 128 * 1024;
const windowBytes = 512 * 1024;
/** About how many bytes a record takes in addition to its key and value. */
const recordOverhead = 64;

/**
 * Reads single records from the positions in the index. Each read blocks the thread, because handing it to Node's
 * thread pool takes ten times as long as the read itself. Callers let the event loop run between records.
 */
export class RecordReader {
  /** The page of the last record, without its overflow. */
  private readonly head: Uint8Array;
  private headId = -1;
  private block = new Uint8Array(0);
  private used = 0;
  /** The part of the file that a scan has read last, and its position. */
  private window = new Uint8Array(0);
  private windowStart = 0;

  constructor(
    private readonly file: FileHandle,
    private readonly pageSize: number,
    private readonly rows: Rows,
    /** The page of a `key` bucket that has no separate page. */
    private readonly inlinePage: Uint8Array | undefined,
  ) {
    this.head = new Uint8Array(pageSize);
  }

  /**
   * Returns the record of a row. The record of a deletion contains only the key.
   * @param sharesMemory True if the caller does not keep the value.
   * @throws EtcdscopeError `snapshot.changed` if the record is no longer at this position in the file,
   * `snapshot.unreadable`.
   */
  record(row: number, sharesMemory = false): KeyValue {
    const { inlinePage } = this;
    const { page, element: index } = this.rows.placeOf(row);
    const head = inlinePage ?? this.inWindow(page, 0, this.pageSize) ?? this.readHead(page);
    const isLeaf = pageKind(head, 0, inlinePage ? 0 : page) === 'leaf' && index < elementCount(head, 0);
    const [from, to] = elementHeaderRange(index);
    const header = isLeaf && (to <= head.length ? head.subarray(from, to) : this.part(page, head, from, to));
    const element = header && elementRange(header, index);
    if (!element) {
      throw this.changed(page);
    }
    const bytes = this.part(page, head, element.keyStart, element.valueEnd);
    const keyLength = element.keyEnd - element.keyStart;
    const keyValue = this.isRow(bytes, keyLength, row) && keyValueFrom(bytes, keyLength, bytes.length, sharesMemory);
    if (!keyValue) {
      throw this.changed(page);
    }
    return keyValue;
  }

  value(row: number): Uint8Array {
    return this.record(row).value;
  }

  /**
   * Returns the records of at least one of the first rows, with one read if they are neighbors in the file. Their
   * values are valid until the next call. Throws as {@link record} does.
   */
  firstRecords(rows: Uint32Array): readonly KeyValue[] {
    let count = 0;
    for (let bytes = 0; count < rows.length && bytes < batchBytes; count++) {
      bytes += this.rows.sizeOf(rows[count] as number) + recordOverhead;
    }
    const positionOf = (at: number) => this.rows.placeOf(rows[at] as number).page * this.pageSize;
    const length = positionOf(count - 1) + this.pageSize - positionOf(0);
    if (!this.inlinePage && length > 0 && length <= windowBytes) {
      const memory = this.window.length > 0 ? this.window.buffer : new ArrayBuffer(windowBytes);
      const window = new Uint8Array(memory, 0, length);
      this.windowStart = positionOf(0);
      this.window = window.subarray(0, readInto(this.file.fd, this.windowStart, window));
    }
    return Array.from(rows.subarray(0, count), row => this.record(row, true));
  }

  private inWindow(page: number, start: number, end: number): Uint8Array | undefined {
    const offset = page * this.pageSize - this.windowStart;
    return offset >= 0 && offset + end <= this.window.length
      ? this.window.subarray(offset + start, offset + end)
      : undefined;
  }

  private readHead(page: number): Uint8Array {
    if (page !== this.headId) {
      this.headId = -1;
      this.fill(this.head, page, 0);
      this.headId = page;
    }
    return this.head;
  }

  /** Returns a part of a page, or of its overflow. */
  private part(page: number, head: Uint8Array, start: number, end: number): Uint8Array {
    const known = this.inWindow(page, start, end);
    if (known) {
      return known;
    }
    const length = end - start;
    if (this.used + length > this.block.length) {
      this.block = new Uint8Array(Math.max(blockBytes, length));
      this.used = 0;
    }
    const bytes = this.block.subarray(this.used, this.used + length);
    this.used += length;
    if (end <= head.length) {
      bytes.set(head.subarray(start, end));
    } else {
      this.fill(bytes, page, start);
    }
    return bytes;
  }

  private fill(target: Uint8Array, page: number, start: number): void {
    if (this.inlinePage || readInto(this.file.fd, page * this.pageSize + start, target) < target.length) {
      throw this.changed(page);
    }
  }

  private isRow(bytes: Uint8Array, keyLength: number, row: number): boolean {
    const main = signed64(bigEndian32(bytes, 4), bigEndian32(bytes, 0));
    return (
      isRevision(bytes, 0, keyLength) &&
      main === this.rows.revisionOf(row) &&
      isDeletion(bytes, 0, keyLength) === this.rows.isDeletion(row)
    );
  }

  private changed(page: number): EtcdscopeError {
    return new EtcdscopeError('snapshot.changed', { page });
  }
}
