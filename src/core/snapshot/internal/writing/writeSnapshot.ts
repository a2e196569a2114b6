/** Writes a snapshot file as a member saves it. It knows nothing of where the records come from. */

import { createHash } from 'node:crypto';
import { bytesFromText, compareBytes, textFromBytes } from '../../../base/bytes';
import type { KeyValue } from '../../../base/keyValue';
import { readIntoHash } from '../checkDigest';
import { scaled } from '../jobs/withProgress';
import { deletionMark, revisionBytes, separator } from '../keyIndex/storedRecord';
import type { BucketEntry } from '../pages/buckets';
import { encodeFields, maxVarintBytes, writeVarint } from '../smallMessages';
import { factBuckets } from '../survey/fileFacts';
import { BucketWriter, PageWriter, writeAt } from './pageWriter';

/** A change of a key. Of a deletion, only the key and `modRevision` are written. */
export interface WrittenRecord extends KeyValue {
  readonly isDeletion: boolean;
}

/** The entries of each bucket other than `key`, by its name. */
export type Buckets = ReadonlyMap<string, readonly BucketEntry[]>;

export interface SnapshotContent {
  /** In the order of their revisions. The bytes of a record must be valid only until the next one is requested. */
  readonly records: Iterable<WrittenRecord>;
  /** Their approximate number, for the progress. */
  readonly count: number;
  /** The oldest readable revision; 0n if all are. */
  readonly compactRevision: bigint;
  /** Called after the last record. The buckets of etcd that it omits are created empty. */
  buckets(): Buckets;
}

/** The number of records between two yields. */
const step = 256;

const compactionMarks = ['scheduledCompactRev', 'finishedCompactRev'];

/**
 * Fills an empty file that is open for reading and writing, with memory that does not grow with it. Yields the progress
 * from 0 to 1.
 * @returns the SHA-256 digest at its end, in hexadecimal digits. It is computed from what is read back.
 * @throws EtcdscopeError `snapshot.notSaved`, `snapshot.unreadable`.
 */
export function* writeSnapshot(file: number, content: SnapshotContent): Generator<number, string> {
  const pages = new PageWriter(file);
  const roots: BucketEntry[] = [bucketEntry('key', yield* scaled(writeRecords(pages, content), 0, 0.7))];
  const buckets = content.buckets();
  for (const name of new Set([...factBuckets, ...buckets.keys()])) {
    const entries = buckets.get(name) ?? [];
    const written = name === 'meta' ? withCompactionMarks(entries, content.compactRevision) : entries;
    roots.push(bucketEntry(name, writeEntries(new BucketWriter(pages), written)));
  }
  const size = pages.finish(writeEntries(new BucketWriter(pages, true), roots));
  const hash = createHash('sha256');
  yield* scaled(readIntoHash(hash, file, 0, size), 0.7, 1);
  const digest = hash.digest();
  writeAt(file, digest, size);
  return digest.toString('hex');
}

/**
 * Does what `etcdutl snapshot restore --bump-revision --mark-compacted` does: it adds an empty record, and marks it as
 * compacted.
 */
export function raiseRevision(content: SnapshotContent, revision: bigint): SnapshotContent {
  const empty = new Uint8Array(0);
  function* records(): Generator<WrittenRecord, void> {
    yield* content.records;
    yield {
      key: empty,
      value: empty,
      modRevision: revision,
      createRevision: 0n,
      version: 0n,
      lease: 0n,
      isDeletion: false,
    };
  }
  return { ...content, records: records(), compactRevision: revision };
}

/** Returns an entry of the bucket `lease` (server/lease/leasepb/lease.proto). @param timeToLive Seconds. */
export function leaseEntry(id: bigint, timeToLive: bigint): BucketEntry {
  return {
    key: bigEndian(id),
    value: encodeFields([
      [1, id],
      [2, timeToLive],
    ]),
  };
}

export function bigEndian(number: bigint): Uint8Array {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(number);
  return bytes;
}

function writeEntries(bucket: BucketWriter, entries: readonly BucketEntry[]): number {
  const sorted = entries.toSorted((a, b) => compareBytes(a.key, b.key));
  for (const [index, { key, value }] of sorted.entries()) {
    // A corrupted file can have a key twice, or an empty one. bbolt permits neither.
    if (key.length > 0 && compareBytes(key, sorted[index - 1]?.key ?? new Uint8Array(0)) > 0) {
      bucket.add(key, value);
    }
  }
  return bucket.finish();
}

function bucketEntry(name: string, rootPage: number): BucketEntry {
  const value = Buffer.alloc(16);
  value.writeUIntLE(rootPage, 0, 6);
  return { key: bytesFromText(name), value };
}

function withCompactionMarks(meta: readonly BucketEntry[], revision: bigint): readonly BucketEntry[] {
  const value = Buffer.alloc(revisionBytes);
  value.writeBigInt64BE(revision);
  value[8] = separator;
  return [
    ...meta.filter(({ key }) => !compactionMarks.includes(textFromBytes(key) ?? '')),
    ...(revision > 0n ? compactionMarks.map(name => ({ key: bytesFromText(name), value })) : []),
  ];
}

/** Writes the bucket `key` in the format that `storedRecord.ts` describes, and returns its root page. */
function* writeRecords(pages: PageWriter, { records, count }: SnapshotContent): Generator<number, number> {
  const bucket = new BucketWriter(pages);
  const deletionKey = Buffer.alloc(revisionBytes + 1, deletionMark).fill(0, 0, revisionBytes);
  deletionKey[8] = separator;
  const putKey = deletionKey.subarray(0, revisionBytes);
  const numbers = new Uint8Array(6 * (1 + maxVarintBytes));
  let at = 0;
  /** Like etcd, this omits a field that is 0. */
  const addField = (tag: number, value: bigint | number) => {
    if (Number(value) !== 0) {
      numbers[at] = tag;
      at = writeVarint(numbers, at + 1, value);
    }
  };
  let revision = 0n;
  let change = 0;
  let written = 0;
  for (const { key, value, modRevision, createRevision, version, lease, isDeletion } of records) {
    change = modRevision === revision ? change + 1 : 0;
    revision = modRevision;
    deletionKey.writeBigInt64BE(revision);
    deletionKey.writeUInt32BE(change, 13);
    at = 0;
    addField(1 * 8 + 2, key.length);
    const beforeKey = numbers.subarray(0, at);
    if (isDeletion) {
      bucket.add(deletionKey, beforeKey, key);
    } else {
      addField(2 * 8, createRevision);
      addField(3 * 8, key.length > 0 ? modRevision : 0);
      addField(4 * 8, version);
      addField(5 * 8 + 2, value.length);
      const valueStart = at;
      addField(6 * 8, lease);
      bucket.add(
        putKey,
        beforeKey,
        key,
        numbers.subarray(beforeKey.length, valueStart),
        value,
        numbers.subarray(valueStart, at),
      );
    }
    if (++written % step === 0) {
      yield Math.min(1, written / Math.max(1, count));
    }
  }
  return bucket.finish();
}
