import type { EtcdStore } from '../etcd/etcdStore';
import type { AppliedChange, ApplyOptions, ChangeReport } from './applyChanges';
import { applyChanges } from './applyChanges';
import type { ChangePlan } from './changePlan';
import { settleChanges } from './settleChanges';

/**
 * Carries out the rest of a plan.
 * @param earlier What was decided before the cluster stopped answering; empty to begin.
 * @throws {EtcdscopeError} as {@link applyChanges}, and errors of reading before anything more is written.
 */
export async function continueChanges(
  store: EtcdStore,
  plan: ChangePlan,
  earlier: readonly AppliedChange[],
  { signal, onProgress }: ApplyOptions = {},
): Promise<ChangeReport> {
  const settled = await settleChanges(store, earlier, { signal });
  const decided = settled.filter(({ outcome }) => outcome !== 'unknown');
  const isDecided = new Set(decided.map(({ change, planned }) => planned ?? change));
  const report = await applyChanges(
    store,
    { ...plan, changes: plan.changes.filter(change => !isDecided.has(change)) },
    { signal, onProgress: done => onProgress?.(decided.length + done) },
  );
  const isDoubtful = new Set(settled.filter(({ outcome }) => outcome === 'unknown').map(({ change }) => change));
  // A cluster that responds again can still carry out what it had received. That is then the conflict.
  const late = report.changes.flatMap(({ change, outcome }): readonly AppliedChange[] =>
    outcome === 'conflict' && isDoubtful.has(change) ? [{ change, outcome: 'unknown' }] : [],
  );
  const done = (await settleChanges(store, late).catch(() => [])).filter(({ outcome }) => outcome === 'done');
  const found = new Map(done.map(applied => [applied.change, applied]));
  return { ...report, changes: [...decided, ...report.changes.map(applied => found.get(applied.change) ?? applied)] };
}
