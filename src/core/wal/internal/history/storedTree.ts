/** What is left of the databases that a snapshot is rebuilt from. */

import { textFromBytes } from '../../../base/bytes';
import { throwUnless } from '../../../base/errors';
import { Damage } from '../../../snapshot/damageReport';
import { type DatabaseLayout, readDatabaseLayout } from '../../../snapshot/databaseLayout';
import { withProgress } from '../../../snapshot/internal/jobs/withProgress';
import { type StrayLeaf, strayLeaves } from '../../../snapshot/internal/keyIndex/recoverKeyIndex';
import {
  emptyRecord,
  isDeletion,
  isRevision,
  readRecord,
  signed64,
} from '../../../snapshot/internal/keyIndex/storedRecord';
import {
  childPages,
  elementBytes,
  type Page,
  pageHeaderBytes,
  visitElements,
} from '../../../snapshot/internal/pages/boltPage';
import {
  type Bucket,
  type BucketEntry,
  bucketsIn,
  entriesOf,
  inlinePage,
  newWalk,
} from '../../../snapshot/internal/pages/buckets';
import { type JobFile, readUint32 } from '../../../snapshot/internal/pages/fileReads';
import { PageReader } from '../../../snapshot/internal/pages/pageReader';
import { PageSet } from '../../../snapshot/internal/pages/reachedPages';
import { factsFrom } from '../../../snapshot/internal/survey/fileFacts';
import { findRecordCheck } from '../../../snapshot/internal/survey/sideRecords';
import { appendRange, type RevisionRange } from '../../../snapshot/revisionRanges';
import type { SnapshotFacts, WalFileState } from '../../../snapshot/snapshotDescription';
import { type DigestState, sizeWithoutDigest } from '../../../snapshot/snapshotDigest';
import type { DatabaseRow } from '../loggedDatabase';

export interface DatabaseFile extends JobFile {
  /** The number of the source that it belongs to. */
  readonly source: number;
  readonly digest: DigestState;
  /** True if its source has a log too. */
  readonly hasLog: boolean;
  /** Only for a database of kine. */
  readonly walFile?: WalFileState | undefined;
}

/** A change in a page. Its bytes are valid until the tree has moved on to the next page. */
export interface TreeRow extends Omit<DatabaseRow, 'revision' | 'page' | 'element'> {
  readonly revision: number;
  /** The position of the value in the file, in bytes. */
  readonly offset: number;
  /** True if the value has a whole page of zeros, which is how lost writes and unreadable sectors of a copy appear. */
  readonly hasEmptyPage: boolean;
  /** True if changes before this one can be missing. */
  isAfterHole: boolean;
}

/** Levels of a tree, as in `buckets.ts`. */
const maxLevels = 64;
/** The entries of a bucket other than `key`. Only leases come near it. */
const maxEntries = 2 ** 20;
/** Bytes. The size on almost all machines, for a file that has lost both meta pages. */
const usualPageSize = 4096;

/**
 * The changes that one root of a database leads to, in order; or those that a search of all pages finds. It is read
 * once, and its holes are known as far as it was read.
 */
export class StoredTree {
  /** The change that is next; undefined at the end. */
  row: TreeRow | undefined;
  /**
   * The revisions of which changes can be missing because of unreadable pages. The last range is endless if the end is
   * lost.
   */
  readonly holes: RevisionRange[] = [];
  /** The newest revision that was read. */
  revision: number;
  /** As `compactedRevision`, and the last compaction that has removed all that it should. */
  readonly compactRevision: number;
  readonly finishedCompaction: number;
  /**
   * The Raft index of the last entry that was applied to it; 0 if unknown, or if it is from before the cluster was
   * restored.
   */
  index: number;
  readonly facts: SnapshotFacts;
  private readonly reader: PageReader;
  private readonly leaves: Generator<Page | undefined, void>;
  private readonly record = emptyRecord();
  private rows: (TreeRow | undefined)[] = [];
  private last = { revision: 1, change: 0 };

  constructor(
    readonly database: DatabaseFile,
    readonly layout: DatabaseLayout,
    readonly kind: 'current' | 'previous' | 'stray',
    private readonly keys: Bucket | readonly StrayLeaf[],
    /** The other buckets, as far as they are wholly readable. */
    readonly buckets: ReadonlyMap<string, readonly BucketEntry[]> = new Map(),
    readonly hasLostBuckets = false,
  ) {
    this.reader = new PageReader(database.file, layout);
    this.facts = factsFrom(new Map([...buckets].filter(([name]) => name !== 'lease')));
    this.finishedCompaction = Number(this.facts.finishedCompactRevision ?? 0n);
    this.compactRevision = Math.max(this.finishedCompaction, Number(this.facts.scheduledCompactRevision ?? 0n));
    this.revision = Math.max(1, this.compactRevision);
    this.index = Number(this.facts.consistentIndex ?? 0n);
    this.leaves = this.leavesOf(keys);
    this.advance();
  }

  /** True if the tree was read to its end, and nothing is missing there. */
  get hasEnded(): boolean {
    return this.row === undefined && this.kind !== 'stray' && this.holes.at(-1)?.to !== Number.POSITIVE_INFINITY;
  }

  advance(): void {
    let isAfterHole = false;
    for (;;) {
      if (this.rows.length === 0 && !this.readNextRows()) {
        this.row = undefined;
        if (isAfterHole) {
          appendRange(this.holes, this.last.revision, Number.POSITIVE_INFINITY);
        }
        return;
      }
      const row = this.rows.pop();
      const { revision, change } = this.last;
      if (!row || row.revision < revision || (row.revision === revision && row.change <= change)) {
        isAfterHole = true;
        continue;
      }
      this.moveTo(row, isAfterHole);
      isAfterHole = false;
      // A restore with `--bump-revision` writes an entry without a key.
      if (row.key.end > row.key.start) {
        this.row = row;
        return;
      }
    }
  }

  /** Reads leaves until one has rows or is unreadable. Returns false at the end of the tree. */
  private readNextRows(): boolean {
    while (this.rows.length === 0) {
      const leaf = this.leaves.next();
      if (leaf.done) {
        return false;
      }
      this.rows = leaf.value ? this.rowsOf(leaf.value).reverse() : [undefined];
    }
    return true;
  }

  /** Makes a row the last one that was read, and records the hole before it, if any. */
  private moveTo(row: TreeRow, isAfterHole: boolean): void {
    const { revision, change } = this.last;
    const isNext =
      row.revision === revision ? row.change === change + 1 : row.change === 0 && row.revision <= this.revision + 1;
    // Since its last compaction, etcd keeps every change. A copy of a file in use can lack some although each page is
    // readable.
    row.isAfterHole = isAfterHole || (row.revision > this.compactRevision && !isNext);
    if (row.isAfterHole) {
      appendRange(this.holes, revision, row.change === 0 ? Math.max(revision, row.revision - 1) : row.revision);
    }
    this.last = row;
    this.revision = Math.max(this.revision, row.revision);
  }

  /** Yields the leaves in order, and undefined in the place of those that are unreadable. */
  private *leavesOf(keys: Bucket | readonly StrayLeaf[]): Generator<Page | undefined, void> {
    if (!('rootPage' in keys)) {
      for (const { page } of keys) {
        yield this.readPage(page);
      }
    } else if (keys.inline) {
      const page = inlinePage(keys.inline, keys.holder);
      yield typeof page === 'string' ? undefined : page;
    } else {
      yield* this.leavesBelow([keys.rootPage], [0, Number.POSITIVE_INFINITY], new PageSet(this.layout.pageCount), 0);
    }
  }

  /**
   * @param bounds For each page its first revision, as its branch has it, and then the last revision that all of them
   * can have.
   */
  private *leavesBelow(
    ids: readonly number[],
    bounds: readonly number[],
    reached: PageSet,
    level: number,
  ): Generator<Page | undefined, void> {
    let readUpTo = 0;
    for (const [at, id] of ids.entries()) {
      readUpTo += at === readUpTo ? this.reader.readAhead(ids, at) : 0;
      const page = this.reader.isInFile(id) && reached.add(id) && level < maxLevels ? this.readPage(id) : undefined;
      const revisions = page && revisionsIn(page);
      const from = bounds[at] as number;
      const to = bounds[at + 1] as number;
      // After a lost write, the place of a page still has an earlier one, which is valid by itself.
      if (
        !page ||
        !revisions?.every(revision => revision >= from && revision <= to) ||
        (level > 0 && revisions[0] !== from)
      ) {
        yield undefined;
      } else if (page.isLeaf) {
        // bbolt puts the first key directly after the last element. If it is further away, the count is too low.
        const isShort =
          page.count > 0 && readUint32(page.bytes, page.start + pageHeaderBytes + 4) !== page.count * elementBytes;
        if (isShort) {
          yield page;
          yield undefined;
        } else {
          yield page;
        }
      } else {
        yield* this.leavesBelow(childPages(page), [...revisions, to], reached, level + 1);
        readUpTo = at + 1;
      }
    }
  }

  private readPage(id: number): Page | undefined {
    const page = this.reader.page(id);
    return typeof page === 'string' ? undefined : page;
  }

  /** Returns undefined in the place of each change that is unreadable. */
  private rowsOf(page: Page): (TreeRow | undefined)[] {
    const { record, keys } = this;
    const { bytes, view } = page;
    const { pageSize } = this.layout;
    const position = page.id * pageSize - page.start + ('rootPage' in keys ? (keys.inlineStart ?? 0) : 0);
    const rows = new Array<TreeRow | undefined>(page.count).fill(undefined);
    visitElements(page, (_leaf, index, isBucket, start, end, valueEnd) => {
      if (isBucket || !isRevision(bytes, start, end) || !readRecord(bytes, end, valueEnd, record)) {
        return;
      }
      const revision = revisionAt(view, start);
      const isDeleted = isDeletion(bytes, start, end);
      const isPut =
        record.modHigh * 2 ** 32 + record.modLow === revision &&
        record.versionLow > 0 &&
        record.createLow + record.createHigh > 0;
      const hasKey = record.keyEnd > record.keyStart;
      if (!Number.isSafeInteger(revision) || (valueEnd > end && !(hasKey && (isDeleted || isPut)))) {
        return;
      }
      const emptyPage = this.database.digest === 'right' ? undefined : emptyPageIn(page, pageSize, end, valueEnd);
      if (emptyPage !== undefined && emptyPage < record.keyEnd) {
        return;
      }
      rows[index] = {
        source: page,
        key: { start: record.keyStart, end: record.keyEnd },
        value: { start: record.valueStart, end: record.valueEnd },
        offset: position + record.valueStart,
        revision,
        change: view.getUint32(start + 13),
        createRevision: signed64(record.createLow, record.createHigh),
        version: signed64(record.versionLow, record.versionHigh),
        lease: signed64(record.leaseLow, record.leaseHigh),
        isDeletion: isDeleted,
        hasEmptyPage: emptyPage !== undefined,
        isAfterHole: false,
      };
    });
    return rows;
  }
}

/** Returns the position of the first page of zeros that begins within a record. */
function emptyPageIn({ bytes, start }: Page, pageSize: number, from: number, to: number): number | undefined {
  for (let at = from + pageSize - ((from - start) % pageSize); at < to; at += pageSize) {
    // Some values consist of zeros. Every protobuf object of Kubernetes ends with an empty field 4, whose length can be
    // alone in a page.
    const isUsual = bytes[at] !== 0 || isEmpty(bytes, at - 16, at) || (at === to - 1 && bytes[at - 1] === 4 * 8 + 2);
    if (!isUsual && isEmpty(bytes, at, at + pageSize)) {
      return at;
    }
  }
  return undefined;
}

function isEmpty(bytes: Uint8Array, start: number, end: number): boolean {
  return bytes.subarray(start, end).every(byte => byte === 0);
}

function revisionAt(view: DataView, at: number): number {
  return view.getUint32(at) * 2 ** 32 + view.getUint32(at + 4);
}

/**
 * Returns the revision of each element of a branch, or that of the first element of a leaf. -1 stands for one outside
 * the page.
 */
function revisionsIn({ bytes, view, start, end, count, isLeaf }: Page): readonly number[] {
  const revisions: number[] = [];
  for (let index = 0; index < (isLeaf ? Math.min(1, count) : count); index++) {
    const at = start + pageHeaderBytes + index * elementBytes;
    const key = at + readUint32(bytes, at + (isLeaf ? 4 : 0));
    revisions.push(key + 8 <= end ? revisionAt(view, key) : -1);
  }
  return revisions;
}

/**
 * Returns the trees of a database: the current one; with `searchesAll`, also the one before it and what a search of all
 * pages finds. A tree whose root or whose bucket `meta` is lost is omitted, because its compactions are unknown. Yields
 * the progress from 0 to 1.
 * @throws EtcdscopeError `snapshot.changed`, `snapshot.unreadable`.
 */
export function* treesOf(database: DatabaseFile, searchesAll: boolean): Generator<number, readonly StoredTree[]> {
  const layout = layoutOf(database);
  const trees = [yield* treeAt(database, layout, 'current')];
  if (searchesAll) {
    trees.push(yield* treeAt(database, { ...layout, rootPage: layout.previousRootPage ?? 0 }, 'previous'));
    // The last transaction can have written pages beyond those that the meta page knows.
    const whole = { ...layout, pageCount: Math.floor(sizeWithoutDigest(database.fileSize) / layout.pageSize) };
    trees.push(new StoredTree(database, whole, 'stray', yield* strayLeaves(new PageReader(database.file, whole))));
  }
  return trees.filter(tree => tree !== undefined);
}

function layoutOf({ file, fileSize }: JobFile): DatabaseLayout {
  try {
    return readDatabaseLayout(file, sizeWithoutDigest(fileSize));
  } catch (error) {
    throwUnless(error, 'snapshot.notDatabase');
    return { pageSize: usualPageSize, highWater: 0, pageCount: 0, rootPage: 0, transaction: 0n, validMetaPages: 1 };
  }
}

function* treeAt(
  database: DatabaseFile,
  layout: DatabaseLayout,
  kind: 'current' | 'previous',
): Generator<number, StoredTree | undefined> {
  const walk = newWalk(new PageReader(database.file, layout));
  const buckets = new Map<string, readonly BucketEntry[]>();
  let keys: Bucket | undefined;
  let hasLostBuckets = false;
  for (const bucket of yield* withProgress(bucketsIn(walk), () => 0)) {
    const name = textFromBytes(bucket.name);
    const damage = new Damage();
    if (name === 'key') {
      keys = bucket;
    } else if (name) {
      const entries = yield* withProgress(entriesOf({ ...walk, damage }, bucket, maxEntries), () => 0);
      const areValid = entries.every(findRecordCheck(name) ?? (() => true));
      if (damage.report().unreadablePages === 0 && entries.length < maxEntries && areValid) {
        buckets.set(name, entries);
      } else {
        hasLostBuckets = true;
      }
    }
  }
  return keys && buckets.has('meta')
    ? new StoredTree(database, layout, kind, keys, buckets, hasLostBuckets)
    : undefined;
}
