import { KeyTable } from '../../snapshot/internal/keyIndex/keyTable';
import { guardOf } from './guardOfTransaction';
import type { DatabaseRow, LoggedDatabase } from './loggedDatabase';
import { changesIn, type LoggedRequest, putsIn } from './loggedRequest';
import type { KeyBytes } from './replayedKeys';

/**
 * Finds writes that etcd cannot have refused, and that a database lacks nevertheless. A copy of a file that etcd was
 * writing to can have an older version of a page. At the end of the database and before its last compaction, that
 * leaves no gap between revisions.
 */
export class CertainWrites {
  private readonly keys = new KeyTable(1024, 64 * 1024);
  private readonly leases: ReadonlySet<bigint>;
  /** The keys that exist after a creation, whether it succeeded or not, with its lease. */
  private readonly created = new Map<number, bigint>();
  /** A key that still has the revision that a write expects would have been changed by it. */
  private updates: { readonly key: number; readonly revision: bigint }[] = [];
  private readonly revoked = new Set<bigint>();
  private readonly newest = new Map<number, Pick<DatabaseRow, 'revision' | 'lease'>>();

  constructor(private readonly database: LoggedDatabase) {
    this.leases = new Set([0n, ...database.leases]);
  }

  /** Call this for the last requests that were applied to the database, in order. */
  apply(request: LoggedRequest, source: KeyBytes): void {
    const { keys, created, leases } = this;
    for (const change of changesIn(request)) {
      if (change.kind === 'delete' && change.rangeEnd.end > change.rangeEnd.start) {
        created.clear();
      } else if (change.kind === 'delete' || change.lease !== 0n) {
        created.delete(keys.find(source, change.key.start, change.key.end));
      }
    }
    const guard = guardOf(request, source.bytes);
    const [put] = putsIn(request);
    // etcd refuses a put whose lease has expired.
    if (guard?.target === 'mod' && leases.has(put?.lease ?? 0n)) {
      const key = keys.numberOf(source, guard.key.start, guard.key.end);
      if (guard.number > 0n) {
        this.updates.push({ key, revision: guard.number });
      } else if (put && !put.keepsLease && !put.keepsValue) {
        created.set(key, put.lease);
      }
    } else if (request.kind === 'revoke') {
      this.revoked.add(request.lease);
    } else if (request.kind === 'grant') {
      this.revoked.delete(request.lease);
    } else if (request.kind === 'compact') {
      // The key can have existed with a lease that has expired since, and a compaction leaves no trace of it.
      for (const [key] of [...created].filter(([, lease]) => lease !== 0n)) {
        created.delete(key);
      }
    } else if (request.kind === 'alarm') {
      // With an alarm, etcd refuses writes.
      created.clear();
      this.updates = [];
      this.revoked.clear();
    }
  }

  /** Call this for each row of the database, after the last request. */
  store({ source, key: { start, end }, revision, lease, isDeletion }: DatabaseRow): void {
    const key = this.revoked.has(lease) ? this.keys.numberOf(source, start, end) : this.keys.find(source, start, end);
    if (key >= 0) {
      this.newest.set(key, { revision: isDeletion ? 0n : revision, lease });
    }
  }

  get isAnyMissing(): boolean {
    const { database, newest } = this;
    // The log also has the requests for which a user lacks the permission.
    return (
      !database.isAuthEnabled &&
      database.alarms.length === 0 &&
      ([...this.created.keys()].some(key => !newest.has(key)) ||
        this.updates.some(({ key, revision }) => newest.get(key)?.revision === revision) ||
        [...newest.values()].some(({ lease }) => this.revoked.has(lease)))
    );
  }
}
