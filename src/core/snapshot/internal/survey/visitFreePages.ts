import { bytesFromText, equalBytes } from '../../../base/bytes';
import { withProgress } from '../jobs/withProgress';
import {
  checkedPage,
  type ElementVisitor,
  elementCount,
  freelistFlag,
  largestRun,
  overflowPages,
  type Page,
  pageHeaderBytes,
  pageKind,
  visitElements,
} from '../pages/boltPage';
import { type Bucket, bucketAt, bucketsIn, type Walk, walkBucket } from '../pages/buckets';
import { readExactly, readInto, readUint16, readUint64 } from '../pages/fileReads';
import { PageSet } from '../pages/reachedPages';

const keyBucketName = bytesFromText('key');

/** The number of pages between two yields, at which the caller can stop. */
const pagesPerStep = 64;

/** Visits the elements of the `key` bucket, and marks the pages of all buckets as reached. */
export function* visitTree(walk: Walk, element: ElementVisitor): Generator<number, void> {
  const share = () => walk.reached.count / Math.max(1, walk.reader.layout.pageCount);
  for (const bucket of yield* withProgress(bucketsIn(walk), share)) {
    // The pages of the others are in use as well.
    const visit = equalBytes(bucket.name, keyBucketName) ? element : () => undefined;
    yield* withProgress(walkBucket(walk, bucket, { element: visit }), share);
  }
}

/**
 * Visits former content of the `key` bucket that remains in free pages, and returns the number of pages with unreadable
 * content. Call it after all buckets were walked. Reads each page only once, regardless of its content, because the
 * file is untrusted.
 */
export function* visitFreePages(walk: Walk, visit: ElementVisitor): Generator<number, number> {
  const { reader, reached } = walk;
  const { pageCount, pageSize } = reader.layout;
  let fragments = 0;
  let pages = 1;
  for (let id = 2, steps = 0; id < pageCount; id += pages) {
    pages = 1;
    if (reached.pages.has(id)) {
      continue;
    }
    if (++steps % pagesPerStep === 0) {
      yield id / pageCount;
    }
    const head = readExactly(reader.file, id * pageSize, pageSize);
    if (head === undefined) {
      return fragments;
    }
    const kind = pageKind(head, 0, id);
    if (kind === 'leaf') {
      pages = pagesLeft(walk, id, 1 + overflowPages(head, 0));
      const leaf = readLeaf(walk, id, pages, head);
      if (leaf) {
        yield* visitLeaf(walk, leaf, visit);
      } else {
        fragments += pages;
      }
    } else if (kind !== 'branch' && readUint16(head, 8) !== freelistFlag && head.some(byte => byte !== 0)) {
      fragments++;
    }
  }
  return fragments;
}

/** Returns the length of a free run of pages, up to the first page that is in use again or begins a different run. */
function pagesLeft({ reader, reached }: Walk, id: number, claimed: number): number {
  const { pageCount, pageSize } = reader.layout;
  const max = Math.min(claimed, pageCount - id, Math.floor(largestRun / pageSize));
  for (let next = 1; next < max; next++) {
    const start = readExactly(reader.file, (id + next) * pageSize, 8);
    if (reached.pages.has(id + next) || start === undefined || readUint64(start, 0) === id + next) {
      return next;
    }
  }
  return max;
}

function readLeaf({ reader }: Walk, id: number, pages: number, head: Uint8Array): Page | undefined {
  const { pageSize } = reader.layout;
  const bytes = pages === 1 ? head : readExactly(reader.file, id * pageSize, pages * pageSize);
  if (!bytes) {
    return undefined;
  }
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const page = { id, isLeaf: true, count: elementCount(head, 0), bytes, view, start: 0, end: bytes.length };
  return typeof checkedPage(page) === 'string' ? undefined : page;
}

/** Visits a leaf. In a store with few keys, the `key` bucket is inline in the leaf that lists all buckets. */
function* visitLeaf(walk: Walk, page: Page, visit: ElementVisitor): Generator<number, void> {
  let inline: Bucket | undefined;
  visitElements(page, (leaf, index, isBucket, start, end, valueEnd) => {
    if (!isBucket) {
      visit(leaf, index, isBucket, start, end, valueEnd);
    } else if (!inline) {
      // Names are sorted and unique, so there is only one match.
      const bucket = bucketAt(leaf, start, end, valueEnd);
      inline = bucket?.inline && equalBytes(bucket.name, keyBucketName) ? bucket : undefined;
    }
  });
  if (inline) {
    for (const _ of walkBucket(walk, inline, { element: visit })) {
      yield 0;
    }
  }
}

/**
 * The format of the list of free pages: a count, which is in the page header or, if that contains 0xffff, in the first
 * eight bytes; then as many page IDs of eight bytes (etcd-io/bbolt, internal/freelist). If a file contains no list,
 * every unreached page is free.
 */

const countElsewhere = 0xffff;
const idBytes = 8;
const chunkBytes = 64 * 1024;

/**
 * Counts the free pages. Also checks, like bbolt's own check, that each page is either reached or free, and only once.
 * Call it after all buckets were walked.
 */
export function countFreePages(walk: Walk): number {
  const { reader, reached, damage } = walk;
  const { freelistPage, pageCount, highWater } = reader.layout;
  // Pages 0 and 1, which are not part of any tree.
  const metaPages = 2;
  if (freelistPage === undefined) {
    return Math.max(0, highWater - metaPages - reached.count);
  }
  const free = new PageSet(pageCount);
  const freeCount = readFreelist(walk, freelistPage, free);
  if (freeCount === undefined) {
    damage.note(freelistPage, 'badFreelist');
    return 0;
  }
  for (let page = metaPages; page < pageCount; page++) {
    if (free.has(page) === reached.pages.has(page)) {
      damage.note(page, 'lostPage');
    }
  }
  return freeCount;
}

function readFreelist({ reader, reached, damage }: Walk, id: number, free: PageSet): number | undefined {
  const { pageSize, pageCount } = reader.layout;
  const head = new Uint8Array(pageHeaderBytes + idBytes);
  const start = id * pageSize;
  if (!reader.isInFile(id) || readInto(reader.file, start, head) < head.length) {
    return undefined;
  }
  const pages = 1 + overflowPages(head, 0);
  const isHere = readUint64(head, 0) === id && readUint16(head, 8) === freelistFlag && id + pages <= pageCount;
  const isLong = elementCount(head, 0) === countElsewhere;
  const count = isLong ? readUint64(head, pageHeaderBytes) : elementCount(head, 0);
  const idsStart = pageHeaderBytes + (isLong ? idBytes : 0);
  if (!isHere || idsStart + count * idBytes > pages * pageSize) {
    return undefined;
  }
  for (let page = id; page < id + pages; page++) {
    if (!reached.claim(page)) {
      damage.note(page, 'referencedTwice');
    }
  }
  return readIds(reader.file, start + idsStart, count, page => {
    if (!reader.isInFile(page) || !free.add(page)) {
      damage.note(page, 'badFreelist');
    }
  })
    ? count
    : undefined;
}

function readIds(file: number, start: number, count: number, take: (page: number) => void): boolean {
  const chunk = new Uint8Array(chunkBytes);
  for (let done = 0; done < count; ) {
    const ids = Math.min(count - done, chunkBytes / idBytes);
    if (readInto(file, start + done * idBytes, chunk.subarray(0, ids * idBytes)) < ids * idBytes) {
      return false;
    }
    for (let at = 0; at < ids; at++) {
      take(readUint64(chunk, at * idBytes));
    }
    done += ids;
  }
  return true;
}
