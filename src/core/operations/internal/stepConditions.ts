/** The conditions that a cluster must meet before each step of a plan. */

import type { ClusterFacts, MemberFacts } from '../../health/healthFacts';
import { memberSpaceOf } from '../../health/memberSpace';
import {
  classifyAbsence,
  hasProvenQuorum,
  hasSharedEndpoint,
  highestInStatuses,
  wasNotAsked,
} from '../../health/quorum';
import type { Plan, PlanStep } from '../plan';
import { maxQuotaUse, membersAfter, votesOf } from '../plan';
import type { Surprise } from '../planConditions';

/** What to do about a step: carry it out, skip it because its purpose is already fulfilled, or stop. */
export type Condition = 'ready' | 'fulfilled' | Surprise;

/** The maximum number of log entries that a member can be behind and still take over at once. */
const maxLag = 1000n;

/** Checks whether a step can be carried out now. */
export function conditionOfStep(step: PlanStep, plan: Plan, facts: ClusterFacts): Condition {
  const surprise = surpriseOf(plan, facts);
  if (surprise) {
    return surprise;
  }
  switch (step.kind) {
    case 'defragment': {
      // All requests would wait for the leader. Alone, it has nobody to hand over to.
      const hasOthers = plan.members.filter(({ isLearner }) => !isLearner).length > 1;
      return facts.leader === step.member && hasOthers ? { reason: 'leaderChanged', member: step.member } : 'ready';
    }
    case 'moveLeader':
      return facts.leader === step.member ? 'ready' : 'fulfilled';
    case 'disarmAlarm':
      return fullMember(plan, facts) ?? 'ready';
    case 'awaitMember':
      return incompleteMember(step.member, facts) ?? 'ready';
    case 'promoteMember':
      return facts.members.some(({ id, isLearner }) => id === step.member && !isLearner)
        ? 'fulfilled'
        : (rateRisk(step, facts) ?? 'ready');
    case 'addMember':
      return rateRisk(step, facts) ?? 'ready';
    case 'removeMember':
      return returnedMember(step.member, plan, facts) ?? rateRisk(step, facts) ?? 'ready';
    default:
      return 'ready';
  }
}

function incompleteMember(id: bigint | undefined, { members }: ClusterFacts): Surprise | undefined {
  const member = members.find(each => each.id === id);
  if (!member?.isStarted) {
    return { reason: 'memberNotStarted', ...(id !== undefined && { member: id }) };
  }
  if (!member.status.value) {
    // etcd also promotes a learner that has died since it caught up.
    return { reason: classifyAbsence(member), member: member.id };
  }
  return isBehind(member, members) ? { reason: 'memberBehind', member: member.id } : undefined;
}

function returnedMember(id: bigint, { members }: Plan, facts: ClusterFacts): Surprise | undefined {
  const wasAbsent = members.some(member => member.id === id && member.isAbsent);
  const isBack = facts.members.some(member => member.id === id && !isSilent(member));
  return wasAbsent && isBack ? { reason: 'memberReturned', member: id } : undefined;
}

function rateRisk(step: PlanStep, { members }: ClusterFacts): Surprise | undefined {
  const now = members.map(member => ({ ...member, isAbsent: isSilent(member) }));
  const { present, quorum } = votesOf(membersAfter(now, step));
  return present < quorum ? { reason: 'quorumAtRisk' } : undefined;
}

/**
 * Returns the first reason not to touch the cluster: while one member is busy, all others must be healthy.
 * @param facts Can be brief, see `CollectMembersOptions`.
 */
export function surpriseOf(plan: Plan, facts: ClusterFacts): Surprise | undefined {
  const { members, leader, clusterId } = facts;
  const absent = new Set(plan.members.filter(({ isAbsent }) => isAbsent).map(({ id }) => id));
  const isShared = hasSharedEndpoint(facts);
  // Any member can take a compaction, so one that cannot be asked from here does not prevent it.
  const isForAnyMember = isShared && plan.steps.every(({ kind }) => kind === 'compact');
  const expected = members.filter(member => !absent.has(member.id) && !(isForAnyMember && wasNotAsked(member)));
  const silent = expected.find(isSilent);
  const isSameList =
    facts.memberList.value === undefined ||
    (members.length === plan.members.length && plan.members.every(({ id }) => members.some(other => other.id === id)));
  if (clusterId !== undefined && clusterId !== plan.clusterId) {
    return { reason: 'clusterReplaced' };
  }
  if (!isSameList) {
    return { reason: 'membersChanged' };
  }
  if (isShared && !isForAnyMember) {
    return { reason: 'endpointShared' };
  }
  const refusing = members.find(({ status }) => status.problem?.code.startsWith('auth.'));
  if (refusing) {
    return { reason: 'notPermitted', member: refusing.id };
  }
  if (!hasProvenQuorum(members) || leader === undefined) {
    return { reason: 'noQuorum', ...(silent?.endpoint === undefined && silent && { member: silent.id }) };
  }
  if (silent) {
    return { reason: classifyAbsence(silent), member: silent.id };
  }
  const corrupt = members.flatMap(({ alarms }) => alarms).find(({ type }) => type === 'CORRUPT');
  if (corrupt) {
    return { reason: 'corrupt', member: corrupt.memberId };
  }
  const behind = expected.find(member => isBehind(member, members));
  return behind && { reason: 'memberBehind', member: behind.id };
}

/** A member that rewrites its database still reports its status. A learner answers no linearizable reads. */
export function isSilent({ endpoint, status, isLearner, linearizableRead }: MemberFacts): boolean {
  return endpoint === undefined || !status.value || (!isLearner && linearizableRead.value === undefined);
}

function isBehind(member: MemberFacts, members: readonly MemberFacts[]): boolean {
  const newest = highestInStatuses(members, status => status.raftAppliedIndex);
  return newest - (member.status.value?.raftAppliedIndex ?? 0n) > maxLag;
}

/** etcd raises the alarm again with the next write to a member that is still too large. */
function fullMember(plan: Plan, { members }: ClusterFacts): Surprise | undefined {
  const isAbsent = (member: MemberFacts) =>
    isSilent(member) && plan.members.some(({ id, isAbsent }) => id === member.id && isAbsent);
  for (const member of members.filter(each => !each.isLearner && !isAbsent(each))) {
    const quota = plan.members.find(({ id }) => id === member.id)?.quota;
    if (quota === undefined) {
      return { reason: 'quotaUnknown', member: member.id };
    }
    // A quota below 0 means that there is none.
    if (quota > 0 && (memberSpaceOf(member).size ?? 0) >= quota * maxQuotaUse) {
      return { reason: 'aboveQuota', member: member.id };
    }
  }
  return undefined;
}
