import type { FileHandle } from 'node:fs/promises';
import { RecentMap } from '../base/collections';
import { EtcdscopeError, throwIfAborted } from '../base/errors';
import type { KeyValue } from '../base/keyValue';
import { Limiter } from '../base/limiter';
import type { Rows } from './keyIndex/keyIndex';
import { bigEndian32, isDeletion, isRevision, keyValueFrom } from './keyIndex/storedRecord';
import { elementCount, elementHeaderRange, elementRange, pageKind } from './pages/boltPage';
import { loadExactly, readUpTo } from './pages/fileReads';

/**
 * The maximum size of the page cache in bytes: small compared with the file, but sufficient for a document that is read
 * twice.
 */
const cacheBytes = 4 * 1024 * 1024;

/** The maximum number of concurrent reads. Node has four threads for them. */
const maxReadsAtOnce = 4;

/** The maximum size of a read that serves several pages, in bytes. */
const runBytes = 512 * 1024;
/** The number of other pages between two pages that are still read together. */
const maxGap = 4;

/** Rows from `from` up to, but not including, `to`, and the pages that they are on. */
interface Run {
  readonly from: number;
  readonly to: number;
  readonly firstPage: number;
  readonly lastPage: number;
}

/** Reads single records from the positions in the index, without blocking the thread. */
export class RecordReader {
  private readonly limiter = new Limiter(maxReadsAtOnce);
  private readonly pages: RecentMap<number, Uint8Array>;

  constructor(
    private readonly file: FileHandle,
    private readonly pageSize: number,
    private readonly rows: Rows,
    /** The page of a `key` bucket that has no separate page. */
    private readonly inlinePage: Uint8Array | undefined,
  ) {
    this.pages = new RecentMap(Math.floor(cacheBytes / pageSize));
  }

  /**
   * Returns the record of a row. The record of a deletion contains only the key.
   * @throws EtcdscopeError `snapshot.changed` if the record is no longer at this position in the file,
   * `snapshot.unreadable`, `cancelled`.
   */
  record(row: number, signal?: AbortSignal): Promise<KeyValue> {
    return this.limiter.run(() => this.read(row), signal);
  }

  /** Returns the value of a row, and blocks the thread for that. @throws EtcdscopeError as {@link record} does. */
  valueNow(row: number): Uint8Array {
    const { page, element: index } = this.rows.placeOf(row);
    const part = (start: number, end: number) =>
      this.inlinePage?.subarray(start, end) ?? readUpTo(this.file.fd, page * this.pageSize + start, end - start);
    const [from, to] = elementHeaderRange(index);
    const header = part(from, to);
    const element = header.length === to - from ? elementRange(header, index) : undefined;
    const bytes = element && part(element.keyStart, element.valueEnd);
    const keyLength = element ? element.keyEnd - element.keyStart : 0;
    const keyValue = bytes && this.isRow(bytes, keyLength, row) && keyValueFrom(bytes, keyLength, bytes.length, true);
    if (!keyValue) {
      throw this.changed(page);
    }
    return keyValue.value;
  }

  /**
   * Yields the records of many rows, which are in ascending order: that of revisions, in which neighbouring pages usually follow each
   * other in the file, so that one read serves many of them. The values share the memory of their read.
   * @throws EtcdscopeError as {@link record} does.
   */
  async *recordsInOrder(rows: Uint32Array, signal?: AbortSignal): AsyncGenerator<readonly KeyValue[], void, undefined> {
    const runs = this.runsOf(rows);
    // The next reads run while the caller works with the records of the last one.
    const load = () => {
      const { value: run } = runs.next();
      const records = run && this.recordsOf(rows.subarray(run.from, run.to), run);
      // Its error is thrown when it is awaited, which may never happen after an earlier one.
      records?.catch(() => undefined);
      return records;
    };
    const ahead = [load(), load()];
    for (let next = ahead.shift(); next; next = ahead.shift()) {
      throwIfAborted(signal);
      const found = await next;
      ahead.push(load());
      yield found;
    }
  }

  /** Splits rows into runs whose pages are close together. */
  private *runsOf(rows: Uint32Array): Generator<Run, undefined, undefined> {
    const maxPages = Math.max(1, Math.floor(runBytes / this.pageSize));
    for (let from = 0; from < rows.length; ) {
      const firstPage = this.rows.placeOf(rows[from] as number).page;
      let lastPage = firstPage;
      let to = from + 1;
      for (; to < rows.length; to++) {
        const { page } = this.rows.placeOf(rows[to] as number);
        if (page < lastPage || page > lastPage + maxGap || page >= firstPage + maxPages) {
          break;
        }
        lastPage = page;
      }
      yield { from, to, firstPage, lastPage };
      from = to;
    }
    return undefined;
  }

  private async recordsOf(rows: Uint32Array, { firstPage, lastPage }: Run): Promise<readonly KeyValue[]> {
    const { inlinePage, pageSize } = this;
    const bytes = inlinePage
      ? undefined
      : await this.bytes(firstPage * pageSize, (lastPage - firstPage + 1) * pageSize, firstPage);
    const records: KeyValue[] = [];
    let [current, pageBytes] = [-1, bytes];
    for (const row of rows) {
      const { page, element } = this.rows.placeOf(row);
      if (page !== current) {
        current = page;
        pageBytes = bytes?.subarray((page - firstPage) * pageSize);
      }
      // A record that continues on pages after the run is read alone.
      records.push((pageBytes && this.recordIn(pageBytes, element, row)) ?? (await this.record(row)));
    }
    return records;
  }

  /** Returns undefined if the record is not complete in these bytes, which begin with its page. */
  private recordIn(bytes: Uint8Array, index: number, row: number): KeyValue | undefined {
    const [from, to] = elementHeaderRange(index);
    const element = to <= bytes.length ? elementRange(bytes.subarray(from, to), index) : undefined;
    if (!element || element.valueEnd > bytes.length) {
      return undefined;
    }
    const record = bytes.subarray(element.keyStart, element.valueEnd);
    const keyLength = element.keyEnd - element.keyStart;
    return this.isRow(record, keyLength, row) ? keyValueFrom(record, keyLength, record.length, true) : undefined;
  }

  private async read(row: number): Promise<KeyValue> {
    const { inlinePage } = this;
    const { page, element: index } = this.rows.placeOf(row);
    const head = inlinePage ?? (await this.page(page));
    const isLeaf = pageKind(head, 0, inlinePage ? 0 : page) === 'leaf' && index < elementCount(head, 0);
    const [from, to] = elementHeaderRange(index);
    const element = isLeaf ? elementRange(await this.part(head, from, to, page), index) : undefined;
    if (!element) {
      throw this.changed(page);
    }
    const { keyStart, valueEnd } = element;
    const bytes = await this.part(head, keyStart, valueEnd, page);
    const keyLength = element.keyEnd - keyStart;
    const keyValue = this.isRow(bytes, keyLength, row) ? keyValueFrom(bytes, keyLength, bytes.length) : undefined;
    if (!keyValue) {
      throw this.changed(page);
    }
    return keyValue;
  }

  /**
   * Returns a part of a page with its overflow; `head` is the beginning of the page. For a large record, only its own bytes
   * are read.
   */
  private async part(head: Uint8Array, start: number, end: number, page: number): Promise<Uint8Array> {
    if (end <= head.length) {
      return head.subarray(start, end);
    }
    if (this.inlinePage) {
      throw this.changed(page);
    }
    return await this.bytes(page * this.pageSize + start, end - start, page);
  }

  private isRow(bytes: Uint8Array, keyLength: number, row: number): boolean {
    const main = (BigInt(bigEndian32(bytes, 0)) << 32n) | BigInt(bigEndian32(bytes, 4));
    return (
      isRevision(bytes, 0, keyLength) &&
      main === this.rows.revisionOf(row) &&
      isDeletion(bytes, 0, keyLength) === this.rows.isDeletion(row)
    );
  }

  private async page(id: number): Promise<Uint8Array> {
    const page = this.pages.get(id) ?? (await this.bytes(id * this.pageSize, this.pageSize, id));
    this.pages.set(id, page);
    return page;
  }

  private async bytes(position: number, length: number, page: number): Promise<Uint8Array> {
    const bytes = await loadExactly(this.file, position, length);
    if (!bytes) {
      throw this.changed(page);
    }
    return bytes;
  }

  private changed(page: number): EtcdscopeError {
    return new EtcdscopeError('snapshot.changed', { page });
  }
}
