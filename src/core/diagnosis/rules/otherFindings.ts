/** What is wrong without a known cause, and what is only worth knowing. */

import { defaultThresholds } from '../../health/thresholds';
import { currentRun, isRecent } from '../clusterPicture';
import { hour, second } from '../evidence';
import { certain, type Finding, isExplained, likely, type RemarkId, type Rule, type SymptomId } from '../finding';
import { absenceOf, flagOf, type Member, ownPeerUrl } from '../findMembers';
import { endOf, faultsOf, isLeaderless, lastOf, signalsOf } from '../logs/run';
import { allCertificates, handshakesOf } from './connectionRules';
import { slowMembers } from './loadRules';
import { defaultPeerUrl, listedUrlOf } from './membershipRules';
import { isRetired } from './startRules';

export const symptoms: Rule<SymptomId> = (cluster, causes) => {
  const { members, states, failures, clientErrors, voters } = cluster;
  const hasCause = isExplained(causes);
  const ofMembers = members
    .filter(member => !isExplained(causes, member) && !isRetired(cluster, member))
    .flatMap((member): readonly Finding<SymptomId>[] => {
      const run = currentRun(member);
      const ports = member.files.flatMap(({ name, port }) =>
        port ? [{ ...port, line: { file: name, line: 0, text: '', time: 0 } }] : [],
      );
      const portLines = ports.map(({ line }) => line);
      const failure = failures.findLast(({ to }) => to === member)?.signal.last;
      if (faultsOf(run).some(({ reason }) => reason === 'join-failed')) {
        return hasCause ? [] : [certain('join-failed', [member], [lastOf(run, 'joinFailed'), endOf(run)])];
      }
      // A member that is in no list any more has left on purpose.
      if (states.get(member) === 'down' && (voters?.includes(member) !== false || failure || ports.length > 0)) {
        const absence = absenceOf(member);
        const lines = [absence, endOf(run), failure, ...portLines];
        return [certain(absence ? 'not-running' : 'member-down', [member], lines)];
      }
      if (!hasCause && ports.length > 0 && ports.every(({ state }) => state === 'noAnswer')) {
        return [certain('member-down', [member], portLines)];
      }
      const identity = lastOf(run, 'identity');
      const served = member.runs.flatMap(each => (each !== run && lastOf(each, 'ready')) || []).at(-1);
      // With data, etcd logs "restarting". Among peers, a member that has lost its data fails or is sent theirs.
      if (served && /\bstarting/.test(identity?.text ?? '') && run?.voters?.length === 1) {
        return [certain('started-empty', [member], [identity, served])];
      }
      const waits = ports.find(({ side, state }) => side === 'client' && state === 'silent');
      if (!hasCause && (states.get(member) === 'leaderless' || waits)) {
        return [certain('no-leader', [member], [lastOf(run, 'noLeader'), waits?.line])];
      }
      return !hasCause && states.get(member) === 'starting' && run?.hasStart
        ? [certain('start-unfinished', [member], [lastOf(run, 'starting', 'opened', 'identity')])]
        : [];
    });
  const refused = handshakesOf(cluster, 'ownRefused').filter(
    ({ isBetweenPeers, signal }) => isBetweenPeers || signal.count >= 10,
  );
  const slow = causes.length === 0 ? [...slowMembers(cluster), ...members.flatMap(unansweredCalls)] : [];
  const found = [...ofMembers];
  if (refused.length > 0 && !hasCause) {
    const reporters = refused.flatMap(({ reporter }) => reporter ?? []);
    const lines = refused.map(({ signal }) => signal.last);
    found.push(certain('tls-failed', reporters, lines));
  }
  if (slow.length > 0) {
    const affected = slow.map(({ member }) => member);
    const lines = slow.map(({ line }) => line);
    found.push(certain('slow', affected, lines));
  }
  const isAlone = found.length + causes.length === 0 && clientErrors.length > 0;
  const clientLines = clientErrors.map(({ last }) => last);
  return isAlone ? [certain('client-failed', [], clientLines)] : found;
};

/** A call whose client gives up, usually after 5 s, is logged only with its duration. */
function unansweredCalls(member: Member) {
  const run = currentRun(member);
  return !run || isLeaderless(run)
    ? []
    : [...run.callers.values()]
        .filter(({ count, total }) => count >= 3 && total / count >= 4 * second)
        .filter(({ last }) => isRecent(run, last) && last.time - (lastOf(run, 'elected')?.time ?? 0) > 10 * second)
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
      .flatMap(each => faultsOf(each)[0]?.first ?? lastOf(each, 'killed') ?? [])
      .at(-1);
    const minorsOf = (detail: string) => detail.split(' ').map(version => Number(version.split('.')[1]));
    const skip = signalsOf(run, 'upgraded').find(({ detail }) => {
      const [from = 0, to = 0] = minorsOf(detail);
      // A new cluster begins at 3.0.
      return from > 0 && to - from > 1;
    });
    const listed = listedUrlOf(member);
    const isFine = !isExplained(causes, member);
    const isDefault =
      isFine && listed.url === defaultPeerUrl && (ownPeerUrl(member) ?? defaultPeerUrl) !== defaultPeerUrl;
    const gateway = signalsOf(run, 'rejected').find(
      ({ reason }) => reason === 'wrongUsage' && !causes.some(({ id }) => id === 'cert-usage'),
    );
    return [
      ...(lastOf(run, 'forced') && isFine ? [certain('force-flag-set', [member], [lastOf(run, 'forced')])] : []),
      ...signalsOf(run, 'flagsIgnored').map(({ last }) => certain('flags-ignored', [member], [last])),
      ...(flagOf(member, 'enable-grpc-gateway') === 'false' ? [certain('gateway-off', [member], [])] : []),
      ...(gateway ? [likely('gateway-refused', [member], [gateway.last])] : []),
      ...(past && isFine && !endOf(run) ? [certain('earlier-fault', [member], [past], { time: past.time })] : []),
      ...(skip ? [certain('release-skipped', [member], [skip.last])] : []),
      ...(isDefault ? [certain('default-peer-url', [member], [listed.evidence])] : []),
      ...(isRetired(cluster, member)
        ? [certain('removed-and-stopped', [member], [endOf(run)], { time: endOf(run)?.time })]
        : []),
    ];
  });
  const time = Math.min(...expiring.map(({ certificate }) => Date.parse(certificate.validTo)));
  const owners = expiring.flatMap(({ member }) => member ?? []);
  const lines = expiring.map(({ evidence }) => evidence);
  return [...ofMembers, ...(expiring.length > 0 ? [certain('cert-expires-soon', owners, lines, { time })] : [])];
};
