import { presentItems } from '../base/collections';
import type { ClusterFacts, HealthFacts, MemberFacts } from '../health/healthFacts';
import { hasSharedEndpoint, needsSshToItsNode, wasNotAsked } from '../health/quorum';
import type { NodeStep } from '../nodes/nodeStep';
import { startOf } from './internal/memberStart';
import { isSilent } from './internal/stepConditions';
import { type MemberChange, membersAfter, type Plan, type PlanMember, type PlanStep, votesOf } from './plan';

/** Why a change is not possible. `member` is the one concerned. */
export interface MemberObstacle {
  readonly reason:
    | 'membersUnknown'
    /** A call can reach any member. */
    | 'endpointShared'
    | 'noQuorum'
    /** The user may not read the status of the members, and so not change them either. */
    | 'notPermitted'
    | 'corrupt'
    /** It cannot be reached from here, but may be healthy. */
    | 'memberNotAsked'
    | 'memberOnOwnNode'
    /** The connection leads to the cluster only through the member that is to be removed. */
    | 'onlyEndpoint'
    /** The member was removed in the meantime. */
    | 'memberGone'
    /** Too few voting members would answer after one of the steps. */
    | 'quorumLost'
    | 'lastMember'
    /** By default, etcd permits one learner at a time. */
    | 'learnerPresent'
    /** The same, but that learner was added and has never started. */
    | 'learnerUnstarted'
    | 'peerUrlTaken'
    /** Some versions of etcd promote a learner when its peer URLs change (fixed in 3.5.31 and 3.6.12). */
    | 'learnerUrls'
    | 'notLearner';
  readonly member?: bigint;
}

/** A plan that changes the membership of a cluster. */
export interface MemberPlan extends Plan {
  readonly change: MemberChange;
  /**
   * True if the members run on the nodes of the Kubernetes cluster that they serve, so that `kubeadm` can manage them.
   */
  readonly runsOnNodes: boolean;
  /** True if the endpoints of the connection will no longer be those of the members. */
  readonly changesEndpoints: boolean;
  /** The members now, and after each step that changes how many of them there are or have a vote. */
  readonly forecasts: readonly { readonly after?: PlanStep; readonly members: readonly PlanMember[] }[];
  /** Absent if there is no member to start. */
  readonly start?: NodeStep<'launch'>;
  /** If there are any, there are no steps. */
  readonly obstacles: readonly MemberObstacle[];
}

/**
 * Plans a change of the members, in the order that keeps the most votes: a dead member is removed before a new one is
 * added, a healthy one after the new one has caught up. New members are learners until then.
 *
 * @param facts From `collectMembers` or `collectFacts`.
 * @returns A plan without steps if there are obstacles.
 */
export function planMemberChange(
  facts: ClusterFacts & Pick<HealthFacts, 'membersWithoutNode'>,
  change: MemberChange,
): MemberPlan {
  const members = facts.members.map((member): PlanMember => {
    const { id, name, peerUrls, isLearner } = member;
    return { id, name, peerUrls, isLearner, ...(isSilent(member) && { isAbsent: true }) };
  });
  const steps = stepsOf(facts, change);
  const forecasts = forecastsOf(members, steps);
  const obstacles = obstaclesOf(facts, change, forecasts);
  const start = addedBefore(facts.members, change)?.isStarted ? undefined : startOf(facts, change, steps);
  return {
    clusterId: facts.clusterId ?? 0n,
    members,
    change,
    runsOnNodes: facts.membersWithoutNode !== undefined,
    changesEndpoints:
      start === undefined
        ? change.kind === 'remove' &&
          facts.members.some(member => member.id === change.member && isInConnection(member))
        : !facts.configuredEndpoints.includes(start.node.endpoint),
    forecasts: obstacles.length > 0 ? forecasts.slice(0, 1) : forecasts,
    steps: obstacles.length > 0 ? [] : steps,
    ...(start && { start }),
    obstacles,
  };
}

/**
 * Returns the new member, if an earlier run has added it. Without its id, it can be a learner, or one that has
 * never started, with the same URLs.
 */
function addedBefore(members: readonly MemberFacts[], change: MemberChange): MemberFacts | undefined {
  if (change.kind !== 'add' && change.kind !== 'replace') {
    return undefined;
  }
  const urlsOf = ({ peerUrls }: Pick<MemberFacts, 'peerUrls'>) => peerUrls.toSorted().join();
  return (
    members.find(({ id }) => id === change.joined) ??
    members.find(member => (member.isLearner || !member.isStarted) && urlsOf(member) === urlsOf(change))
  );
}

function stepsOf({ members, leader }: ClusterFacts, change: MemberChange): readonly PlanStep[] {
  const existing = addedBefore(members, change);
  const adding = ({ name, peerUrls }: Pick<PlanMember, 'name' | 'peerUrls'>): readonly PlanStep[] => {
    if (!existing) {
      return [
        { kind: 'addMember', name, peerUrls, isLearner: true },
        { kind: 'awaitMember' },
        { kind: 'promoteMember' },
      ];
    }
    const { id: member, isLearner } = existing;
    return presentItems([{ kind: 'awaitMember', member }, isLearner && ({ kind: 'promoteMember', member } as const)]);
  };
  switch (change.kind) {
    case 'add': {
      const { name, peerUrls, isLearner } = change;
      return isLearner || existing
        ? adding(change)
        : [{ kind: 'addMember', name, peerUrls, isLearner }, { kind: 'awaitMember' }];
    }
    case 'replace': {
      const old = members.find(({ id }) => id === change.member);
      if (!old) {
        return adding(change);
      }
      const isFreed = change.peerUrls.some(url => old.peerUrls.includes(url));
      // A learner counts towards the limit of learners, and a peer URL belongs to one member at a time.
      const canStay = !isDead(old, members) && !old.isLearner && !isFreed;
      const removing = removal(members, change.member, leader);
      return canStay ? [...adding(change), ...removing] : [...removing, ...adding(change)];
    }
    case 'remove':
      return removal(members, change.member, leader);
    case 'promote':
      return [
        { kind: 'awaitMember', member: change.member },
        { kind: 'promoteMember', member: change.member },
      ];
    case 'updatePeerUrls':
      return [{ kind: 'updateMember', member: change.member, peerUrls: change.peerUrls }];
  }
}

/** Without a leader, writes wait for an election. So leadership moves first. */
function removal(members: readonly MemberFacts[], member: bigint, leader: bigint | undefined): readonly PlanStep[] {
  const successor = members.find(each => each.id !== member && !each.isLearner && !isSilent(each));
  return presentItems([
    leader === member &&
      successor &&
      !members.some(each => each.id === member && isSilent(each)) &&
      ({ kind: 'moveLeader', member, to: successor.id } as const),
    { kind: 'removeMember', member },
  ]);
}

function forecastsOf(members: readonly PlanMember[], steps: readonly PlanStep[]): MemberPlan['forecasts'] {
  const forecasts: MemberPlan['forecasts'][number][] = [{ members }];
  const lookOf = (some: readonly PlanMember[]) => JSON.stringify([some.length, votesOf(some)]);
  let current = members;
  for (const step of steps) {
    const next = membersAfter(current, step);
    if (lookOf(next) !== lookOf(current)) {
      forecasts.push({ after: step, members: next });
    }
    current = next;
  }
  return forecasts;
}

function obstaclesOf(
  { members, memberList, quorum, intermediaries }: ClusterFacts,
  change: MemberChange,
  forecasts: MemberPlan['forecasts'],
): readonly MemberObstacle[] {
  if (hasSharedEndpoint({ members })) {
    return [{ reason: 'endpointShared' }];
  }
  if (!memberList.value) {
    return [{ reason: 'membersUnknown' }];
  }
  if (!quorum?.isProven) {
    return [{ reason: 'noQuorum' }];
  }
  const refusing = members.find(({ status }) => status.problem?.code.startsWith('auth.'));
  if (refusing) {
    return [{ reason: 'notPermitted', member: refusing.id }];
  }
  const corrupt = members.flatMap(({ alarms }) => alarms).find(({ type }) => type === 'CORRUPT');
  if (corrupt) {
    return [{ reason: 'corrupt', member: corrupt.memberId }];
  }
  const existing = addedBefore(members, change);
  const target = 'member' in change ? members.find(({ id }) => id === change.member) : undefined;
  if ('member' in change && !target && !existing) {
    return [{ reason: 'memberGone', member: change.member }];
  }
  const others = members.filter(member => member !== target && member !== existing);
  if (change.kind === 'remove' && others.every(({ isLearner }) => isLearner)) {
    return [{ reason: 'lastMember' }];
  }
  if (change.kind === 'promote' && !target?.isLearner) {
    return [{ reason: 'notLearner', member: change.member }];
  }
  if (change.kind === 'updatePeerUrls' && target?.isLearner) {
    return [{ reason: 'learnerUrls', member: target.id }];
  }
  const learner = others.find(({ isLearner }) => isLearner);
  if (learner && (change.kind === 'replace' || (change.kind === 'add' && change.isLearner))) {
    return [{ reason: learner.isStarted ? 'learnerPresent' : 'learnerUnstarted', member: learner.id }];
  }
  const owner =
    'peerUrls' in change && others.find(({ peerUrls }) => peerUrls.some(url => change.peerUrls.includes(url)));
  if (owner) {
    return [{ reason: 'peerUrlTaken', member: owner.id }];
  }
  const isRemoved = change.kind === 'remove' || change.kind === 'replace';
  if (isRemoved && target && !intermediaries && !others.some(isConfigured)) {
    return [{ reason: 'onlyEndpoint', member: target.id }];
  }
  const losesQuorum = forecasts.some(forecast => {
    const { present, quorum: needed } = votesOf(forecast.members);
    return present < needed;
  });
  if (!losesQuorum) {
    return [];
  }
  const unseen = members.find(member => !member.isLearner && isSilent(member) && !isDead(member, members));
  if (!unseen) {
    return [{ reason: 'quorumLost' }];
  }
  return [{ reason: needsSshToItsNode(unseen) ? 'memberOnOwnNode' : 'memberNotAsked', member: unseen.id }];
}

/** Returns true if a member is down: not if it is only unreachable from here, while the others are connected to it. */
function isDead(member: MemberFacts, all: readonly MemberFacts[]): boolean {
  if (!isSilent(member)) {
    return false;
  }
  const peers = all.flatMap(({ metrics }) => (metrics.value?.activePeers ? [metrics.value.activePeers] : []));
  return peers.length > 0 ? !peers.some(active => active.includes(member.id)) : !wasNotAsked(member);
}

/** Also for a member that does not answer. */
function isInConnection(member: MemberFacts): boolean {
  return member.endpoints.some(endpoint => endpoint.isConfigured);
}

function isConfigured({ id, endpoints }: MemberFacts): boolean {
  return endpoints.some(endpoint => endpoint.isConfigured && endpoint.answeredBy?.value === id);
}
