import * as l10n from '@vscode/l10n';
import type { ChangeOutcome, ClusterChange } from '#capabilities/clusterChange';
import type { ChangedCluster } from '#capabilities/keys/shared/changedCluster';
import { keysLabel } from '#capabilities/keys/shared/planChoices';
import { readRows } from '#capabilities/keys/shared/planRows';
import { actionOf, type KeyPlan } from '#capabilities/keys/shared/plans';
import { describeAtomicity } from '#capabilities/keys/shared/planTables';
import { compareBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import type { CallOptions } from '#core/base/keyValue';
import type { PlannedChange } from '#core/writes/changePlan';
import { keysText } from '#report/messageText';
import { listSectionLines } from '../writes/questionLines';
import { partOfRows, type Review, type ReviewRow, secretHazard } from './review';
import { tickOnly } from './ticks';

/** The limits of the rows in memory. Further rows are counted, and cannot be unticked. */
const maxRows = 200_000;
const maxBytes = 256 * 1024 * 1024;

export interface PlanReviewOptions<Outcome extends ChangeOutcome> extends CallOptions {
  /** Plans the same change from the current keys. */
  readonly planAgain?: ((options: CallOptions) => Promise<ClusterChange<Outcome>>) | undefined;
}

/** Reads the rows of a change. @throws EtcdscopeError as the pages of its plan do. */
export async function planReview<Outcome extends ChangeOutcome>(
  cluster: ChangedCluster,
  change: ClusterChange<Outcome>,
  { planAgain, signal }: PlanReviewOptions<Outcome>,
): Promise<Review<Outcome>> {
  const { choices, plan } = change;
  const { optional = [], presets = [] } = choices ?? {};
  const { rows: planned, unlisted } = plan ? await listRows(plan, { signal }) : { rows: [], unlisted: 0 };
  const skipped = optional.map(each => ({ ...rowOf(each, [secretHazard()]), isOptional: true, choice: false }));
  const rows = [...planned, ...skipped].sort((a, b) => compareBytes(a.key, b.key));
  const first = presets.find(({ isDefault }) => isDefault);
  if (first) {
    tickOnly(rows, first.keys);
  }
  return {
    keyspace: cluster,
    rows,
    unlisted,
    whole: change,
    lines: presentItems([
      unlisted > 0 && l10n.t('⚠ Also changed, although this page has no room for their rows: {0}.', keysText(unlisted)),
      plan && describeAtomicity(plan),
      ...listSectionLines(change.consequences.slice(1), true),
    ]),
    canTick: choices !== undefined,
    presets,
    nameEffect: ticked => (choices ? `${choices.verb} ${keysLabel(ticked.length + unlisted)}` : change.confirmLabel),
    plan: async (_ticked, options) => {
      const part = partOfRows(rows);
      const isWhole = part.omitted.size + part.values.size + optional.length === 0;
      return { cluster, change: isWhole || !choices ? change : await choices.narrow(part, options) };
    },
    again: planAgain && (async options => planReview(cluster, await planAgain(options), { ...options, planAgain })),
  };
}

async function listRows(plan: KeyPlan, options: CallOptions) {
  const rows: ReviewRow[] = [];
  let bytes = 0;
  for await (const { change, hazards } of readRows(plan, { ...options, hasDeletedValues: true })) {
    const row = rowOf(change, hazards);
    // The new name of such a move is free only after a different key has moved.
    const mayWait = plan.inexactReason !== undefined && change.movedFrom !== undefined;
    rows.push(mayWait || plan.findsConflictsLater ? { ...row, modRevision: undefined } : row);
    bytes += (change.value?.length ?? 0) + (change.before?.value.length ?? 0);
    if (rows.length === maxRows || bytes > maxBytes) {
      return { rows, unlisted: Math.max(0, plan.count - rows.length) };
    }
  }
  return { rows, unlisted: 0 };
}

function rowOf(change: PlannedChange, hazards: readonly string[]): ReviewRow {
  const modRevision = change.before?.modRevision ?? 0n;
  return { key: change.key, action: actionOf(change), modRevision, change, hazards, isOptional: false, choice: true };
}
