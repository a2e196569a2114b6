import * as l10n from '@vscode/l10n';
import type { EtcdReader } from '../../../core/etcd';
import { collectFacts } from '../../../core/health/collectFacts';
import { type FreeSpaceOptions, type FreeSpacePlan, planFreeSpace } from '../../../core/operations/planFreeSpace';
import { field, inputOf } from '../../capability';
import type { ClusterSource } from '../../source';
import { changeOfPlan, type MadePlan, type OperationTexts, planCapability } from './changeOfPlan';
import { freeSpaceView, isAlarmOnly } from './freeSpaceView';
import { historyFields, type Retention, resolveRetention } from './retention';
import { stepsQuestion } from './stepCapabilities';
import { planWarnings } from './stepTexts';

export const freeSpaceTexts: OperationTexts<FreeSpacePlan> = {
  view: freeSpaceView,
  question: (plan, name) =>
    isAlarmOnly(plan)
      ? { message: stepsQuestion(plan, name), warning: '', confirmLabel: l10n.t('Disarm Alarm') }
      : {
          message: l10n.t("Free space in '{0}'?", name),
          warning: [
            ...planWarnings(plan),
            ...(plan.steps.some(({ kind }) => kind === 'compact')
              ? [
                  l10n.t(
                    'Earlier revisions can no longer be read, and deleted keys can no longer be restored from them.',
                  ),
                ]
              : []),
            plan.members.length === 1
              ? l10n.t('The cluster does not answer requests while it is defragmented.')
              : l10n.t('One member at a time does not answer requests.'),
          ].join(' '),
          confirmLabel: l10n.t('Free Space'),
        },
};

/** The choices of the user for Free Space. */
export interface FreeSpaceChoices extends Pick<FreeSpaceOptions, 'quota'> {
  readonly kept?: Retention | undefined;
}

export async function makeFreeSpacePlan(
  store: EtcdReader,
  { kept, quota }: FreeSpaceChoices,
  signal: AbortSignal | undefined,
): Promise<MadePlan<FreeSpacePlan>> {
  const facts = await collectFacts(store, { signal });
  const plan = planFreeSpace(facts, { quota, compactRevision: kept?.revision, keptHistory: kept?.age });
  return { plan, takenAt: facts.takenAt };
}

export const freeSpaceCapability = planCapability({
  title: l10n.t('Free Space'),
  description: l10n.t(
    'Compacts, defragments one member at a time, disarms the NOSPACE alarm, and checks that writes work.',
  ),
  input: inputOf({
    ...historyFields,
    quotaBytes: field.count(l10n.t('The smallest --quota-backend-bytes of the members, if they do not report it.')),
  }),
  run: async (source, input, { signal }) => {
    const kept = await resolveRetention(source.store, input, signal);
    return freeSpaceChange(source, { kept, quota: input.quotaBytes || undefined }, signal);
  },
});

/** Returns the change that frees the space of a cluster. */
export async function freeSpaceChange(
  source: ClusterSource,
  choices: FreeSpaceChoices,
  signal: AbortSignal | undefined,
) {
  return changeOfPlan(source, await makeFreeSpacePlan(source.store, choices, signal), freeSpaceTexts);
}
