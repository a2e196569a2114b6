import { withProgress } from '../../snapshot/internal/jobs/withProgress';
import { compactedRevision, maxMetaEntries } from '../../snapshot/internal/keyIndex/buildKeyIndex';
import {
  emptyRecord,
  isDeletion,
  isRevision,
  keyValueFrom,
  readRecord,
  signed64,
} from '../../snapshot/internal/keyIndex/storedRecord';
import { elementHeaderRange, elementRange } from '../../snapshot/internal/pages/boltPage';
import {
  type Bucket,
  type BucketEntry,
  bucketNamed,
  bucketsIn,
  entriesOf,
  newWalk,
  type Walk,
  walkBucket,
  walkOfFile,
} from '../../snapshot/internal/pages/buckets';
import { type JobFile, readExactly } from '../../snapshot/internal/pages/fileReads';
import { factsFrom, maxFacts } from '../../snapshot/internal/survey/fileFacts';
import { maxStoredLeases } from '../../snapshot/internal/survey/storedLeases';
import type { SnapshotAlarm, SnapshotFacts } from '../../snapshot/snapshotDescription';
import { sizeWithoutDigest } from '../../snapshot/snapshotDigest';
import type { Span } from './loggedRequest';
import type { KeyBytes } from './replayedKeys';

/** What a database has beside its keys. */
export interface StoredSide {
  /** The Raft index of the last entry that was applied to it. */
  readonly index: number;
  readonly buckets: ReadonlyMap<string, readonly BucketEntry[]>;
  readonly facts: SnapshotFacts;
}

/** A snapshot, or the `db` file of a member, with what connects it to a log. */
export interface LoggedDatabase {
  readonly walk: Walk;
  readonly keyBucket: Bucket;
  /** The Raft index and the term of the last entry that was applied to it. The term is 0 before etcd 3.5. */
  readonly consistentIndex: number;
  readonly term: number;
  readonly side: StoredSide;
  readonly compactRevision: bigint;
  readonly leases: readonly bigint[];
  /** Their granted seconds. */
  readonly leaseTimes: ReadonlyMap<bigint, bigint>;
  /** The IDs of the cluster's members; empty if the file does not have them. */
  readonly members: readonly bigint[];
  readonly alarms: readonly SnapshotAlarm[];
  readonly isAuthEnabled: boolean;
  /** True once unreadable pages or missing revisions were found, as in a copy of a file that etcd was writing to. */
  isCorrupted: boolean;
}

/** A revision of a key in a database. The object is reused. */
export interface DatabaseRow {
  source: KeyBytes;
  key: Span;
  value: Span;
  revision: bigint;
  /** Counts the changes of one revision from 0. */
  change: number;
  createRevision: bigint;
  version: bigint;
  lease: bigint;
  isDeletion: boolean;
  page: number;
  element: number;
}

/** The buckets to read beside the keys, with the maximum number of their entries. */
const maxEntries = {
  meta: maxMetaEntries,
  alarm: 1000,
  members: maxFacts,
  lease: maxStoredLeases,
  auth: maxFacts,
  authUsers: 2 ** 20,
  authRoles: 2 ** 20,
};

/**
 * Reads everything but the keys.
 * @returns undefined if the file is not a database of etcd.
 * @throws EtcdscopeError `snapshot.notDatabase`, `snapshot.changed`, `snapshot.unreadable`.
 */
export function* readLoggedDatabase({ file, fileSize }: JobFile): Generator<number, LoggedDatabase | undefined> {
  const walk = walkOfFile(file, sizeWithoutDigest(fileSize));
  const buckets = yield* withProgress(bucketsIn(walk), () => 0);
  const named = (name: string) => bucketNamed(buckets, name);
  const keyBucket = named('key');
  if (!keyBucket || !named('meta')) {
    return undefined;
  }
  const entries = new Map<string, readonly BucketEntry[]>();
  for (const [name, limit] of Object.entries(maxEntries)) {
    const bucket = named(name);
    if (bucket) {
      entries.set(name, yield* withProgress(entriesOf(walk, bucket, limit), () => 0));
    }
  }
  const facts = factsFrom(entries);
  const consistentIndex = Number(facts.consistentIndex ?? 0n);
  return {
    walk,
    keyBucket,
    consistentIndex,
    side: { index: consistentIndex, buckets: entries, facts },
    term: Number(facts.term ?? 0n),
    compactRevision: compactedRevision(entries.get('meta') ?? []),
    // The key is the ID (server/lease/lessor.go, int64ToBytes).
    leases: (entries.get('lease') ?? []).flatMap(({ key }) =>
      key.length === 8 ? Buffer.from(key).readBigInt64BE() : [],
    ),
    leaseTimes: new Map(facts.leases.map(({ id, timeToLive }) => [id, timeToLive])),
    members: facts.members.map(({ id }) => id),
    alarms: facts.alarms,
    isAuthEnabled: facts.isAuthEnabled,
    isCorrupted: walk.damage.report().unreadablePages > 0,
  };
}

/** Calls a function for each revision in the database, in order. */
export function* visitRows(database: LoggedDatabase, visit: (row: DatabaseRow) => void): Generator<number, void> {
  const walk = newWalk(database.walk.reader);
  const record = emptyRecord();
  const share = () => walk.reached.count / Math.max(1, walk.reader.layout.pageCount);
  let last = 0n;
  const leaves = walkBucket(walk, database.keyBucket, {
    element: (leaf, element, isBucket, start, end, valueEnd) => {
      const { bytes, view } = leaf;
      const isKnown = !isBucket && isRevision(bytes, start, end);
      // A restore with `--bump-revision` writes an entry without a value.
      if (isKnown && valueEnd === end) {
        return;
      }
      const revision = isKnown ? view.getBigInt64(start) : -1n;
      if (revision < last || !readRecord(bytes, end, valueEnd, record)) {
        walk.damage.note(leaf.id, 'badRecord');
        return;
      }
      last = revision;
      visit({
        source: leaf,
        key: { start: record.keyStart, end: record.keyEnd },
        value: { start: record.valueStart, end: record.valueEnd },
        revision,
        // The low half of the sub-revision.
        change: view.getUint32(start + 13),
        createRevision: signed64(record.createLow, record.createHigh),
        version: signed64(record.versionLow, record.versionHigh),
        lease: signed64(record.leaseLow, record.leaseHigh),
        isDeletion: isDeletion(bytes, start, end),
        page: leaf.id,
        element,
      });
    },
  });
  yield* withProgress(leaves, share);
  database.isCorrupted ||= walk.damage.report().unreadablePages > 0;
}

/**
 * Checks that the database has each revision since its last compaction, as etcd keeps them. A copy of a file that etcd
 * was writing to can lack some although each of its pages is readable.
 * @param visit Called for each revision, as by {@link visitRows}.
 */
export function* checkRevisions(database: LoggedDatabase, visit: (row: DatabaseRow) => void): Generator<number, void> {
  const first = database.compactRevision > 1n ? database.compactRevision : 1n;
  let last = first;
  let count = 0n;
  yield* visitRows(database, row => {
    if (row.revision > last) {
      last = row.revision;
      count++;
    }
    visit(row);
  });
  database.isCorrupted ||= last - first !== count;
}

/** Returns the value at a position in the database, or none if it is no longer there. */
export function readDatabaseValue({ walk, keyBucket }: LoggedDatabase, page: number, element: number): Uint8Array {
  const { inline } = keyBucket;
  const { file, layout } = walk.reader;
  const read = (from: number, to: number) =>
    inline ? inline.subarray(from, to) : readExactly(file, page * layout.pageSize + from, to - from);
  const header = read(...elementHeaderRange(element));
  const range = header && elementRange(header, element);
  const bytes = range && read(range.keyStart, range.valueEnd);
  return (bytes && keyValueFrom(bytes, range.keyEnd - range.keyStart, bytes.length)?.value) ?? new Uint8Array(0);
}
