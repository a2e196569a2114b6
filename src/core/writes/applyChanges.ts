/** Writes a change in guarded transactions. */

import { equalBytes } from '../base/bytes';
import type { BatchLimits } from '../base/collections';
import type { EtcdscopeError } from '../base/errors';
import { throwIfAborted, throwIfUnexpected } from '../base/errors';
import type { EtcdStore } from '../etcd/etcdStore';
import type { GuardedWrite } from '../etcd/lostWrite';
import { readKey } from '../keyspace/readKey';
import type { ChangePlan, ChangeRebase, PlannedChange } from './changePlan';
import { sharingRevisions } from './distinctRevisions';
import { TransactionQueue } from './internal/transactionQueue';
import { expectedState, maxWriteAttempts, pauseAfterConflict } from './writeAttempts';
import { WriteWindow } from './writeWindow';

export interface ApplyOptions {
  /** Cancels between two transactions. */
  readonly signal?: AbortSignal;
  /** Called after each transaction with the number of changes that are decided. */
  readonly onProgress?: (done: number) => void;
  /** For the pages of one change, so that each of them need not find the pace of the member again. */
  readonly window?: WriteWindow | undefined;
}

export interface AppliedChange {
  readonly change: PlannedChange;
  /** The change in the plan, if `change` is the result of its `rebase`. */
  readonly planned?: PlannedChange | undefined;
  /**
   * `conflict`: somebody else has written the key since the plan was made. `leaseGone`: its lease has expired, and with
   * it the key would have been deleted. `tooLarge`: the server refuses a value of this size. `unknown`: the server did
   * not confirm it. All but `done` and `unknown` have left the key alone.
   */
  readonly outcome: 'done' | 'conflict' | 'leaseGone' | 'tooLarge' | 'unknown' | 'notReached';
  /** The revision of the write; only if it is done. */
  readonly revision?: bigint;
  /** The revision of an earlier write of the same value: see `changePlan.ts`. */
  readonly firstRevision?: bigint;
  /** The key that somebody else has written; only for a conflict. */
  readonly conflict?: Uint8Array;
  /** True if that key no longer exists, for example because its lease has expired. */
  readonly isGone?: boolean;
  /**
   * True for an object that was written without its owners, and is not known to have them since: see
   * `applyReturning.ts`.
   */
  readonly lacksOwner?: boolean;
}

/** The result of {@link applyChanges}, for the whole plan and for each change. */
export interface ChangeReport {
  /**
   * `stopped`: an error has ended it, or without a `reason` a key that could not be written. The changes that were
   * not sent yet are `notReached`.
   */
  readonly outcome: 'done' | 'stopped' | 'cancelled';
  /** In the order of the plan. */
  readonly changes: readonly AppliedChange[];
  readonly reason?: EtcdscopeError;
}

/** Why no more is written. */
type Stop = Omit<ChangeReport, 'changes'>;

/**
 * The limits of one transaction: the number of comparisons (--max-txn-ops), and bytes of keys and values, with those
 * that are compared. etcd permits requests of 1.5 MiB by default (--max-request-bytes).
 */
const together: BatchLimits<PlannedChange> = {
  maxItems: 128,
  maxSize: 1024 * 1024,
  sizeOf: ({ key, before, value, movedFrom }) =>
    key.length + [before?.value, value, movedFrom?.value].reduce((sum, bytes) => sum + (bytes?.length ?? 0), 0),
};

/**
 * Returns the limits of the transactions that carry out some changes. A revision and a value are compared for each key
 * that exists.
 */
export function transactionLimits(changes: readonly PlannedChange[]): BatchLimits<PlannedChange> {
  return { ...together, maxItems: Math.floor(together.maxItems / countComparisons(changes)) };
}

/** Returns the highest number of comparisons that guard one of the changes. */
function countComparisons(changes: readonly PlannedChange[]): number {
  if (changes.some(({ movedFrom }) => movedFrom)) {
    return 3;
  }
  return changes.some(({ before }) => before) ? 2 : 1;
}

/**
 * Carries out a plan in transactions of many keys. A key that somebody else has written in the meantime is left alone,
 * unless the `rebase` of the plan accepts its new state. The others are still written. Reports for each key what has
 * happened.
 * @throws {EtcdscopeError} `store.readOnly` before anything is written. All other errors are in the report.
 */
export async function applyChanges(
  store: EtcdStore,
  plan: ChangePlan,
  options: ApplyOptions = {},
): Promise<ChangeReport> {
  const report = await retryConflicts(store, await applyOnce(store, plan, options), plan.rebase, options);
  const isPending = ({ outcome }: AppliedChange) => outcome === 'notReached';
  if (!isStoppedByKey(report) || !report.changes.every(each => each.outcome === 'done' || isPending(each))) {
    return report;
  }
  // The rebase has settled each conflict that stopped the plan.
  const changes = report.changes.filter(isPending).map(({ change }) => change);
  const onProgress = (done: number) => options.onProgress?.(report.changes.length - changes.length + done);
  const rest = await applyChanges(store, { ...plan, changes }, { ...options, onProgress });
  let next = 0;
  return { ...rest, changes: report.changes.map(each => (isPending(each) ? (rest.changes[next++] ?? each) : each)) };
}

function isStoppedByKey({ outcome, reason }: ChangeReport): boolean {
  return outcome === 'stopped' && !reason;
}

async function retryConflicts(
  store: EtcdStore,
  report: ChangeReport,
  rebase: ChangeRebase | undefined,
  options: ApplyOptions,
): Promise<ChangeReport> {
  if (!rebase || (report.outcome !== 'done' && !isStoppedByKey(report))) {
    return report;
  }
  const changes = [...report.changes];
  // One at a time: the time between reading a key and writing it must be shorter than that between two writes of its
  // controller.
  for (const [index, applied] of report.changes.entries()) {
    if (applied.outcome === 'conflict' && applied.change.before && !applied.isGone) {
      const retried = await retryConflict(store, applied, rebase, options);
      changes[index] = retried.changes[0] ?? applied;
      if (retried.outcome !== 'done') {
        return { ...retried, changes };
      }
    }
  }
  return { ...report, changes };
}

/** Applies one change to the newest state of its key. The report has no change if it remains a conflict. */
async function retryConflict(
  store: EtcdStore,
  { change: planned }: AppliedChange,
  rebase: ChangeRebase,
  { signal }: ApplyOptions,
): Promise<ChangeReport> {
  try {
    for (let attempt = 1; attempt < maxWriteAttempts; attempt++) {
      await pauseAfterConflict(attempt);
      const current = await readKey(store, planned.key, { signal });
      const change = current && (await rebase(planned, current));
      if (!change) {
        break;
      }
      const report = await applyOnce(store, { changes: [change], unchanged: 0 }, { signal });
      if (report.changes[0]?.outcome !== 'conflict') {
        return { ...report, changes: report.changes.map(applied => ({ ...applied, planned })) };
      }
    }
    return { outcome: 'done', changes: [] };
  } catch (error) {
    throwIfUnexpected(error);
    return error.code === 'cancelled'
      ? { outcome: 'cancelled', changes: [] }
      : { outcome: 'stopped', reason: error, changes: [] };
  }
}

async function applyOnce(
  store: EtcdStore,
  plan: ChangePlan,
  { signal, onProgress, window = new WriteWindow() }: ApplyOptions = {},
): Promise<ChangeReport> {
  const { changes, stopsAtConflict = false } = plan;
  const applied = new Map<PlannedChange, AppliedChange>();
  const decide = (some: readonly PlannedChange[], result: Omit<AppliedChange, 'change'>) => {
    for (const change of some) {
      applied.set(change, { change, ...result });
    }
    onProgress?.(applied.size);
  };
  const report = (outcome: ChangeReport['outcome'], reason?: EtcdscopeError): ChangeReport => ({
    outcome,
    changes: changes.map(change => applied.get(change) ?? { change, outcome: 'notReached' }),
    ...(reason && { reason }),
  });
  const queue = new TransactionQueue(plan, transactionLimits(changes), store.etcdPrefixes);
  /** Gives changes a revision of their own, unless somebody else has done so. */
  const writeAgain = async (some: readonly PlannedChange[], revision: bigint): Promise<Stop | undefined> => {
    for (const change of some) {
      const { key, value, lease } = change;
      try {
        const again = await store.writeTogether([{ key, expectedModRevision: revision, value, lease }]);
        decide([change], { outcome: 'done', revision: again.revision ?? revision, firstRevision: revision });
      } catch (error) {
        throwIfUnexpected(error);
        if (error.facts.outcome === 'unknown') {
          decide([change], { outcome: 'unknown' });
        }
        return { outcome: 'stopped', reason: error };
      }
    }
    return undefined;
  };
  const write = async (batch: readonly PlannedChange[]): Promise<Stop | undefined> => {
    try {
      throwIfAborted(signal);
      // Without the signal: a transaction that was sent is awaited, so that its outcome is known.
      const { revision, conflicts } = await window.send(batch.length, followsWrite =>
        store.writeTogether(batch.flatMap(writesOf), { followsWrite }),
      );
      if (revision === undefined) {
        const conflictOf = (change: PlannedChange) =>
          conflicts.find(({ key }) => [change, change.movedFrom].some(each => each && equalBytes(each.key, key)));
        const others = batch.filter(change => {
          const conflict = conflictOf(change);
          if (conflict) {
            decide([change], { outcome: 'conflict', conflict: conflict.key, isGone: conflict.modRevision === 0n });
          }
          return !conflict;
        });
        if (stopsAtConflict) {
          return { outcome: 'stopped' };
        }
        if (others.length > 0) {
          queue.addNext(others);
        }
      } else {
        decide(batch, { outcome: 'done', revision });
        return await writeAgain(sharingRevisions(batch, store.etcdPrefixes), revision);
      }
    } catch (error) {
      throwIfUnexpected(error, 'store.readOnly');
      if (error.code === 'cancelled') {
        return { outcome: 'cancelled' };
      }
      if (error.code !== 'request.tooLarge' && error.code !== 'lease.notFound') {
        if (error.facts.outcome === 'unknown') {
          decide(batch, { outcome: 'unknown' });
        }
        return { outcome: 'stopped', reason: error };
      }
      // The server does not say which key it refuses.
      const half = Math.ceil(batch.length / 2);
      if (batch.length === 1) {
        decide(batch, { outcome: error.code === 'lease.notFound' ? 'leaseGone' : 'tooLarge' });
        return stopsAtConflict ? { outcome: 'stopped' } : undefined;
      }
      queue.addNext(batch.slice(0, half), batch.slice(half));
    }
    return undefined;
  };
  const stops = await queue.run(window, write);
  // After a conflict, the plan can continue. After an error, it cannot.
  const stopped =
    stops.find(({ reason }) => reason) ?? stops.find(({ outcome }) => outcome === 'cancelled') ?? stops[0];
  return report(stopped?.outcome ?? 'done', stopped?.reason);
}

export function writesOf({ key, before, value, lease, movedFrom }: PlannedChange): readonly GuardedWrite[] {
  const write = { key, ...expectedState(before), lease, ...(value && { value }) };
  return movedFrom ? [{ key: movedFrom.key, ...expectedState(movedFrom) }, write] : [write];
}

/**
 * Why a key was left as it was. `exists`: there is a key with the new name. `changed`: other clients have written it.
 * `encrypted`: it can only be decrypted under its own name. `kubernetes`: an API server could not use the object under
 * the new name. `unnamed`: nothing would be left of its name. `unreviewed`: the original of a copy has changed. `skipped`: see
 * `Rewrite`. The others as in `AppliedChange`.
 */
export type LeftReason =
  | 'exists'
  | 'changed'
  | 'encrypted'
  | 'kubernetes'
  | 'unnamed'
  | 'unreviewed'
  | 'skipped'
  | Exclude<AppliedChange['outcome'], 'done' | 'conflict' | 'notReached'>;

export interface LeftKeys {
  readonly why: LeftReason;
  readonly count: number;
  /** The first of them, by its old name; for `exists`, the name that is taken. */
  readonly first: Uint8Array;
}
