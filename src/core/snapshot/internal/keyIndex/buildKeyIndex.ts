import { textFromBytes } from '../../../base/bytes';
import { EtcdscopeError } from '../../../base/errors';
import { withProgress } from '../jobs/withProgress';
import {
  type BucketEntry,
  type BucketShare,
  bucketNamed,
  bucketsIn,
  entriesOf,
  walkBucket,
  walkOfFile,
  wholeBucket,
} from '../pages/buckets';
import { IndexBuilder } from './indexBuilder';
import { joinParts, sharedPart } from './joinParts';
import type { KeyIndexData, ReadPart } from './keyIndexData';
import { sortShare } from './sortShare';
import { bigEndian32, isRevision, signed64 } from './storedRecord';

/** The maximum number of entries to read from the bucket `meta`; etcd writes seven. */
export const maxMetaEntries = 1000;

/**
 * Builds a part of a file's index in one pass over its share of the `key` bucket. Yields the progress from 0 to 1 every
 * few milliseconds, so that the caller can stop it or do other work.
 *
 * @param size Bytes of the database in the file, excluding the digest.
 * @throws EtcdscopeError `snapshot.notDatabase`, `snapshot.noKeyBucket`, `snapshot.changed`, `snapshot.tooLarge`,
 * `snapshot.unreadable`.
 */
export function* buildIndexPart(file: number, size: number, share: BucketShare): Generator<number, ReadPart> {
  const walk = walkOfFile(file, size);
  const buckets = yield* withProgress(bucketsIn(walk), () => 0);
  const keyBucket = bucketNamed(buckets, 'key');
  if (!keyBucket) {
    const { unreadablePages } = walk.damage.report();
    throw new EtcdscopeError('snapshot.noKeyBucket', { buckets: buckets.length, unreadablePages });
  }
  const metaBucket = bucketNamed(buckets, 'meta');
  const meta = metaBucket ? yield* withProgress(entriesOf(walk, metaBucket, maxMetaEntries), () => 0) : [];
  const builder = new IndexBuilder(walk, keyBucket, share.to - share.from);
  for (const _ of walkBucket(walk, keyBucket, builder, share)) {
    yield builder.progress;
  }
  return builder.finish(compactedRevision(meta));
}

/** Builds the whole index in one thread. */
export function* buildKeyIndex(file: number, size: number): Generator<number, KeyIndexData> {
  const part = yield* buildIndexPart(file, size, wholeBucket);
  return joinParts([part], [sortShare([sharedPart(part)], { from: 0, to: 1 })]);
}

/**
 * Returns the revision below which a server that starts with this file would reject reads. This includes a compaction
 * that was scheduled but not finished, because the server completes it (etcd-io/etcd, server/storage/mvcc/kvstore.go,
 * restore).
 */
export function compactedRevision(meta: readonly BucketEntry[]): bigint {
  return ['scheduledCompactRev', 'finishedCompactRev']
    .map(name => revisionIn(meta, name) ?? 0n)
    .reduce((a, b) => (a > b ? a : b), 0n);
}

/** Returns the main part of a revision in the bucket `meta`. */
export function revisionIn(meta: readonly BucketEntry[], name: string): bigint | undefined {
  const value = meta.find(({ key }) => textFromBytes(key) === name)?.value;
  if (!value || !isRevision(value, 0, value.length)) {
    return undefined;
  }
  return signed64(bigEndian32(value, 4), bigEndian32(value, 0));
}
