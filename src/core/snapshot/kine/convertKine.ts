/**
 * Turns the SQLite database of kine, such as `state.db` of k3s, into a snapshot, so that everything that reads one reads it too. Its table
 * has a row for each change, and the ID of a row is its revision (k3s-io/kine, pkg/drivers/sqlite and pkg/logstructured/sqllog).
 */
import type { Database } from 'node-sqlite3-wasm';
import { bytesFromText, equalBytes } from '../../base/bytes';
import { EtcdscopeError, isEtcdscopeError } from '../../base/errors';
import { noValue } from '../../base/keyValue';
import { KeyTable } from '../keyIndex/keyTable';
import type { BucketEntry } from '../pages/buckets';
import { leaseEntry, type WrittenRecord, writeSnapshot } from '../rebuild/writeSnapshot';

export interface KineFiles {
  /** A copy of the database, with its `-wal` file beside it. SQLite writes to both. */
  readonly path: string;
  /** The bytes of both. */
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
 * @throws EtcdscopeError `snapshot.notDatabase` with the format `sqlite` for a database of a different program; `snapshot.notUnpacked` with
 * the reason `damaged`; the errors of `writeSnapshot`.
 */
export async function* convertKine({ path, fileSize, output }: KineFiles): AsyncGenerator<number, undefined> {
  const { Database } = (await import('node-sqlite3-wasm')).default;
  let database: Database | undefined;
  try {
    database = new Database(path, { fileMustExist: true });
    // Without shared memory, SQLite reads a `-wal` file only with this lock (sqlite.org/wal.html, 8).
    database.exec('PRAGMA locking_mode = EXCLUSIVE; PRAGMA trusted_schema = OFF');
    // A view or a computed column of that name could run forever.
    const columns = database.get(
      "SELECT count(*) AS stored, sum(hidden) AS computed FROM pragma_table_xinfo('kine') WHERE EXISTS (SELECT 1 FROM sqlite_schema WHERE name = 'kine' AND rootpage > 0)",
    );
    if (!columns?.stored || columns.computed !== 0) {
      throw new EtcdscopeError('snapshot.notDatabase', { format: 'sqlite' });
    }
    const { count, compacted } =
      database.get(
        'SELECT (SELECT count(*) FROM kine) AS count, max(prev_revision) AS compacted FROM kine WHERE name = ?',
        compactionRow,
      ) ?? {};
    const leases = new Map<bigint, BucketEntry>();
    yield* writeSnapshot(output, {
      records: recordsOf(database, fileSize, leases),
      count: Number(count),
      compactRevision: integerOf(compacted),
      buckets: () => new Map([['lease', [...leases.values()]]]),
    });
    return undefined;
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
): Generator<WrittenRecord, void> {
  const statement = database.prepare(
    'SELECT id, CAST(name AS BLOB) AS name, created, deleted, create_revision, lease, CAST(value AS BLOB) AS value FROM kine ORDER BY id',
  );
  const keys = new KeyTable(1024, 64 * 1024);
  // kine stores no versions. These count the writes that the file still has.
  const versions: number[] = [];
  let [last, bytesLeft] = [0n, 2 * fileSize];
  try {
    for (const row of statement.iterate()) {
      const [key, value] = [bytesOf(row.name), bytesOf(row.value)];
      const [modRevision, lease, isDeletion] = [integerOf(row.id), integerOf(row.lease), Boolean(row.deleted)];
      bytesLeft -= key.length + value.length;
      if (modRevision <= last || bytesLeft < 0) {
        throw new EtcdscopeError('snapshot.notUnpacked', { reason: 'damaged' });
      }
      last = modRevision;
      if (key.length === 0 || equalBytes(key, compactionKey)) {
        continue;
      }
      const number = keys.numberOf(
        { bytes: key, view: new DataView(key.buffer, key.byteOffset, key.length) },
        0,
        key.length,
      );
      // The row that created a key can be compacted.
      versions[number] = isDeletion ? 0 : row.created ? 1 : (versions[number] || 1) + 1;
      // The ID of a lease is its TTL in seconds.
      if (lease > 0n && !leases.has(lease) && leases.size < maxLeases) {
        leases.set(lease, leaseEntry(lease, lease));
      }
      const createRevision = row.created ? modRevision : integerOf(row.create_revision) || modRevision;
      yield { key, value, modRevision, createRevision, version: BigInt(versions[number]), lease, isDeletion };
    }
  } finally {
    statement.finalize();
  }
}

/** kine 0.17 stores NULL as the value of a deletion, and 0.13 the last value. */
function bytesOf(value: unknown): Uint8Array {
  return value instanceof Uint8Array ? value : noValue;
}

function integerOf(value: unknown): bigint {
  return typeof value === 'bigint' || Number.isSafeInteger(value) ? BigInt(value as number) : 0n;
}
