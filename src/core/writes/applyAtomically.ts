/** Writes a plan in one transaction: in one revision, completely or not at all. */

import { latin1FromBytes } from '../base/bytes';
import { sumOf } from '../base/collections';
import { throwIfAborted, throwIfUnexpected } from '../base/errors';
import type { CallOptions } from '../base/keyValue';
import type { EtcdReader } from '../etcd/etcdReader';
import type { EtcdStore } from '../etcd/etcdStore';
import { type AppliedChange, type ChangeReport, writesOf } from './applyChanges';
import { type ChangePlan, type PlannedChange, withCurrentStates } from './changePlan';
import { watchedBy } from './distinctRevisions';
import { maxWriteAttempts, pauseAfterConflict } from './writeAttempts';

/** Why some changes cannot be written in one transaction. */
export type AtomicObstacle =
  | { readonly reason: 'operations'; readonly limit: number }
  | { readonly reason: 'size' }
  /** Two Kubernetes objects of one resource. See `distinctRevisions.ts`. */
  | { readonly reason: 'revisions'; readonly keys: readonly Uint8Array[] };

/** No server is asked for more than this, so no more changes have to be in memory. */
export const maxAtomicOperations = 10_000;
export const maxAtomicBytes = 64 * 1024 * 1024;

/** Bytes that a comparison, a write and a read add to the key and the value of an operation. */
const overheadOfOperation = 48;

/** Returns the bytes that a change takes in a transaction, which names each key three times. */
export function sizeInTransaction(change: PlannedChange): number {
  return sumOf(writesOf(change), ({ key, value }) => 3 * key.length + (value?.length ?? 0) + overheadOfOperation);
}

/**
 * Asks the server whether it accepts a transaction of these changes. Writes nothing.
 * @throws {EtcdscopeError} whatever reading throws.
 */
export async function findAtomicObstacle(
  store: EtcdReader,
  changes: readonly PlannedChange[],
  options: CallOptions = {},
): Promise<AtomicObstacle | undefined> {
  const firstOfResource = new Map<string, Uint8Array>();
  for (const change of changes) {
    for (const resource of watchedBy(change, store.etcdPrefixes)) {
      const other = firstOfResource.get(resource);
      if (other) {
        return { reason: 'revisions', keys: [other, change.key] };
      }
      firstOfResource.set(resource, change.key);
    }
  }
  const [first] = changes;
  if (!first) {
    return undefined;
  }
  const operations = changes.flatMap(writesOf).length;
  const limit = await store.findOperationLimit(first.key, Math.min(operations, maxAtomicOperations), options);
  if (limit < operations) {
    return { reason: 'operations', limit };
  }
  const bytes = sumOf(changes, sizeInTransaction);
  const fits = bytes <= maxAtomicBytes && (await store.acceptsRequest(first.key, bytes, options));
  return fits ? undefined : { reason: 'size' };
}

/**
 * Carries out a plan in one transaction. If another client has written one of its keys, and the `rebase` of the plan
 * does not accept that, nothing is written. All errors are in the report.
 */
export async function applyAtomically(
  store: EtcdStore,
  { changes: planned, rebase }: ChangePlan,
  { signal }: CallOptions = {},
): Promise<ChangeReport> {
  const changes = [...planned];
  const all = (result: Omit<AppliedChange, 'change'>) => changes.map(change => ({ change, ...result }));
  try {
    // This store can be a new connection, which assumes the default limit until it has asked.
    const obstacle = await findAtomicObstacle(store, changes, { signal });
    if (obstacle) {
      return { outcome: 'stopped', changes: all({ outcome: 'tooLarge' }) };
    }
    for (let attempt = 1; ; attempt++) {
      throwIfAborted(signal);
      // Without the signal: a transaction that was sent is awaited, so that its outcome is known.
      const { revision, conflicts } = await store.writeTogether(changes.flatMap(writesOf));
      if (revision !== undefined) {
        return { outcome: 'done', changes: all({ outcome: 'done', revision }) };
      }
      const written = new Set(conflicts.map(({ key }) => latin1FromBytes(key)));
      const isWritten = (change: PlannedChange) =>
        writesOf(change).some(({ key }) => written.has(latin1FromBytes(key)));
      const remaining = new Set<PlannedChange>();
      await pauseAfterConflict(attempt);
      for await (const [change, current] of withCurrentStates(store, changes.filter(isWritten), { signal })) {
        const rebased = current && attempt < maxWriteAttempts ? await rebase?.(change, current) : undefined;
        if (rebased) {
          changes[changes.indexOf(change)] = rebased;
        } else {
          remaining.add(change);
        }
      }
      if (remaining.size > 0) {
        const outcomeOf = (change: PlannedChange) => (remaining.has(change) ? 'conflict' : 'notReached');
        return { outcome: 'stopped', changes: changes.map(change => ({ change, outcome: outcomeOf(change) })) };
      }
    }
  } catch (error) {
    throwIfUnexpected(error, 'store.readOnly');
    const applied = all({ outcome: error.facts.outcome === 'unknown' ? 'unknown' : 'notReached' });
    return error.code === 'cancelled'
      ? { outcome: 'cancelled', changes: applied }
      : { outcome: 'stopped', reason: error, changes: applied };
  }
}
