import { textFromBytes } from '../../../base/bytes';
import { crc32c, crc32cOf } from '../../../base/checksums';
import { bigEndian32, isRevision, signed64 } from '../keyIndex/storedRecord';
import { type ElementVisitor, elementBytes, type Page, pageHeaderBytes } from '../pages/boltPage';
import { type Bucket, type BucketEntry, bucketAt, type LeafVisitor, type Walk, walkBucket } from '../pages/buckets';
import { KeyRecordCheck } from './keyRecords';
import { findRecordCheck } from './sideRecords';

export interface BucketSize {
  readonly name: Uint8Array;
  readonly entries: number;
  /**
   * The size of its pages in bytes, including overflow and nested buckets; 0 for a bucket that is stored inline in the
   * root bucket.
   */
  readonly bytes: number;
  /**
   * False if it has an entry that etcd does not write into a bucket of this name. `keyRecords` has more about the
   * bucket `key`.
   */
  readonly isValid: boolean;
}

/** Limits for the number and depth of nested buckets, which etcd does not create. */
const maxNested = 10_000;
const deepestNested = 16;

/**
 * The number of bytes of a key that are compared to check the order. Revisions have at most 18 bytes, and no two other
 * keys of etcd have this many in common.
 */
const comparedBytes = 64;

/**
 * Computes what `etcdutl snapshot status` of 3.6 determines by reading the whole file (etcd-io/etcd, etcdutl/snapshot):
 * one CRC-32C over the names, keys and values of all buckets, and the last revision. `countLiveKeys` counts the
 * existing keys.
 */
export class ContentSurvey {
  hash = 0;
  pagesRead = 0;
  readonly keyRecords = new KeyRecordCheck();
  private nested = 0;
  private revisionHigh = 0;
  private revisionLow = 0;

  /** @param keyVisitor Also visits the `key` bucket, so that it does not have to read it again. */
  constructor(
    private readonly walk: Walk,
    private keyVisitor?: LeafVisitor,
  ) {}

  /** The main part of the last revision in the `key` bucket; 0n if it is empty. */
  get revision(): bigint {
    return signed64(this.revisionLow, this.revisionHigh);
  }

  /** Processes the next bucket, in the order of the file. */
  *bucket(bucket: Bucket): Generator<void, BucketSize> {
    this.hash = crc32c(this.hash, bucket.name);
    const pagesBefore = this.walk.reached.count;
    const name = textFromBytes(bucket.name) ?? '';
    const isKeyBucket = name === 'key';
    const visitor = new BucketSurvey(this, this.walk, name, isKeyBucket ? this.keyVisitor : undefined);
    if (isKeyBucket) {
      // A corrupted file can have several buckets of this name. Keys are read from the first.
      this.keyVisitor = undefined;
    }
    yield* walkBucket(this.walk, bucket, visitor);
    yield* this.visitNested(visitor.nested, 1);
    const pages = this.walk.reached.count - pagesBefore;
    const { entries, isValid } = visitor;
    return { name: bucket.name, entries, bytes: pages * this.walk.reader.layout.pageSize, isValid };
  }

  /** The checksum does not include the content of nested buckets, but their pages are in use. */
  private *visitNested(buckets: readonly Bucket[], depth: number): Generator<void, void> {
    for (const bucket of buckets) {
      this.nested++;
      if (depth > deepestNested || this.nested > maxNested) {
        this.walk.damage.note(bucket.holder, 'tooDeep');
        return;
      }
      const visitor = new NestedBuckets(this.walk);
      yield* walkBucket(this.walk, bucket, visitor);
      yield* this.visitNested(visitor.nested, depth + 1);
    }
  }

  countPages(page: Page): void {
    this.pagesRead += (page.end - page.start) / this.walk.reader.layout.pageSize;
  }

  /** Records the revision of an element in the `key` bucket. Returns false if its key is not a revision. */
  takeRevision(bytes: Uint8Array, start: number, end: number): boolean {
    if (!isRevision(bytes, start, end)) {
      return false;
    }
    this.revisionHigh = bigEndian32(bytes, start);
    this.revisionLow = bigEndian32(bytes, start + 4);
    return true;
  }
}

class NestedBuckets implements LeafVisitor {
  readonly nested: Bucket[] = [];

  constructor(
    protected readonly walk: Walk,
    protected readonly other?: LeafVisitor,
  ) {}

  readonly element: ElementVisitor = (leaf, index, isBucket, start, end, valueEnd) => {
    this.take(leaf, isBucket, start, end, valueEnd);
    this.other?.element(leaf, index, isBucket, start, end, valueEnd);
  };

  protected take(leaf: Page, isBucket: boolean, start: number, end: number, valueEnd: number): void {
    if (!isBucket) {
      return;
    }
    const bucket = bucketAt(leaf, start, end, valueEnd);
    if (bucket && this.nested.length < maxNested) {
      this.nested.push(bucket);
    } else {
      this.walk.damage.note(leaf.id, 'badElement');
    }
  }
}

class BucketSurvey extends NestedBuckets {
  entries = 0;
  isValid = true;
  private readonly isKeyBucket: boolean;
  private readonly isValidRecord: ((entry: BucketEntry) => boolean) | undefined;
  /** bbolt writes the entries of a leaf one directly after the other. */
  private nextStart = 0;
  private readonly previousKey = new Uint8Array(comparedBytes);
  private previousLength = -1;

  constructor(
    private readonly survey: ContentSurvey,
    walk: Walk,
    name: string,
    other: LeafVisitor | undefined,
  ) {
    super(walk, other);
    this.isKeyBucket = name === 'key';
    this.isValidRecord = findRecordCheck(name);
  }

  page(page: Page): void {
    this.survey.countPages(page);
    this.nextStart = page.start + pageHeaderBytes + page.count * elementBytes;
    this.other?.page?.(page);
  }

  protected override take(leaf: Page, isBucket: boolean, start: number, end: number, valueEnd: number): void {
    this.entries++;
    const { survey } = this;
    survey.hash = crc32cOf(survey.hash, leaf.view, start, isBucket ? end : valueEnd);
    if (isBucket) {
      super.take(leaf, isBucket, start, end, valueEnd);
    } else if (this.isKeyBucket && !survey.takeRevision(leaf.bytes, start, end)) {
      this.walk.damage.note(leaf.id, 'badRecord');
    }
    if (!this.isAfterPrevious(leaf.bytes, start, end)) {
      this.walk.damage.note(leaf.id, 'badOrder');
    }
    this.isValid &&= !isBucket && start === this.nextStart && this.checkRecord(leaf, start, end, valueEnd);
    this.nextStart = valueEnd;
  }

  private checkRecord(leaf: Page, start: number, end: number, valueEnd: number): boolean {
    if (this.isKeyBucket) {
      this.survey.keyRecords.take(leaf, start, end, valueEnd);
    }
    const { bytes } = leaf;
    return this.isValidRecord?.({ key: bytes.subarray(start, end), value: bytes.subarray(end, valueEnd) }) ?? true;
  }

  private isAfterPrevious(bytes: Uint8Array, start: number, end: number): boolean {
    const { previousKey, previousLength } = this;
    const length = Math.min(comparedBytes, end - start);
    let at = 0;
    while (at < length && at < previousLength && bytes[start + at] === previousKey[at]) {
      at++;
    }
    const isAfter =
      at < length && at < previousLength
        ? (bytes[start + at] as number) > (previousKey[at] as number)
        : length > previousLength || at === comparedBytes;
    for (; at < length; at++) {
      previousKey[at] = bytes[start + at] as number;
    }
    this.previousLength = length;
    return isAfter;
  }
}
