import { textFromBytes } from '../../../base/bytes';
import type { DamagedPage } from '../../damageReport';
import type { SnapshotFacts } from '../../snapshotDescription';
import { withProgress } from '../jobs/withProgress';
import { BranchKeys } from '../pages/branchKeys';
import { type Bucket, type BucketEntry, bucketsIn, entriesOf, newWalk, type Walk, walkOfFile } from '../pages/buckets';
import { type BucketSize, ContentSurvey } from './contentSurvey';
import { factBuckets, factsFrom, maxFacts } from './fileFacts';
import type { KeyRecordCheck } from './keyRecords';
import { LiveKeyCounter, type LiveKeys } from './liveKeys';
import { countFreePages } from './visitFreePages';

/** The result of reading a whole file, except for its digest. */
export interface FileSurvey {
  readonly hash: number;
  readonly revision: bigint;
  /** The size up to the high-water mark in bytes. */
  readonly databaseBytes: number;
  readonly pageSize: number;
  readonly pages: number;
  readonly freePages: number;
  readonly validMetaPages: 1 | 2;
  readonly buckets: readonly BucketSize[];
  readonly facts: SnapshotFacts;
  readonly damagedPages: readonly DamagedPage[];
  /** The buckets of etcd that are missing, or have a record that etcd does not write. */
  readonly invalidBuckets: readonly string[];
  /** Only if requested. */
  readonly liveKeys: LiveKeys | undefined;
}

/**
 * Reads a whole file, and periodically yields the progress from 0 to 1.
 * @param size Bytes of the database in the file, excluding the digest.
 * @param countsKeys True to do the work of `countLiveKeys` in the same pass.
 * @throws EtcdscopeError `snapshot.notDatabase`, `snapshot.changed`, `snapshot.tooLarge`, `snapshot.unreadable`.
 */
export function* surveyFile(file: number, size: number, countsKeys = false): Generator<number, FileSurvey> {
  const plainWalk = walkOfFile(file, size);
  const { layout } = plainWalk.reader;
  const walk = { ...plainWalk, branchKeys: new BranchKeys(layout.pageCount) };
  const counter = countsKeys ? new LiveKeyCounter(walk) : undefined;
  const survey = new ContentSurvey(walk, counter);
  const share = (): number => survey.pagesRead / Math.max(1, layout.pageCount);
  const buckets = yield* withProgress(bucketsIn(walk), share);
  const sizes: BucketSize[] = [];
  for (const bucket of buckets) {
    sizes.push(yield* withProgress(survey.bucket(bucket), share));
  }
  // Requires a separate walk, because the survey has already reached these pages and recorded their damage.
  const facts = factsFrom(yield* withProgress(readFacts(newWalk(walk.reader), buckets), share));
  return {
    hash: survey.hash,
    revision: survey.revision,
    databaseBytes: layout.highWater * layout.pageSize,
    pageSize: layout.pageSize,
    pages: layout.highWater,
    freePages: countFreePages(walk),
    validMetaPages: layout.validMetaPages,
    buckets: sizes,
    facts,
    damagedPages: walk.damage.list(),
    invalidBuckets: listInvalidBuckets(sizes, survey.keyRecords, facts),
    liveKeys: counter?.finish(),
  };
}

function listInvalidBuckets(
  buckets: readonly BucketSize[],
  keyRecords: KeyRecordCheck,
  { scheduledCompactRevision = 0n, finishedCompactRevision = 0n }: SnapshotFacts,
): readonly string[] {
  const compacted =
    scheduledCompactRevision > finishedCompactRevision ? scheduledCompactRevision : finishedCompactRevision;
  const valid = new Set(buckets.filter(({ isValid }) => isValid).map(({ name }) => textFromBytes(name)));
  if (!keyRecords.isValid(compacted)) {
    valid.delete('key');
  }
  return ['key', ...factBuckets].filter(name => !valid.has(name));
}

function* readFacts(
  walk: Walk,
  buckets: readonly Bucket[],
): Generator<void, ReadonlyMap<string, readonly BucketEntry[]>> {
  const names: readonly string[] = factBuckets;
  const found = new Map<string, readonly BucketEntry[]>();
  for (const bucket of buckets) {
    const name = textFromBytes(bucket.name);
    if (name !== undefined && names.includes(name)) {
      found.set(name, yield* entriesOf(walk, bucket, maxFacts));
    }
  }
  return found;
}
