import { EtcdscopeError } from '../../base/errors';
import { noValue } from '../../base/keyValue';
import { hasNewTransaction } from '../../snapshot/databaseLayout';
import { checkDigest } from '../../snapshot/internal/checkDigest';
import { scaled } from '../../snapshot/internal/jobs/withProgress';
import type { KeyIndexData } from '../../snapshot/internal/keyIndex/keyIndexData';
import { type JobFile, readExactly } from '../../snapshot/internal/pages/fileReads';
import { matchDatabase } from './databaseMatch';
import { isWithin, readIfPossible } from './databaseStart';
import { EntryRevisions } from './entryRevisions';
import { JoinedLog } from './history/joinedLog';
import { SideHistory } from './history/sideHistory';
import { KnownRevisions } from './knownRevisions';
import type { EntryGap } from './logEntries';
import { type LoggedDatabase, readDatabaseValue } from './loggedDatabase';
import { findMissingValues } from './missingValues';
import { readLogs } from './readLogs';
import { buildRecordedIndex } from './recordedIndex';
import { earlierRow, RecordedRows } from './recordedRows';
import { Replay } from './replay';
import { replayParts } from './replayParts';
import { SegmentMemory } from './segmentMemory';
import { findUnconfirmedWrites, type UnconfirmedWrites } from './unconfirmedWrites';

export interface LogFiles {
  /** The files of the log, oldest first, without a missing one in between. After them, those of the other logs. */
  readonly segments: readonly JobFile[];
  /** For the log, then for each log of another member, the number of its files. */
  readonly logs: readonly number[];
  /** Snapshots, and `db` files of members. */
  readonly databases: readonly JobFile[];
  /** The number of the database beside the log among them; -1 if there is none. */
  readonly ownDatabase: number;
  /** Bytes of all files. */
  readonly fileSize: number;
  /** The Raft indexes of entries whose revisions are needed. */
  readonly indexes: readonly number[];
}

export interface ReplayedLog {
  readonly index: KeyIndexData;
  /**
   * For each row, the number of the file with its value: 1 for the first database, and the files of the log after the
   * last.
   */
  readonly source: Uint16Array;
  /** For each row with a value in the log, its size in bytes. */
  readonly length: Uint32Array;
  /** For each row, 1 if its revision can differ by a few. */
  readonly isLikely: Uint8Array;
  /** For each deletion, one of `deletionCauses`. */
  readonly cause: Uint8Array;
  /** The granted seconds of the leases that exist at the end of the log, or in one of its databases. */
  readonly leaseTimes: ReadonlyMap<bigint, bigint>;
  /** For each database, how to read its values; undefined if it is not readable, or of a different cluster. */
  readonly databases: readonly (DatabaseFormat | undefined)[];
  readonly gaps: readonly EntryGap[];
  readonly problems: LogProblems;
  readonly unconfirmed: UnconfirmedWrites | undefined;
  /** 0n if unknown. */
  readonly clusterId: bigint;
  /** True if the log of another member has provided earlier entries. */
  readonly isCompleted: boolean;
  /**
   * The first revision at which no key is missing, 0n for each one: that of a database. Undefined if there is none, so
   * that keys which did not change in the log are missing.
   */
  readonly completeSince: bigint | undefined;
  /** For each file of the log, the revision after its last entry; 0n if no entry of it was applied. */
  readonly segmentRevisions: readonly bigint[];
  /** For each of the requested indexes, the revision after its entry; 0n if it was not applied. */
  readonly indexRevisions: readonly bigint[];
}

/** Why a log can show less than its files should have. */
export interface LogProblems {
  /** The number of files of the log that have a corrupted record before their end, or are cut off. */
  readonly corruptedFiles: number;
  /** The number of databases that are unreadable or corrupted. */
  readonly corruptedDatabases: number;
  /** The number of databases of a different cluster, which were not used. */
  readonly foreignDatabases: number;
  /** The number of databases that are newer than the log, which lacks its end then. They were not used. */
  readonly newerDatabases: number;
  /** True if values come from a snapshot that does not match its SHA-256 digest. */
  readonly hasWrongDigest?: boolean;
  /**
   * The last revision that depends on a request which etcd may have refused. Absent if the log or a database proves
   * all outcomes.
   */
  readonly lastDoubtfulRevision?: bigint;
}

export interface DatabaseFormat {
  readonly pageSize: number;
  /** The page of a `key` bucket that is so small that it has no separate page. */
  readonly inlinePage: Uint8Array | undefined;
}

/**
 * Applies the entries of a log to the keyspace before them, and indexes every change.
 * @throws EtcdscopeError `file.unreadable` if the log is empty; `snapshot.unreadable`, `snapshot.tooLarge`;
 * `snapshot.changed` if etcd writes to a database in the meantime.
 */
export function* replayLog(files: LogFiles): Generator<number, ReplayedLog> {
  const memory = new SegmentMemory();
  const { entries, isCompleted } = yield* scaled(readLogs(files.segments, files.logs, memory), 0, 0.2);
  if (entries.count === 0) {
    throw new EtcdscopeError('file.unreadable', { reason: 'emptyLog' });
  }
  const log = new JoinedLog(0, { used: [], unused: [] }, entries, files.segments, memory, files.databases.length + 1);
  yield* scaled(log.scan(false), 0.2, 0.3);
  const databases: (LoggedDatabase | undefined)[] = [];
  let foreignDatabases = 0;
  for (const file of files.databases) {
    const database = yield* scaled(readIfPossible(file), 0.3, 0.3);
    const match = database && (yield* scaled(matchDatabase(database, log), 0.3, 0.3));
    foreignDatabases += match === 'foreign' ? 1 : 0;
    databases.push(match === 'foreign' ? undefined : database);
    if (database && match === 'torn') {
      database.isCorrupted = true;
    }
  }
  foreignDatabases += yield* scaled(removeContradictions(databases, files.ownDatabase), 0.3, 0.3);
  const within = databases.filter(database => database !== undefined).filter(database => isWithin(database, entries));
  log.last = Math.min(entries.last, Math.max(entries.committed, ...within.map(each => each.consistentIndex)));
  // What a corrupted one lacks would look deleted.
  const intact = within.filter(({ isCorrupted }) => !isCorrupted).sort((a, b) => a.consistentIndex - b.consistentIndex);
  const side = new SideHistory(
    intact.map(database => database.side),
    log,
  );
  const newReplay = () => {
    const rows = new RecordedRows();
    return new Replay(rows, row => storedValue(row, rows, files, databases));
  };
  const revisions = new EntryRevisions(files.segments.length, files.indexes);
  const starts = (intact.length > 0 ? intact : within).map(database => ({
    database,
    source: databases.indexOf(database) + 1,
  }));
  const { replay, compactRevision, completeSince, usesDatabase, lastDoubtfulRevision } = yield* scaled(
    replayParts({ log, side, starts, revisions, newReplay }),
    0.3,
    0.9,
  );
  const rest = { first: Math.max(entries.first, log.last + 1), last: entries.last };
  const unconfirmed = yield* scaled(findUnconfirmedWrites(log.requests, rest), 0.9, 0.9);
  if (completeSince !== 0n) {
    yield* scaled(findMissingValues(replay, databases), 0.9, 0.95);
  }
  for (const { walk } of within) {
    // Pages that were overwritten in the meantime can look like deletions.
    if (hasNewTransaction(walk.reader.file, walk.reader.layout, 1n)) {
      throw new EtcdscopeError('snapshot.changed', { change: 'inUse' });
    }
  }
  let hasWrongDigest = false;
  for (const { file, fileSize } of files.databases.filter((_, index) => databases[index] && usesDatabase)) {
    hasWrongDigest ||= (yield* scaled(checkDigest(file, fileSize), 0.95, 0.95)).digest === 'wrong';
  }
  const { rows } = replay;
  return {
    index: buildRecordedIndex(rows, replay.keys, { compactRevision, revision: replay.revision }),
    source: rows.source.slice(0, rows.count),
    length: rows.length.slice(0, rows.count),
    isLikely: rows.isLikely.slice(0, rows.count),
    cause: rows.cause.slice(0, rows.count),
    leaseTimes: new Map([...within.flatMap(({ leaseTimes }) => [...leaseTimes]), ...grantedTimes(log, side)]),
    databases: databases.map(
      database => database && { pageSize: database.walk.reader.layout.pageSize, inlinePage: database.keyBucket.inline },
    ),
    completeSince,
    gaps: entries.gaps,
    problems: {
      corruptedFiles: entries.corruptedFiles,
      // A log from the beginning needs none, and one that is intact is enough.
      corruptedDatabases:
        completeSince === undefined
          ? databases.filter(database => !database || database.isCorrupted).length - foreignDatabases
          : 0,
      foreignDatabases: entries.isFromBeginning ? 0 : foreignDatabases,
      newerDatabases: databases.filter(database => (database?.consistentIndex ?? 0) > entries.last).length,
      ...(hasWrongDigest && { hasWrongDigest }),
      ...(lastDoubtfulRevision !== undefined && { lastDoubtfulRevision }),
    },
    unconfirmed,
    clusterId: entries.clusterId,
    isCompleted,
    segmentRevisions: revisions.ofSegments(),
    indexRevisions: revisions.ofIndexes(),
  };
}

/** Yields the seconds of the leases that were granted in the log, and exist at its end. */
function* grantedTimes(log: JoinedLog, { leases }: SideHistory): Generator<readonly [bigint, bigint], void> {
  for (const lease of log.leaseEvents.keys()) {
    const state = leases?.stateAt(lease, log.last);
    if (state?.exists && typeof state.content === 'bigint') {
      yield [lease, state.content];
    }
  }
}

/**
 * Removes the databases that have other writes at the same revisions as the one beside the log. Returns their number.
 */
function* removeContradictions(
  databases: (LoggedDatabase | undefined)[],
  ownDatabase: number,
): Generator<number, number> {
  const own = databases[ownDatabase];
  if (!own || own.isCorrupted || databases.every(database => !database || database === own)) {
    return 0;
  }
  const known = new KnownRevisions();
  yield* known.read(own);
  let removed = 0;
  for (const [index, database] of databases.entries()) {
    if (database && database !== own && (yield* known.contradict(database))) {
      databases[index] = undefined;
      removed++;
    }
  }
  return removed;
}

function storedValue(
  row: number,
  rows: RecordedRows,
  files: LogFiles,
  databases: readonly (LoggedDatabase | undefined)[],
): Uint8Array {
  const source = rows.source[row] as number;
  const position = rows.position[row] as number;
  if (source === earlierRow) {
    return storedValue(position, rows, files, databases);
  }
  const database = databases[source - 1];
  if (database) {
    return readDatabaseValue(database, position, rows.element[row] as number);
  }
  const segment = files.segments[source - 1 - files.databases.length];
  return (segment && readExactly(segment.file, position, rows.length[row] as number)) ?? noValue;
}
