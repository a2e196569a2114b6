import { EtcdscopeError } from '../../../base/errors';
import type { DamageReason } from '../../damageReport';
import type { DatabaseLayout } from '../../databaseLayout';
import { checkedPage, elementCount, largestRun, overflowPages, type Page, pageKind } from './boltPage';
import { readInto } from './fileReads';

/**
 * The bytes of the pages that are read ahead, without their overflow. They stay in a core's cache until they are
 * processed, which is three times as fast as reading a megabyte at once.
 */
const aheadBytes = 64 * 1024;
/** Has room for their overflow: a leaf with Kubernetes objects takes several pages. */
const windowBytes = 8 * aheadBytes;

/** The maximum size in bytes of a file that is read as a whole. */
const smallFileBytes = 1024 * 1024;

/** The maximum number of unneeded pages between two needed ones that are read instead of skipped. */
const maxPagesBetween = 8;

type PageBytes = Pick<Page, 'bytes' | 'view'>;

function pageBytes(length: number): PageBytes {
  const bytes = new Uint8Array(length);
  return { bytes, view: new DataView(bytes.buffer) };
}

/** The positions in the window of pages that were read ahead. They are requested approximately in this order. */
class PagesAhead {
  /** For the last page found: its offset in the window, and the end of the contiguous bytes that contain it. */
  start = 0;
  end = 0;
  private count = 0;
  private next = 0;
  private readonly ids: Uint32Array;
  private readonly starts: Uint32Array;
  private readonly ends: Uint32Array;

  constructor(readonly max: number) {
    this.ids = new Uint32Array(max);
    this.starts = new Uint32Array(max);
    this.ends = new Uint32Array(max);
  }

  clear(): void {
    this.count = this.next = 0;
  }

  add(id: number, start: number, end: number): void {
    this.ids[this.count] = id;
    this.starts[this.count] = start;
    this.ends[this.count] = end;
    this.count++;
  }

  find(id: number): boolean {
    for (let tried = 0; tried < this.count; tried++) {
      const at = (this.next + tried) % this.count;
      if (this.ids[at] === id) {
        this.start = this.starts[at] as number;
        this.end = this.ends[at] as number;
        this.next = at + 1;
        return true;
      }
    }
    return false;
  }
}

/** Reads pages in the calling thread, one window at a time, so that memory usage does not grow with the file. */
export class PageReader {
  private readonly window: PageBytes;
  /** Whether the window contains the whole file. */
  private readonly isWholeFile: boolean;
  private readonly ahead: PagesAhead;
  private run: PageBytes;

  constructor(
    readonly file: number,
    readonly layout: DatabaseLayout,
  ) {
    const fileBytes = layout.pageCount * layout.pageSize;
    this.isWholeFile = fileBytes <= smallFileBytes;
    this.window = pageBytes(this.isWholeFile ? fileBytes : windowBytes);
    this.ahead = new PagesAhead(aheadBytes / layout.pageSize);
    this.run = pageBytes(layout.pageSize);
    if (this.isWholeFile) {
      this.fill(0, this.window.bytes);
    }
  }

  isInFile(page: number): boolean {
    // Pages 0 and 1 are the meta pages.
    return page >= 2 && page < this.layout.pageCount;
  }

  /**
   * Returns a page with its overflow. Its bytes are valid until the next call.
   * @throws EtcdscopeError `snapshot.changed` if the file has become shorter, `snapshot.unreadable`.
   */
  page(id: number): Page | DamageReason {
    if (!this.isInFile(id)) {
      return 'outOfRange';
    }
    const { pageSize, pageCount } = this.layout;
    const isKnown = this.isWholeFile || this.ahead.find(id);
    const head = isKnown ? this.window : this.read(id, 1);
    let at = 0;
    let knownEnd = 0;
    if (this.isWholeFile) {
      at = id * pageSize;
      knownEnd = head.bytes.length;
    } else if (isKnown) {
      at = this.ahead.start;
      knownEnd = this.ahead.end;
    }
    const kind = pageKind(head.bytes, at, id);
    if (kind !== 'leaf' && kind !== 'branch') {
      return kind;
    }
    const pages = 1 + overflowPages(head.bytes, at);
    const length = pages * pageSize;
    if (id + pages > pageCount || length > largestRun) {
      return 'badOverflow';
    }
    const count = elementCount(head.bytes, at);
    const isLeaf = kind === 'leaf';
    if (at + length <= knownEnd) {
      return checkedPage({ id, isLeaf, count, bytes: head.bytes, view: head.view, start: at, end: at + length });
    }
    const { bytes, view } = pages === 1 ? head : this.read(id, pages);
    const start = pages === 1 ? at : 0;
    return checkedPage({ id, isLeaf, count, bytes, view, start, end: start + length });
  }

  /** Fills the window with pages, beginning with `ids[from]`. Returns how many page IDs were processed. */
  readAhead(ids: ArrayLike<number>, from: number): number {
    if (this.isWholeFile) {
      return ids.length - from;
    }
    const { pageSize } = this.layout;
    const wanted = Math.min(ids.length - from, this.ahead.max);
    this.ahead.clear();
    const ascending = this.ascendingInFile(ids, from, wanted);
    let used = 0;
    let at = 0;
    while (at < ascending.length) {
      const first = ascending[at] as number;
      let next = at + 1;
      while (
        next < ascending.length &&
        (ascending[next] as number) - (ascending[next - 1] as number) <= maxPagesBetween
      ) {
        next++;
      }
      const pages = Math.min((ascending[next - 1] as number) + 1 - first, (windowBytes - used) / pageSize);
      this.fill(first, this.window.bytes.subarray(used, used + pages * pageSize));
      for (; at < next; at++) {
        const offset = ((ascending[at] as number) - first) * pageSize;
        // Pages that do not fit into the window are read individually when they are requested.
        if (offset < pages * pageSize) {
          this.ahead.add(ascending[at] as number, used + offset, used + pages * pageSize);
        }
      }
      used += pages * pageSize;
    }
    return wanted;
  }

  private ascendingInFile(ids: ArrayLike<number>, from: number, wanted: number): Uint32Array {
    const inFile = new Uint32Array(wanted);
    let found = 0;
    for (let index = from; index < from + wanted; index++) {
      const id = ids[index] as number;
      if (this.isInFile(id)) {
        inFile[found++] = id;
      }
    }
    return inFile.subarray(0, found).sort();
  }

  private read(id: number, pages: number): PageBytes {
    const length = pages * this.layout.pageSize;
    const room = this.run.bytes.length;
    if (room < length) {
      this.run = pageBytes(Math.max(length, Math.min(largestRun, room * 2)));
    }
    this.fill(id, this.run.bytes.subarray(0, length));
    return this.run;
  }

  private fill(first: number, target: Uint8Array): void {
    if (readInto(this.file, first * this.layout.pageSize, target) < target.length) {
      throw new EtcdscopeError('snapshot.changed', { reason: 'shorter', page: first });
    }
  }
}
