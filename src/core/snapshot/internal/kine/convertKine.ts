/**
 * Turns the SQLite database of kine, such as `state.db` of k3s, into a snapshot, so that everything that reads one
 * reads it too. Its table has a row for each change, and the ID of a row is its revision (k3s-io/kine,
 * pkg/drivers/sqlite and pkg/logstructured/sqllog).
 */

import type { Database } from 'node-sqlite3-wasm';
import { bytesFromText, bytesWithView, equalBytes } from '../../../base/bytes';
import { EtcdscopeError, hasCode, isEtcdscopeError } from '../../../base/errors';
import { noValue } from '../../../base/keyValue';
import type { KineOrigin } from '../../snapshotDescription';
import { KeyTable } from '../keyIndex/keyTable';
import type { BucketEntry } from '../pages/buckets';
import { type JobFile, readUpTo } from '../pages/fileReads';
import { leaseEntry, type WrittenRecord, writeSnapshot } from '../writing/writeSnapshot';
import { countCommittedFrames } from './walFile';

export interface KineFiles {
  /** A copy of the database, with its `-wal` file beside it. SQLite writes to both. */
  readonly path: string;
  /** That `-wal` file, and the journal of a database without one, if they exist. */
  readonly log: JobFile | undefined;
  readonly journal: JobFile | undefined;
  /** The bytes of all. */
  readonly fileSize: number;
  /** An empty file that is open for reading and writing. */
  readonly output: number;
}

/** Not a key: its `prev_revision` is the compacted revision. */
const compactionRow = 'compact_rev_key';
const compactionKey = bytesFromText(compactionRow);

/** kine has one for each TTL that was ever asked for. */
const maxLeases = 10_000;

/**
 * Yields the progress from 0 to 1.
 * @throws EtcdscopeError `snapshot.notDatabase` with the format `sqlite` for a database of a different program;
 * `snapshot.notUnpacked` with the reason `damaged`; the errors of `writeSnapshot`.
 */
export async function* convertKine({
  path,
  log,
  journal,
  fileSize,
  output,
}: KineFiles): AsyncGenerator<number, KineOrigin> {
  const { Database } = (await import('node-sqlite3-wasm')).default;
  let database: Database | undefined;
  try {
    // The library does not undo an interrupted transaction (seen with 0.8.62). kine itself uses no journal.
    // One that is no longer needed is deleted, empty, or begins with zeros (sqlite.org/fileformat.html, 3).
    const origin = { isCorrupted: journal !== undefined && readUpTo(journal.file, 0, 8).some(byte => byte !== 0) };
    const commits = log ? countCommittedFrames(log) : 0;
    database = new Database(path, { fileMustExist: true });
    // Without shared memory, SQLite reads a `-wal` file only with this lock (sqlite.org/wal.html, 8). With the last
    // one, it opens a file that is cut off.
    database.exec('PRAGMA locking_mode = EXCLUSIVE; PRAGMA trusted_schema = OFF; PRAGMA writable_schema = ON');
    // A view or a computed column of that name could run forever.
    const columns = database.get(
      "SELECT count(*) AS stored, sum(hidden) AS computed FROM pragma_table_xinfo('kine') WHERE EXISTS (SELECT 1 FROM sqlite_schema WHERE name = 'kine' AND rootpage > 0)",
    );
    if (!columns?.stored || columns.computed !== 0) {
      throw new EtcdscopeError('snapshot.notDatabase', { format: 'sqlite' });
    }
    const ask = (query: string) => {
      try {
        return Object.values(database?.get(query) ?? {});
      } catch {
        origin.isCorrupted = true;
        return [];
      }
    };
    const [, frames = 0] = ask('PRAGMA wal_checkpoint');
    // SQLite ignores the frames after one with a wrong checksum, and zeros in the place of a part of a value, without
    // an error.
    const [state] = ask("PRAGMA quick_check('kine')");
    origin.isCorrupted ||= state !== 'ok';
    const isLogWhole = commits !== undefined && Math.max(0, Number(frames)) >= commits;
    const [count = 0] = ask('SELECT count(*) FROM kine');
    const [compacted] = ask(`SELECT prev_revision FROM kine WHERE name = '${compactionRow}'`);
    const leases = new Map<bigint, BucketEntry>();
    yield* writeSnapshot(output, {
      records: recordsOf(database, fileSize, leases, origin),
      count: Number(count),
      compactRevision: integerOf(compacted),
      buckets: () => new Map([['lease', [...leases.values()]]]),
    });
    const walFile = isLogWhole ? 'read' : 'corrupted';
    return { ...origin, walFile: log ? walFile : 'absent' };
  } catch (error) {
    throw isEtcdscopeError(error)
      ? error
      : new EtcdscopeError('snapshot.notUnpacked', { reason: 'damaged' }, { cause: error });
  } finally {
    database?.close();
  }
}

/** @param leases Receives those that the records have. */
function* recordsOf(
  database: Database,
  fileSize: number,
  leases: Map<bigint, BucketEntry>,
  origin: { isCorrupted: boolean },
): Generator<WrittenRecord, void> {
  const statement = database.prepare(
    'SELECT id, CAST(name AS BLOB) AS name, created, deleted, create_revision, lease, CAST(value AS BLOB) AS value FROM kine ORDER BY id',
  );
  const keys = new KeyTable(1024, 64 * 1024);
  // kine stores no versions. These count the writes that the file still has.
  const versions: number[] = [];
  let last = 0n;
  let bytesLeft = 2 * fileSize;
  try {
    for (const row of statement.iterate()) {
      const key = bytesOf(row.name);
      const value = bytesOf(row.value);
      const modRevision = integerOf(row.id);
      const lease = integerOf(row.lease);
      const isDeletion = Boolean(row.deleted);
      bytesLeft -= key.length + value.length;
      if (modRevision <= last || bytesLeft < 0) {
        throw new EtcdscopeError('snapshot.notUnpacked', { reason: 'damaged' });
      }
      last = modRevision;
      if (key.length === 0 || equalBytes(key, compactionKey)) {
        continue;
      }
      const number = keys.numberOf(bytesWithView(key), 0, key.length);
      if (isDeletion) {
        versions[number] = 0;
      } else {
        // The row that created a key can be compacted.
        versions[number] = row.created ? 1 : (versions[number] || 1) + 1;
      }
      // The ID of a lease is its TTL in seconds.
      if (lease > 0n && !leases.has(lease) && leases.size < maxLeases) {
        leases.set(lease, leaseEntry(lease, lease));
      }
      const createRevision = row.created ? modRevision : integerOf(row.create_revision) || modRevision;
      yield { key, value, modRevision, createRevision, version: BigInt(versions[number]), lease, isDeletion };
    }
  } catch (error) {
    if (last === 0n || hasCode(error, 'snapshot.tooLarge')) {
      throw error;
    }
    origin.isCorrupted = true;
  } finally {
    try {
      statement.finalize();
    } catch {
      // It repeats the error of the last row.
    }
  }
}

/** kine 0.17 stores NULL as the value of a deletion, and 0.13 the last value. */
function bytesOf(value: unknown): Uint8Array {
  return value instanceof Uint8Array ? value : noValue;
}

function integerOf(value: unknown): bigint {
  return typeof value === 'bigint' || Number.isSafeInteger(value) ? BigInt(value as number) : 0n;
}
