/**
 * A page with its overflow, whose header has been validated. Header, 16 bytes: id u64, flags u16, count u16, overflow
 * u32. Element of a branch, 16 bytes: position, key size, page id u64; of a leaf: flags, position, key size, value
 * size. Positions are relative to the element itself (etcd-io/bbolt, internal/common/page.go).
 */

import type { DamageReason } from '../../damageReport';
import { readUint16, readUint32, readUint64 } from './fileReads';

export interface Page {
  readonly id: number;
  readonly isLeaf: boolean;
  readonly count: number;
  /** Contains the page from `start` to `end`, including its overflow. Valid until the next page is read. */
  readonly bytes: Uint8Array;
  /** The same bytes as a DataView, which is the fastest way to read the numbers of many elements. */
  readonly view: DataView;
  readonly start: number;
  readonly end: number;
}

/** Called with an element of a leaf: offsets in the page's `bytes`. The value directly follows the key. */
export type ElementVisitor = (
  leaf: Page,
  index: number,
  isBucket: boolean,
  keyStart: number,
  keyEnd: number,
  valueEnd: number,
) => void;

export const pageHeaderBytes = 16;
export const elementBytes = 16;

/**
 * The maximum size of a page with its overflow in bytes. A page contains at least two values, and etcd's largest value
 * is 1.5 MiB unless --max-request-bytes is increased.
 */
export const largestRun = 64 * 1024 * 1024;

export const branchFlag = 1;
export const leafFlag = 2;
export const freelistFlag = 16;
export const bucketFlag = 1;

/** Validates the start of a page's header before its overflow is read. */
export function pageKind(bytes: Uint8Array, at: number, id: number): 'branch' | 'leaf' | DamageReason {
  if (readUint64(bytes, at) !== id) {
    return 'wrongId';
  }
  const flags = readUint16(bytes, at + 8);
  switch (flags) {
    case leafFlag:
      return 'leaf';
    case branchFlag:
      return 'branch';
    default:
      return 'wrongType';
  }
}

export function elementCount(bytes: Uint8Array, at: number): number {
  return readUint16(bytes, at + 10);
}

export function overflowPages(bytes: Uint8Array, at: number): number {
  return readUint32(bytes, at + 12);
}

/** Validates the element count of a leaf or branch, after {@link pageKind} has validated its header. */
export function checkedPage(page: Page): Page | DamageReason {
  const fits = pageHeaderBytes + page.count * elementBytes <= page.end - page.start;
  return fits && (page.isLeaf || page.count > 0) ? page : 'badCount';
}

/**
 * Visits the elements of a leaf in order, and returns the number of invalid ones, which are skipped: those outside the
 * page, and those that exceed the total size of the page. A corrupted page can therefore not appear to contain more
 * data than it has.
 */
export function visitElements(leaf: Page, visit: ElementVisitor): number {
  const { view, start, end, count } = leaf;
  const dataStart = start + pageHeaderBytes + count * elementBytes;
  let bytesLeft = end - dataStart;
  let broken = 0;
  for (let index = 0; index < count; index++) {
    const at = start + pageHeaderBytes + index * elementBytes;
    const keyStart = at + view.getUint32(at + 4, true);
    const keyEnd = keyStart + view.getUint32(at + 8, true);
    const valueEnd = keyEnd + view.getUint32(at + 12, true);
    if (keyStart < dataStart || valueEnd > end || valueEnd - keyStart > bytesLeft) {
      broken++;
      continue;
    }
    bytesLeft -= valueEnd - keyStart;
    visit(leaf, index, (view.getUint32(at, true) & bucketFlag) !== 0, keyStart, keyEnd, valueEnd);
  }
  return broken;
}

/** Returns the position of an element's header in its page. */
export function elementHeaderRange(index: number): readonly [start: number, end: number] {
  const start = pageHeaderBytes + index * elementBytes;
  return [start, start + elementBytes];
}

/**
 * Returns the position of a leaf's element in its page, according to its header; undefined if it exceeds the maximum
 * page size.
 */
export function elementRange(
  header: Uint8Array,
  index: number,
): { readonly keyStart: number; readonly keyEnd: number; readonly valueEnd: number } | undefined {
  const [at] = elementHeaderRange(index);
  const keyStart = at + readUint32(header, 4);
  const keyEnd = keyStart + readUint32(header, 8);
  const valueEnd = keyEnd + readUint32(header, 12);
  return valueEnd <= largestRun ? { keyStart, keyEnd, valueEnd } : undefined;
}

/** Returns the pages below a branch in key order, without validating their numbers. */
export function childPages({ bytes, start, count }: Page): number[] {
  return Array.from({ length: count }, (_, index) =>
    readUint64(bytes, start + pageHeaderBytes + index * elementBytes + 8),
  );
}
