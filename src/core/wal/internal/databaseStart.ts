import { fstatSync } from 'node:fs';
import { throwIfUnexpected } from '../../base/errors';
import type { JobFile } from '../../snapshot/internal/pages/fileReads';
import { EarlierHistory } from './earlierHistory';
import type { LoggedEntries } from './logEntries';
import { type LoggedDatabase, readLoggedDatabase, visitRows } from './loggedDatabase';
import type { Replay } from './replay';

/** A server that uses the file can overwrite a page between two reads. */
const maxAttempts = 5;

/**
 * Returns undefined if the file cannot be read: a `db` that was copied while etcd wrote to it can be corrupted. The log
 * is readable without it.
 */
export function* readIfPossible({ file }: JobFile): Generator<number, LoggedDatabase | undefined> {
  for (let attempts = 1; ; attempts++) {
    try {
      // The file may have grown since it was opened.
      const database = yield* readLoggedDatabase({ file, fileSize: fstatSync(file).size });
      if (database && (!database.isCorrupted || attempts === maxAttempts)) {
        return database;
      }
    } catch (error) {
      throwIfUnexpected(error);
    }
    if (attempts === maxAttempts) {
      return undefined;
    }
  }
}

/** Returns true if the last entry that was applied to a database is in the log, or directly before it. */
export function isWithin({ consistentIndex, term }: LoggedDatabase, entries: LoggedEntries): boolean {
  const isNear = consistentIndex >= entries.first - 1 && consistentIndex <= entries.last;
  // A backup of a different cluster can have an index that is in the log as well.
  return isNear && (term === 0 || (entries.termOf(consistentIndex) ?? term) === term);
}

export interface DatabaseStart {
  readonly database: LoggedDatabase;
  /** Its number among the files with values, see `recordedRows.ts`. */
  readonly source: number;
  /** The part of the log before the last entry that was applied to the database. */
  readonly earlier?: Replay | undefined;
}

/** Starts a replay with all revisions of a database. */
export function* startFromDatabase(
  replay: Replay,
  { database, source, earlier }: DatabaseStart,
): Generator<number, void> {
  const { rows, keys, leases } = replay;
  const { compactRevision } = database;
  for (const lease of database.leases) {
    leases.grant(lease);
  }
  replay.compactRevision = compactRevision;
  replay.revision = compactRevision > 1n ? compactRevision : 1n;
  let history = earlier && new EarlierHistory(earlier, replay, source);
  const finishHistory = () => {
    history?.finish(compactRevision);
    history = undefined;
  };
  yield* visitRows(database, ({ source: page, key: span, ...row }) => {
    if (row.revision > compactRevision) {
      finishHistory();
    }
    history?.addBefore(row.revision);
    const key = keys.numberOf(page, span);
    const added = rows.add({ ...row, key, source, position: row.page });
    replay.revision = row.revision > replay.revision ? row.revision : replay.revision;
    if (row.isDeletion) {
      keys.delete(key);
    } else {
      keys.put(key, added);
      leases.attach(row.lease, key);
    }
  });
  finishHistory();
}
