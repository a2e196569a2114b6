/** Causes that show only if members and nodes are compared with each other. */

import { evidenceWithoutLine } from '../../evidence';
import { certain, isExplained, type Rule } from '../../finding';
import { compareAuthorities } from '../../findingDetails';
import { factOnNode } from '../../knownMember';
import { hasUnsharedWrites } from '../../memberPosition';
import {
  areHashesCompared,
  findDifferentData,
  findMemberList,
  findMembershipListing,
  isRelated,
  isReset,
} from '../../membership';
import { isProvenHealthy } from './overruling';

export const resetNode: Rule = cluster =>
  cluster.members
    .filter(member => isReset(cluster, member) && member.listed?.name !== '')
    .filter(member => findMembershipListing(cluster, member) !== 'unlisted')
    .map(member => {
      const folder = (member.node ?? member.emptyNode)?.folder ?? '';
      const found = evidenceWithoutLine(folder.slice(0, -1), 'no manifest, no unit, no etcd process');
      return certain('node-reset', [member], [found, cluster.main?.evidence]);
    });

/** A member that was removed and has stayed down logs nothing more, but somebody has named its node. */
export const unlistedNode: Rule = (cluster, earlier) =>
  cluster.members
    .filter(member => member.node && !member.answer && !isReset(cluster, member) && !isExplained(earlier, member))
    .filter(member => findMembershipListing(cluster, member) === 'unlisted' && isRelated(cluster, member))
    .map(member => certain('member-removed', [member], [findMemberList(cluster)?.evidence]));

/** Members of one cluster that answer with different data, and the alarm for that. */
export const differentData: Rule = cluster => {
  const { members } = cluster;
  const diverged = [...findDifferentData(cluster)].filter(([, by]) => by !== 'history').map(([member]) => member);
  // Their files have shown more than a hash can.
  if (diverged.length > 0 && diverged.every(({ position }) => hasUnsharedWrites(position))) {
    return [];
  }
  const alarmed = members.flatMap(({ answer }) => (answer?.alarms.includes('CORRUPT') ? answer.evidence : []));
  if (diverged.length > 0) {
    const others = members.filter(member => !diverged.includes(member));
    const hashes = [...diverged, ...others].map(
      ({ answer }) => answer?.hash && evidenceWithoutLine(answer.evidence.file, `hash=${answer.hash.hash}`),
    );
    return [certain('data-inconsistent', diverged, [...hashes, alarmed[0]])];
  }
  const isEqual = cluster.voters !== undefined && areHashesCompared(cluster, cluster.voters);
  return alarmed.length > 0 ? [certain(isEqual ? 'corrupt-alarm-left' : 'data-inconsistent', [], alarmed)] : [];
};

/** While a CA is rotated, the nodes have different bundles, and all members work. */
export const differentAuthority: Rule = cluster => {
  const { usual = [], odd = [] } = compareAuthorities(cluster.members) ?? {};
  const failing = odd.filter(({ member }) => !isProvenHealthy(cluster, member));
  if (failing.length === 0) {
    return [];
  }
  const lines = [...failing, ...usual].map(({ member, path, certificate }) =>
    factOnNode(member, path, `SHA-256 ${certificate.fingerprint256.slice(0, 23)}…`),
  );
  return [
    certain(
      'ca-differs',
      failing.map(({ member }) => member),
      lines,
    ),
  ];
};
