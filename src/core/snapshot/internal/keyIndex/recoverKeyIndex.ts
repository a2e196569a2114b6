import { bytesFromText } from '../../../base/bytes';
import { withProgress } from '../jobs/withProgress';
import { type Page, visitElements } from '../pages/boltPage';
import { bucketNamed, bucketsIn, entriesOf, type LeafVisitor, walkOfFile } from '../pages/buckets';
import { readUint64 } from '../pages/fileReads';
import type { PageReader } from '../pages/pageReader';
import { compactedRevision, maxMetaEntries } from './buildKeyIndex';
import { IndexBuilder } from './indexBuilder';
import { joinParts, sharedPart } from './joinParts';
import type { KeyIndexData } from './keyIndexData';
import { sortShare } from './sortShare';
import { emptyRecord, isDeletion, isRevision, readRecord, revisionBytes } from './storedRecord';

/** A leaf of the `key` bucket that was identified by its content. */
export interface StrayLeaf {
  readonly page: number;
  /** The first and last entry: big-endian revisions of 17 bytes, which sort like their bytes. */
  readonly first: Uint8Array;
  readonly last: Uint8Array;
}

/** The maximum number of leaves to find: those of a database of 16 GB with pages of 4 KB. */
const maxLeaves = 2 ** 22;

/** The number of pages between two yields, at which the caller can stop the search. */
const pagesAStep = 256;

/**
 * Searches every page of a file for leaves of the `key` bucket. Even if the branches above it are lost, a leaf is
 * identifiable by its page number and its entries. Returns the leaves in the order of their first revision. Some are
 * older states of others that have not been overwritten yet. If two leaves overlap, the one that begins earlier
 * contains every entry that the other one has in its range, because entries are only appended, and removed by
 * compactions.
 */
export function* strayLeaves(reader: PageReader): Generator<number, readonly StrayLeaf[]> {
  const { pageCount, pageSize } = reader.layout;
  const leaves: StrayLeaf[] = [];
  let readUpTo = 0;
  for (let id = 2; id < pageCount && leaves.length < maxLeaves; ) {
    if (id >= readUpTo) {
      const ahead = Array.from({ length: Math.min(pagesAStep, pageCount - id) }, (_, offset) => id + offset);
      readUpTo = id + reader.readAhead(ahead, 0);
      yield id / pageCount;
    }
    const page = reader.page(id);
    const leaf = typeof page === 'string' ? undefined : keyLeaf(page, pageSize);
    if (leaf) {
      leaves.push(leaf);
    }
    // Skips the overflow pages of the leaf. Data in a value can look like a page.
    id += leaf && typeof page !== 'string' ? (page.end - page.start) / pageSize : 1;
  }
  return leaves.sort((a, b) => Buffer.compare(a.first, b.first));
}

/** Visits the entries of overlapping leaves in ascending order, each revision once. */
function* visitStrayLeaves(
  reader: PageReader,
  leaves: readonly StrayLeaf[],
  visitor: LeafVisitor,
): Generator<number, void> {
  const previous = new Uint8Array(revisionBytes);
  for (const [index, { page: id, last }] of leaves.entries()) {
    if (Buffer.compare(last, previous) <= 0) {
      continue;
    }
    const page = reader.page(id);
    if (typeof page !== 'string') {
      visitor.page?.(page);
      visitElements(page, (leaf, element, isBucket, start, end, valueEnd) => {
        const revision = leaf.bytes.subarray(start, start + revisionBytes);
        if (Buffer.compare(revision, previous) > 0) {
          previous.set(revision);
          visitor.element(leaf, element, isBucket, start, end, valueEnd);
        }
      });
    }
    if (index % pagesAStep === 0) {
      yield index / leaves.length;
    }
  }
}

/** Returns undefined unless the whole page is valid as a leaf of the `key` bucket. */
function keyLeaf(page: Page, pageSize: number): StrayLeaf | undefined {
  if (!page.isLeaf || page.count === 0 || hasOtherPageInside(page, pageSize)) {
    return undefined;
  }
  const record = emptyRecord();
  let first: Uint8Array | undefined;
  let last: Uint8Array | undefined;
  let isSound = true;
  const broken = visitElements(page, ({ bytes, view }, _index, isBucket, start, end, valueEnd) => {
    isSound &&= !isBucket && isRevision(bytes, start, end);
    if (!isSound) {
      return;
    }
    const isBare = valueEnd === end;
    const isWhole = !isBare && readRecord(bytes, end, valueEnd, record) && record.keyEnd > record.keyStart;
    const isOfRevision = record.modHigh === view.getUint32(start) && record.modLow === view.getUint32(start + 4);
    const revision = bytes.subarray(start, start + revisionBytes);
    isSound =
      (isBare || (isWhole && (isDeletion(bytes, start, end) || isOfRevision))) &&
      (last === undefined || Buffer.compare(revision, last) > 0);
    last = revision;
    first ??= revision;
  });
  return isSound && broken === 0 && first && last
    ? { page: page.id, first: first.slice(), last: last.slice() }
    : undefined;
}

/** Returns true if a different page has replaced a part of a large value, which is therefore incomplete. */
function hasOtherPageInside({ bytes, id, start, end }: Page, pageSize: number): boolean {
  for (let at = start + pageSize, inside = id + 1; at < end; at += pageSize, inside++) {
    if (readUint64(bytes, at) === inside) {
      return true;
    }
  }
  return false;
}

export interface RecoveredIndex {
  readonly data: KeyIndexData;
  /** The number of leaves that were found. If it is 0, the index is empty. */
  readonly leaves: number;
}

/**
 * Builds the index of a file in which the references to the keys are lost, such as a truncated one, from all leaves of
 * the `key` bucket that it still contains. Keys can be missing, have earlier values, or have been deleted long ago.
 *
 * @param size Bytes of the database in the file, excluding the digest.
 * @throws EtcdscopeError `snapshot.notDatabase`, `snapshot.changed`, `snapshot.tooLarge`, `snapshot.unreadable`.
 */
export function* recoverKeyIndex(file: number, size: number): Generator<number, RecoveredIndex> {
  const walk = walkOfFile(file, size);
  const buckets = yield* withProgress(bucketsIn(walk), () => 0);
  const keyBucket = bucketNamed(buckets, 'key') ?? {
    name: bytesFromText('key'),
    rootPage: 0,
    holder: walk.reader.layout.rootPage,
  };
  const metaBucket = bucketNamed(buckets, 'meta');
  const meta = metaBucket ? yield* withProgress(entriesOf(walk, metaBucket, maxMetaEntries), () => 0) : [];
  const leaves = yield* strayLeaves(walk.reader);
  const { inline: _, ...bucket } = keyBucket;
  const builder = new IndexBuilder(walk, bucket, 1);
  yield* visitStrayLeaves(walk.reader, leaves, builder);
  const found = builder.finish(compactedRevision(meta));
  // If the compact revision is unknown, only the newest revision is available.
  const compactRevision = metaBucket ? found.compactRevision : (found.entries.main.at(-1) ?? 0n);
  const part = { ...found, compactRevision };
  return { data: joinParts([part], [sortShare([sharedPart(part)], { from: 0, to: 1 })]), leaves: leaves.length };
}
