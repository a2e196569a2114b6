import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { ShapeType } from '#core/base/shape';
import { collectFacts } from '#core/health/collectFacts';
import { type FreeSpacePlan, planFreeSpace } from '#core/operations/planFreeSpace';
import { field, inputOf } from '../../capability';
import type { ClusterSource } from '../../source';
import { changeOfPlan, type OperationTexts, type PlanChange, planCapability } from './changeOfPlan';
import { type FreeSpaceButton, freeSpaceView, isAlarmOnly } from './freeSpaceView';
import { historyFields, resolveRetention } from './retention';
import { stepsQuestion } from './stepCapabilities';
import { planWarnings } from './stepTexts';

const freeSpaceTexts: OperationTexts<FreeSpacePlan, FreeSpaceButton> = {
  view: freeSpaceView,
  question: (plan, name) =>
    isAlarmOnly(plan)
      ? { message: stepsQuestion(plan, name), warning: '', confirmLabel: l10n.t('Disarm Alarm') }
      : {
          message: l10n.t("Free space in '{0}'?", name),
          warning: presentItems([
            ...planWarnings(plan),
            plan.steps.some(({ kind }) => kind === 'compact') &&
              l10n.t('Earlier revisions can no longer be read, and deleted keys can no longer be restored from them.'),
            plan.members.length === 1
              ? l10n.t('The cluster does not answer requests while it is defragmented.')
              : l10n.t('One member at a time does not answer requests.'),
          ]).join(' '),
          confirmLabel: l10n.t('Free Space'),
        },
};

const freeSpaceInput = inputOf({
  ...historyFields,
  quotaBytes: field.count(l10n.t('The smallest --quota-backend-bytes of the members, if they do not report it.')),
});

export type FreeSpaceInput = ShapeType<typeof freeSpaceInput>;

export const freeSpaceCapability = planCapability({
  title: l10n.t('Free Space'),
  description: l10n.t(
    'Compacts, defragments one member at a time, disarms the NOSPACE alarm, and checks that writes work.',
  ),
  input: freeSpaceInput,
  run: (source, input, { signal }) => freeSpaceChange(source, input, signal),
});

/** Returns the change that frees the space of a cluster. @throws EtcdscopeError as `resolveRetention` does. */
export async function freeSpaceChange(
  source: ClusterSource,
  input: FreeSpaceInput,
  signal: AbortSignal | undefined,
): Promise<PlanChange<FreeSpaceButton>> {
  const kept = await resolveRetention(source.store, input, signal);
  const facts = await collectFacts(source.store, { signal, skipsHandshakes: true, samplesSecrets: true });
  const quota = input.quotaBytes || undefined;
  const plan = planFreeSpace(facts, { quota, compactRevision: kept?.revision, keptHistory: kept?.age });
  return changeOfPlan(source, { plan, takenAt: facts.takenAt }, freeSpaceTexts);
}
