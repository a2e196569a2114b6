/** What is wrong without a known cause, and what is only worth knowing. */

import { presentItems } from '../../../base/collections';
import { minorNumberOf } from '../../../base/version';
import { defaultThresholds } from '../../../health/thresholds';
import { currentRun, type DiagnosedCluster, isRecent, isUnresponsive, memberWithId } from '../../diagnosedCluster';
import { type Evidence, evidenceWithoutLine, hour, isAfter, latestOf, second } from '../../evidence';
import { certain, type Finding, isExplained, likely, type RemarkId, type Rule, type SymptomId } from '../../finding';
import { defaultPeerUrl } from '../../findingDetails';
import { absenceOf, type KnownMember, memberFlag, ownPeerUrl } from '../../knownMember';
import {
  findExitLine,
  findLastSignal,
  isLeaderless,
  lastAbout,
  listUnresolvedFaults,
  type MemberRun,
  signalsOf,
} from '../../memberRun';
import { findLastLine } from '../unquotedErrors';
import { allCertificates, handshakesOf } from './connectionRules';
import { isExcerpt, slowMembers } from './loadRules';
import { listedUrlOf } from './membershipRules';
import { nodeWarnings } from './nodeRules';
import { isProvenHealthy } from './overruling';
import { writesLeftBehind } from './positionRules';
import { findLastError, findProgramSymptoms, findWorstLines } from './programRules';
import { settingRemarks, settingWarnings } from './settingRules';
import { isRetired } from './startRules';

export const symptoms: Rule<SymptomId> = (cluster, causes) => {
  const { members } = cluster;
  const hasCause = isExplained(causes);
  const ofMembers = members
    .filter(member => !isExplained(causes, member) && !isRetired(cluster, member))
    .flatMap(
      member =>
        findDownSymptom(cluster, member, hasCause) ?? (hasCause ? undefined : findWaitSymptom(cluster, member)) ?? [],
    );
  const refused = handshakesOf(cluster, 'ownRefused')
    .filter(
      ({ isBetweenPeers, reporter, signal }) =>
        reporter &&
        (isBetweenPeers || signal.count >= 10 || isExcerpt([reporter])) &&
        !hasCause &&
        !isProvenHealthy(cluster, reporter),
    )
    .map(({ reporter, signal }) => certain('tls-failed', reporter ? [reporter] : [], [signal.last]));
  const slow = (causes.length === 0 ? [...slowMembers(cluster), ...members.flatMap(unansweredCalls)] : []).map(
    ({ member, line }) => certain('slow', [member], [line]),
  );
  const ofEtcd = [...ofMembers, ...refused, ...slow];
  // Beside a member in trouble, a client that fails says nothing new.
  const ofPrograms = (causes.length === 0 ? findProgramSymptoms(cluster) : []).filter(
    ({ id }) =>
      id === 'program-ended' ||
      id === 'endpoint-failed' ||
      ofEtcd.length === 0 ||
      (id !== 'client-failed' && !members.some(({ node }) => node)),
  );
  const found = [...ofEtcd, ...ofPrograms, ...writesLeftBehind(cluster, causes), ...nodeWarnings(cluster, causes)];
  const isShownHealthy = cluster.main !== undefined || (cluster.quorum === 'kept' && !isExcerpt(members));
  const worst = found.length + causes.length > 0 || isShownHealthy ? [] : findWorstLines(cluster);
  return [...(worst.length > 0 ? [certain('unrecognized', [], worst)] : found), ...settingWarnings(cluster, causes)];
};

/** Returns the last errors in the logs of a cluster that works. */
export function otherErrors(cluster: DiagnosedCluster): readonly Finding<RemarkId>[] {
  const known = cluster.members
    .flatMap(member => signalsOf(currentRun(member), 'peerFailed', 'readRetry'))
    .map(({ last }) => last);
  return findWorstLines(cluster)
    .filter(line => !known.includes(line))
    .map(line => certain('other-errors', [], [line]));
}

function listPorts({ files }: KnownMember) {
  return files.flatMap(({ name, port }) => (port ? [{ ...port, line: evidenceWithoutLine(name) }] : []));
}

function describeRefusal({ refusal }: KnownMember): Evidence | undefined {
  return refusal && evidenceWithoutLine(refusal.endpoint, refusal.error?.code);
}

function findDownSymptom(
  cluster: DiagnosedCluster,
  member: KnownMember,
  hasCause: boolean,
): Finding<SymptomId> | undefined {
  const { failures, runStates, voters, main, reports } = cluster;
  const run = currentRun(member);
  const ports = listPorts(member).map(({ line }) => line);
  const failure = failures.findLast(({ to }) => to === member)?.signal.last;
  if (runStates.get(member) !== 'down') {
    return undefined;
  }
  if (listUnresolvedFaults(run).some(({ reason }) => reason === 'join-failed')) {
    return hasCause
      ? undefined
      : certain('join-failed', [member], [findLastSignal(run, 'joinFailed'), findExitLine(run)]);
  }
  const absence = absenceOf(member);
  // A member that is in no list any more has left on purpose.
  const isExpected =
    voters?.includes(member) !== false || (failure && !main) || absence || member.refusal || ports.length > 0;
  const ofLauncher = reports.filter(
    ({ last, program }) => member.node && last.file.startsWith(member.node.folder) && program !== 'kube-apiserver',
  );
  const lines = [
    absence,
    findLastLine(cluster, run),
    findExitLine(run),
    latestOf(ofLauncher.map(({ last }) => last)),
    findLastError(run),
    failure,
    describeRefusal(member),
    ...ports,
  ];
  return isExpected ? certain(absence ? 'not-running' : 'member-down', [member], lines) : undefined;
}

/** Returns the symptom of a member that is not known to be down, but does not serve. */
function findWaitSymptom(cluster: DiagnosedCluster, member: KnownMember): Finding<SymptomId> | undefined {
  const { runStates, failures } = cluster;
  const run = currentRun(member);
  const ports = listPorts(member);
  const state = runStates.get(member);
  if (member.refusal?.isDefragmenting) {
    return certain(
      'defragmenting',
      [member],
      [evidenceWithoutLine(member.refusal.endpoint, 'etcd_disk_defrag_inflight 1')],
    );
  }
  if (ports.length > 0 && ports.every(port => port.state === 'noAnswer')) {
    return certain(
      'member-down',
      [member],
      ports.map(({ line }) => line),
    );
  }
  const waits =
    member.answer || member.refusal ? undefined : ports.find(port => port.side === 'client' && port.state === 'silent');
  if (state === 'leaderless' || waits) {
    const metrics = member.files.find(file => file.metrics)?.metrics?.evidence;
    return certain(
      'no-leader',
      [member],
      [member.answer?.evidence, findLastSignal(run, 'noLeader') ?? metrics, findLastError(run), waits?.line],
      { subject: findSilentVoters(cluster, run).join(', ') },
    );
  }
  if (state === 'starting' && run?.hasStart) {
    return certain(
      'start-unfinished',
      [member],
      [findLastError(run), findLastLine(cluster, run) ?? findLastSignal(run, 'starting', 'opened', 'identity')],
    );
  }
  const refused = failures.find(
    ({ to, signal }) =>
      to === member && signal.reason === 'refused' && signal.last.time - (run?.from ?? 0) > 20 * second,
  );
  if (member.answer && member.node && refused) {
    return certain('peer-port-closed', [member], [refused.signal.last]);
  }
  // The client port of a different node can be closed by a firewall.
  const failure = failures.findLast(({ to }) => to === member)?.signal.last;
  return isUnresponsive(member) && state !== 'down' && (member.node || failure || ports.length > 0)
    ? certain('no-answer', [member], [describeRefusal(member), failure])
    : undefined;
}

/**
 * Returns the names of the members that a process has asked for votes, and that have not answered since it had a
 * leader.
 */
function findSilentVoters(cluster: DiagnosedCluster, run: MemberRun | undefined): readonly string[] {
  return signalsOf(run, 'voteRequest')
    .filter(({ peer }) => run && !isAfter(lastAbout(run, peer, 'voteResponse'), findLastSignal(run, 'elected')))
    .map(({ peer }) => memberWithId(cluster, peer)?.name ?? peer);
}

/** A call whose client gives up, usually after 5 s, is logged only with its duration. */
function unansweredCalls(member: KnownMember) {
  const run = currentRun(member);
  return !run || isLeaderless(run)
    ? []
    : [...run.callers.values()]
        .filter(({ count, total }) => count >= 3 && total / count >= 4 * second)
        .filter(
          ({ last }) => isRecent(run, last) && last.time - (findLastSignal(run, 'elected')?.time ?? 0) > 10 * second,
        )
        .map(({ last }) => ({ member, line: last }));
}

export const remarks: Rule<RemarkId> = (cluster, causes) => {
  const soon = cluster.now + defaultThresholds.certificateExpiry.warning * 24 * hour;
  const expiring = allCertificates(cluster).filter(
    ({ certificate: { validTo } }) => Date.parse(validTo) >= cluster.now && Date.parse(validTo) < soon,
  );
  const ofMembers = cluster.members.flatMap(member => {
    const run = currentRun(member);
    const past = member.runs
      .filter(each => each !== run)
      .flatMap(each => listUnresolvedFaults(each)[0]?.first ?? findLastSignal(each, 'killed') ?? [])
      .at(-1);
    const skip = signalsOf(run, 'upgraded').find(({ detail }) => {
      const [from = 0, to = 0] = detail.split(' ').map(minorNumberOf);
      // A new cluster begins at 3.0.
      return from > 0 && to - from > 1;
    });
    const listed = listedUrlOf(member);
    const isFine = !isExplained(causes, member);
    const isDefault =
      isFine && listed.url === defaultPeerUrl && (ownPeerUrl(member) ?? defaultPeerUrl) !== defaultPeerUrl;
    const gateway = signalsOf(run, 'rejected').find(
      ({ reason }) =>
        reason === 'wrongUsage' && !causes.some(({ id }) => id === 'cert-usage' || id === 'cert-issuer-usage'),
    );
    const namesIgnoredFlags = cluster.settings
      .get(member)
      ?.some(({ problems }) => problems.some(({ id }) => id === 'besideFile'));
    return presentItems([
      ...(namesIgnoredFlags ? [] : signalsOf(run, 'flagsIgnored')).map(({ last }) =>
        certain('flags-ignored', [member], [last]),
      ),
      memberFlag(member, 'enable-grpc-gateway') === 'false' && certain('gateway-off', [member], []),
      gateway && likely('gateway-refused', [member], [gateway.last]),
      past && isFine && !findExitLine(run) && certain('earlier-fault', [member], [past], { time: past.time }),
      skip && certain('release-skipped', [member], [skip.last]),
      isDefault && certain('default-peer-url', [member], [listed.evidence]),
      isRetired(cluster, member) &&
        certain('removed-and-stopped', [member], [findExitLine(run)], { time: findExitLine(run)?.time }),
    ]);
  });
  const time = Math.min(...expiring.map(({ certificate }) => Date.parse(certificate.validTo)));
  const owners = expiring.flatMap(({ member }) => member ?? []);
  const lines = expiring.map(({ evidence }) => evidence);
  return presentItems([
    ...settingRemarks(cluster, causes),
    ...ofMembers,
    expiring.length > 0 && certain('cert-expires-soon', owners, lines, { time }),
  ]);
};
