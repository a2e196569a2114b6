/** Causes in the IDs and the revisions that the members have stored. They hold whatever the logs say. */

import { groupBy } from '../../../base/collections';
import { addressOf } from '../../../nodes/urlParts';
import { type Evidence, evidenceWithoutLine } from '../../evidence';
import { certain, type Finding, isExplained, type Rule, type SymptomId } from '../../finding';
import { findUnusedDatabases } from '../../findingDetails';
import { factOnNode, type KnownMember, lacksOwnData, ownPeerUrl, restoreOf, storedMemberId } from '../../knownMember';
import { hasUnsharedWrites, type UnusedFolder } from '../../memberPosition';
import { findMemberList, hasQuorum, listNewestMembers } from '../../membership';
import { listedUrlOf } from './membershipRules';

/** Returns what the files of a member have, or else its answer. */
function quotePosition(member: KnownMember): Evidence | undefined {
  const { position, node, answer } = member;
  if (!position) {
    return answer?.evidence;
  }
  const { memberId, clusterId, commitIndex, revision } = position;
  const facts = { member: memberId, cluster: clusterId, commit: commitIndex, revision };
  const known: string[] = [];
  for (const [name, value] of Object.entries(facts)) {
    if (value !== undefined) {
      known.push(`${name}=${value}`);
    }
  }
  return factOnNode(member, `${node?.dataDirectory}/member`, known.join(' '));
}

/** A member that has the data directory of a different one, as after a virtual machine was cloned. */
export const dataOfOtherMember: Rule = cluster => {
  const list = findMemberList(cluster);
  if (!list) {
    return [...findExchanges(cluster.members), ...findTwins(cluster.members)];
  }
  const findings: Finding[] = [];
  for (const member of cluster.members) {
    const id = storedMemberId(member);
    const owner = cluster.members.find(({ listed }) => listed && listed.id === id && list.members.includes(listed));
    if (!member.node || !owner || owner === member) {
      continue;
    }
    // Two members that have exchanged their directories can both work.
    if (isServing(member) && isServing(owner) && storedMemberId(owner) !== id) {
      continue;
    }
    const row = evidenceWithoutLine(list.evidence.file, `member list: ${id} ${owner.listed?.peerUrl}`);
    findings.push(certain('data-of-other-member', [member], [quotePosition(member), row], { subject: owner.name }));
  }
  return findings;
};

function isServing({ answer }: KnownMember): boolean {
  return answer?.hasLeader === true;
}

/** Returns true if the ID of a member is listed with the peer URL that `other` is started with. */
function isListedAt(member: KnownMember, other: KnownMember): boolean {
  return addressOf(listedUrlOf(member).url) === addressOf(ownPeerUrl(other));
}

/** Each of two members finds its ID listed with the peer URL of the other one. */
function findExchanges(members: readonly KnownMember[]): readonly Finding[] {
  const known = members.filter(member => member.position && ownPeerUrl(member));
  const findings: Finding[] = [];
  for (const member of known) {
    if (known.some(other => other !== member && isListedAt(member, other) && isListedAt(other, member))) {
      findings.push(certain('data-exchanged', [member], [quotePosition(member), listedUrlOf(member).evidence]));
    }
  }
  return findings;
}

/** Without a member list, the logs say whose ID it is. After a restore, all members can be the wrong ones. */
function findTwins(members: readonly KnownMember[]): readonly Finding[] {
  const identified = members.filter(member => member.position?.memberId && !restoreOf(member));
  const groups = groupBy(identified, ({ position }) => `${position?.clusterId} ${position?.memberId}`);
  const findings: Finding[] = [];
  for (const twins of groups.values()) {
    if (twins.length < 2) {
      continue;
    }
    const owner = twins.find(member => isListedAt(member, member));
    // Without an owner, any of them can be the original, so the finding names none as a copy.
    const copies = owner ? twins.filter(member => member !== owner) : [];
    findings.push(certain('data-of-other-member', copies, twins.map(quotePosition), { subject: owner?.name }));
  }
  return findings;
}

/** The majority can be the side that has lost writes, as after two machines were returned to old disk snapshots. */
export const unsharedWrites: Rule = cluster => {
  const ahead = cluster.members.filter(({ position }) => hasUnsharedWrites(position));
  const isComparedWithFiles = ahead.some(({ position }) => position?.comparison?.against === 'files');
  if (isComparedWithFiles) {
    const sides = [...new Set([...listNewestMembers(cluster), ...ahead])];
    return [certain('histories-diverged', sides, sides.map(quotePosition))];
  }
  const findings: Finding[] = [];
  for (const member of ahead) {
    const lines = [quotePosition(member), cluster.main?.evidence];
    if (member.position?.comparison?.history === 'diverged') {
      findings.push(certain('histories-diverged', [member], lines));
    } else {
      findings.push(certain('ahead-of-majority', [member], lines));
    }
  }
  return findings;
};

/** A member that does not answer, and whose files are those of a different cluster. */
export const dataOfOtherCluster: Rule = (cluster, earlier) => {
  const list = findMemberList(cluster);
  if (!list) {
    return [];
  }
  const findings: Finding[] = [];
  for (const member of cluster.members) {
    const { answer, listed, position } = member;
    const isListed = listed !== undefined && list.members.includes(listed);
    if (answer || !isListed || !position || isExplained(earlier, member)) {
      continue;
    }
    const { clusterId, revision = 0n } = position;
    // An empty database is at revision 1.
    if (!clusterId || clusterId === list.clusterId || revision <= 1n) {
      continue;
    }
    const restore = restoreOf(member);
    if (restore) {
      findings.push(certain('restored-alone', [member], [quotePosition(member), list.evidence, restore]));
    } else {
      findings.push(certain('cluster-id-mismatch', [member], [quotePosition(member), list.evidence]));
    }
  }
  return findings;
};

/** Members without data would join one with older data, and the writes in their former directories would be lost. */
export const newestDataUnused: Rule = (cluster, earlier) => {
  if (hasQuorum(cluster)) {
    return [];
  }
  const revisionsInUse = cluster.members.map(findRevisionInUse).filter(revision => revision !== undefined);
  const findings: Finding[] = [];
  for (const member of cluster.members) {
    const unused = member.position?.unused;
    if (!unused || isServing(member) || isExplained(earlier, member)) {
      continue;
    }
    const unusedRevision = unused.revision ?? 0n;
    if (revisionsInUse.every(revision => revision < unusedRevision)) {
      findings.push(certain('newest-data-unused', [member], [quoteUnused(member, unused)]));
    }
  }
  return findings;
};

function findRevisionInUse({ answer, position }: KnownMember): bigint | undefined {
  if (answer) {
    return answer.revision;
  }
  return position?.revision;
}

/** Members that were started empty can have outvoted their own former data. The cluster then looks healthy. */
export const writesLeftBehind: Rule<SymptomId> = ({ members, main }) => {
  const findings: Finding<SymptomId>[] = [];
  for (const member of members) {
    const unused = member.position?.unused;
    if (unused?.comparison?.against === 'serving' && hasUnsharedWrites(unused)) {
      findings.push(certain('writes-left-behind', [member], [quoteUnused(member, unused), main?.evidence]));
    }
  }
  return findings;
};

function quoteUnused(member: KnownMember, { path, clusterId, revision }: UnusedFolder): Evidence {
  return factOnNode(member, path, `cluster=${clusterId} revision=${revision}`);
}

function quoteEmptiness(member: KnownMember): Evidence {
  return factOnNode(member, member.node?.dataDirectory ?? '', 'no database with a write-ahead log');
}

/** Without a quorum, a member that has lost its data only waits to join, and logs nothing about that. */
export const missingData: Rule = (cluster, earlier) => {
  // Undefined means that the quorum is unknown.
  if (hasQuorum(cluster) !== false) {
    return [];
  }
  const findings: Finding[] = [];
  for (const member of cluster.members) {
    // A member that was added has no name until its first start, and cannot have lost anything.
    const hasNeverStarted = member.listed?.name === '';
    if (lacksOwnData(member) && !member.answer && !hasNeverStarted && !isExplained(earlier, member)) {
      findings.push(certain('data-missing', [member], [quoteEmptiness(member), ...findUnusedDatabases(member)]));
    }
  }
  return findings;
};
