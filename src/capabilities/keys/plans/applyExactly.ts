/** Writes the rows of a plan as they are: in one transaction, or up to the first conflict. */

import * as l10n from '@vscode/l10n';
import { type EtcdscopeError, throwIfUnexpected } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { applyReturning } from '#core/restoration/applyReturning';
import { applyAtomically } from '#core/writes/applyAtomically';
import type { AppliedChange, ApplyOptions } from '#core/writes/applyChanges';
import { runWithJournal } from '#core/writes/changeJournal';
import type { PlannedChange } from '#core/writes/changePlan';
import { rangeAround } from '#core/writes/changePlan';
import { rebaseIgnoringStatus } from '#core/writes/concurrentChanges';
import { revisionsOf } from '#core/writes/revisionList';
import { WriteWindow } from '#core/writes/writeWindow';
import { namesOf } from '#report/keyInput';
import { keysText, numberText } from '#report/messageText';
import type { ApplyContext, ChangeOutcome } from '../../clusterChange';
import { writeOf } from '../applyPlan';
import { grantLeases, revokeUnused, withGrantedLeases } from '../newLeases';
import { groupSentences, type OutcomeGroup } from '../outcomeSentences';
import { objectReader, withReason } from '../shared/changedCluster';
import { canUndo, type UndoableWrite } from '../shared/undoableWrite';
import type { KeyPlan } from './keyPlan';

/**
 * Carries out a plan. The pages of an atomic one must be a single page that fits into a transaction.
 * @throws EtcdscopeError before anything is written. Later errors are in the outcome.
 */
export async function applyExactly(plan: KeyPlan, task: string, context: ApplyContext): Promise<ChangeOutcome> {
  const { cluster, count, newLeases = new Map() } = plan;
  const { signal, progress } = context;
  const store = await context.writer(cluster);
  const granted = await grantLeases(store, newLeases, signal);
  const tally = new Tally();
  const window = new WriteWindow();
  let undo: UndoableWrite | undefined;
  try {
    for await (const changes of plan.pages({ signal })) {
      const done = tally.written;
      const onProgress = (decided: number) => progress?.((done + decided) / count);
      const keys = changes.map(({ key, before }) => ({ key, modRevision: before?.modRevision ?? 0n }));
      const note = { connectionId: cluster.configuration.id, task, keys, count, isRepeatable: true };
      const report = await runWithJournal(store, note, () =>
        applyPage(store, plan, changes, granted, { signal, onProgress, window }),
      );
      tally.add(report.changes);
      undo = plan.isAtomic && canUndo(changes) ? writeOf(report.changes, rangeAround(changes)) : undefined;
      if (report.outcome !== 'done') {
        tally.stop(report.reason);
        break;
      }
    }
  } catch (error) {
    throwIfUnexpected(error);
    tally.stop(error.code === 'cancelled' ? undefined : error);
  }
  const unused = [...granted.values()].filter(id => !tally.leases.has(id));
  await revokeUnused(store, unused);
  return { ...outcomeOf(plan, tally), undo };
}

function applyPage(
  store: EtcdStore,
  { cluster, groupOf, isAtomic }: KeyPlan,
  changes: readonly PlannedChange[],
  granted: ReadonlyMap<bigint, bigint>,
  options: ApplyOptions,
) {
  const { codec } = objectReader(cluster, store);
  const rebase = cluster.isStrict ? undefined : rebaseIgnoringStatus(codec);
  const page = withGrantedLeases({ changes, unchanged: 0, groupOf, rebase, stopsAtConflict: true }, granted);
  return isAtomic ? applyAtomically(store, page, options) : applyReturning(store, page, { ...options, codec });
}

/** What has become of the rows. It keeps none of their values. */
class Tally {
  readonly groups = new Map<AppliedChange['outcome'], OutcomeGroup>();
  readonly conflicts: Uint8Array[] = [];
  readonly revisions = new Set<bigint>();
  /** Those that written keys have, or may have. */
  readonly leases = new Set<bigint>();
  isStopped = false;
  reason: EtcdscopeError | undefined;

  get written(): number {
    return this.groups.get('done')?.count ?? 0;
  }

  add(applied: readonly AppliedChange[]): void {
    for (const { outcome, change, conflict } of applied) {
      if (outcome === 'conflict') {
        this.conflicts.push(conflict ?? change.key);
        continue;
      }
      const group = this.groups.get(outcome) ?? { count: 0, first: change.key, isDeletion: !change.value };
      this.groups.set(outcome, { ...group, count: group.count + 1 });
      if (outcome === 'done' || outcome === 'unknown') {
        this.leases.add(change.lease);
      }
    }
    for (const revision of revisionsOf(applied)) {
      this.revisions.add(revision);
    }
  }

  stop(reason: EtcdscopeError | undefined): void {
    this.isStopped = true;
    this.reason = reason;
  }
}

function outcomeOf({ cluster, count, isAtomic }: KeyPlan, tally: Tally): ChangeOutcome {
  const { groups, conflicts, revisions, written, isStopped, reason } = tally;
  const [revision = 0n] = revisions;
  let done = l10n.t('Changed {0} of {1}.', numberText(written), keysText(count));
  if (written === 0) {
    done = l10n.t('Nothing was written.');
  } else if (isAtomic) {
    done = l10n.t('Changed {0} in revision {1}.', keysText(written), String(revision));
  }
  const isWritten = written > 0 || groups.has('unknown');
  const sentences = [
    ...groupSentences(groups, count, done),
    conflicts.length > 0 && l10n.t('Changed by another client in the meantime: {0}.', namesOf(conflicts)),
    isStopped && written > 0 && l10n.t('The other keys are as they were.'),
    isAtomic && groups.has('unknown') && l10n.t('Either all of them were written, or none.'),
  ];
  const isFailure = reason !== undefined && reason.code !== 'key.conflict' && !isWritten;
  const incomplete = isFailure ? 'bad' : 'warning';
  return {
    level: isStopped ? incomplete : 'good',
    sentence: withReason(cluster, sentences, reason),
    logLine: `Wrote or deleted ${written} of ${count} keys of a plan on ${cluster.configuration.id}`,
    changed: [prefixRange(Uint8Array.of())],
    revisions,
  };
}
