import { isDeepStrictEqual } from 'node:util';
import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { ShapeType } from '#core/base/shape';
import { isAboutSpeed } from '#core/diagnosis/finding';
import { listIncomparableMembers } from '#core/diagnosis/membership';
import { planCourse, predictActionEffect } from '#core/repair/nextAction';
import { type RepairRefusal, refuseRepair } from '#core/repair/repairRefusal';
import { continueRepairRun, type RepairRun, selectRepairSteps } from '#core/repair/runRepair';
import { experimentalText } from '#report/messageText';
import { describeDoubt } from '#report/protectionTexts';
import type { ReportView } from '#report/reportView';
import { type Capability, field, inputOf } from '../../capability';
import type { ApplyContext } from '../../clusterChange';
import { type ChangeButton, isPlanTooOld, type LongChange, type LongOutcome, tooOldOutcome } from '../../longChange';
import type { NodeAccess } from '../../nodeAccess';
import { listNamesToConfirm, type Protection } from '../../protection';
import { findOption, refuseOptions } from '../../refuseOptions';
import { abandonRepair, describeAbandoning, planAbandoning } from './abandonChange';
import { carryOutRepair, isSettled, type RepairProposal, type RunListener, runSteps } from './carryOutRepair';
import { listSurprises, losesWrites, type PreparedAction, prepareAction } from './prepareAction';
import { prepareBackup } from './prepareData';
import { listNames, type RepairRequest } from './repairCommand';
import { failureOutcome, repairOutcome, undoneOutcome } from './repairOutcomes';
import {
  describeProposal,
  healthyView,
  type PlanText,
  planActions,
  planView,
  progressText,
  type RepairButton,
  type RepairProgress,
  refusalView,
  runView,
  stepsSections,
} from './repairView';
import { type NodeSession, type Survey, surveyNodes, withSession } from './surveyNodes';

const input = inputOf({
  from: field.file(l10n.t('Restores this backup, and discards all that was written after it.')),
  gone: field.texts(
    l10n.t(
      'The members to remove, with commas: their machines are lost for good or were reset, or they have never started.',
    ),
  ),
  replace: field.texts(
    l10n.t('The members that get a new copy of the data, with commas: they do not serve, or have different data.'),
  ),
  undo: field.flag(l10n.t('Takes an interrupted repair back, up to the point that its plan has named.')),
  abandon: field.flag(l10n.t('Gives an interrupted repair up. Deletes nothing, and lists what stays changed.')),
  all: field.flag(l10n.t('Also prints each step.')),
});

export type RepairInput = ShapeType<typeof input>;

type RepairChange = LongChange<RepairProgress, RepairButton>;

const title = l10n.t('Repair');

export const repairCapability: Capability<'nodes', RepairInput, RepairChange, ChangeButton | RepairButton> = {
  title,
  description: l10n.t(
    'Experimental. Brings a broken etcd of kubeadm or systemd back: replaces a member, continues with the survivors, restores a backup, renews certificates, or frees space. Name all nodes with --ssh.',
  ),
  needs: 'nodes',
  effect: 'changes',
  input,
  run: (access, given, context) => {
    const { gone = [], replace = [], from, undo, abandon } = given;
    refuseOptions({ replace: replace[0] }, ['replace'], findOption(given, ['undo', 'abandon']));
    const split = (lists: readonly string[]) => lists.flatMap(names => names.split(',')).filter(Boolean);
    const request = { gone: split(gone), replace: split(replace), from, undo, abandon };
    return withSession(access, context, async session => {
      const survey = await surveyNodes(session, request.gone);
      const planned = await plan(session, survey, request);
      return 'reason' in planned ? withoutSteps(access, refusalView(survey, planned, request)) : planned;
    });
  },
  report: change => change.view(),
};

async function plan(
  session: NodeSession,
  survey: Survey,
  request: RepairRequest,
): Promise<RepairChange | RepairRefusal> {
  if ([request.undo, request.abandon, request.from !== undefined].filter(Boolean).length > 1) {
    return refuseRepair('conflict');
  }
  if (request.abandon) {
    return offerAbandoning(session, survey, request);
  }
  return request.undo ? offerUndo(session, survey, request) : offerRepair(session, survey, request);
}

function withoutSteps(
  { hosts }: NodeAccess,
  { verdict, sections }: Pick<ReportView, 'verdict' | 'sections'>,
): RepairChange {
  return {
    question: `${verdict.sentence}. ${verdict.detail}`,
    confirmLabel: '',
    consequences: sections,
    summary: [],
    plannedAt: Date.now(),
    isRefused: verdict.level === 'bad',
    view: () => ({ title, facts: [hosts.join(', '), experimentalText()], verdict, sections, actions: planActions() }),
  };
}

/** Runs the loop on the observed cluster and its predicted successors, and prepares each action. */
async function propose(
  session: NodeSession,
  survey: Survey,
  request: RepairRequest,
): Promise<RepairProposal | RepairRefusal> {
  const { gap, doubt } = survey.cluster;
  if (request.from !== undefined && (gap ?? doubt)) {
    return gap ?? (doubt?.reason === 'system' ? { ...doubt, reason: 'restoreByHand' } : (doubt as RepairRefusal));
  }
  const backup = request.from === undefined ? undefined : await prepareBackup(session, survey, request.from);
  if (backup && 'reason' in backup) {
    return backup;
  }
  const decisions = { gone: request.gone, replace: request.replace, backup: backup?.kept };
  const proposal = { survey, decisions, given: { gone: request.gone, backup } };
  const course = planCourse(survey.cluster, decisions);
  const actions: PreparedAction[] = [];
  let { cluster } = survey;
  for (const action of course.actions) {
    const prepared = await prepareAction(session, survey, cluster, action, proposal.given);
    if ('reason' in prepared) {
      return { ...proposal, actions, end: prepared };
    }
    actions.push(prepared);
    cluster = predictActionEffect(cluster, action);
  }
  return { ...proposal, actions, end: course.end };
}

async function offerRepair(
  session: NodeSession,
  survey: Survey,
  request: RepairRequest,
): Promise<RepairChange | RepairRefusal> {
  const { access } = session;
  const proposal = await propose(session, survey, request);
  if ('reason' in proposal) {
    return proposal;
  }
  const { actions, end } = proposal;
  const [first] = actions;
  if (!first) {
    if (end !== 'healthy') {
      return end;
    }
    const incomparable = listIncomparableMembers(survey.diagnosis.cluster);
    if (incomparable.length > 0) {
      return refuseRepair('incomparable', ...incomparable.map(({ name }) => name));
    }
    if (isSettled(survey)) {
      return withoutSteps(access, healthyView(survey, request));
    }
    return refuseRepair(survey.diagnosis.causes.every(isAboutSpeed) ? 'kubectl' : 'byHand');
  }
  if (first.freeing && !first.freeing.apply) {
    const { verdict, sections } = first.freeing.view();
    return withoutSteps(access, { verdict: { ...verdict, level: 'bad' }, sections });
  }
  // The person types the name of the machine whose data is given up.
  const discarded = actions.flatMap(({ run }) => run.plan.discards ?? []);
  const subject =
    discarded.length > 0 && !actions.some(({ run }) => run.plan.kept) ? discarded : access.hosts.slice(0, 1);
  const words = actions.some(losesWrites) ? [...subject, ...actions.flatMap(listSurprises)] : [];
  return offer(session, survey, {
    ...describeProposal(proposal, request),
    confirmLabel: title,
    textForLoss: words.join('-'),
    runs: actions.map(({ run }) => run),
    effects: first.freeing?.effects,
    carryOut: async (running, context) =>
      repairOutcome(await carryOutRepair(running, proposal, context), proposal, request),
  });
}

async function offerUndo(
  session: NodeSession,
  survey: Survey,
  { gone }: RepairRequest,
): Promise<RepairChange | RepairRefusal> {
  const { earlier, gap, doubt } = survey.cluster;
  const obstacle = gap ?? doubt;
  if (obstacle) {
    return obstacle;
  }
  if (!earlier || earlier.state === 'undone') {
    return refuseRepair('nothingToUndo');
  }
  if (earlier.state !== 'reversible' && earlier.state !== 'undo') {
    return refuseRepair('tooLate');
  }
  const missing = earlier.missing.filter(host => !gone.includes(host));
  if (missing.length > 0) {
    return refuseRepair('otherNodes', ...missing);
  }
  const steps = selectRepairSteps(earlier.plan, ['undo']).filter(({ step }) => earlier.hosts.has(step.node.host));
  const run = continueRepairRun(earlier, steps, survey.journals);
  return offer(session, survey, {
    question: l10n.t('Undo the interrupted repair of {0}?', listNames(earlier.plan.targets)),
    sections: [],
    summary: [l10n.t('The members get their former data and settings.')],
    confirmLabel: l10n.t('Undo Repair'),
    runs: [run],
    carryOut: async (running, context) => {
      const failed = await runSteps(running, run, context);
      return failed ? failureOutcome(failed) : undoneOutcome();
    },
  });
}

async function offerAbandoning(
  session: NodeSession,
  survey: Survey,
  request: RepairRequest,
): Promise<RepairChange | RepairRefusal> {
  const changes = await planAbandoning(session, survey, request.gone);
  if ('reason' in changes) {
    return changes;
  }
  return offer(session, survey, {
    ...describeAbandoning(survey, changes),
    confirmLabel: l10n.t('Abandon Repair'),
    runs: [],
    carryOut: running => abandonRepair(running, survey, changes),
  });
}

interface Offer extends PlanText, Pick<RepairChange, 'confirmLabel' | 'effects'> {
  /** What confirms it if it can lose writes. */
  readonly textForLoss?: string;
  readonly runs: readonly RepairRun[];
  carryOut(session: NodeSession, context: ApplyContext & RunListener): Promise<LongOutcome>;
}

async function offer({ access }: NodeSession, survey: Survey, offered: Offer): Promise<RepairChange | RepairRefusal> {
  const { question, confirmLabel, textForLoss, runs, effects = [] } = offered;
  const { marks, doubt } = await findProtection(access, survey);
  if (marks?.readOnly) {
    return refuseRepair('readOnly', marks.protectedBy ?? '');
  }
  const plannedAt = Date.now();
  // A broken cluster often cannot list its members, so a person may continue even if it can be read-only.
  const doubted = doubt && [...new Set([...doubt.readOnly, ...listNamesToConfirm(doubt)])].join(',');
  const mustType = [marks?.protectedBy, doubted, textForLoss].filter(Boolean).join('/') || undefined;
  const warning = doubt && describeDoubt(doubt);
  const summary = presentItems([warning, ...offered.summary]);
  const sections = warning
    ? [{ title: l10n.t('Protection'), items: [[warning]] }, ...offered.sections]
    : offered.sections;
  const report: ReportView = {
    title,
    facts: [access.hosts.join(', '), experimentalText()],
    verdict: { level: textForLoss || doubt ? 'warning' : 'information', sentence: question, detail: '' },
    sections,
    actions: [],
  };
  const steps = runs.flatMap(run => run.steps);
  return {
    plannedAt,
    question,
    confirmLabel,
    consequences: [...sections, ...stepsSections({ steps })],
    effects: [...effects, ...steps.map(({ step }) => ({ action: step.kind, host: step.node.host }))],
    summary,
    mustType,
    typingPrompt: l10n.t('Type {0} to confirm.', mustType ?? ''),
    view: state => (state ? runView(report, state) : planView(report, runs, confirmLabel)),
    apply: async ({ onProgress, ...context }) => {
      if (isPlanTooOld(plannedAt)) {
        return tooOldOutcome();
      }
      const current = await findProtection(access, survey);
      if (!isDeepStrictEqual([current.marks, current.doubt], [marks, doubt])) {
        return { level: 'bad', sentence: l10n.t('Nothing was changed: the marks of the connection have changed.') };
      }
      let shown = '';
      const onStep: RunListener['onStep'] = (run, index, hasEnded) => {
        onProgress?.({ run, index, hasEnded });
        const text = hasEnded ? shown : progressText(run, index);
        if (text !== shown) {
          context.warn?.(text);
          shown = text;
        }
      };
      return withSession(access, context, running => offered.carryOut(running, { ...context, onStep }));
    },
  };
}

/** Returns the strictest marks of the connections that lead to any member. */
function findProtection(access: NodeAccess, { diagnosis, machines }: Survey): Promise<Protection> {
  const members = diagnosis.cluster.main?.members ?? [];
  const endpoints = [
    ...members.flatMap(({ clientUrl }) => clientUrl || []),
    ...machines.flatMap(({ profile }) => [
      profile.endpoint,
      ...(profile.flags.get('advertise-client-urls')?.split(',') ?? []),
    ]),
  ];
  return access.decideProtection(endpoints, members, diagnosis.cluster.main?.clusterId);
}
