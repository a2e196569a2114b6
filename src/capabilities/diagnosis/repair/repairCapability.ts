import { isDeepStrictEqual } from 'node:util';
import * as l10n from '@vscode/l10n';
import type { ShapeType } from '../../../core/base/shape';
import { runRepair } from '../../../core/repair/runRepair';
import { refuse } from '../../../core/repair/situation';
import type { ReportView } from '../../../report/reportView';
import { type Capability, field, inputOf } from '../../capability';
import type { ApplyContext } from '../../clusterChange';
import {
  type ChangeButton,
  isPlanTooOld,
  type LongChange,
  type LongOutcome,
  type RunObserver,
  tooOldOutcome,
} from '../../longChange';
import type { NodeAccess } from '../../nodeAccess';
import { type ChosenRun, decideRepair } from './decideRepair';
import {
  failureOutcome,
  healthyVerdict,
  isUndo,
  listLosses,
  planActions,
  planSections,
  planView,
  progressText,
  type RepairButton,
  type RepairProgress,
  refusalView,
  repairQuestion,
  runView,
  stepsSections,
  successOutcome,
} from './repairView';
import { type Survey, withSurvey } from './surveyNodes';

const input = inputOf({
  from: field.file(l10n.t('Restores this backup, and discards all that was written after it.')),
  gone: field.texts(l10n.t('The members whose machines are lost for good, with commas.')),
  undo: field.flag(l10n.t('Takes an interrupted repair back, up to the point that its plan has named.')),
});

export type RepairInput = ShapeType<typeof input>;

type RepairChange = LongChange<RepairProgress, RepairButton>;

const title = l10n.t('Repair');

export const repairCapability: Capability<'nodes', RepairInput, RepairChange, ChangeButton | RepairButton> = {
  title,
  description: l10n.t(
    'Brings a broken etcd of kubeadm or systemd back: replaces a member, continues with the survivors, restores a backup, renews certificates, or frees space. Name all nodes with --ssh.',
  ),
  needs: 'nodes',
  effect: 'changes',
  input,
  run: (access, { gone = [], ...request }, { signal = new AbortController().signal }) =>
    withSurvey(access, signal, async survey => {
      const decision = await decideRepair(survey, { ...request, gone: gone.flatMap(names => names.split(',')) });
      if (decision === 'healthy') {
        return withoutSteps(survey, { verdict: healthyVerdict(survey), sections: [] });
      }
      return 'reason' in decision ? withoutSteps(survey, refusalView(survey, decision)) : offer(survey, decision);
    }),
  report: change => change.view(),
};

function withoutSteps(
  { access }: Survey,
  { verdict, sections }: Pick<ReportView, 'verdict' | 'sections'>,
): RepairChange {
  return {
    question: `${verdict.sentence}. ${verdict.detail}`,
    confirmLabel: '',
    consequences: sections,
    summary: [],
    plannedAt: Date.now(),
    isRefused: verdict.level === 'bad',
    view: () => ({ title, facts: [access.hosts.join(', ')], verdict, sections, actions: planActions() }),
  };
}

async function offer(survey: Survey, chosen: ChosenRun): Promise<RepairChange> {
  const { run, freeing } = chosen;
  const marks = await findMarks(survey);
  if (marks?.readOnly) {
    return withoutSteps(survey, refusalView(survey, refuse('readOnly', marks.protectedBy ?? '')));
  }
  if (freeing && !freeing.apply) {
    const { verdict, sections } = freeing.view();
    return withoutSteps(survey, { verdict: { ...verdict, level: 'bad' }, sections });
  }
  const question = repairQuestion(chosen);
  const confirmLabel = isUndo(run) ? l10n.t('Undo Repair') : title;
  const sections = planSections(survey, chosen);
  const plannedAt = Date.now();
  const ofLoss = textForLoss(survey, chosen);
  const mustType = [marks?.production && marks.protectedBy, ofLoss].filter(Boolean).join('/') || undefined;
  const plan: ReportView = {
    title,
    facts: [survey.access.hosts.join(', ')],
    verdict: { level: ofLoss ? 'warning' : 'information', sentence: question, detail: '' },
    sections,
    actions: [],
  };
  return {
    plannedAt,
    question,
    confirmLabel,
    consequences: [...sections, ...stepsSections(run)],
    effects: [
      ...(freeing?.effects ?? []),
      ...run.steps.map(({ step }) => ({ action: step.kind, host: step.node.host })),
    ],
    summary: [`${l10n.t('What You Lose')}:`, ...listLosses(survey, chosen)],
    mustType,
    typingPrompt: l10n.t('Type {0} to confirm.', mustType ?? ''),
    view: state => (state ? runView(plan, run, state) : planView(plan, run, confirmLabel)),
    apply: async context => {
      if (isPlanTooOld(plannedAt)) {
        return tooOldOutcome();
      }
      if (!isDeepStrictEqual(await findMarks(survey), marks)) {
        return { level: 'bad', sentence: l10n.t('Nothing was changed: the marks of the connection have changed.') };
      }
      return carryOut(survey.access, chosen, context);
    },
  };
}

/** Returns the strictest marks of the connections that lead to any member. */
async function findMarks({ access, diagnosis, machines }: Survey) {
  const endpoints = [
    ...(diagnosis.cluster.main?.members.flatMap(({ clientUrl }) => clientUrl || []) ?? []),
    ...machines.flatMap(({ profile }) => [
      profile.endpoint,
      ...(profile.flags.get('advertise-client-urls')?.split(',') ?? []),
    ]),
  ];
  const all = await Promise.all(access.hosts.map(host => access.findProtection(host, endpoints)));
  return all.find(each => each?.readOnly) ?? all.find(Boolean);
}

/** Returns what confirms a run that can lose writes: the first host. A surprise adds a word, so that a prepared command does not pass. */
function textForLoss({ access }: Survey, { run, data, repeats, notAsked = [] }: ChosenRun): string | undefined {
  const { kept, discardsFounder } = run.plan;
  if (!(kept || discardsFounder) || !run.steps.some(({ part }) => part === 'reversible')) {
    return undefined;
  }
  const words = [
    access.hosts[0],
    notAsked.length > 0 && 'not-asked',
    data?.isOfOtherCluster && 'other-cluster',
    data?.findings.some(({ level }) => level === 'bad') && 'incomplete',
    repeats && `again-${repeats}`,
  ];
  return words.filter(Boolean).join('-');
}

async function carryOut(
  access: NodeAccess,
  { run, freeing }: ChosenRun,
  { onProgress, ...context }: ApplyContext & RunObserver<RepairProgress>,
): Promise<LongOutcome> {
  const { signal = new AbortController().signal, warn } = context;
  const freed = await freeing?.apply?.(context);
  if (freed?.level === 'bad' || (freed && signal.aborted)) {
    return freed;
  }
  const failure = await runRepair(run, {
    lockNode: host => access.openShell(host, true, signal),
    onStep: index => {
      warn?.(progressText(run, index));
      onProgress?.({ index, hasEnded: false });
    },
  });
  onProgress?.({ index: failure?.index ?? run.steps.length, hasEnded: true });
  const outcome = failure ? failureOutcome(run, failure) : successOutcome(run);
  return freed ? { ...outcome, note: `${freed.sentence} ${outcome.note ?? ''}`.trim() } : outcome;
}
