import { isOutage } from '#core/base/errors';
import type { KeyRange } from '#core/base/keyRange';
import { keyText } from '#core/keyspace/keyText';
import type { AppliedChange } from '#core/writes/applyChanges';
import { runWithJournal } from '#core/writes/changeJournal';
import type { ChangePlan, PlannedChange } from '#core/writes/changePlan';
import { rangeAround } from '#core/writes/changePlan';
import { continueChanges } from '#core/writes/continueChanges';
import { lastOf, revisionsOf } from '#core/writes/revisionList';
import { keysText, numberText } from '#report/messageText';
import type { ApplyContext, ChangeOutcome, ClusterChange } from '../clusterChange';
import { outcomeSentences } from './outcomeSentences';
import { recoveryNote, recoveryNoteOf } from './recoveryNote';
import { type ChangedCluster, withReason } from './shared/changedCluster';
import { canUndo, singleWrite, type UndoableWrite } from './shared/undoableWrite';

export interface PlanTexts {
  /** The title of the progress. */
  readonly task: string;
  /** @param example A key that was written or deleted; undefined if there is none. */
  readonly done: (keys: string, all: string, example: Uint8Array | undefined) => string;
}

/**
 * Returns the part of a change that carries out a plan. After an outage, the change can be resumed, and one Undo
 * reverts all of its parts.
 * @param onDecided Called after a run that no outage has interrupted, with the changes that were written, or may have
 * been.
 */
export function applyingPlan(
  cluster: ChangedCluster,
  plan: ChangePlan,
  { task, done }: PlanTexts,
  onDecided?: (possiblyWritten: readonly PlannedChange[]) => Promise<void>,
): Required<Pick<ClusterChange, 'task' | 'keys' | 'apply'>> {
  const connectionId = cluster.configuration.id;
  const all = plan.changes.length;
  const apply = async (
    { signal, progress, writer }: ApplyContext,
    earlier: readonly AppliedChange[] = [],
  ): Promise<ChangeOutcome> => {
    const store = await writer(cluster);
    const keys = plan.changes.map(({ key, before }) => ({ key, modRevision: before?.modRevision ?? 0n }));
    const { changes, reason, outcome } = await runWithJournal(
      store,
      { connectionId, task, keys, isRepeatable: true },
      () => continueChanges(store, plan, earlier, { signal, onProgress: count => progress?.(count / all) }),
    );
    const count = changes.filter(each => each.outcome === 'done').length;
    const example = changes.find(each => each.outcome === 'done')?.change.key;
    const decided = changes.filter(each => each.outcome !== 'notReached');
    const range = rangeAround(plan.changes);
    const canResume = outcome === 'stopped' && isOutage(reason);
    // After a resumption, a conflict can be the late arrival of the first attempt.
    if (!canResume && earlier.length === 0) {
      await onDecided?.(writeOf(changes, range)?.applied?.map(({ change }) => change) ?? []);
    }
    const rateOutcome = (): ChangeOutcome['level'] => {
      if (count === all) {
        return 'good';
      }
      return reason && !writeOf(changes, range) ? 'bad' : 'warning';
    };
    return {
      level: rateOutcome(),
      sentence: withReason(
        cluster,
        outcomeSentences(changes, all, done(numberText(count), keysText(all), example)),
        reason,
      ),
      note: await recoveryNoteOf(changes, store.etcdPrefixes),
      logLine: `Wrote or deleted ${count} of ${all} keys on ${connectionId}`,
      changed: [range],
      undo: canUndo(plan.changes) ? writeOf(changes, range) : undefined,
      revisions: revisionsOf(changes),
      resume: canResume ? context => apply(context, decided) : undefined,
    };
  };
  return { task, keys: plan.changes, apply };
}

/**
 * Returns what Undo needs for these changes; undefined if nothing was written. Changes with an unknown outcome are
 * included, and Undo checks them.
 */
export function writeOf(changes: readonly AppliedChange[], range: KeyRange): UndoableWrite | undefined {
  const applied = changes.filter(({ outcome }) => outcome === 'done' || outcome === 'unknown');
  const revision = lastOf(applied.map(each => each.revision ?? 0n));
  return applied.length > 0 ? { range, revision, applied } : undefined;
}

/** Returns the outcome of a write or the deletion of one key. */
export async function singleOutcome(
  { configuration, etcdPrefixes }: ChangedCluster,
  key: Uint8Array,
  write: Parameters<typeof singleWrite>[1],
  sentence: string,
): Promise<ChangeOutcome> {
  const { before, value, revision } = write;
  return {
    level: 'good',
    sentence,
    note: await recoveryNote(before ? [before] : [], etcdPrefixes),
    logLine: `${value ? 'Wrote' : 'Deleted'} ${keyText(key)} on ${configuration.id}, revision ${revision}`,
    changed: [{ key }],
    undo: singleWrite(key, write),
  };
}
