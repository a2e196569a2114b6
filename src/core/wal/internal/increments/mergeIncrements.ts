/** Writes a full backup and the incremental ones after it as one snapshot, from the same rows that are read. */

import { textFromBytes } from '../../../base/bytes';
import { EtcdscopeError } from '../../../base/errors';
import { noValue } from '../../../base/keyValue';
import { withProgress } from '../../../snapshot/internal/jobs/withProgress';
import { type BucketEntry, bucketsIn, entriesOf, newWalk } from '../../../snapshot/internal/pages/buckets';
import { readExactly } from '../../../snapshot/internal/pages/fileReads';
import {
  type Buckets,
  bigEndian,
  type WrittenRecord,
  writeSnapshot,
} from '../../../snapshot/internal/writing/writeSnapshot';
import { type LoggedDatabase, readDatabaseValue } from '../loggedDatabase';
import type { Replay } from '../replay';

/** The number of the full backup among the files with values. */
export const fullSource = 1;
/** More leases than any cluster has. */
const maxEntries = 2 ** 22;

/**
 * The result lacks the leases that were granted after the full backup, because incremental ones record only their IDs.
 * @param files Both are open: `output` is empty, and `values` has those of the incremental backups.
 * @throws EtcdscopeError as `writeSnapshot`; `snapshot.changed`.
 */
export function* mergeIncrements(
  replay: Replay,
  database: LoggedDatabase,
  files: { readonly output: number; readonly values: number },
): Generator<number, void> {
  const buckets = yield* withProgress(readSideBuckets(database), () => 0);
  yield* writeSnapshot(files.output, {
    records: listRecords(replay, database, files.values),
    count: replay.rows.count,
    compactRevision: database.compactRevision,
    buckets: () => buckets,
  });
}

function* listRecords(
  { rows, keys }: Replay,
  database: LoggedDatabase,
  values: number,
): Generator<WrittenRecord, void> {
  for (let row = 0; row < rows.count; row++) {
    const {
      key,
      revision,
      createRevision,
      version,
      lease,
      source,
      position,
      element = 0,
      length = 0,
      isDeletion = false,
    } = rows.at(row);
    const numbers = { modRevision: revision, createRevision, version, lease };
    let value: Uint8Array | undefined = noValue;
    if (!isDeletion) {
      value =
        source === fullSource ? readDatabaseValue(database, position, element) : readExactly(values, position, length);
    }
    if (!value) {
      throw new EtcdscopeError('snapshot.changed', { change: 'shorter' });
    }
    yield { key: keys.bytesOf(key), value, isDeletion, ...numbers };
  }
}

function* readSideBuckets(database: LoggedDatabase): Generator<void, Buckets> {
  const walk = newWalk(database.walk.reader);
  const buckets = new Map<string, readonly BucketEntry[]>();
  for (const bucket of yield* bucketsIn(walk)) {
    const name = textFromBytes(bucket.name);
    if (name && name !== 'key') {
      const entries = yield* entriesOf(walk, bucket, maxEntries);
      buckets.set(name, name === 'meta' ? entries.map(forgetRaftIndex) : entries);
    }
  }
  return buckets;
}

/**
 * With the index of the full backup, a rebuild would apply the entries of a member's log to keys that already have
 * them.
 */
function forgetRaftIndex(entry: BucketEntry): BucketEntry {
  return textFromBytes(entry.key) === 'consistent_index' ? { ...entry, value: bigEndian(0n) } : entry;
}
