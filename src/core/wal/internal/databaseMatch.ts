import { withProgress } from '../../snapshot/internal/jobs/withProgress';
import { KeyTable, keyHash } from '../../snapshot/internal/keyIndex/keyTable';
import { emptyRecord, isDeletion, isRevision, readRecord } from '../../snapshot/internal/keyIndex/storedRecord';
import { newWalk, walkBucket } from '../../snapshot/internal/pages/buckets';
import { CertainWrites } from './certainWrites';
import { isWithin } from './databaseStart';
import type { EntryRange, RequestVisitor } from './entryRequests';
import { guardOf } from './guardOfTransaction';
import type { JoinedLog } from './history/joinedLog';
import { SideHistory } from './history/sideHistory';
import { JudgedRequests } from './judgedRequests';
import { checkRevisions, type LoggedDatabase } from './loggedDatabase';
import { changesIn, type LoggedRequest, putsIn, type Span, spanEquals } from './loggedRequest';
import type { RequestSource } from './replay';
import type { KeyBytes } from './replayedKeys';

/** The part of a database in which to look for its newest values: at least its last page. */
const end = { from: 0.99, to: 1 };
const maxNewest = 16;
/**
 * The entries before the last one that was applied to the database. Those after its newest value may have changed
 * nothing.
 */
const maxEntries = 10_000;
/** Fewer writes than this can all have been refused. */
const minWrites = 20;

/**
 * How a database relates to a log: it is of the `same` cluster, or of a `foreign` one, or its newest revisions are
 * older than it says, because it was copied while etcd was writing to it.
 */
export type DatabaseMatch = 'same' | 'foreign' | 'torn';

/**
 * Compares a database with the entries that were applied to it last. The IDs of the members are not enough: a cluster
 * that was created with the same flags has the same ones, and so has a backup from before the cluster was restored.
 */
export function* matchDatabase(database: LoggedDatabase, log: JoinedLog): Generator<number, DatabaseMatch> {
  const { entries } = log;
  const { members, consistentIndex } = database;
  if (entries.memberId !== 0n && members.length > 0 && !members.includes(entries.memberId)) {
    return 'foreign';
  }
  if (!isWithin(database, entries)) {
    return 'same';
  }
  const range = { first: Math.max(entries.first, consistentIndex - maxEntries), last: consistentIndex };
  function* compare(requests: Requests): Generator<number, DatabaseMatch> {
    const end = yield* compareEnd(database, requests, range);
    // A log from the beginning needs no database.
    return end !== 'same' || entries.isFromBeginning ? end : yield* compareValues(database, requests, range);
  }
  const match = yield* compare(log.requests);
  // The database also lacks the writes that etcd has refused. But only one of this cluster may say which those are.
  return match === 'torn' ? yield* compare(new JudgedRequests(log, new SideHistory([database.side], log))) : match;
}

interface Requests {
  visit(range: EntryRange, visit: RequestVisitor): Generator<number, void>;
}

/** Compares the newest values of a database with the last entries that were applied to it. */
function* compareEnd(
  database: LoggedDatabase,
  requests: Requests,
  range: EntryRange,
): Generator<number, DatabaseMatch> {
  // With an alarm, etcd refuses writes.
  const newest = database.alarms.length === 0 ? yield* newestValues(database) : undefined;
  if (!newest || newest.values.length === 0) {
    return 'same';
  }
  let isKnown = false;
  /** The writes since the last one that the database has. */
  let writes = 0;
  let isOutdated = false;
  /** True if the last write cannot have been refused, and the database does not have it. */
  let lacksLast = false;
  yield* requests.visit(range, (_index, request, source) => {
    for (const { key, value } of request ? putsIn(request) : []) {
      writes++;
      if (
        newest.values.some(row => spanEquals(source.bytes, key, row.key) && spanEquals(source.bytes, value, row.value))
      ) {
        isKnown = true;
        writes = 0;
      }
    }
    if (request?.kind === 'put') {
      lacksLast = writes > 0 && request.lease === 0n && !request.keepsLease && !request.keepsValue;
    } else if (request?.kind === 'transaction' || request?.kind === 'delete') {
      lacksLast = false;
    }
    const guard = request && guardOf(request, source.bytes);
    // A client can also name a revision from before a restore, but hardly one of the next.
    const ahead = guard?.target === 'mod' ? guard.number - newest.revision : 0n;
    isOutdated ||= isKnown && ahead > 0n && ahead <= BigInt(writes);
  });
  if (writes < minWrites && !isOutdated && !lacksLast) {
    return 'same';
  }
  return isKnown ? 'torn' : 'foreign';
}

/**
 * Compares all values of a database with those that the log writes before its last entry. Histories that have parted
 * can have the same writes at their ends.
 */
function* compareValues(
  database: LoggedDatabase,
  requests: Requests,
  range: EntryRange,
): Generator<number, DatabaseMatch> {
  const written = new WrittenValues();
  const certain = new CertainWrites(database);
  yield* requests.visit(range, (_index, request, source) => {
    if (request) {
      written.apply(request, source);
      certain.apply(request, source);
    }
  });
  const stored: number[] = [];
  yield* checkRevisions(database, row => {
    certain.store(row);
    const key = written.keys.find(row.source, row.key.start, row.key.end);
    if (key >= 0) {
      stored[key] = row.isDeletion ? unknownValue : hashOf(row.value, row.source);
    }
  });
  const compared = written.values.flatMap((value, key) => (value === unknownValue ? [] : [stored[key] === value]));
  const equal = compared.filter(isEqual => isEqual).length;
  const different = compared.length - equal;
  if (database.alarms.length === 0 && different >= minDifferent && different > 3 * equal) {
    return 'foreign';
  }
  if (database.alarms.length > 0 || different < minWrites / 2 || different < compared.length * maxRefused) {
    return certain.isAnyMissing ? 'torn' : 'same';
  }
  // One that was torn so much is of no use either.
  return different > equal ? 'foreign' : 'torn';
}

/** Fewer keys can have another value by chance: their last writes were refused. */
const minDifferent = 3;
/** The share of keys whose last write can have been refused, because another one came first. */
const maxRefused = 1 / 3;
const unknownValue = 0;

/** The last value of each key in a part of a log, as far as its requests show it. */
class WrittenValues {
  readonly keys = new KeyTable(1024, 64 * 1024);
  /** For each key, the hash of its value, or `unknownValue`. */
  readonly values: number[] = [];

  apply(request: LoggedRequest, source: RequestSource): void {
    for (const change of changesIn(request)) {
      if (change.kind === 'put') {
        const { key, value, lease, keepsValue } = change;
        // A lease can expire.
        this.set(key, source, lease !== 0n || keepsValue ? unknownValue : hashOf(value, source));
      } else if (change.rangeEnd.start === change.rangeEnd.end) {
        this.set(change.key, source, unknownValue);
      } else {
        this.values.fill(unknownValue);
      }
    }
  }

  private set({ start, end }: Span, source: RequestSource, value: number): void {
    this.values[this.keys.numberOf(source, start, end)] = value;
  }
}

function hashOf({ start, end }: Span, { bytes }: KeyBytes): number {
  // Nobody gains from a collision: the values themselves are never mixed up.
  return keyHash(bytes, start, end, 1, 1) || 1;
}

interface NewestValues {
  readonly values: readonly { readonly key: Uint8Array; readonly value: Uint8Array }[];
  readonly revision: bigint;
}

/** Returns the last values that were written to a database, and its last revision. */
function* newestValues({ walk: { reader }, keyBucket }: LoggedDatabase): Generator<number, NewestValues> {
  const walk = newWalk(reader);
  const record = emptyRecord();
  const values: { readonly key: Uint8Array; readonly value: Uint8Array }[] = [];
  let revision = 0n;
  const leaves = walkBucket(
    walk,
    keyBucket,
    {
      element: ({ bytes, view }, _, isBucket, start, keyEnd, valueEnd) => {
        if (isBucket || !isRevision(bytes, start, keyEnd)) {
          return;
        }
        revision = view.getBigInt64(start);
        if (!isDeletion(bytes, start, keyEnd) && readRecord(bytes, keyEnd, valueEnd, record)) {
          values.push({
            key: bytes.slice(record.keyStart, record.keyEnd),
            value: bytes.slice(record.valueStart, record.valueEnd),
          });
          values.splice(0, values.length - maxNewest);
        }
      },
    },
    end,
  );
  yield* withProgress(leaves, () => 0);
  return { values, revision };
}
