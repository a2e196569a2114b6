/**
 * Turns the answers of the members into their states. Health and Members take every judgment about a member from here.
 */

import type { Problem } from './fact';
import type { ClusterFacts, HealthFacts, MemberFacts } from './healthFacts';
import type { ComparedMemberData, MemberObservation, MemberState } from './memberState';
import { areMembersHealthy, decideMemberState, doesMajorityAgree, findDivergedMembers } from './memberState';
import { hasProvenQuorum, wasNotAsked } from './quorum';

/** Only a health check has the list of alarms. */
type Facts = Pick<ClusterFacts, 'members' | 'quorum' | 'leader' | 'revisionGap'> &
  Partial<Pick<HealthFacts, 'alarmList'>>;

/** Returns the state of each member. */
export function judgeMembers(facts: Facts): ReadonlyMap<MemberFacts, MemberState> {
  const { members } = facts;
  const diverged = findDiverged(facts);
  const observe = (member: MemberFacts): MemberObservation => ({
    listing: member.isLearner ? 'learner' : 'voter',
    hasStarted: member.isStarted,
    answer: classifyAnswer(member, members),
    data: diverged.get(member),
  });
  return new Map(members.map(member => [member, decideMemberState(observe(member))]));
}

/** Returns true if a member that was asked is not healthy. Alarms are not counted: each has its own finding. */
export function hasUnhealthyMember(facts: Facts): boolean {
  const asked = [...judgeMembers(facts).values()].filter(({ kind }) => kind !== 'notAsked');
  return asked.length > 0 && !areMembersHealthy(asked, []);
}

function countVoters({ members }: Facts): number {
  return members.filter(({ isLearner }) => !isLearner).length;
}

function findDiverged(facts: Facts) {
  const { members, leader, revisionGap, alarmList } = facts;
  const alarms = alarmList?.value ?? members.flatMap(member => member.alarms);
  const isBehind = ({ id, isLearner, status, linearizableRead }: MemberFacts) => {
    if (!revisionGap || revisionGap.behind.includes(id)) {
      return revisionGap && true;
    }
    const wasCompared = !isLearner && status.value?.leader === leader && linearizableRead.value !== undefined;
    return wasCompared ? false : undefined;
  };
  const compare = (member: MemberFacts): ComparedMemberData => ({
    hash: member.hash?.value,
    isBehind: isBehind(member),
    isLearner: member.isLearner,
    // An alarm for member 0 concerns the whole cluster.
    isAccused: member.id !== 0n && alarms.some(({ type, memberId }) => type === 'CORRUPT' && memberId === member.id),
  });
  return findDivergedMembers(new Map(members.map(member => [member, compare(member)])), countVoters(facts));
}

function classifyAnswer(member: MemberFacts, all: readonly MemberFacts[]): MemberObservation['answer'] {
  if (member.status.problem?.facts.isDefragmenting) {
    return 'defragments';
  }
  if (member.endpoint === undefined) {
    const isBehindBalancer = member.status.problem?.facts.reason === 'behindBalancer';
    return wasNotAsked(member) && (isBehindBalancer || isConnectedToPeers(member, all) !== false) ? 'notAsked' : 'none';
  }
  const code = findMemberReadProblem(member)?.code;
  if (code === undefined) {
    return 'serves';
  }
  return code === 'call.timeout' || code === 'cluster.noLeader' ? 'noQuorum' : 'none';
}

/** Returns why a member serves no reads; undefined if it does. A learner rejects linearizable ones by design. */
export function findMemberReadProblem({
  isLearner,
  linearizableRead,
  serializableRead,
}: MemberFacts): Problem | undefined {
  if (!isLearner || linearizableRead.problem?.code !== 'call.unsupported') {
    return linearizableRead.problem;
  }
  return serializableRead.problem?.code === 'notAsked' ? undefined : serializableRead.problem;
}

/** Returns undefined if no member reports its connections. */
export function isConnectedToPeers({ id }: MemberFacts, all: readonly MemberFacts[]): boolean | undefined {
  const lists = all.flatMap(({ metrics }) => (metrics.value?.activePeers ? [metrics.value.activePeers] : []));
  return lists.length > 0 ? lists.flat().includes(id) : undefined;
}

/**
 * Returns the members to replace, because their data differs from that of a majority. Empty also if members differ, but
 * no majority shows which of them is right.
 */
export function findOutvoted(facts: Facts): readonly MemberFacts[] {
  const diverged = findDiverged(facts);
  const others = facts.members
    .filter(member => !diverged.has(member) && !member.isLearner && member.status.value)
    .map(({ hash }) => ({ hash: hash?.value }));
  return doesMajorityAgree(others, [...diverged.values()], countVoters(facts)) ? [...diverged.keys()] : [];
}

/** Returns the members that cannot reach the majority that others have. What else they report follows from that. */
export function findCutOff(facts: Facts): readonly MemberFacts[] {
  return hasProvenQuorum(facts.members)
    ? facts.members.filter(member => classifyAnswer(member, facts.members) === 'noQuorum')
    : [];
}

/** A member that has started, but serves nothing. */
export interface UnavailableMember {
  readonly name: string;
  /**
   * `down` requires that no other member is connected to it. `unreachable` is one that the others are connected to, at
   * an address that only the member list names.
   */
  readonly reason: 'down' | 'silent' | 'unreachable' | 'cutOff' | 'defragmenting';
}

/** The members that serve nothing, and what that means for the quorum. */
export interface Unavailability {
  readonly members: readonly UnavailableMember[];
  /** How many more voting members can fail; absent if that is unknown, or if the quorum is lost. */
  readonly tolerance?: number;
}

/** Returns undefined if there is no such member. Without a quorum, those that only wait for it are omitted. */
export function findUnavailable(facts: Facts): Unavailability | undefined {
  const states = [...judgeMembers(facts)];
  const members = states.flatMap(([member, state]) => {
    const reason = explainUnavailable(member, state, facts.members);
    return reason ? [{ name: member.name || (member.endpoint ?? member.id.toString(16)), reason }] : [];
  });
  if (members.length === 0) {
    return undefined;
  }
  const serving = states.filter(([, { kind }]) => kind === 'serving').length;
  const isCertain =
    states.every(([, { kind }]) => kind !== 'notAsked' && kind !== 'diverged') &&
    members.every(({ reason }) => reason !== 'unreachable');
  const tolerance = facts.quorum && isCertain ? serving - facts.quorum.quorum : -1;
  return { members, ...(tolerance >= 0 && { tolerance }) };
}

function explainUnavailable(
  member: MemberFacts,
  { kind }: MemberState,
  all: readonly MemberFacts[],
): UnavailableMember['reason'] | undefined {
  switch (kind) {
    case 'busy':
      return 'defragmenting';
    case 'cutOff':
      return hasProvenQuorum(all) ? 'cutOff' : undefined;
    case 'silent':
      return explainSilence(member, all);
    default:
      return undefined;
  }
}

function explainSilence(member: MemberFacts, all: readonly MemberFacts[]): UnavailableMember['reason'] {
  const code = member.status.problem?.code ?? '';
  // Only a process that runs can present a certificate.
  if (member.endpoint !== undefined || code.startsWith('tls.')) {
    return 'silent';
  }
  const isConnected = isConnectedToPeers(member, all);
  if (isConnected === false || (isConnected === undefined && code === 'connection.refused')) {
    return 'down';
  }
  return member.endpoints.some(({ isConfigured }) => isConfigured) ? 'silent' : 'unreachable';
}
