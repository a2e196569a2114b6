/**
 * A bucket: a tree of pages inside the file's root bucket. Its value contains the root page u64 and a sequence u64. A
 * small bucket has root page 0, and its only page follows inline (etcd-io/bbolt, internal/common/inode.go, bucket.go).
 */

import { textFromBytes } from '../../../base/bytes';
import { Damage } from '../../damageReport';
import { readDatabaseLayout } from '../../databaseLayout';
import {
  checkedPage,
  childPages,
  type ElementVisitor,
  elementCount,
  type Page,
  pageHeaderBytes,
  pageKind,
  visitElements,
} from './boltPage';
import type { BranchKeys } from './branchKeys';
import { readUint64 } from './fileReads';
import { PageReader } from './pageReader';
import { ReachedPages } from './reachedPages';

export interface Bucket {
  readonly name: Uint8Array;
  /** 0 for an inline bucket. */
  readonly rootPage: number;
  /** A copy of an inline bucket's page. */
  readonly inline?: Uint8Array;
  /** The offset of that page in its holder, in bytes. */
  readonly inlineStart?: number;
  /** The page that contains the bucket's entry, for damage reports. */
  readonly holder: number;
}

/** Called for each leaf of a bucket, then for its elements in order. */
export interface LeafVisitor {
  page?(page: Page): void;
  readonly element: ElementVisitor;
}

const bucketHeaderBytes = 16;

/** etcd has ten. */
const maxBuckets = 10_000;

/** Bytes. bbolt stores a bucket inline if it is not larger than a quarter of a page, and names are short. */
const maxInlineBytes = 64 * 1024;

/**
 * Levels of a tree. Three are usual. A file with the maximum number of pages, 2^28, has at most 28, with two keys per
 * branch.
 */
const maxLevels = 64;

/** The number of pages in a level from which equal shares of them contain about equal shares of all leaves. */
const pagesToShare = 100;

/** The number of pages between two yields, at which the caller can stop or report progress. */
const leavesAStep = 64;

/** The state of one walk through a file: the reader, the pages reached so far, and the damage. */
export interface Walk {
  readonly reader: PageReader;
  readonly reached: ReachedPages;
  readonly damage: Damage;
  /** Set to check these too. */
  readonly branchKeys?: BranchKeys;
}

export function newWalk(reader: PageReader): Walk {
  const { pageSize, pageCount } = reader.layout;
  return { reader, reached: new ReachedPages(pageSize, pageCount), damage: new Damage() };
}

/** Starts a walk with a new reader. `size` is the number of bytes of the database, excluding the digest. */
export function walkOfFile(file: number, size: number): Walk {
  return newWalk(new PageReader(file, readDatabaseLayout(file, size)));
}

export function bucketNamed(buckets: readonly Bucket[], name: string): Bucket | undefined {
  return buckets.find(bucket => textFromBytes(bucket.name) === name);
}

/** Returns the buckets directly inside the root bucket, in the order of their names. */
export function* bucketsIn(walk: Walk): Generator<void, readonly Bucket[]> {
  const buckets: Bucket[] = [];
  yield* walkBucket(walk, rootBucket(walk.reader), {
    element: (leaf, _, isBucket, keyStart, keyEnd, valueEnd) => {
      if (!isBucket) {
        return;
      }
      const bucket = bucketAt(leaf, keyStart, keyEnd, valueEnd);
      if (bucket && buckets.length < maxBuckets) {
        buckets.push(bucket);
      } else {
        walk.damage.note(leaf.id, 'badElement');
      }
    },
  });
  return buckets;
}

/** Returns the bucket in an element that is marked as one; undefined if its value is invalid. */
export function bucketAt(
  { bytes, id, start }: Page,
  keyStart: number,
  keyEnd: number,
  valueEnd: number,
): Bucket | undefined {
  const valueLength = valueEnd - keyEnd;
  if (valueLength < bucketHeaderBytes) {
    return undefined;
  }
  const name = bytes.slice(keyStart, keyEnd);
  const rootPage = readUint64(bytes, keyEnd);
  if (rootPage !== 0) {
    return { name, rootPage, holder: id };
  }
  const isWhole = valueLength >= bucketHeaderBytes + pageHeaderBytes && valueLength <= maxInlineBytes;
  return isWhole
    ? {
        name,
        rootPage,
        inline: bytes.slice(keyEnd + bucketHeaderBytes, valueEnd),
        inlineStart: keyEnd + bucketHeaderBytes - start,
        holder: id,
      }
    : undefined;
}

/** Returns the bucket that contains all others. */
function rootBucket({ layout }: PageReader): Bucket {
  return { name: new Uint8Array(0), rootPage: layout.rootPage, holder: layout.rootPage };
}

/** A share of a bucket, as fractions of the pages in a level. */
export interface BucketShare {
  readonly from: number;
  readonly to: number;
}

export const wholeBucket: BucketShare = { from: 0, to: 1 };

/**
 * Visits the leaves of a bucket, or of a share of it, in key order. Unreadable pages are recorded as damage and
 * skipped.
 */
export function* walkBucket(
  walk: Walk,
  bucket: Bucket,
  visit: LeafVisitor,
  share: BucketShare = wholeBucket,
): Generator<void, void> {
  if (bucket.inline) {
    walk.reached.beginShare();
    const page = inlinePage(bucket.inline, bucket.holder);
    if (typeof page === 'string') {
      walk.damage.note(bucket.holder, page);
    } else if (share.from === 0) {
      visitLeaf(walk, page, visit);
    }
    return;
  }
  yield* walkPages(walk, claimAll(walk, [bucket.rootPage]), 0, visit, share);
}

export function inlinePage(bytes: Uint8Array, holder: number): Page | 'wrongType' | 'badCount' {
  if (pageKind(bytes, 0, 0) !== 'leaf') {
    return 'wrongType';
  }
  const page = checkedPage({
    id: holder,
    isLeaf: true,
    count: elementCount(bytes, 0),
    bytes,
    view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length),
    start: 0,
    end: bytes.length,
  });
  return typeof page === 'string' ? 'badCount' : page;
}

/**
 * Visits everything below the given pages of one level. All leaves of a tree have the same depth, so a level of
 * branches is replaced by the next one until the leaves are reached. A single corrupted page does not affect the
 * others.
 */
function* walkPages(
  walk: Walk,
  pages: number[],
  depth: number,
  visit: LeafVisitor,
  share: BucketShare,
): Generator<void, void> {
  let level = pages;
  let levels = depth;
  let isShared = share === wholeBucket;
  while (isBranchLevel(walk.reader, level)) {
    if (!isShared && level.length >= pagesToShare) {
      level = shareOf(walk, level, share);
      isShared = true;
    }
    levels++;
    const below: number[] = [];
    const depthBelow = levels;
    yield* eachPage(walk, level, page => {
      if (page.isLeaf) {
        below.push(page.id);
      } else if (depthBelow < maxLevels) {
        for (const child of claimAll(walk, childPages(page))) {
          below.push(child);
        }
      } else {
        walk.damage.note(page.id, 'tooDeep');
      }
      return undefined;
    });
    level = below;
  }
  yield* eachPage(walk, isShared ? level : shareOf(walk, level, share), page => {
    if (page.isLeaf) {
      visitLeaf(walk, page, visit);
    } else if (levels < maxLevels) {
      return walkPages(walk, claimAll(walk, childPages(page)), levels + 1, visit, wholeBucket);
    } else {
      walk.damage.note(page.id, 'tooDeep');
    }
    return undefined;
  });
}

/**
 * Returns the pages of a level that belong to a share. The pages of all levels above are common to the walks of all
 * shares.
 */
function shareOf({ reached }: Walk, level: readonly number[], { from, to }: BucketShare): number[] {
  reached.beginShare();
  return level.slice(Math.floor(level.length * from), Math.floor(level.length * to));
}

function visitLeaf({ damage }: Walk, page: Page, visit: LeafVisitor): void {
  visit.page?.(page);
  if (visitElements(page, visit.element) > 0) {
    damage.note(page.id, 'badElement');
  }
}

/** Returns true if most of the first three readable pages are branches. */
function isBranchLevel(reader: PageReader, level: readonly number[]): boolean {
  let branches = 0;
  let leaves = 0;
  for (let at = 0; at < level.length && branches + leaves < 3; at++) {
    const page = reader.page(level[at] as number);
    if (typeof page !== 'string') {
      branches += page.isLeaf ? 0 : 1;
      leaves += page.isLeaf ? 1 : 0;
    }
  }
  return branches > leaves;
}

/**
 * Passes the readable pages of a level to `take` one by one, reading ahead. Yields periodically, so that the caller can
 * stop or report progress.
 * @param take Can return further steps to run before the next page.
 */
function* eachPage(
  { reader, reached, damage, branchKeys }: Walk,
  level: readonly number[],
  take: (page: Page) => Generator<void, void> | undefined,
): Generator<void, void> {
  let readAheadUpTo = 0;
  for (let at = 0; at < level.length; at++) {
    if (at === readAheadUpTo) {
      readAheadUpTo += reader.readAhead(level, at);
    }
    const id = level[at] as number;
    const page = reader.page(id);
    if (typeof page === 'string') {
      damage.note(id, page);
    } else if (reached.claimOverflow(page)) {
      if (branchKeys?.check(page) === false) {
        damage.note(id, 'badOrder');
      }
      const steps = take(page);
      if (steps) {
        yield* steps;
      }
    } else {
      damage.note(id, 'referencedTwice');
    }
    if (at % leavesAStep === leavesAStep - 1) {
      yield;
    }
  }
}

/** Returns the pages that exist and were not referenced before. */
function claimAll({ reader, reached, damage }: Walk, pages: readonly number[]): number[] {
  return pages.filter(page => {
    if (!reader.isInFile(page)) {
      damage.note(page, 'outOfRange');
      return false;
    }
    if (!reached.claim(page)) {
      damage.note(page, 'referencedTwice');
      return false;
    }
    return true;
  });
}

export interface BucketEntry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** The maximum size of an entry in bytes. Members, users and roles have a few hundred. */
const maxEntryBytes = 1024 * 1024;

/**
 * Returns copies of the first `max` entries of a bucket. Omits nested buckets, and entries that are larger than any
 * that etcd writes.
 */
export function* entriesOf(walk: Walk, bucket: Bucket, max: number): Generator<void, readonly BucketEntry[]> {
  const entries: BucketEntry[] = [];
  yield* walkBucket(walk, bucket, {
    element: ({ bytes }, _, isBucket, start, end, valueEnd) => {
      if (!isBucket && entries.length < max && valueEnd - start <= maxEntryBytes) {
        entries.push({ key: bytes.slice(start, end), value: bytes.slice(end, valueEnd) });
      }
    },
  });
  return entries;
}
