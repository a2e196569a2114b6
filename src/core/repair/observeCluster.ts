/** Turns a diagnosis into what a repair decides from. Diagnose and Repair both call it, so they cannot disagree. */

import { groupBy } from '../base/collections';
import { isEtcdscopeError } from '../base/errors';
import type { Diagnosis } from '../diagnosis/diagnose';
import { findingHasObstacle } from '../diagnosis/finding';
import { type KnownMember, parseInitialCluster, peerUrlOf } from '../diagnosis/knownMember';
import { isEmptyMember } from '../diagnosis/liveAnswer';
import { findMemberList, findMembershipListing } from '../diagnosis/membership';
import { defaultQuota } from '../health/memberSpace';
import type { MemberState } from '../health/memberState';
import { distributionOf } from '../nodes/distributions';
import { kubeadmCertificates, kubeadmPkiFolder } from '../nodes/kubeadmLayout';
import type { NodeCertificate } from '../nodes/nodeProfile';
import type { Peer } from '../nodes/nodeSetup';
import type { CertificateRole } from '../nodes/nodeStep';
import { addressOf, hostOfUrl } from '../nodes/urlParts';
import type { EarlierRepair } from './earlierRepair';
import { findEarlierRepair, findJournalWriter, parseJournal, type RepairJournal } from './internal/repairJournal';
import type { Machine } from './machines';
import type { ObservedCluster, ObservedMember, ObservedNode } from './observedCluster';
import { findRestoredRevision } from './repairPlan';
import { type RepairRefusal, refuseRepair } from './repairRefusal';

const listHostsOfMachines = (machines: readonly Machine[]) => machines.map(({ node }) => node.host);

/** What only copies of the data show. */
export interface DataFacts {
  /** The members whose files cannot be used, although their logs do not show it. */
  readonly corrupted?: readonly KnownMember[];
  /** The members that the data lists. Logs have their addresses, but not their names. */
  readonly stored?: readonly Peer[];
}

export function observeCluster(
  diagnosis: Diagnosis,
  machines: readonly Machine[],
  { corrupted = [], stored = [] }: DataFacts = {},
): ObservedCluster {
  const { cluster, states } = diagnosis;
  const list = findMemberList(cluster);
  const journals = readJournals(machines);
  const earlier = findEarlierRepair(journals);
  const renewals = new Map(machines.map(machine => [machine, findRenewal(machine, cluster.now)]));
  const isRenewing = [...renewals.values()].some(Boolean);
  const members = [...states].map(([member, state]): ObservedMember => {
    const machine = machines.find(each => each.member === member);
    const listing = state.kind === 'removed' ? 'unlisted' : findMembershipListing(cluster, member);
    const row = list && listing !== 'unlisted' ? member.listed : undefined;
    const withoutData: MemberState = { kind: 'withoutData', servesEmptyCluster: false };
    const peerUrl = row?.peerUrl ?? peerUrlOf(member) ?? '';
    const storedName = member.isNamed ? undefined : stored.find(peer => peer.peerUrl === peerUrl)?.name;
    return {
      name: row?.name ?? storedName ?? member.name,
      peerUrl,
      state: corrupted.includes(member) ? withoutData : state,
      listing,
      id: row?.id,
      clientUrl: row?.clientUrl || (machine && findClientUrl(machine)),
      answersFor: member.answer?.clusterId,
      hash: member.answer?.hash,
      revision: (member.answer ?? member.position)?.revision,
      position: member.position,
      hasOtherId: diagnosis.causes.some(
        ({ id, members: own }) => id === 'data-of-other-member' && own.includes(member),
      ),
      node: machine && {
        ...observeNode(machine),
        // The errors about certificates in the logs of all members can follow from those that are renewed.
        hasObstacle: findingHasObstacle(
          diagnosis.causes,
          member,
          isRenewing ? /^cert-(?:expired|wrong-ca)$/ : undefined,
        ),
        certificates: renewals.get(machine),
        manifestCopies: listManifestCopies(diagnosis, member),
      },
    };
  });
  const answers = cluster.members.flatMap(({ answer }) => answer ?? []);
  // A host that does not answer ssh counts as a member until its address is known.
  const isRepeated = ({ name, peerUrl }: Peer) =>
    !peerUrl && members.some(other => other.peerUrl && other.name === name);
  return {
    members: members.filter(member => !isRepeated(member)),
    clusterId: list?.clusterId,
    isEmpty: list?.members.length === 1 && isEmptyMember(list),
    alarms: list?.alarms ?? [],
    databaseBytes: list?.databaseBytes ?? 0,
    revision: Math.max(0, ...answers.map(({ revision }) => Number(revision))),
    apiServers: findApiServers(machines).map(({ node, etcdServers = '' }) => ({
      node,
      usesSeveral: etcdServers.includes(','),
    })),
    kubectlNodes: machines.filter(({ kubectl }) => kubectl).map(({ node }) => node),
    gap: findGap(diagnosis, machines),
    doubt: findDoubt(machines, journals),
    certificateProblem: isRenewing ? findCertificateProblem(machines, cluster.now) : undefined,
    earlier: earlier && { ...earlier, hasServedSince: hasServedSince(machines, earlier) },
  };
}

function observeNode({ node, profile, doubt }: Machine): Omit<ObservedNode, 'hasObstacle' | 'certificates'> {
  const peers = parseInitialCluster(profile.flags.get('initial-cluster'));
  return {
    setup: node,
    doubt,
    unmountedVolume: profile.unmountedVolume,
    hasForceFlag: profile.flags.has('force-new-cluster') && profile.flags.get('force-new-cluster') !== 'false',
    hasFiles: profile.writtenAt !== undefined,
    isParked: profile.launcher?.kind === 'parkedManifest',
    freeBytes: profile.freeBytes,
    quotaBytes: Number(profile.flags.get('quota-backend-bytes')) || defaultQuota,
    configuredPeers: peers.map(([name, peerUrl]) => ({ name, peerUrl })),
  };
}

function listManifestCopies({ symptoms }: Diagnosis, { node }: KnownMember): readonly string[] {
  const files = symptoms
    .flatMap(({ id, evidence }) => (id === 'manifest-copy' ? evidence : []))
    .map(({ file }) => file);
  return files.flatMap(file => (node && file.startsWith(node.folder) ? file.slice(node.folder.length - 1) : []));
}

/** Returns the machines whose API servers use this cluster. */
export function findApiServers(machines: readonly Machine[]): readonly Machine[] {
  const addresses = machines.filter(({ member }) => member).map(machine => addressOf(findClientUrl(machine)));
  return machines.filter(({ etcdServers = '', member, node }) => {
    const used = etcdServers.split(/[=,"' ]/).map(addressOf);
    const port = /:\d+$/.exec(node.endpoint)?.[0];
    const isOwn = member && used.some(each => each === `127.0.0.1${port}` || each === `localhost${port}`);
    return isOwn || used.some(each => addresses.includes(each) && !/^(?:127\.|localhost)/.test(hostOfUrl(each)));
  });
}

function findClientUrl({ profile, node }: Machine): string {
  return profile.flags.get('advertise-client-urls')?.split(',')[0] ?? node.endpoint;
}

/** A machine that is silent can be gone. One that refuses ssh or sudo is not. */
function findGap({ unread }: Diagnosis, machines: readonly Machine[]): RepairRefusal | undefined {
  const refusing = unread.filter(
    ({ error }) =>
      isEtcdscopeError(error) &&
      error.facts.program === 'ssh' &&
      error.facts.reason !== 'hostNotFound' &&
      error.facts.reason !== 'nothingFound',
  );
  if (refusing.length > 0) {
    return refuseRepair('unreached', ...refusing.map(({ name }) => name));
  }
  return machines.some(({ member }) => member)
    ? undefined
    : refuseRepair('unreached', ...listHostsOfMachines(machines));
}

function readJournals(machines: readonly Machine[]): ReadonlyMap<string, RepairJournal> {
  const journals = new Map<string, RepairJournal>();
  for (const { node, profile } of machines) {
    const journal = parseJournal(profile.journal?.content ?? '');
    if (journal) {
      journals.set(node.host, journal);
    }
  }
  return journals;
}

function findDoubt(
  machines: readonly Machine[],
  journals: ReadonlyMap<string, RepairJournal>,
): RepairRefusal | undefined {
  const doubted = machines.find(({ doubt }) => doubt?.reason === 'locked') ?? machines.find(({ doubt }) => doubt);
  if (doubted?.doubt) {
    return { ...doubted.doubt, names: [doubted.node.host] };
  }
  const withMembers = machines.filter(({ member }) => member);
  const twins = [...groupBy(withMembers, ({ node }) => node.peerUrl).values()].find(same => same.length > 1);
  if (twins) {
    return refuseRepair('twins', ...listHostsOfMachines(twins));
  }
  const unreadable = machines.filter(({ node, profile }) => profile.journal && !journals.has(node.host));
  const [subject = ''] = unreadable.flatMap(({ profile }) => findJournalWriter(profile.journal?.content ?? '') ?? []);
  return unreadable.length > 0 ? { reason: 'journal', names: listHostsOfMachines(unreadable), subject } : undefined;
}

/** Nobody has agreed to lose the writes that came after a restore had stopped the members. */
function hasServedSince(machines: readonly Machine[], { plan, state, stoppedRevision }: EarlierRepair): boolean {
  if (!plan.kept || state !== 'reversible') {
    return false;
  }
  const seen = BigInt(Math.max(plan.seenRevision ?? plan.kept.revision, stoppedRevision));
  const restored = findRestoredRevision(plan);
  return machines.some(({ member, profile: { writtenAt = 0, journal } }) => {
    const revision = member?.answer?.revision ?? member?.position?.revision;
    if (!journal) {
      return false;
    }
    // Only if a database cannot be read does the time of its files have to do.
    return revision === undefined
      ? writtenAt > journal.writtenAt + maxStopTime
      : revision > seen && revision !== restored;
  });
}

/** Milliseconds. Stopping all members takes less, and each writes its files once more when it ends. */
const maxStopTime = 5 * 60 * 1000;

const isExpired = ({ certificate }: NodeCertificate, now: number) => Date.parse(certificate.validTo) < now;
const isForeign = ({ authority }: NodeCertificate) => authority?.hasSigned === false;

function findRoles({ path }: NodeCertificate): readonly CertificateRole[] {
  const roles = Object.keys(kubeadmCertificates) as CertificateRole[];
  return roles.filter(role => path === `${kubeadmPkiFolder}/${kubeadmCertificates[role].pair}.crt`);
}

function findRenewal({ node, member, profile, adminExpiry }: Machine, now: number): ObservedNode['certificates'] {
  if (!member || distributionOf(node).certificates !== 'oneByOne') {
    return undefined;
  }
  const areExpired = (adminExpiry ?? now) < now || profile.certificates.some(each => isExpired(each, now));
  const foreign = profile.certificates.filter(isForeign);
  return areExpired || foreign.length > 0 ? { areExpired, foreign: foreign.flatMap(findRoles) } : undefined;
}

/**
 * Milliseconds. With a clock that is further off, a valid certificate looks expired, and a new one is not valid yet.
 */
const maxClockError = 10 * 60 * 1000;

/** Returns why new certificates would not help; undefined if they would. `now` is in milliseconds since 1970. */
export function findCertificateProblem(machines: readonly Machine[], now: number): RepairRefusal | undefined {
  const targets = machines.filter(machine => findRenewal(machine, now));
  const skewed = targets.filter(({ profile }) => Math.abs(profile.probedAt - now) > maxClockError);
  if (skewed.length > 0) {
    return refuseRepair('clock', ...listHostsOfMachines(skewed));
  }
  const all = machines.filter(({ member }) => member).flatMap(({ profile }) => profile.certificates);
  const authorities = all.filter(({ role }) => role === 'ca');
  // If the CA is what has changed, new certificates would lock the node out.
  const isAuthorityRight =
    new Set(authorities.map(({ certificate }) => certificate.fingerprint256)).size === 1 &&
    authorities.every(each => each.path === `${kubeadmPkiFolder}/etcd/ca.crt` && !isExpired(each, now)) &&
    all.some(({ authority }) => authority?.hasSigned) &&
    all.filter(isForeign).every(each => findRoles(each).length > 0);
  return isAuthorityRight ? undefined : refuseRepair('authority', ...listHostsOfMachines(targets));
}
