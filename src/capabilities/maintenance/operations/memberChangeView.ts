import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { writeStepCommands } from '#core/nodes/nodeScript';
import type { NodeStep } from '#core/nodes/nodeStep';
import type { PlanMember, PlanStep } from '#core/operations/plan';
import { votesOf } from '#core/operations/plan';
import type { MemberObstacle, MemberPlan } from '#core/operations/planMembers';
import type { PlanReport, StepReport } from '#core/operations/runPlan';
import { millisecondsText, nameText } from '#report/messageText';
import { quorumText } from '#report/quorumText';
import type { ReportSeats, ReportSection, ReportView } from '#report/reportView';
import { goodIfSeen } from '#report/verdict';
import type { ChangeView } from '../../longChange';
import { compareMemberNames } from '../../memberFacts';
import { changeLabel, obstacleText } from './memberTexts';
import { forgottenView, type OperationState, operationView } from './operationView';
import { memberName, stepView } from './stepTexts';

/** Returns the view for a tab of an earlier window. */
export function forgottenMemberChangeView(name: string): ReportView {
  const detail = l10n.t(
    'If it was being carried out, it has stopped, and a new member can still be a learner. Open Members to check.',
  );
  return forgottenView(l10n.t('Change Members'), detail, name);
}

/** Returns the plan of a change of the members, its progress, and its result as a report. */
export function memberChangeView(state: OperationState<MemberPlan>, name: string): ChangeView {
  const { plan, phase, report, steps } = state;
  const isAdded = isDone(steps, 'addMember') || plan.steps.every(({ kind }) => kind !== 'addMember');
  // A member that has a vote must not start with an empty data directory: not the old one before, nor the new one after
  // that.
  const isStartable = plan.steps.length > 0 && isAdded && !isDone(steps, 'awaitMember');
  const start = plan.start && isStartable ? [startSection(plan.start, plan.runsOnNodes)] : [];
  const isAwaited = phase === 'running' && steps.at(-1)?.step.kind === 'awaitMember';
  return operationView(state, name, {
    title: changeLabel(plan.change),
    verdict: phase === 'ended' && report ? resultVerdict(plan, report) : planVerdict(plan),
    leftOver: leftOver(plan, steps),
    before: [...(isAwaited ? start : []), ...quorumSection(state)],
    after: isAwaited ? [] : start,
    next: [
      { id: 'editConnection', label: l10n.t('Edit Connection…') },
      { id: 'showDashboard', label: l10n.t('Show Members') },
    ],
    actions: plan.steps.length === 0 ? [] : [{ id: 'run', label: `${changeLabel(plan.change)}…`, isPrimary: true }],
  });
}

function isDone(steps: readonly StepReport[], kind: PlanStep['kind']): boolean {
  return steps.some(({ step, outcome }) => step.kind === kind && outcome === 'done');
}

/** Returns what a run that ended in the middle has left behind. */
function leftOver(plan: MemberPlan, steps: readonly StepReport[]): string | undefined {
  const name = memberName(undefined, plan);
  if (isDone(steps, 'addMember')) {
    return isDone(steps, 'promoteMember')
      ? undefined
      : l10n.t('{name} stays a learner without a vote. Check again to continue, or remove it.', { name });
  }
  return plan.change.kind === 'replace' && isDone(steps, 'removeMember')
    ? l10n.t('The old member is removed, and the new one is not added yet. Check again to continue.')
    : undefined;
}

function planVerdict(plan: MemberPlan): ReportView['verdict'] {
  const [obstacle] = plan.obstacles;
  if (obstacle) {
    return { level: 'bad', ...obstacleText(obstacle, plan) };
  }
  const { change, forecasts } = plan;
  const old = 'member' in change ? memberName(change.member, plan) : '';
  const added = 'name' in change ? nameText(change.name) : '';
  const sentences = {
    add: l10n.t('{added} will join the cluster', { added }),
    replace: l10n.t('{added} will replace {old}', {
      added: old.startsWith(added) ? l10n.t('A new member') : added,
      old,
    }),
    remove: l10n.t('{old} will leave the cluster', { old }),
    promote: l10n.t('{old} will get a vote', { old }),
    updatePeerUrls: l10n.t('{old} will get new peer URLs', { old }),
  };
  const order = explainOrder(plan);
  const spareOf = ({ members }: MemberPlan['forecasts'][number]) => votesOf(members).present - votesOf(members).quorum;
  const spare = forecasts.map(spareOf);
  return {
    // For a time, or from then on, fewer members can fail than now.
    level: Math.min(...spare) < (spare[0] ?? 0) ? 'warning' : 'information',
    sentence: sentences[change.kind],
    detail: presentItems([
      'joined' in change &&
        findStepIndex(plan, 'promoteMember') >= 0 &&
        l10n.t('It was added earlier, and is still a learner.'),
      change.kind === 'replace' && order,
      l10n.t('Afterwards: {votes}.', { votes: votesText(votesOf(forecasts.at(-1)?.members ?? [])) }),
    ]).join(' '),
  };
}

function findStepIndex(plan: MemberPlan, kind: PlanStep['kind']): number {
  return plan.steps.findIndex(step => step.kind === kind);
}

function explainOrder(plan: MemberPlan): string {
  const { change } = plan;
  const wasAbsent = plan.members.some(({ id, isAbsent }) => 'member' in change && id === change.member && isAbsent);
  const isRemovedFirst = findStepIndex(plan, 'removeMember') < findStepIndex(plan, 'awaitMember');
  if (!isRemovedFirst) {
    return l10n.t('The old member stays until the new one has the data.');
  }
  return wasAbsent
    ? l10n.t('The dead member is removed first, so that it no longer counts towards the quorum.')
    : l10n.t(
        'The old member is removed first, because the new one takes its URL. To keep it until then, use a different URL.',
      );
}

function resultVerdict(plan: MemberPlan, report: PlanReport): ReportView['verdict'] {
  const { members } = report;
  const absent = members.filter(({ isAbsent }) => isAbsent).map(({ id }) => memberName(id, { ...plan, members }));
  const last = report.steps.at(-1)?.step;
  const votes = votesOf(members);
  const detail = presentItems([
    last?.kind === 'updateMember'
      ? stepView(last, undefined, plan).detail.join('')
      : l10n.t('It took {time}.', { time: millisecondsText(report.endedAt - report.startedAt) }),
    votes.voters === 2 && l10n.t('Two members tolerate no failures. Add a third one.'),
    plan.changesEndpoints && l10n.t('Update the endpoints that you connect to, so that they are those of the members.'),
  ]).join(' ');
  const done = { sentence: l10n.t('Done. {votes}', { votes: votesText(votes) }), detail };
  return votes.voters === 2 && absent.length === 0
    ? { ...done, level: 'warning' }
    : goodIfSeen(absent.length === 0, done, {
        level: 'warning',
        sentence: l10n.t('Done, but {names} does not answer', { names: absent.join(', ') }),
        detail,
      });
}

/** If the members could not be checked, a picture of their votes would be wrong. */
const unknownVotes: readonly (MemberObstacle['reason'] | undefined)[] = [
  'membersUnknown',
  'endpointShared',
  'noQuorum',
  'notPermitted',
  'memberNotAsked',
  'memberOnOwnNode',
];

function quorumSection({ plan, phase }: OperationState<MemberPlan>): readonly ReportSection[] {
  if (unknownVotes.includes(plan.obstacles[0]?.reason)) {
    return [];
  }
  const first = phase === 'planned' ? l10n.t('Now') : l10n.t('Before');
  const seats = plan.forecasts.map(
    ({ after, members }): ReportSeats => ({
      name: after ? forecastName(after, plan) : first,
      detail: votesText(votesOf(members)),
      seats: members
        .map(member => ({ name: memberName(member.id === 0n ? undefined : member.id, plan), look: lookOf(member) }))
        .toSorted((a, b) => compareMemberNames(a.name, b.name)),
    }),
  );
  return [{ title: l10n.t('Quorum'), seats }];
}

function forecastName(step: PlanStep, plan: MemberPlan): string {
  const member = memberName('member' in step ? step.member : undefined, plan);
  switch (step.kind) {
    case 'addMember':
      return l10n.t('{member} added', { member });
    case 'promoteMember':
      return l10n.t('{member} promoted', { member });
    case 'removeMember':
      return l10n.t('{member} removed', { member });
    default:
      return l10n.t('{member} started', { member });
  }
}

/** A member without an id is yet to be added. */
function lookOf({ id, isAbsent, isLearner }: PlanMember): ReportSeats['seats'][number]['look'] {
  if (isAbsent) {
    return id === 0n ? 'starting' : 'absent';
  }
  return isLearner ? 'learner' : 'voter';
}

export function startSection(start: NodeStep<'launch'>, runsOnNodes: boolean): ReportSection {
  return {
    title: l10n.t('Start the New Member'),
    text: [
      start.quota === undefined
        ? l10n.t(
            'Run this on its machine, with an empty data directory. Adapt the paths, and add the other options that the members have, such as --quota-backend-bytes.',
          )
        : l10n.t(
            'Run this on its machine, with an empty data directory. Adapt the paths, and add the other options that the members have.',
          ),
      ...(runsOnNodes
        ? [
            ' ',
            {
              strong: l10n.t(
                'If kubeadm manages the cluster, only remove the old member here: kubeadm join adds the new one itself.',
              ),
            },
          ]
        : []),
    ],
    commands: writeStepCommands(start),
  };
}

function votesText({ voters, present, quorum }: ReturnType<typeof votesOf>): string {
  return quorumText({ voters, quorum, reachable: present, notAsked: 0, isProven: present >= quorum });
}
