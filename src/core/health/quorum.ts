/** Which members answer, and the quorum and leader that follow from their answers. */

import { parseRoute } from '../base/routeName';
import type { MemberStatus } from '../etcd/memberStatus';
import type { AlarmType, ClusterFacts, EndpointFacts, MemberFacts, QuorumFacts } from './healthFacts';

/** Returns true for a member that was not asked, because the connection does not lead to its node. */
export function needsSshToItsNode({ status }: Pick<MemberFacts, 'status'>): boolean {
  return status.problem?.code === 'notAsked' && status.problem.facts.reason === 'ownNodeOnly';
}

/**
 * Counts the votes and how many more members can fail. Learners have no vote; a member that never started counts as a
 * voter.
 */
export function quorumOf(members: readonly MemberFacts[]): QuorumFacts {
  const voters = members.filter(({ isLearner }) => !isLearner);
  const quorum = Math.floor(voters.length / 2) + 1;
  const reachable = voters.filter(({ endpoint }) => endpoint !== undefined).length;
  return {
    voters: voters.length,
    learners: members.length - voters.length,
    quorum,
    reachable,
    notAsked: voters.filter(wasNotAsked).length,
    ...(voters.some(needsSshToItsNode) && { needsHosts: true }),
    tolerance: reachable - quorum,
    isProven: hasProvenQuorum(members),
  };
}

/** Returns true if a member served a linearizable read. Only a quorum can agree to that. */
export function hasProvenQuorum(members: readonly MemberFacts[]): boolean {
  return members.some(({ linearizableRead }) => linearizableRead.value !== undefined);
}

/**
 * Returns true for a member that has started but was not asked, because none of its addresses is an endpoint of the
 * connection or safe to contact. It may be healthy.
 */
export function wasNotAsked({ isStarted, endpoint, status }: MemberFacts): boolean {
  return isStarted && endpoint === undefined && status.problem?.code === 'notAsked';
}

/** Returns why a member that does not answer is an obstacle. */
export function classifyAbsence(member: MemberFacts): 'memberOnOwnNode' | 'memberNotAsked' | 'memberUnreachable' {
  if (needsSshToItsNode(member)) {
    return 'memberOnOwnNode';
  }
  return wasNotAsked(member) ? 'memberNotAsked' : 'memberUnreachable';
}

/** Returns true for a member that does not answer, unless it {@link wasNotAsked}. */
export function isDown(member: MemberFacts): boolean {
  return member.endpoint === undefined && !wasNotAsked(member);
}

export function hasAlarm({ members }: ClusterFacts, type: AlarmType): boolean {
  return members.some(({ alarms }) => alarms.some(alarm => alarm.type === type));
}

/** Returns the highest value in the statuses of the members; 0n if none has reported one. */
export function highestInStatuses(members: readonly MemberFacts[], numberOf: (status: MemberStatus) => bigint): bigint {
  const numbers = members.map(({ status }) => (status.value ? numberOf(status.value) : 0n));
  return numbers.reduce((highest, next) => (next > highest ? next : highest), 0n);
}

/**
 * Returns true if a call cannot be sent to each member, because the connection leads through a proxy or a load
 * balancer.
 */
export function hasSharedEndpoint({ members }: Pick<ClusterFacts, 'members'>): boolean {
  return members.some(({ isEndpointShared }) => isEndpointShared);
}

/**
 * Returns the endpoints of the connection that belong to no member. While a member is missing, one of them can be its
 * address, so there are none then.
 */
export function unusedEndpoints({ memberList, members, unmatchedEndpoints }: ClusterFacts): readonly EndpointFacts[] {
  const isComplete =
    memberList.value && members.every(({ isStarted, endpoint }) => !isStarted || endpoint !== undefined);
  return isComplete ? unmatchedEndpoints : [];
}

/** Returns the ssh hosts of which every route is one of the {@link unusedEndpoints}. */
export function findUnusedHosts(facts: ClusterFacts): readonly string[] {
  const unused = new Set(unusedEndpoints(facts).map(({ url }) => url));
  const used = new Set(facts.configuredEndpoints.filter(url => !unused.has(url)).map(url => parseRoute(url).via));
  return [...new Set([...unused].flatMap(url => parseRoute(url).via ?? []))].filter(host => !used.has(host));
}

/** Returns the leader that most members report; if several are tied, the one with the highest term. */
export function leaderOf(members: readonly Pick<MemberFacts, 'status'>[]): bigint | undefined {
  const named = new Map<bigint, { count: number; term: bigint }>();
  for (const { status } of members) {
    if (status.value && status.value.leader !== 0n) {
      const { leader, raftTerm } = status.value;
      const before = named.get(leader) ?? { count: 0, term: 0n };
      named.set(leader, { count: before.count + 1, term: raftTerm > before.term ? raftTerm : before.term });
    }
  }
  const [first] = [...named].sort(([, a], [, b]) => b.count - a.count || Number(b.term - a.term));
  return first?.[0];
}

/**
 * Returns the members that work although no other member can connect to them, as after their IP address has changed.
 * They get the writes over the connections that they open themselves, but a snapshot is sent to their peer URL
 * (etcd-io/etcd, server/etcdserver/api/rafthttp).
 */
export function unreachedPeers(members: readonly MemberFacts[]): readonly MemberFacts[] {
  const working = members.filter(({ linearizableRead }) => linearizableRead.value !== undefined);
  return working.filter(({ id, status }) => {
    const others = working.filter(other => other.id !== id && other.status.value?.leader === status.value?.leader);
    return others.length > 0 && others.every(({ metrics }) => metrics.value?.activePeers?.includes(id) === false);
  });
}
