/**
 * Decides which members belong to the cluster and which have its data, by comparing the answers and the nodes with each
 * other.
 */

import { groupBy } from '../base/collections';
import { defaultQuota } from '../health/memberSpace';
import {
  type ComparedMemberData,
  type Divergence,
  doesMajorityAgree,
  findDivergedMembers,
  isMajority,
} from '../health/memberState';
import { type DiagnosedCluster, isUnresponsive } from './diagnosedCluster';
import { initialClusterOf, type KnownMember, peerUrlOf } from './knownMember';
import { isEmptyMember, type LiveAnswer } from './liveAnswer';

/** Returns true if a member serves an empty cluster of its own, beside other members. */
export function servesEmptyCluster({ members }: DiagnosedCluster, member: KnownMember): boolean {
  const { answer } = member;
  const hasOthers = members.some(other => other !== member && (other.node || other.answer));
  return answer !== undefined && isEmptyMember(answer) && answer.members.length === 1 && hasOthers;
}

/** Returns the answer with the current member list; undefined if only a founder has answered, or nobody. */
export function findMemberList(cluster: DiagnosedCluster): LiveAnswer | undefined {
  const { members, main } = cluster;
  return members.some(member => member.answer === main && servesEmptyCluster(cluster, member)) ? undefined : main;
}

/** Without a current member list, every member counts as listed. */
export function findMembershipListing(
  cluster: DiagnosedCluster,
  { listed }: KnownMember,
): 'voter' | 'learner' | 'unlisted' {
  const list = findMemberList(cluster);
  if (list && !(listed && list.members.includes(listed))) {
    return 'unlisted';
  }
  return listed?.isLearner ? 'learner' : 'voter';
}

/** Returns true if a member that is not listed names a listed one, or is named by one. */
export function isRelated(cluster: DiagnosedCluster, member: KnownMember): boolean {
  const listPeerUrls = (each: KnownMember) => [
    ...initialClusterOf(each).map(([, url]) => url),
    ...(each.answer?.members.map(({ peerUrl }) => peerUrl) ?? []),
  ];
  const names = (from: KnownMember, to: KnownMember) => listPeerUrls(from).includes(peerUrlOf(to) ?? '');
  return cluster.members.some(
    other => findMembershipListing(cluster, other) !== 'unlisted' && (names(member, other) || names(other, member)),
  );
}

/** Returns true if the node of a member has nothing that starts etcd, while those of the others do. */
export function isReset({ members }: DiagnosedCluster, member: KnownMember): boolean {
  const node = member.node ?? member.emptyNode;
  const isBare = node?.isComplete && node.isRunning === false && !node.launcher && node.flags.size === 0;
  return isBare === true && !member.answer && members.some(other => other.node?.launcher);
}

/** Returns the members that answer with different data than the majority, or that an alarm accuses of it. */
export function findDifferentData(cluster: DiagnosedCluster): ReadonlyMap<KnownMember, Divergence> {
  const list = findMemberList(cluster);
  if (!list) {
    return new Map();
  }
  const separate = cluster.members.filter(member => member.answer && isSplitOff(member.answer, list));
  const compared = new Map<KnownMember, ComparedMemberData>();
  for (const member of cluster.members) {
    const { answer, listed } = member;
    if (listed && list.members.includes(listed) && !separate.includes(member)) {
      const isAccused = list.corruptedIds.includes(listed.id);
      compared.set(member, {
        hash: answer?.hash,
        isBehind: answer?.isBehind,
        isAccused,
        isLearner: listed.isLearner === true,
      });
    }
  }
  const voters = list.members.filter(({ isLearner }) => !isLearner).length;
  return new Map([...findDivergedMembers(compared, voters), ...separate.map(member => [member, 'history'] as const)]);
}

/**
 * Returns true if a majority agrees against some members. Without any answer, those whose logs report no difference
 * count.
 */
export function areOutvoted(cluster: DiagnosedCluster, diverged: readonly KnownMember[]): boolean {
  const voters = cluster.voters ?? cluster.members;
  const others = voters.filter(voter => !diverged.includes(voter));
  if (!cluster.main) {
    return isMajority(others.length, voters.length);
  }
  const found = findDifferentData(cluster);
  // A member that exits at its start has reported a different hash in its log.
  const divergences = diverged.map(member => found.get(member) ?? 'hash');
  const answering = others.flatMap(({ answer }) => (answer ? [{ hash: answer.hash }] : []));
  return doesMajorityAgree(answering, divergences, voters.length);
}

/** `--force-new-cluster` splits a cluster, and keeps its ID. */
export function isSplitOff(answer: LiveAnswer, list: LiveAnswer): boolean {
  return answer.clusterId !== list.clusterId || (answer.members.length === 1 && list.members.length > 1);
}

/** Returns the members whose hashes say nothing, because they have compacted to a different revision than most. */
export function listIncomparableMembers({ members }: DiagnosedCluster): readonly KnownMember[] {
  const hashed = members.filter(({ answer }) => answer?.hash);
  const groups = [...groupBy(hashed, ({ answer }) => answer?.hash?.compactRevision).values()];
  return groups
    .sort((a, b) => b.length - a.length)
    .slice(1)
    .flat();
}

/** Returns true if the hashes of some members show whether they have the same data. */
export function areHashesCompared(cluster: DiagnosedCluster, members: readonly KnownMember[]): boolean {
  return (
    members.length === 1 ||
    (members.every(({ answer }) => answer?.hash) && listIncomparableMembers(cluster).length === 0)
  );
}

/** Returns the members with the newest files, if none serves and the files of several were compared. */
export function listNewestMembers({ members }: DiagnosedCluster): readonly KnownMember[] {
  const compared = members.filter(({ position }) => position?.comparison?.against === 'files');
  const newest = compared[0]?.position?.comparison;
  if (!newest) {
    return [];
  }
  // If a database is corrupted, only the log shows how far its member has come.
  const beyond = compared.filter(
    ({ position }) => position?.revision === undefined && (position?.commitIndex ?? 0) > newest.commitIndex,
  );
  const equal = members.filter(({ position }) => position?.revision === newest.revision);
  return beyond.length > 0 ? beyond : equal;
}

/**
 * Returns true if a member has a higher revision than all that serve. For a member of a different cluster, that proves
 * nothing, but it can have the latest writes: the others can have returned to their data from before a restore.
 */
export function hasHighestRevision({ members }: DiagnosedCluster, member: KnownMember): boolean {
  const revision = (member.answer ?? member.position)?.revision ?? 0n;
  const serving = members.flatMap(other => (other !== member && other.answer?.hasLeader ? [other.answer] : []));
  return serving.length > 0 && serving.every(answer => answer.revision < revision);
}

/** Returns the members whose nodes give them a lower quota than that of a different member. */
export function listLowQuotas({ members }: DiagnosedCluster): readonly KnownMember[] {
  const readQuota = ({ node }: KnownMember) => Number(node?.flags.get('quota-backend-bytes')) || defaultQuota;
  const probed = members.filter(({ node }) => node?.flags.size);
  return probed.filter(member => probed.some(other => readQuota(other) > readQuota(member)));
}

/** Returns whether the member list can be changed now; undefined if that is unknown. */
export function hasQuorum(cluster: DiagnosedCluster): boolean | undefined {
  const { quorum, main, members, voters = members } = cluster;
  const list = findMemberList(cluster);
  if (list) {
    return list.hasLeader;
  }
  if (!main && quorum !== 'unknown') {
    return quorum === 'kept';
  }
  // A member that has started without a quorum answers nothing, so the silence of all is the proof.
  const isSilent = (member: KnownMember) =>
    servesEmptyCluster(cluster, member) ||
    member.node?.isRunning === false ||
    isUnresponsive(member) ||
    member.silence !== undefined;
  const others = main ? members : voters;
  return others.length > 1 && others.every(isSilent) ? false : undefined;
}
