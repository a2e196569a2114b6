/** Causes between members, or between a client and a member: TLS, certificates, names and firewalls. */

import { isIP } from 'node:net';
import { presentItems } from '../../../base/collections';
import { listIssuers } from '../../../etcd/certificates';
import { addressOf, hostOfUrl } from '../../../nodes/urlParts';
import { type FoundCertificate, isOnlyForCalls, isSignedBy, permitsCalls } from '../../certificateFile';
import { currentRun, type DiagnosedCluster, type Failure, isRecent } from '../../diagnosedCluster';
import { type Evidence, isAfter, second } from '../../evidence';
import { type CauseId, certain, type Finding, isExplained, likely, type Rule } from '../../finding';
import { certificatesOf, type KnownMember, memberFlag, peerUrlOf } from '../../knownMember';
import { findExitLine, lastAbout, type MemberRun, type Signal, signalsOf } from '../../memberRun';
import type { Reason } from '../logs/reasons';
import { listedUrlOf } from './membershipRules';

/** A handshake that fails. Each side is undefined for a client, and for a member that is unknown. */
export interface Handshake {
  readonly reporter: KnownMember | undefined;
  readonly other: KnownMember | undefined;
  readonly isBetweenPeers: boolean;
  readonly signal: Signal;
}

/** Returns the failing handshakes with one of some reasons, at the end of the logs. */
export function handshakesOf(cluster: DiagnosedCluster, ...reasons: readonly Reason[]): readonly Handshake[] {
  const { members, failures, clientErrors } = cluster;
  const at = (host: string) =>
    members.filter(member =>
      [peerUrlOf(member), memberFlag(member, 'advertise-client-urls')].some(url => hostOfUrl(url) === host),
    );
  const arePeersRefused = failures.some(({ signal }) => signal.reason === 'ownRefused');
  const rejections = members.flatMap(reporter => {
    const run = currentRun(reporter);
    return signalsOf(run, 'rejected').flatMap(signal => {
      const [side, host = ''] = signal.detail.split(' ');
      const callers = at(hostOfUrl(host));
      const other = side === 'client' || callers.length !== 1 || callers[0] === reporter ? undefined : callers[0];
      // Only the peer port compares a certificate with the address of the caller.
      const isBetweenPeers =
        side === 'peer' ||
        other !== undefined ||
        signal.reason === 'missingName' ||
        (side === '' && signal.reason === 'wrongUsage' && (arePeersRefused || isFlood(signal)));
      // etcd calls its own client port with its server certificate, which often cannot be used for that.
      const isGateway =
        !isBetweenPeers &&
        signal.reason === 'wrongUsage' &&
        (callers.includes(reporter) || /^(?:127\.0\.0\.1|\[::1\])$/.test(host));
      const peers = listPossiblePeers(run, other, isBetweenPeers);
      const isOver = run && peers.some(peer => isAfter(lastAbout(run, peer, 'connected'), signal.last));
      return run &&
        isRecent(run, signal.last) &&
        !isGateway &&
        !isOver &&
        !(findExitLine(run) && run.to - signal.last.time > 10 * second)
        ? [{ reporter, other, isBetweenPeers, signal }]
        : [];
    });
  });
  const joins = members.flatMap(reporter =>
    signalsOf(currentRun(reporter), 'joinFailed')
      .filter(() => findExitLine(currentRun(reporter)))
      .map(signal => ({ reporter, other: at(hostOfUrl(signal.detail))[0], isBetweenPeers: true, signal })),
  );
  return [
    ...asHandshakes(failures),
    ...rejections,
    ...joins,
    ...clientErrors.map(signal => ({
      reporter: undefined,
      other: at(hostOfUrl(signal.detail))[0] ?? (members.length === 1 ? members[0] : undefined),
      isBetweenPeers: false,
      signal,
    })),
  ].filter(({ signal }) => reasons.includes(signal.reason as Reason));
}

/** Returns the ids of the peers from which a rejected handshake can have come. */
function listPossiblePeers(
  run: MemberRun | undefined,
  caller: KnownMember | undefined,
  isBetweenPeers: boolean,
): readonly string[] {
  if (caller) {
    return [...caller.ids];
  }
  return isBetweenPeers ? signalsOf(run, 'connected').map(({ peer }) => peer) : [];
}

function asHandshakes(failures: readonly Failure[]): readonly Handshake[] {
  return failures.map(({ from, to, signal }) => ({ reporter: from, other: to, isBetweenPeers: true, signal }));
}

/** A peer tries again every 100 ms, a client of gRPC after a second or more. */
function isFlood({ count, first, last }: Signal): boolean {
  return count >= 20 && first.time > 0 && (last.time - first.time) / count < 200;
}

/** Returns the members whose certificates are refused. */
function subjectsOf(handshakes: readonly Handshake[]): readonly KnownMember[] {
  return [
    ...new Set(
      handshakes.flatMap(({ reporter, other, signal }) => (signal.reason?.startsWith('own') ? reporter : other) ?? []),
    ),
  ];
}

/** Returns the role of the certificate that is refused; empty if the lines do not say on which port that happens. */
function roleIn(handshakes: readonly Handshake[]): string {
  const [{ reporter, signal } = {}] = handshakes;
  if (handshakes.some(({ isBetweenPeers }) => isBetweenPeers)) {
    return 'peer';
  }
  const isPortKnown = reporter ? signal?.detail.startsWith('client') : !signal?.last.text.startsWith('x509');
  if (!isPortKnown) {
    return '';
  }
  return signal?.reason?.startsWith('own') === (reporter !== undefined) ? 'server' : 'client';
}

/** Returns the one member that takes part in all failures with two others: the same error appears on both sides. */
function oddOneOut(handshakes: readonly Handshake[]): readonly KnownMember[] | undefined {
  const pairs = handshakes.filter(({ reporter, other }) => reporter && other);
  const all = [...new Set(pairs.flatMap(({ reporter, other }) => [reporter, other]))];
  const odd = all.find(member => pairs.every(({ reporter, other }) => reporter === member || other === member));
  return odd && all.length > 2 ? [odd] : undefined;
}

/** Returns one line of each log. */
function linesOf(handshakes: readonly Handshake[]): readonly Evidence[] {
  return [...new Map(handshakes.map(({ signal }) => [signal.last.file, signal.last])).values()];
}

/** A scanner, or a client that is still being set up, fails once or twice. */
function isPersistent(handshakes: readonly Handshake[], minCount = 3): boolean {
  return handshakes.some(
    ({ isBetweenPeers, reporter, signal }) =>
      isBetweenPeers || !reporter || signal.count >= minCount || (currentRun(reporter)?.lines ?? 0) < 10,
  );
}

export const schemeMismatch: Rule = (cluster, earlier) => {
  const all = handshakesOf(cluster, 'otherScheme');
  const ofPeers = all.filter(({ isBetweenPeers }) => isBetweenPeers);
  const changed = cluster.members.filter(member => {
    const own = memberFlag(member, 'listen-peer-urls') ?? '';
    const listed = listedUrlOf(member).url ?? '';
    return (
      own.startsWith('https') !== listed.startsWith('https') &&
      [own, listed].every(url => url.startsWith('http')) &&
      (cluster.voters?.length ?? 0) > 1 &&
      !isExplained(earlier, member)
    );
  });
  const isCutOff = changed.some(member => cluster.failures.some(({ from, to }) => from === member || to === member));
  if (ofPeers.length > 0 || isCutOff) {
    const lines = [...linesOf(ofPeers), ...changed.map(member => listedUrlOf(member).evidence)];
    return [certain('scheme-mismatch', changed, lines, { subject: 'peer' })];
  }
  // People try a URL with curl a few times.
  return isPersistent(all, 10) ? [likely('scheme-mismatch', [], linesOf(all), { subject: 'client' })] : [];
};

interface OwnedCertificate extends FoundCertificate {
  readonly member: KnownMember | undefined;
}

export function allCertificates({ members, files }: DiagnosedCluster): readonly OwnedCertificate[] {
  const owned = members.flatMap(member => certificatesOf(member).map(found => ({ ...found, member })));
  const others = files.filter(file => !members.some(member => member.files.includes(file)));
  return [
    ...owned,
    ...others.flatMap(({ certificates }) => certificates.map(found => ({ ...found, member: undefined }))),
  ];
}

/**
 * Returns a cause for errors in the logs and for certificates that have the same flaw.
 * @param isSuspected False if a flawed certificate alone proves nothing, because the logs show no trouble with TLS.
 */
function certificateCause(
  id: CauseId,
  logged: readonly Handshake[],
  flawed: readonly OwnedCertificate[],
  isSuspected: boolean,
  time?: number,
): readonly Finding[] {
  const owners = flawed.flatMap(({ member, role }) => (member && role !== 'client' ? [member] : []));
  const members =
    owners.length > 0 ? owners : ((id === 'cert-wrong-ca' ? oddOneOut(logged) : undefined) ?? subjectsOf(logged));
  const subject = [...new Set(flawed.map(({ role }) => role))].join() || roleIn(logged);
  const lines = [...linesOf(logged).slice(0, 3), ...flawed.map(({ evidence }) => evidence)];
  return isPersistent(logged) || (flawed.length > 0 && isSuspected)
    ? [certain(id, members, lines, { subject, time })]
    : [];
}

export const certificates: Rule = (cluster, earlier) => {
  const { now, members } = cluster;
  const all = allCertificates(cluster).filter(({ member }) => !member || !isExplained(earlier, member));
  const hasLogs = members.some(({ runs }) => runs.length > 0);
  const refusals = handshakesOf(
    cluster,
    'ownRefused',
    'ownExpired',
    'ownUnknownCa',
    'unknownCa',
    'missingName',
    'wrongUsage',
  );
  const isSuspected = !hasLogs || refusals.length > 0 || cluster.clientErrors.length > 0;
  // A bundle can keep an authority that was replaced.
  const isExpired = ({ certificate, role, chain }: OwnedCertificate) =>
    (role === 'ca' ? chain : [certificate]).every(({ validTo }) => Date.parse(validTo) < now);
  const expired = all.filter(isExpired);
  const expiries = handshakesOf(cluster, 'expired', 'ownExpired');
  const logged = expiries.flatMap(({ signal }) => /is after (\S+?Z)/.exec(signal.last.text)?.[1] ?? []);
  const time = Math.min(...[...expired.map(({ certificate }) => certificate.validTo), ...logged].map(Date.parse));
  const early = handshakesOf(cluster, 'notYetValid');
  const skewed = early.flatMap(({ reporter }) => reporter ?? []);
  const misused = handshakesOf(cluster, 'wrongUsage');
  // A folder of Kubernetes also has the certificates of other servers, such as apiserver.crt.
  const callers = all.filter(
    ({ role, evidence, certificate }) =>
      (role === 'client' && (misused.length > 0 || evidence.file.split('/').at(-1)?.includes('client'))) ||
      (role === 'peer' && members.length > 1) ||
      (role !== 'ca' && isOnlyForCalls(certificate)),
  );
  const onlyForServers = callers.filter(({ certificate }) => !permitsCalls(certificate));
  const ofIssuers = isSuspected ? findIssuersWithoutCalls(callers, all, misused) : [];
  const hasCause = (member: KnownMember | undefined, cause: CauseId) =>
    earlier.some(({ id, members: own }) => id === cause && own.includes(member as KnownMember));
  const found = presentItems([
    ...certificateCause('cert-expired', expiries, expired, true, Number.isFinite(time) ? time : undefined),
    ...certificateCause(
      'cert-wrong-ca',
      // A member that was started without TLS has no CA.
      handshakesOf(cluster, 'unknownCa', 'ownUnknownCa').filter(each => !hasCause(each.reporter, 'scheme-mismatch')),
      ofOtherAuthority(all),
      isSuspected,
    ),
    ...certificateCause('cert-usage', ofIssuers.length > 0 ? [] : misused, onlyForServers, isSuspected),
    ...ofIssuers,
    early.length > 0 && likely('clock-skew', skewed, linesOf(early)),
  ]);
  const unnamed = handshakesOf(cluster, 'missingName').filter(each => !hasCause(each.other, 'address-changed'));
  return [
    ...found,
    ...certificateCause('cert-missing-san', unnamed, all.filter(lacksName), isSuspected && found.length === 0),
  ];
};

/** Go requires the usage clientAuth of every certificate in the chain of a caller, also of the CAs. */
function findIssuersWithoutCalls(
  callers: readonly OwnedCertificate[],
  all: readonly OwnedCertificate[],
  logged: readonly Handshake[],
): readonly Finding[] {
  const authorities = all.filter(({ role }) => role === 'ca').slice(0, 60);
  if (authorities.every(({ certificate }) => permitsCalls(certificate))) {
    return [];
  }
  return callers.slice(0, 60).flatMap(({ certificate, chain, member, role, evidence }) => {
    // The file of the caller has the copy that it sends.
    const candidates = [...chain, ...authorities.map(each => each.certificate)];
    const flawed = listIssuers(certificate, candidates).find(each => !permitsCalls(each));
    const issuer = authorities.find(each => each.certificate === flawed);
    if (!issuer || !permitsCalls(certificate)) {
      return [];
    }
    const { subject = '' } = issuer.certificate;
    const lines = [issuer.evidence, evidence, ...linesOf(logged)];
    const owners = member && role === 'peer' ? [member] : [];
    return certain('cert-issuer-usage', owners, lines, { subject: /^CN=(.*)$/m.exec(subject)?.[1] ?? subject });
  });
}

/** Returns the certificates that the authority of most members has not signed. */
function ofOtherAuthority(all: readonly OwnedCertificate[]): readonly OwnedCertificate[] {
  const authorities = all.filter(({ role }) => role === 'ca');
  const leaves = all.filter(({ role, member }) => role !== 'ca' && (role !== 'client' || member)).slice(0, 60);
  const signs = (authority: OwnedCertificate, { certificate, chain }: OwnedCertificate) =>
    isSignedBy([certificate, ...chain], authority.certificate);
  const isTrusted = (leaf: OwnedCertificate) => {
    // k3s has one authority for peers and one for clients, so only files with the same name are compared.
    const issuers = authorities.slice(0, 60).filter(authority => signs(authority, leaf));
    const nameOf = ({ evidence }: OwnedCertificate) => evidence.file.slice(evidence.file.lastIndexOf('/') + 1);
    const holders = (list: readonly OwnedCertificate[]) => new Set(list.map(({ member }) => member)).size;
    const rivals = authorities.filter(authority => issuers.some(issuer => nameOf(issuer) === nameOf(authority)));
    const hasOwnAuthority = authorities.some(
      ({ member, certificate }) =>
        member === leaf.member && (certificate.subject === leaf.certificate.issuer || leaf.role !== 'client'),
    );
    return issuers.length === 0 ? !hasOwnAuthority : holders(issuers) * 2 >= holders(rivals);
  };
  return leaves.filter(leaf => !isTrusted(leaf));
}

function lacksName({ certificate, role, member, evidence }: OwnedCertificate): boolean {
  const probed = member?.files.find(({ name }) => name === evidence.file)?.port?.url;
  const flagged = member && findAdvertisedUrls(member, role);
  // The file can be the certificate of a different program.
  const flag = member && memberFlag(member, role === 'peer' ? 'peer-cert-file' : 'cert-file');
  const isUsed = flag === undefined || evidence.file.endsWith(flag.slice(flag.lastIndexOf('/') + 1));
  const hosts = (probed ?? (isUsed ? flagged : undefined) ?? '')
    .split(',')
    .filter(url => url.startsWith('https:'))
    .map(hostOfUrl)
    .filter(host => /^[\w.:-]+$/.test(host) && host !== '0.0.0.0');
  return hosts.some(
    host => !(isIP(host) ? certificate.checkIP(host) : certificate.checkHost(host, { subject: 'never' })),
  );
}

function findAdvertisedUrls(member: KnownMember, role: FoundCertificate['role']): string | undefined {
  if (role === 'peer') {
    return peerUrlOf(member);
  }
  return role === 'server' ? memberFlag(member, 'advertise-client-urls') : undefined;
}

export const unreachablePeers: Rule = (cluster, earlier) => {
  const { failures, runStates } = cluster;
  const open = failures.filter(({ to }) => !isExplained(earlier, to) && !findExitLine(currentRun(to)));
  const runsStill = ({ to, signal }: Failure) => (currentRun(to)?.to ?? 0) >= signal.last.time - 10 * second;
  const dropped = open.filter(
    each =>
      each.signal.reason === 'noAnswer' ||
      (['silent', 'noRoute'].includes(each.signal.reason ?? '') && each.signal.count > 2 && runsStill(each)),
  );
  const unresolved = open.filter(({ signal }) => signal.reason === 'noAddress');
  const blamed = (list: readonly Failure[]) => {
    const odd = oddOneOut(asHandshakes(list));
    if (odd?.every(member => list.some(({ to }) => to === member))) {
      return odd;
    }
    const targets = list.map(({ to }) => to);
    // One log cannot show whether its member is cut off or all are.
    return new Set(targets).size > 1 ? [] : targets;
  };
  const isProven = dropped.some(each => runsStill(each) && runStates.get(each.to) !== 'down');
  const subjectOf = (list: readonly Failure[]) =>
    [...new Set(list.map(({ to, signal }) => addressOf(to.listedUrl) || signal.detail))].join(', ');
  const causeOf = (finding: typeof certain, id: CauseId, list: readonly Failure[]) =>
    list.length > 0 ? [finding(id, blamed(list), linesOf(asHandshakes(list)), { subject: subjectOf(list) })] : [];
  return [
    ...causeOf(isProven ? certain : likely, 'peer-unreachable', dropped),
    ...causeOf(likely, 'peer-name-unknown', unresolved),
  ];
};
