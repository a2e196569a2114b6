/** Causes in the IDs and the revisions that the members have stored. They hold whatever the logs say. */

import { groupBy } from '../../../base/collections';
import { addressOf } from '../../../nodes/urlParts';
import { type Evidence, evidenceWithoutLine } from '../../evidence';
import { certain, type Finding, isExplained, type Rule, type SymptomId } from '../../finding';
import { findUnusedDatabases } from '../../findingDetails';
import { factOnNode, type KnownMember, lacksOwnData, ownPeerUrl, restoreOf, storedMemberId } from '../../knownMember';
import { hasUnsharedWrites } from '../../memberPosition';
import { findMemberList, hasQuorum, listNewestMembers } from '../../membership';
import { listedUrlOf } from './membershipRules';

/** Returns what the files of a member have, or else its answer. */
function quotePosition(member: KnownMember): Evidence | undefined {
  const { position, node, answer } = member;
  if (!position) {
    return answer?.evidence;
  }
  const { memberId, clusterId, commitIndex, revision } = position;
  const facts = Object.entries({ member: memberId, cluster: clusterId, commit: commitIndex, revision });
  const known = facts.filter(([, value]) => value !== undefined).map(([name, value]) => `${name}=${value}`);
  return factOnNode(member, `${node?.dataDirectory}/member`, known.join(' '));
}

/** A member that has the data directory of a different one, as after a virtual machine was cloned. */
export const dataOfOtherMember: Rule = cluster => {
  const list = findMemberList(cluster);
  if (!list) {
    return [...findExchanges(cluster.members), ...findTwins(cluster.members)];
  }
  return cluster.members.flatMap(member => {
    const id = storedMemberId(member);
    const owner = cluster.members.find(({ listed }) => listed && listed.id === id && list.members.includes(listed));
    // Two members that have exchanged their directories can both work.
    const areBothServing = member.answer?.hasLeader && owner?.answer?.hasLeader && owner.answer.id !== id;
    if (!member.node || !owner || owner === member || areBothServing) {
      return [];
    }
    const row = evidenceWithoutLine(list.evidence.file, `member list: ${id} ${owner.listed?.peerUrl}`);
    return [certain('data-of-other-member', [member], [quotePosition(member), row], { subject: owner.name })];
  });
};

/** Each of two members finds its ID listed with the peer URL of the other one. */
function findExchanges(members: readonly KnownMember[]): readonly Finding[] {
  const isListedAt = (member: KnownMember, other: KnownMember) =>
    member.position && ownPeerUrl(other) && addressOf(listedUrlOf(member).url) === addressOf(ownPeerUrl(other));
  return members
    .filter(member => members.some(other => other !== member && isListedAt(member, other) && isListedAt(other, member)))
    .map(member => certain('data-exchanged', [member], [quotePosition(member), listedUrlOf(member).evidence]));
}

/** Without a member list, the logs say whose ID it is. After a restore, all members can be the wrong ones. */
function findTwins(members: readonly KnownMember[]): readonly Finding[] {
  const identified = members.filter(member => member.position?.memberId && !restoreOf(member));
  const groups = groupBy(identified, ({ position }) => `${position?.clusterId} ${position?.memberId}`);
  return [...groups.values()].flatMap(twins => {
    const owner = twins.find(member => addressOf(listedUrlOf(member).url) === addressOf(ownPeerUrl(member)));
    const copies = twins.filter(member => member !== owner);
    return twins.length > 1
      ? [certain('data-of-other-member', owner ? copies : [], twins.map(quotePosition), { subject: owner?.name })]
      : [];
  });
}

/** The majority can be the side that has lost writes, as after two machines were returned to old disk snapshots. */
export const unsharedWrites: Rule = cluster => {
  const ahead = cluster.members.filter(({ position }) => hasUnsharedWrites(position));
  if (ahead.length === 0) {
    return [];
  }
  if (ahead.some(({ position }) => position?.comparison?.against === 'files')) {
    const sides = [...new Set([...listNewestMembers(cluster), ...ahead])];
    return [certain('histories-diverged', sides, sides.map(quotePosition))];
  }
  return ahead.map(member => {
    const id = member.position?.comparison?.history === 'diverged' ? 'histories-diverged' : 'ahead-of-majority';
    return certain(id, [member], [quotePosition(member), cluster.main?.evidence]);
  });
};

/** A member that does not answer, and whose files are those of a different cluster. */
export const dataOfOtherCluster: Rule = (cluster, earlier) => {
  const list = findMemberList(cluster);
  return cluster.members.flatMap(member => {
    const { answer, listed, position: { clusterId, revision = 0n } = {} } = member;
    const isListed = listed !== undefined && list?.members.includes(listed);
    if (answer || !isListed || !clusterId || clusterId === list?.clusterId || revision <= 1n) {
      return [];
    }
    const restore = restoreOf(member);
    const lines = [quotePosition(member), list?.evidence, restore];
    return isExplained(earlier, member)
      ? []
      : [certain(restore ? 'restored-alone' : 'cluster-id-mismatch', [member], lines)];
  });
};

/** Members without data would join one with older data, and the writes in their former directories would be lost. */
export const newestDataUnused: Rule = (cluster, earlier) => {
  const inUse = cluster.members.flatMap(({ answer, position }) => (answer ?? position)?.revision ?? []);
  return cluster.members
    .filter(member => !hasQuorum(cluster) && !member.answer?.hasLeader && !isExplained(earlier, member))
    .filter(({ position }) => position?.unused && inUse.every(revision => revision < (position.unused?.revision ?? 0n)))
    .map(member => certain('newest-data-unused', [member], [quoteUnused(member)]));
};

/** Members that were started empty can have outvoted their own former data. The cluster then looks healthy. */
export const writesLeftBehind: Rule<SymptomId> = ({ members, main }) =>
  members
    .filter(({ position }) => position?.unused?.comparison?.against === 'serving' && hasUnsharedWrites(position.unused))
    .map(member => certain('writes-left-behind', [member], [quoteUnused(member), main?.evidence]));

function quoteUnused(member: KnownMember): Evidence {
  const { path = '', clusterId, revision } = member.position?.unused ?? {};
  return factOnNode(member, path, `cluster=${clusterId} revision=${revision}`);
}

function quoteEmptiness(member: KnownMember): Evidence {
  return factOnNode(member, member.node?.dataDirectory ?? '', 'no database with a write-ahead log');
}

/** Without a quorum, a member that has lost its data only waits to join, and logs nothing about that. */
export const missingData: Rule = (cluster, earlier) =>
  cluster.members
    .filter(member => lacksOwnData(member) && !member.answer && member.listed?.name !== '')
    .filter(member => hasQuorum(cluster) === false && !isExplained(earlier, member))
    .map(member => certain('data-missing', [member], [quoteEmptiness(member), ...findUnusedDatabases(member)]));
