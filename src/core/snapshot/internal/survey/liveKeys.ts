import { randomFillSync } from 'node:crypto';
import { copiedInto } from '../../../base/collections';
import type { DamagedPage } from '../../damageReport';
import { withProgress } from '../jobs/withProgress';
import { largestGroup, rowsByDirectory } from '../keyIndex/groupedKeys';
import type { KeyList } from '../keyIndex/keyIndexData';
import { keyHash } from '../keyIndex/keyTable';
import { type RowKeys, RowKeysBuilder } from '../keyIndex/rowKeys';
import { emptyRecord, isDeletion, isRevision, readRecord } from '../keyIndex/storedRecord';
import type { ElementVisitor, Page } from '../pages/boltPage';
import { bucketNamed, bucketsIn, type LeafVisitor, type Walk, walkBucket, walkOfFile } from '../pages/buckets';

export interface LiveKeys {
  /** The number of keys that were written and not deleted afterwards. */
  readonly count: number;
  /** True if one of them is no key, but the entry without a value that a restore with `--bump-revision` adds. */
  readonly hasKeyless: boolean;
  readonly damagedPages: readonly DamagedPage[];
}

/** The number of rows to reserve before an estimate is possible, and the number of pages after which it is. */
const firstRows = 512;
const pagesToEstimateFrom = 512;
/** Factors. The first pages may not be typical, and a table that is slightly too small must be copied. */
const maxExtrapolation = 1000;
const estimateMargin = 1.05;

/**
 * Counts the existing keys in a separate pass over the `key` bucket. It takes as long as the rest of a survey, so both
 * can run in parallel. Returns 0 for a file without this bucket.
 * @param size Bytes of the database in the file, excluding the digest.
 * @throws EtcdscopeError `snapshot.notDatabase`, `snapshot.changed`, `snapshot.tooLarge`, `snapshot.unreadable`.
 */
export function* countLiveKeys(file: number, size: number): Generator<number, LiveKeys> {
  const walk = walkOfFile(file, size);
  const counter = new LiveKeyCounter(walk);
  const buckets = yield* withProgress(bucketsIn(walk), () => 0);
  const keyBucket = bucketNamed(buckets, 'key');
  if (keyBucket) {
    yield* withProgress(walkBucket(walk, keyBucket, counter), () => counter.progress);
  }
  return counter.finish();
}

export class LiveKeyCounter implements LeafVisitor {
  private readonly keys = new RowKeysBuilder();
  private isDeletion = new Uint8Array(0);
  private readonly record = emptyRecord();
  private pagesRead = 0;
  private hasKeyless = false;
  private hasEstimated = false;

  constructor(private readonly walk: Walk) {
    this.reserve(firstRows);
  }

  get progress(): number {
    return Math.min(1, this.pagesRead / Math.max(1, this.walk.reader.layout.pageCount));
  }

  /** Call it after all rows were visited. */
  finish(): LiveKeys {
    const count = countLiveRows(this.keys.finish(), this.isDeletion);
    return { count, hasKeyless: this.hasKeyless, damagedPages: this.walk.damage.list() };
  }

  page(leaf: Page): void {
    const { pageSize, pageCount } = this.walk.reader.layout;
    this.pagesRead += (leaf.end - leaf.start) / pageSize;
    if (!this.hasEstimated && this.pagesRead >= pagesToEstimateFrom) {
      this.hasEstimated = true;
      this.reserve(
        Math.ceil(this.keys.count * Math.min(maxExtrapolation, (estimateMargin * pageCount) / this.pagesRead)),
      );
    }
  }

  private reserve(rows: number): void {
    if (rows > this.isDeletion.length) {
      this.isDeletion = copiedInto(this.isDeletion, new Uint8Array(rows));
      this.keys.reserve(rows);
    }
  }

  readonly element: ElementVisitor = (leaf, _index, isBucket, start, end, valueEnd) => {
    const { record, keys } = this;
    if (isBucket) {
      return;
    }
    const { bytes } = leaf;
    if (!isRevision(bytes, start, end) || !readRecord(bytes, end, valueEnd, record)) {
      this.walk.damage.note(leaf.id, 'badRecord');
      return;
    }
    if (keys.count === this.isDeletion.length) {
      this.reserve(Math.ceil(keys.count * 1.3) + firstRows);
    }
    this.isDeletion[keys.count] = isDeletion(bytes, start, end) ? 1 : 0;
    this.hasKeyless ||= valueEnd === end;
    keys.put(leaf, record.keyStart, record.keyEnd);
  };
}

/**
 * Returns the number of keys whose last row is not a deletion. Processes one directory at a time, so that the hash
 * table of its names usually stays in the processor's cache.
 * @param isDeletion For each row, 1 if it is a deletion.
 */
export function countLiveRows(keys: RowKeys, isDeletion: Uint8Array): number {
  const groups = rowsByDirectory(keys);
  const table = new LastRows(keys.names, largestGroup(groups));
  let count = 0;
  for (let directory = 0; directory < groups.starts.length - 1; directory++) {
    const end = groups.starts[directory + 1] as number;
    const start = groups.starts[directory] as number;
    table.clear(end - start);
    for (let at = start; at < end; at++) {
      const row = groups.rows[at] as number;
      const before = table.put(row);
      count += (before >= 0 && isDeletion[before] === 0 ? -1 : 0) + (isDeletion[row] === 0 ? 1 : 0);
    }
  }
  return count;
}

/**
 * Returns the hash of each row's name. Computed for all rows in advance, in the order in which the names are in memory,
 * because the rows of a directory are not contiguous.
 */
function hashesOf({ bytes, starts }: KeyList): Int32Array {
  const [key0 = 0, key1 = 0] = randomFillSync(new Uint32Array(2));
  const hashes = new Int32Array(starts.length - 1);
  for (let row = 0; row < hashes.length; row++) {
    hashes[row] = keyHash(bytes, starts[row] as number, starts[row + 1] as number, key0, key1);
  }
  return hashes;
}

/** The last row of each name in one directory: an open-addressed hash table that is at most half full. */
class LastRows {
  /** Two words per slot: a row plus 1, or 0 for a free slot; and the hash of its name. */
  private readonly slots: Int32Array;
  private readonly hashes: Int32Array;
  private mask = 0;

  /** @param max The number of rows in the largest directory. */
  constructor(
    private readonly names: KeyList,
    max: number,
  ) {
    this.slots = new Int32Array(2 * slotsFor(max));
    this.hashes = hashesOf(names);
  }

  /** Starts a directory with the given number of rows. */
  clear(rows: number): void {
    const words = 2 * slotsFor(rows);
    this.slots.fill(0, 0, words);
    this.mask = words - 1;
  }

  /** Adds a row, and returns the previous one with the same name, or -1 if there is none. */
  put(row: number): number {
    const { slots, mask } = this;
    const hash = this.hashes[row] as number;
    let slot = (hash << 1) & mask;
    for (let entry = slots[slot] as number; entry !== 0; entry = slots[slot] as number) {
      if (slots[slot + 1] === hash && this.isSameName(entry - 1, row)) {
        slots[slot] = row + 1;
        return entry - 1;
      }
      slot = (slot + 2) & mask;
    }
    slots[slot] = row + 1;
    slots[slot + 1] = hash;
    return -1;
  }

  private isSameName(a: number, b: number): boolean {
    const { bytes, starts } = this.names;
    const startA = starts[a] as number;
    const startB = starts[b] as number;
    const length = (starts[b + 1] as number) - startB;
    if ((starts[a + 1] as number) - startA !== length) {
      return false;
    }
    for (let at = 0; at < length; at++) {
      if (bytes[startA + at] !== bytes[startB + at]) {
        return false;
      }
    }
    return true;
  }
}

function slotsFor(rows: number): number {
  return 2 ** Math.ceil(Math.log2(Math.max(8, rows * 2)));
}
