/**
 * Values from before a log, which only their key and revision are known of. A database can still have them: in its tree
 * if it is older, and in its free pages, which bbolt does not overwrite until it needs them.
 */

import {
  emptyRecord,
  isDeletion,
  isRevision,
  readRecord,
  signed64,
} from '../../snapshot/internal/keyIndex/storedRecord';
import type { ElementVisitor } from '../../snapshot/internal/pages/boltPage';
import { newWalk } from '../../snapshot/internal/pages/buckets';
import { readUint64 } from '../../snapshot/internal/pages/fileReads';
import { visitFreePages, visitTree } from '../../snapshot/internal/survey/visitFreePages';
import type { LoggedDatabase } from './loggedDatabase';
import { noSource, type RecordedRows, type ValuePlace } from './recordedRows';
import type { Replay } from './replay';

/** Searches the databases for the missing values of a replay. Reads them only if there are any. */
export function* findMissingValues(
  { rows, keys }: Replay,
  databases: readonly (LoggedDatabase | undefined)[],
): Generator<number, void> {
  const missing = missingRows(rows);
  const record = emptyRecord();
  for (const [index, database] of databases.entries()) {
    if (!database || missing.size === 0) {
      continue;
    }
    const found = new Map<number, FoundValue>();
    const otherKeys = new Set<bigint>();
    const visit: ElementVisitor = (leaf, element, isBucket, start, end, valueEnd) => {
      const { bytes, view, id } = leaf;
      if (isBucket || !isRevision(bytes, start, end) || isDeletion(bytes, start, end)) {
        return;
      }
      const revision = view.getBigInt64(start);
      const row = missing.get(revision);
      // A former `key` bucket can be within another page. Its values cannot be read by the ID of that page.
      const isReadable = database.keyBucket.inline !== undefined || readUint64(bytes, leaf.start) === id;
      if (row === undefined || !isReadable || !readRecord(bytes, end, valueEnd, record)) {
        return;
      }
      if (keys.table.isKey(rows.key[row] as number, view, record.keyStart, record.keyEnd)) {
        found.set(row, {
          revision,
          place: { source: index + 1, position: id, element },
          createRevision: signed64(record.createLow, record.createHigh),
          version: signed64(record.versionLow, record.versionHigh),
          lease: signed64(record.leaseLow, record.leaseHigh),
        });
      } else {
        otherKeys.add(revision);
      }
    };
    yield* visitAllPages(database, visit);
    const end = endOfSharedHistory(found, otherKeys);
    for (const [row, { revision, place, createRevision, version, lease }] of found) {
      if (end === undefined || revision < end) {
        rows.place(row, place);
        rows.createRevision[row] = createRevision;
        rows.version[row] = version;
        rows.lease[row] = lease;
        missing.delete(revision);
      }
    }
  }
  completeNumbers(rows, keys.table.count);
}

interface FoundValue {
  readonly revision: bigint;
  readonly place: ValuePlace;
  readonly createRevision: bigint;
  readonly version: bigint;
  readonly lease: bigint;
}

/**
 * Returns the first revision at which a database has another key than the log, or undefined. If a cluster was restored,
 * a backup from before that has different writes from then on, some of them by chance to the same keys at the same
 * revisions.
 */
function endOfSharedHistory(
  found: ReadonlyMap<number, FoundValue>,
  otherKeys: ReadonlySet<bigint>,
): bigint | undefined {
  // A transaction can write several keys at one revision.
  const shared = new Set([...found.values()].map(({ revision }) => revision));
  return [...otherKeys]
    .filter(revision => !shared.has(revision))
    .reduce<bigint | undefined>(
      (first, revision) => (first === undefined || revision < first ? revision : first),
      undefined,
    );
}

/** Returns the rows without a value by their revision. The API server writes one key in each. */
function missingRows(rows: RecordedRows): Map<bigint, number> {
  const missing = new Map<bigint, number>();
  for (let row = 0; row < rows.count; row++) {
    if (rows.source[row] === noSource && rows.isDeletion[row] === 0) {
      missing.set(rows.revision[row] as bigint, row);
    }
  }
  return missing;
}

function* visitAllPages(
  { walk: { reader }, keyBucket }: LoggedDatabase,
  visit: ElementVisitor,
): Generator<number, void> {
  const walk = newWalk(reader);
  yield* visitTree(walk, visit);
  if (!keyBucket.inline) {
    yield* visitFreePages(walk, visit);
  }
}

/** Continues the creation and the number of writes from the values that were found. */
function completeNumbers({ count, key, createRevision, version, isDeletion }: RecordedRows, keys: number): void {
  /** For each key, its last row plus 1. */
  const last = new Uint32Array(keys);
  for (let row = 0; row < count; row++) {
    const before = (last[key[row] as number] as number) - 1;
    if (before >= 0 && isDeletion[row] === 0 && isDeletion[before] === 0 && createRevision[row] === 0n) {
      createRevision[row] = createRevision[before] as bigint;
      version[row] = version[before] === 0n ? 0n : (version[before] as bigint) + 1n;
    }
    last[key[row] as number] = row + 1;
  }
}
