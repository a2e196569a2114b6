/**
 * The order of evidence: what members answer now, then files, then logs. A weaker source never overrules a stronger
 * one.
 */

import type { NodeProfile } from '../../../nodes/nodeProfile';
import { permitsCalls } from '../../certificateFile';
import type { DiagnosedCluster } from '../../diagnosedCluster';
import type { CauseId, Finding } from '../../finding';
import type { KnownMember } from '../../knownMember';

/** What a cause says about the present, if a stronger source can check it. By default: that its members do not work. */
const claims: Partial<Record<CauseId, 'alarm' | 'certificate' | 'learner' | 'noQuorum' | 'ownData' | 'nothing'>> = {
  'quota-exceeded': 'alarm',
  'alarm-not-disarmed': 'alarm',
  'data-inconsistent': 'alarm',
  'cert-expired': 'certificate',
  'cert-wrong-ca': 'certificate',
  'learner-not-promoted': 'learner',
  'quorum-lost': 'noQuorum',
  'added-member-not-started': 'noQuorum',
  'restored-alone': 'ownData',
  'restored-wrong-identity': 'ownData',
  'forced-new-cluster': 'nothing',
  'address-changed': 'nothing',
  'cert-missing-san': 'nothing',
  'cert-usage': 'nothing',
  'cert-issuer-usage': 'nothing',
  'peer-unreachable': 'nothing',
  'slow-disk': 'nothing',
  'clock-skew': 'nothing',
};

const damages: readonly CauseId[] = ['db-damaged', 'wal-damaged', 'db-not-recoverable'];

/** Returns true if a member answers, has a leader, and belongs to the cluster of the others. */
export function isProvenHealthy({ main }: Pick<DiagnosedCluster, 'main'>, { answer }: KnownMember): boolean {
  return answer?.hasLeader === true && answer.clusterId === main?.clusterId;
}

/** Bytes. No quota in use is this low. */
const smallDatabase = 1024 ** 2;

/** Returns true if the probed nodes have lost the data that their logs are about. */
function hasOnlySmallDatabases({ members }: DiagnosedCluster): boolean {
  const nodes = members.flatMap(({ node }) => node ?? []);
  const isSmall = ({ isComplete, databases, dataDirectory }: NodeProfile) =>
    isComplete &&
    !databases.some(({ path, bytes }) => path === `${dataDirectory}/member/snap/db` && bytes > smallDatabase);
  return nodes.length > 0 && nodes.every(isSmall);
}

/** Returns true if a line about a refused client has the address of a node whose certificates were checked. */
function isFromProbedNode({ members }: DiagnosedCluster, text: string): boolean {
  const addresses = members.flatMap(({ node }) => node?.addresses ?? []);
  const isCaller = (address: string) => text.includes(`=${address}:`) || text.includes(`=[${address}]:`);
  return /127\.0\.0\.1|\[::1\]/.test(text) || addresses.some(isCaller);
}

/**
 * Returns true if a log says that data is corrupted, but other data has taken its place, and etcd has not been started
 * with that.
 */
function isAboutFormerData({ id, members, evidence }: Finding): boolean {
  const loggedAt = Math.max(0, ...evidence.map(({ time }) => time));
  const isReplaced = ({ node, runs }: KnownMember) =>
    node?.hasData && node.isRunning === false && (node.replacedAt ?? 0) > Math.max(loggedAt, runs.at(-1)?.to ?? 0);
  return damages.includes(id) && loggedAt > 0 && members.length > 0 && members.every(isReplaced);
}

/** Returns true if a log says that a peer certificate cannot be used for calls, but the one on its node can. */
function isAboutFormerUsage({ id, members, subject }: Finding): boolean {
  const canCall = ({ node }: KnownMember) =>
    node?.certificates.some(({ role, certificate }) => role === 'peer' && permitsCalls(certificate));
  return id === 'cert-usage' && subject === 'peer' && members.length > 0 && members.every(canCall);
}

/** Returns a cause from logs without the members for which it is disproved; undefined if nothing remains of it. */
export function checkAgainstAnswers(cluster: DiagnosedCluster, finding: Finding): Finding | undefined {
  if (isAboutFormerData(finding) || isAboutFormerUsage(finding)) {
    return undefined;
  }
  const { main, members: all, voters = [] } = cluster;
  if (!main) {
    return finding.id === 'quota-exceeded' && hasOnlySmallDatabases(cluster) ? undefined : finding;
  }
  const suspects = finding.members.filter(member => !isProvenHealthy(cluster, member));
  const ofSuspects = suspects.length > 0 ? { ...finding, members: suspects } : undefined;
  const unless = (isDisproved: boolean) => (isDisproved ? undefined : finding);
  // A member that is stopped or paused again and again answers in between.
  switch (finding.subject === 'again' ? 'nothing' : claims[finding.id]) {
    case 'alarm':
      return ofSuspects;
    case 'certificate':
      // A machine that was not probed can have a client with a bad certificate.
      return unless(
        (finding.subject !== 'client' || finding.evidence.every(({ text }) => isFromProbedNode(cluster, text))) &&
          voters.every(member => member.node && isProvenHealthy(cluster, member)),
      );
    case 'learner':
      return unless(!main.members.some(({ isLearner }) => isLearner));
    case 'noQuorum':
      return unless(cluster.quorum === 'kept');
    case 'ownData':
      // With the same cluster ID, a member that was restored alone answers like the others.
      return all.some(({ answer }) => answer && answer.clusterId !== main.clusterId) ? ofSuspects : finding;
    case 'nothing':
      return finding;
    case undefined:
      return finding.members.length === 0 ? finding : ofSuspects;
  }
}

/** Returns true if a cause from logs only repeats a proven one, or follows from it. */
export function isCoveredBy(proven: readonly Finding[], { id, members }: Finding): boolean {
  const hasOwnCause = (member: KnownMember) =>
    proven.some(
      each => each.members.includes(member) && each.id !== 'manifest-missing' && !each.id.startsWith('cert-'),
    );
  const isAboutData = damages.includes(id) || id === 'disk-full';
  const isOfAuthority = id === 'cert-wrong-ca' && proven.some(each => each.id === 'ca-differs');
  const isSplit = id === 'cluster-id-mismatch' && proven.some(each => each.id === 'started-empty');
  return (
    isSplit ||
    isOfAuthority ||
    proven.some(each => each.id === id) ||
    (members.length > 0 && members.every(hasOwnCause) && !isAboutData)
  );
}
