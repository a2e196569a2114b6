/** Turns answers, nodes and causes into the state of each member. */

import { decideMemberState, type MemberObservation, type MemberState } from '../../health/memberState';
import { type DiagnosedCluster, isUnresponsive } from '../diagnosedCluster';
import { type CauseId, type Finding, findingHasObstacle, lossesOfData } from '../finding';
import { type KnownMember, lacksOwnData } from '../knownMember';
import {
  findDifferentData,
  findMemberList,
  findMembershipListing,
  hasHighestRevision,
  isRelated,
  isReset,
  servesEmptyCluster,
} from '../membership';

/**
 * Returns the state of each member that is listed, has answered, or whose node was probed. Without a member list, the
 * logs say who the members are.
 */
export function decideStates(
  cluster: DiagnosedCluster,
  causes: readonly Finding[],
): ReadonlyMap<KnownMember, MemberState> {
  const different = findDifferentData(cluster);
  const hasList = findMemberList(cluster) !== undefined;
  const isMember = (member: KnownMember) => {
    if (member.node || member.answer) {
      return true;
    }
    return hasList ? findMembershipListing(cluster, member) !== 'unlisted' : (cluster.voters?.includes(member) ?? true);
  };
  const observe = (member: KnownMember): MemberObservation => ({
    listing: classifyListing(cluster, causes, member),
    hasStarted: member.listed?.name !== '',
    answer: classifyAnswer(cluster, member),
    data: findFaultInData(cluster, causes, member) ?? different.get(member),
    node: classifyNode(cluster, member),
  });
  return new Map(cluster.members.filter(isMember).map(member => [member, decideMemberState(observe(member))]));
}

function hasCause(causes: readonly Finding[], member: KnownMember, ids: readonly CauseId[]): boolean {
  return causes.some(({ id, members }) => ids.includes(id) && members.includes(member));
}

function classifyListing(
  cluster: DiagnosedCluster,
  causes: readonly Finding[],
  member: KnownMember,
): MemberObservation['listing'] {
  const listing = findMembershipListing(cluster, member);
  const wasRemoved = hasCause(causes, member, ['member-removed']);
  if (listing === 'unlisted') {
    return wasRemoved || isRelated(cluster, member) ? 'unlisted' : 'stranger';
  }
  // Without a current member list, only its own log shows that a member was removed.
  return wasRemoved && !findMemberList(cluster) ? 'unlisted' : listing;
}

function classifyAnswer({ runStates, main }: DiagnosedCluster, member: KnownMember): MemberObservation['answer'] {
  const { answer, refusal } = member;
  if (answer) {
    return answer.hasLeader ? 'serves' : 'noQuorum';
  }
  if (refusal?.isDefragmenting) {
    return 'defragments';
  }
  const runState = runStates.get(member);
  if (runState === 'down' || isUnresponsive(member)) {
    return 'none';
  }
  // Logs stand in for an answer only if nobody was asked.
  if (main || refusal || member.node) {
    return 'notAsked';
  }
  if (runState === 'serving') {
    return 'serves';
  }
  return runState === 'leaderless' ? 'noQuorum' : 'notAsked';
}

function findFaultInData(
  cluster: DiagnosedCluster,
  causes: readonly Finding[],
  member: KnownMember,
): MemberObservation['data'] {
  const { answer, position } = member;
  if (hasCause(causes, member, ['ahead-of-majority', 'histories-diverged'])) {
    return 'files';
  }
  if (hasCause(causes, member, ['data-of-other-member'])) {
    return 'unusable';
  }
  if (servesEmptyCluster(cluster, member)) {
    return 'emptyCluster';
  }
  const isProven = answer !== undefined || (cluster.main && position?.clusterId);
  if (hasCause(causes, member, ['restored-alone']) || (isProven && hasCause(causes, member, ['cluster-id-mismatch']))) {
    return hasHighestRevision(cluster, member) ? 'files' : 'history';
  }
  if (answer) {
    return undefined;
  }
  // With the initial check that kubeadm turns on, a member whose hash differs exits at its start.
  if (hasCause(causes, member, ['data-inconsistent'])) {
    return 'hash';
  }
  // An etcd that waits to join has only an empty database. With wrong settings, the data can be elsewhere.
  return hasCause(causes, member, lossesOfData) || (lacksOwnData(member) && !findingHasObstacle(causes, member))
    ? 'unusable'
    : undefined;
}

function classifyNode(cluster: DiagnosedCluster, member: KnownMember): MemberObservation['node'] {
  if (isReset(cluster, member)) {
    return 'reset';
  }
  return member.node?.isRunning === false ? 'stopped' : undefined;
}
