/**
 * Finds out what has deleted the keys with a lease whose deletions come from a database. The database has the exact
 * revisions, but only the log has the requests.
 */
import { compareBytes } from '../../base/bytes';
import { firstNotBefore, getOrCreate } from '../../base/collections';
import { isBeforeRangeEnd } from '../../base/keyRange';
import { registryOfKey } from '../../kubernetes/registryPath';
import type { EntryRange } from './entryRequests';
import type { JudgedRequests } from './judgedRequests';
import type { LoggedDatabase } from './loggedDatabase';
import type { LoggedKeys, LoggedOperation } from './loggedRequest';
import { deletionCauses } from './recordedRows';
import type { Replay } from './replay';

/** The last deletion of a key while it had one lease. */
interface OpenDeletion {
  readonly key: Uint8Array;
  readonly lease: bigint;
  row: number;
  /** Whether a client has deleted the key since its last write, and before the end of the lease. */
  byClient: 'no' | 'maybe' | 'yes';
}

/** The number of times that a request can cover a key. A small log can delete every key in each of its requests. */
const maxCovered = 2 ** 24;

export interface StoredDeletionsScope {
  readonly database: LoggedDatabase;
  /** The entries that were applied to the database. */
  readonly range: EntryRange;
  /** The revision before the first entry. The log has no requests for earlier deletions. */
  readonly start: bigint;
}

/** Sets the causes of those deletions that the log proves. Call it right after `startFromDatabase`. */
export function* explainStoredDeletions(
  replay: Replay,
  requests: JudgedRequests,
  { database, range, start }: StoredDeletionsScope,
): Generator<number, void> {
  const deletions = listOpenDeletions(replay, start);
  if (deletions.length === 0) {
    return;
  }
  const watched = new WatchedDeletions(deletions);
  const alive = new Set(database.leases);
  yield* requests.visit(range, (_index, request, { bytes }, _segment, doubt) => {
    const isCertain = doubt !== 'admission';
    if (request?.kind === 'revoke' && !alive.has(request.lease)) {
      watched.end(request.lease, isCertain);
    } else if (request?.kind === 'put' || request?.kind === 'delete' || request?.kind === 'transaction') {
      watched.apply(request, bytes, isCertain);
    }
  });
  for (const deletion of deletions) {
    replay.rows.cause[deletion.row] = watched.findCause(deletion);
  }
}

/** Returns them in key order. Nobody asks for the end of the many Events of Kubernetes. */
function listOpenDeletions({ rows, keys }: Replay, start: bigint): readonly OpenDeletion[] {
  const leases = new Map<number, bigint>();
  const found = new Map<string, OpenDeletion>();
  for (let row = 0; row < rows.count; row++) {
    const number = rows.key[row] as number;
    const lease = leases.get(number);
    leases.delete(number);
    if (rows.lease[row] !== 0n) {
      leases.set(number, rows.lease[row] as bigint);
    }
    const isOpen = rows.isDeletion[row] === 1 && rows.isLikely[row] === 0 && rows.cause[row] === deletionCauses.unknown;
    if (!isOpen || lease === undefined || (rows.revision[row] as bigint) <= start) {
      continue;
    }
    const key = keys.bytesOf(number);
    if (registryOfKey(key, undefined) === undefined) {
      const deletion = getOrCreate(found, `${number} ${lease}`, () => ({ key, lease, row, byClient: 'no' as const }));
      if (deletion.row !== row) {
        // The key was written with the same lease again, so the lease had not ended.
        rows.cause[deletion.row] = deletionCauses.deleteRequest;
        deletion.row = row;
      }
    }
  }
  return [...found.values()].sort((a, b) => compareBytes(a.key, b.key));
}

class WatchedDeletions {
  /** For each lease that has a request to end it, whether that request has certainly succeeded. */
  private readonly ended = new Map<bigint, boolean>();
  private readonly leases: ReadonlySet<bigint>;
  private covered = 0;

  constructor(private readonly deletions: readonly OpenDeletion[]) {
    this.leases = new Set(deletions.map(({ lease }) => lease));
  }

  end(lease: bigint, isCertain: boolean): void {
    if (this.leases.has(lease)) {
      this.ended.set(lease, isCertain);
    }
  }

  /** @param isCertain False if the operation may not have been carried out. */
  apply(operation: LoggedOperation, bytes: Uint8Array, isCertain: boolean): void {
    if (operation.kind === 'transaction') {
      const isUnconditional = isCertain && operation.compares.length === 0;
      for (const inner of operation.success) {
        this.apply(inner, bytes, isUnconditional);
      }
      for (const inner of operation.failure) {
        this.apply(inner, bytes, false);
      }
    } else if (operation.kind === 'delete') {
      for (const deletion of this.findCovered(operation, bytes)) {
        deletion.byClient = isCertain || deletion.byClient === 'yes' ? 'yes' : 'maybe';
      }
    } else if (operation.kind === 'put' && this.leases.has(operation.lease)) {
      const written = this.findCovered({ key: operation.key, rangeEnd: { start: 0, end: 0 } }, bytes);
      for (const deletion of written.filter(({ lease }) => lease === operation.lease)) {
        deletion.byClient = isCertain || deletion.byClient === 'no' ? 'no' : 'maybe';
      }
    }
  }

  findCause({ lease, byClient }: OpenDeletion): number {
    if (!this.ended.has(lease)) {
      return byClient === 'no' ? deletionCauses.unknown : deletionCauses.deleteRequest;
    }
    if (byClient === 'maybe' || this.covered > maxCovered) {
      return deletionCauses.unknown;
    }
    return byClient === 'yes' ? deletionCauses.deleteRequest : deletionCauses.leaseEnd;
  }

  /** Returns the deletions of the keys of a request whose leases can still exist. */
  private findCovered(keys: Pick<LoggedKeys, 'key' | 'rangeEnd'>, bytes: Uint8Array): readonly OpenDeletion[] {
    const { deletions } = this;
    const key = bytes.subarray(keys.key.start, keys.key.end);
    const rangeEnd = bytes.subarray(keys.rangeEnd.start, keys.rangeEnd.end);
    const isInside = (each: Uint8Array) =>
      rangeEnd.length > 0 ? isBeforeRangeEnd(each, rangeEnd) : compareBytes(each, key) === 0;
    const keyAt = (index: number) => (deletions[index] as OpenDeletion).key;
    const from = firstNotBefore(index => compareBytes(keyAt(index), key) < 0, deletions.length);
    const to = firstNotBefore(index => isInside(keyAt(index)), deletions.length, from);
    this.covered += to - from;
    return this.covered > maxCovered ? [] : deletions.slice(from, to).filter(({ lease }) => !this.ended.get(lease));
  }
}
