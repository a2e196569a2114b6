/** Single steps of the guided operations, with the same checks before and after each step. */

import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { judgeClusterCondition } from '#core/health/clusterCondition';
import { collectMembers } from '#core/health/collectMembers';
import type { ClusterFacts, MemberFacts } from '#core/health/healthFacts';
import { memberSpaceOf } from '#core/health/memberSpace';
import { checkPlan } from '#core/operations/awaitCluster';
import type { Plan, PlanStep } from '#core/operations/plan';
import { requireOwnEndpoints } from '#core/operations/planConditions';
import { defragmentations, dispensableMembers, maintenancePlanOf } from '#core/operations/planFreeSpace';
import type { PlanReport } from '#core/operations/runPlan';
import { goodIfSeen } from '#report/verdict';
import { argument, field, inputOf } from '../../capability';
import { memberNamed } from '../../memberFacts';
import type { ClusterSource } from '../../source';
import { changeOfPlan, type OperationTexts, type PlanChange, planCapability } from './changeOfPlan';
import { operationView } from './operationView';
import { historyFields, resolveRetention } from './retention';
import { type DescribedPlan, doneText, memberName, planWarnings, stepView } from './stepTexts';

/** The steps to carry out, or the reason why there are none. */
type ChosenSteps = readonly PlanStep[] | string;

/**
 * Returns the facts that single steps are planned from.
 * @throws EtcdscopeError if the cluster has an outage. Otherwise, a cluster that is down would seem to have no alarm.
 */
export async function factsForSteps(store: EtcdReader, signal: AbortSignal | undefined): Promise<ClusterFacts> {
  // The quotas of older members are only in their metrics, which a brief collection omits.
  const facts = await collectMembers(store, { isCompared: true, signal });
  const { outage } = judgeClusterCondition(facts);
  if (outage) {
    throw outage;
  }
  return facts;
}

/**
 * Returns a checked plan, so that the user is not asked about a step that would then be refused.
 * @throws {EtcdscopeError} `operation.stopped` if the first step is not possible now.
 */
async function planOfSteps(
  store: EtcdReader,
  facts: ClusterFacts,
  steps: readonly PlanStep[],
  signal: AbortSignal | undefined,
): Promise<DescribedPlan> {
  const space = facts.members.flatMap(member => {
    const { size, inUse = size } = memberSpaceOf(member);
    return size === undefined || inUse === undefined ? [] : [{ member: member.id, size, inUse, sizeAfter: inUse }];
  });
  const plan = { ...maintenancePlanOf(facts, steps), space };
  await checkPlan(store, plan, { signal });
  return plan;
}

export function stepsQuestion(plan: Plan, cluster: string): string {
  // The first step can be a move of the leadership, so all steps are searched for a defragmentation.
  const [member, ...others] = plan.steps.flatMap(step => (step.kind === 'defragment' ? [step.member] : []));
  if (member !== undefined) {
    if (others.length === 0) {
      return l10n.t("Defragment {0} of '{1}'?", memberName(member, plan), cluster);
    }
    return plan.members.some(({ isAbsent }) => isAbsent)
      ? l10n.t("Defragment the reachable members of '{0}'?", cluster)
      : l10n.t("Defragment all members of '{0}'?", cluster);
  }
  const [step] = plan.steps;
  switch (step?.kind) {
    case 'moveLeader':
      return l10n.t("Move the leadership of '{0}' to {1}?", cluster, memberName(step.to, plan));
    case 'disarmAlarm':
      return l10n.t("Disarm the alarm {0} of '{1}'?", step.alarm, cluster);
    default:
      return l10n.t("Compact '{0}'?", cluster);
  }
}

/** Returns what a run has done; empty if nothing was necessary any more. */
function stepsDoneText({ plan, steps }: PlanReport): string {
  return steps.flatMap(step => (step.outcome === 'done' ? [doneText(step, plan)] : [])).join(' ');
}

/** Returns the members that can take over from the leader. */
export function possibleLeaders({ leader, members }: ClusterFacts): readonly MemberFacts[] {
  return members.filter(({ id, isLearner, status }) => id !== leader && !isLearner && status.value);
}

function leaderSteps(facts: ClusterFacts, to: MemberFacts | undefined): ChosenSteps {
  requireOwnEndpoints(facts);
  const { leader, memberList, members } = facts;
  if (memberList.problem) {
    throw new EtcdscopeError('operation.badInput', { reason: 'membersUnknown' });
  }
  if (leader === undefined || !to) {
    if (members.some(({ isLearner, status }) => !isLearner && status.problem)) {
      throw new EtcdscopeError('operation.badInput', { reason: 'statusUnknown' });
    }
    return l10n.t('There is no other member that could take over.');
  }
  if (to.isLearner) {
    throw new EtcdscopeError('operation.badInput', { reason: 'learner' });
  }
  return to.id === leader
    ? l10n.t('This member is already the leader.')
    : [{ kind: 'moveLeader', member: leader, to: to.id }];
}

function defragmentSteps(facts: ClusterFacts, members: readonly MemberFacts[]): ChosenSteps {
  requireOwnEndpoints(facts);
  // Members that are down are skipped only if several were chosen. For a single member, the check of the plan reports
  // that it is down.
  const skipped = members.length > 1 ? dispensableMembers(facts) : [];
  const ids = members.map(({ id }) => id).filter(id => !skipped.includes(id));
  const steps = defragmentations(facts, ids);
  return steps.length === 0 ? l10n.t('Only voting members can be defragmented.') : steps;
}

function disarmSteps({ members }: ClusterFacts): ChosenSteps {
  const full = members.flatMap(({ alarms }) => alarms).filter(({ type }) => type === 'NOSPACE');
  if (full.length === 0 && members.every(({ status }) => status.problem)) {
    throw new EtcdscopeError('operation.badInput', { reason: 'statusUnknown' });
  }
  const steps = [...new Set(full.map(({ memberId }) => memberId))].map(
    (member): PlanStep => ({ kind: 'disarmAlarm', member, alarm: 'NOSPACE' }),
  );
  return steps.length === 0 ? l10n.t('No NOSPACE alarm is active.') : [...steps, { kind: 'proveWrites' }];
}

/**
 * Returns the change that carries out the steps that `choose` returns.
 * @throws EtcdscopeError `operation.stopped` if the first step is not possible now.
 */
async function chooseSteps(
  source: ClusterSource,
  title: string,
  signal: AbortSignal | undefined,
  choose: (facts: ClusterFacts) => ChosenSteps,
): Promise<PlanChange> {
  const facts = await factsForSteps(source.store, signal);
  const chosen = choose(facts);
  const plan = await planOfSteps(source.store, facts, typeof chosen === 'string' ? [] : chosen, signal);
  const texts: OperationTexts<Plan> = {
    question: (_plan, name) => ({
      message: stepsQuestion(plan, name),
      warning: planWarnings(plan).join(' '),
      confirmLabel: title,
      summary: summarizeSteps(plan),
    }),
    view: (state, name) => {
      const { report } = state;
      const planned =
        typeof chosen === 'string' ? chosen : l10n.t('The members are checked before and after each step.');
      const wording = {
        sentence: report ? stepsDoneText(report) || l10n.t('No longer necessary') : planned,
        detail: '',
      };
      const verdict = goodIfSeen(report?.outcome === 'done', wording, { ...wording, level: 'information' });
      return operationView(state, name, { title, verdict, before: [], after: [], actions: [] });
    },
  };
  return changeOfPlan(source, { plan, takenAt: facts.takenAt }, texts);
}

/** No tab shows these steps, so their dialog also says what each of them means. */
function summarizeSteps(plan: DescribedPlan): readonly string[] {
  const lines = plan.steps.map(step => {
    const { title, detail } = stepView(step, undefined, plan);
    // The question already names the member.
    const isAsked = plan.steps.length === 1 && step.kind === 'defragment';
    return isAsked ? detail.join('') : `${title.join('')}. ${detail.join('')}`;
  });
  return [...planWarnings(plan), ...lines];
}

export const compactCapability = planCapability({
  title: l10n.t('Compact'),
  description: l10n.t('Removes the history before a revision.'),
  input: inputOf({ ...historyFields, revision: argument(historyFields.revision) }),
  run: async (source, input, { signal }) => {
    const kept = await resolveRetention(source.store, input, signal);
    if (!kept) {
      throw new EtcdscopeError('operation.badInput', { reason: 'history' });
    }
    const { revision } = kept;
    return chooseSteps(source, l10n.t('Compact'), signal, () =>
      revision === 0n ? l10n.t('There are no earlier revisions to remove.') : [{ kind: 'compact', revision }],
    );
  },
});

export const defragmentCapability = planCapability({
  title: l10n.t('Defragment'),
  description: l10n.t(
    'Returns the free pages of the databases to the disks, one member at a time and the leader last.',
  ),
  input: inputOf({ member: argument(field.text(l10n.t('The name, ID or endpoint of a member. Without it, all.'))) }),
  run: (source, { member }, { signal }) =>
    chooseSteps(source, l10n.t('Defragment'), signal, facts =>
      defragmentSteps(facts, member === undefined ? facts.members : [memberNamed(facts, member)]),
    ),
});

export const disarmCapability = planCapability({
  title: l10n.t('Disarm Alarm'),
  description: l10n.t('Disarms the NOSPACE alarm if all databases have space again, and checks that writes work.'),
  input: inputOf({}),
  run: (source, _input, { signal }) => chooseSteps(source, l10n.t('Disarm Alarm'), signal, disarmSteps),
});

export const moveLeaderCapability = planCapability({
  title: l10n.t('Move Leader'),
  description: l10n.t('Makes a different member the leader.'),
  input: inputOf({
    member: argument(field.text(l10n.t('The name, ID or endpoint of the new leader. Without it, any follower.'))),
  }),
  run: (source, { member }, { signal }) =>
    chooseSteps(source, l10n.t('Move Leader'), signal, facts =>
      leaderSteps(facts, member === undefined ? possibleLeaders(facts)[0] : memberNamed(facts, member)),
    ),
});
