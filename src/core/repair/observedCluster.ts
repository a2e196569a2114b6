/** Observes a cluster and its machines for a repair. */

import { X509Certificate } from 'node:crypto';
import { groupBy } from '../base/collections';
import { isEtcdscopeError } from '../base/errors';
import { isLoopback } from '../base/thisMachine';
import { findListing, findMemberList } from '../diagnosis/clusterPicture';
import { type Diagnosis, listProfiles } from '../diagnosis/diagnose';
import { defaultQuota, hasObstacle } from '../diagnosis/finding';
import { type Member, parseInitialCluster, peerUrlOf } from '../diagnosis/knownMember';
import { isEmptyMember } from '../diagnosis/liveAnswer';
import type { HashFacts } from '../health/healthFacts';
import type { MemberState } from '../health/memberState';
import { assumeSetup, distributionOf, distributions, identifySystem, writeScript } from '../nodes/distributions';
import {
  adminConfiguration,
  adminKubectl,
  findEncryptionConfiguration,
  kubeadmCertificates,
  lockFile,
  type NodeShell,
  pki,
  type ScriptResult,
  stoppedManifests,
} from '../nodes/driver';
import {
  addressOf,
  blanks,
  type CertificateRole,
  hostOf,
  localClient,
  type NodeCertificate,
  type NodeProfile,
  type NodeSetup,
  type Peer,
  peerPortOf,
} from '../nodes/nodeProfile';
import { findEarlierRepair, parseJournal, type RepairJournal } from './internal/repairJournal';
import { type Doubt, type EarlierRepair, type RepairRefusal, refuse } from './repairPlan';

// A cluster as a repair sees it at one moment. It is plain data, so that the effect of an action on it can be
// predicted.

export interface ObservedCluster {
  /** Those that are listed, and those whose nodes were named. Without an answer, logs and settings say who they are. */
  readonly members: readonly ObservedMember[];
  /** In hexadecimal digits; undefined if no member has returned the current list. */
  readonly clusterId: string | undefined;
  /** True if that list is of a single member without data, as after its data directory was lost. */
  readonly isEmpty: boolean;
  readonly alarms: readonly string[];
  readonly databaseBytes: number;
  /** The highest one that a member has reported. */
  readonly revision: number;
  /**
   * The machines whose API servers use this cluster. With `usesSeveral`, it has more than the member of its own node.
   */
  readonly apiServers: readonly { readonly node: NodeSetup; readonly usesSeveral: boolean }[];
  /** The machines on which kubectl must work in the end. */
  readonly kubectlNodes: readonly NodeSetup[];
  /** Set if not all named machines could be examined, so that nothing can be concluded. */
  readonly gap: RepairRefusal | undefined;
  /** The first reason not to change one of the machines. */
  readonly doubt: RepairRefusal | undefined;
  /** Set if certificates are not valid, but new ones would not help. */
  readonly certificateProblem: RepairRefusal | undefined;
  /** The last repair. With `hasServedSince`, the cluster has accepted writes after it was interrupted. */
  readonly earlier: (EarlierRepair & { readonly hasServedSince: boolean }) | undefined;
}

export interface ObservedMember extends Peer {
  readonly state: MemberState;
  readonly listing: 'voter' | 'learner' | 'unlisted';
  /** From the current member list. */
  readonly id: string | undefined;
  readonly clientUrl: string | undefined;
  /** The ID of the cluster for which it answers; undefined if it does not answer. */
  readonly answersFor: string | undefined;
  /** Set if its data was compared with that of other members. */
  readonly hash: HashFacts | undefined;
  /** Undefined unless its machine was named, and is set up for it. */
  readonly node: ObservedNode | undefined;
}

export interface ObservedNode {
  /** Only from files that root owns, and never from a log or a process. */
  readonly setup: NodeSetup;
  readonly doubt: Doubt | undefined;
  /** True if its etcd would not work with new data either, for a reason other than `certificates`. */
  readonly hasObstacle: boolean;
  /** The certificates that a repair can replace; undefined if all are valid. */
  readonly certificates: { readonly areExpired: boolean; readonly foreign: readonly CertificateRole[] } | undefined;
  /** False if its data directory has neither a database nor a log. */
  readonly hasFiles: boolean;
  /** True if its manifest is outside the folder of the kubelet. Undo leaves it there. */
  readonly isParked: boolean;
  readonly freeBytes: number | undefined;
  readonly quotaBytes: number;
  /** The members in its `--initial-cluster`. */
  readonly configuredPeers: readonly Peer[];
}

export type MemberOnNode = ObservedMember & { readonly node: ObservedNode };

export function isOnNode(member: ObservedMember): member is MemberOnNode {
  return member.node !== undefined;
}

export function hasState({ state }: ObservedMember, ...kinds: readonly MemberState['kind'][]): boolean {
  return kinds.includes(state.kind);
}

export function listSetups(members: readonly ObservedMember[]): readonly NodeSetup[] {
  return members.filter(isOnNode).map(({ node }) => node.setup);
}

export function listHosts(members: readonly ObservedMember[]): readonly string[] {
  return listSetups(members).map(({ host }) => host);
}

/**
 * Returns true if two members have a peer URL in common. An ID changes with a replacement, and a name is missing before
 * the first start.
 */
export function isSamePeer(a: Peer, b: Peer): boolean {
  const urls = a.peerUrl.split(',').filter(Boolean);
  return urls.length > 0 ? b.peerUrl.split(',').some(url => urls.includes(url)) : a.name === b.name;
}

/** Returns true if a word of the user, which can be a host for ssh, names a member. */
export function isNameOf(word: string, { name, peerUrl }: Peer): boolean {
  const host = hostOf(word.replace(/^.*@/, ''));
  return [name, hostOf(peerUrl)].some(
    own => own !== '' && (own === word || own === host || host.startsWith(`${own}.`)),
  );
}

/** A member gets its name when it first starts. */
export function labelPeer({ name, peerUrl }: Peer): string {
  return name || hostOf(peerUrl);
}

/** Returns true if a text needs no quotes in a shell, in sed or in YAML. */
export function isPlainValue(text: string): boolean {
  return /^[\w/][\w.:/,[\]-]*$/.test(text);
}

/**
 * Returns the members that some words of the user name. The name of a member comes first, because it can be the host of
 * a different one.
 */
export function findNamed({ members }: ObservedCluster, words: readonly string[]): readonly ObservedMember[] {
  const find = (word: string) => {
    const exact = members.filter(({ id, name }) => word === id || word === name);
    return exact.length > 0 ? exact : members.filter(each => word === each.node?.setup.host || isNameOf(word, each));
  };
  const named = words.flatMap(find);
  return members.filter(member => named.includes(member));
}

export const stoppedApiServer = `${stoppedManifests}/kube-apiserver.yaml`;

// A machine that was named for a repair. Nothing here changes it.

export interface Machine extends Partial<KubernetesFacts> {
  /** Only from files that root owns, and never from a log or a process. */
  readonly node: NodeSetup;
  readonly profile: NodeProfile;
  /** Absent if it runs only an API server, or nothing. */
  readonly member: Member | undefined;
  readonly doubt: Doubt | undefined;
}

/** What only a repair reads, because a diagnosis runs no kubectl. */
interface KubernetesFacts {
  /** The `--etcd-servers` of its API server, also if that is stopped. */
  readonly etcdServers: string;
  /** True if a repair has moved the manifest of its API server away. */
  readonly isApiServerStopped: boolean;
  /** What kubectl says with its `admin.conf`; undefined if it has none, or no kubectl that root can safely run. */
  readonly kubectl: ScriptResult | undefined;
  /** When the certificate in its `admin.conf` expires, in milliseconds since 1970. */
  readonly adminExpiry: number | undefined;
  /** The certificate of the CA of Kubernetes, in PEM; empty if it has none. */
  readonly authority: string;
}

/** Returns the machines that a diagnosis has probed with the rights of root. */
export function listMachines(diagnosis: Diagnosis): readonly Machine[] {
  const { cluster, states } = diagnosis;
  return listProfiles(diagnosis)
    .filter(({ isComplete }) => isComplete)
    .map(profile => {
      const owner = cluster.members.find(({ node }) => node && node.sshHost === profile.sshHost);
      const member = owner && states.get(owner)?.kind !== 'reset' ? owner : undefined;
      const node = readSetup(profile.sshHost ?? profile.hostname, profile, member);
      return { node, profile, member, doubt: findDoubtAboutNode(node, profile, member) };
    });
}

/** @throws as the shell does. */
export async function addKubernetesFacts(machine: Machine, shell: NodeShell): Promise<Machine> {
  const run = (...commands: readonly string[]) => shell.run(writeScript(machine.node, '', commands));
  const read = async (...commands: readonly string[]) => {
    const { isSuccess, output } = await run(...commands);
    return isSuccess ? output.trim() : '';
  };
  const hasKubectl = (await run(`[ -e ${adminConfiguration} ]`, 'is_trusted kubectl')).isSuccess;
  return {
    ...machine,
    etcdServers: await read(...findEncryptionConfiguration, `echo "$server" | grep -oE -e '--etcd-servers[= ][^ ]+'`),
    isApiServerStopped: (await run(`[ -e ${stoppedApiServer} ]`)).isSuccess,
    kubectl: hasKubectl
      ? await run(`timeout 20 ${adminKubectl} get --raw=/api/v1/namespaces/kube-system >/dev/null`)
      : undefined,
    adminExpiry: readExpiry(await read(`sed -n 's/^ *client-certificate-data: //p' ${adminConfiguration}`)),
    authority: await read(`cat ${pki}/ca.crt`),
  };
}

function readSetup(host: string, profile: NodeProfile, member: Member | undefined): NodeSetup {
  const { flags, hostname, dataDirectory, endpoint } = profile;
  if (!member) {
    return assumeSetup('kubeadm', { host, name: hostname });
  }
  const system = identifySystem(profile) ?? 'other';
  return assumeSetup(system, {
    host,
    // Debian's unit names the member after the host.
    name: flags.get('name') ?? hostname,
    peerUrl: flags.get('initial-advertise-peer-urls') ?? 'http://localhost:2380',
    dataDirectory,
    endpoint,
    client: distributionOf({ system }).isPlainEtcd ? chooseClient(profile) : undefined,
  });
}

function chooseClient(profile: NodeProfile): NodeSetup['client'] {
  return profile.endpoint.startsWith('https:') ? localClient(profile) : {};
}

function findDoubtAboutNode(node: NodeSetup, profile: NodeProfile, member: Member | undefined): Doubt | undefined {
  if (profile.isLocked) {
    return { reason: 'locked', subject: lockFile };
  }
  const doubt = member && checkSettings(node, profile);
  return doubt ?? (profile.foreignFile === undefined ? undefined : { reason: 'owner', subject: profile.foreignFile });
}

function checkSettings(node: NodeSetup, profile: NodeProfile): Doubt | undefined {
  const { flags, processFlags, launcher, distribution = 'systemd' } = profile;
  const { execution } = distributionOf(node);
  if (!execution?.isInUsualPlace(profile)) {
    const isMoved = execution !== undefined && launcher?.kind === 'parkedManifest';
    return { reason: isMoved ? 'moved' : 'system', subject: launcher?.path ?? distributions[distribution].label };
  }
  const values = {
    name: node.name,
    'initial-advertise-peer-urls': node.peerUrl,
    'data-dir': flags.get('data-dir')?.startsWith('/') ? node.dataDirectory : '',
  };
  const isUsable = (value: string) => isPlainValue(value) && !Object.values<string>(blanks).includes(value);
  const unusable = flags.has('wal-dir') ? 'wal-dir' : Object.entries(values).find(([, value]) => !isUsable(value))?.[0];
  if (unusable) {
    return { reason: 'setting', subject: unusable };
  }
  const different = Object.keys(values).find(
    name => processFlags?.has(name) && processFlags.get(name) !== (name === 'name' ? node.name : flags.get(name)),
  );
  return different === undefined ? undefined : { reason: 'process', subject: different };
}

function readExpiry(base64: string): number | undefined {
  try {
    return Date.parse(new X509Certificate(Buffer.from(base64, 'base64')).validTo);
  } catch {
    // It can have a token instead.
    return undefined;
  }
}

// Turns a diagnosis into what a repair decides from. Diagnose and Repair both call it, so they cannot disagree.

const listHostsOfMachines = (machines: readonly Machine[]) => machines.map(({ node }) => node.host);

/** What only copies of the data show. */
export interface DataFacts {
  /** The members whose files cannot be used, although their logs do not show it. */
  readonly corrupted?: readonly Member[];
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
    const listing = state.kind === 'removed' ? 'unlisted' : findListing(cluster, member);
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
      node: machine && {
        ...observeNode(machine),
        // The errors about certificates in the logs of all members can follow from those that are renewed.
        hasObstacle: hasObstacle(diagnosis.causes, member, isRenewing ? /^cert-(?:expired|wrong-ca)$/ : undefined),
        certificates: renewals.get(machine),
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
    hasFiles: profile.writtenAt !== undefined,
    isParked: profile.launcher?.kind === 'parkedManifest',
    freeBytes: profile.freeBytes,
    quotaBytes: Number(profile.flags.get('quota-backend-bytes')) || defaultQuota,
    configuredPeers: peers.map(([name, peerUrl]) => ({ name, peerUrl })),
  };
}

/** Returns the machines whose API servers use this cluster. */
export function findApiServers(machines: readonly Machine[]): readonly Machine[] {
  const addresses = machines.filter(({ member }) => member).map(machine => addressOf(findClientUrl(machine)));
  return machines.filter(({ etcdServers = '', member, node }) => {
    const used = etcdServers.split(/[=,"' ]/).map(addressOf);
    const port = /:\d+$/.exec(node.endpoint)?.[0];
    const isOwn = member && used.some(each => each === `127.0.0.1${port}` || each === `localhost${port}`);
    return isOwn || used.some(each => addresses.includes(each) && !/^(?:127\.|localhost)/.test(hostOf(each)));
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
    return refuse('unreached', ...refusing.map(({ name }) => name));
  }
  return machines.some(({ member }) => member) ? undefined : refuse('unreached', ...listHostsOfMachines(machines));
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
    return refuse('twins', ...listHostsOfMachines(twins));
  }
  const unreadable = machines.filter(({ node, profile }) => profile.journal && !journals.has(node.host));
  return unreadable.length > 0 ? refuse('journal', ...listHostsOfMachines(unreadable)) : undefined;
}

/** Milliseconds. Stopping all members takes less, and each writes its files once more when it ends. */
const maxStopTime = 5 * 60 * 1000;

/** Nobody has agreed to lose the writes that came after a restore was interrupted. */
function hasServedSince(machines: readonly Machine[], { plan, state }: EarlierRepair): boolean {
  if (!plan.kept || state !== 'reversible') {
    return false;
  }
  const seen = BigInt(plan.seenRevision ?? plan.kept.revision);
  return machines.some(({ member, profile: { writtenAt = 0, journal } }) => {
    const answer = member?.answer;
    if (!journal || (answer && answer.revision <= seen)) {
      return false;
    }
    return answer?.hasLeader || writtenAt > journal.writtenAt + maxStopTime;
  });
}

const isExpired = ({ certificate }: NodeCertificate, now: number) => Date.parse(certificate.validTo) < now;
const isForeign = ({ authority }: NodeCertificate) => authority?.hasSigned === false;

function findRoles({ path }: NodeCertificate): readonly CertificateRole[] {
  const roles = Object.keys(kubeadmCertificates) as CertificateRole[];
  return roles.filter(role => path === `${pki}/${kubeadmCertificates[role].pair}.crt`);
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
    return refuse('clock', ...listHostsOfMachines(skewed));
  }
  const all = machines.filter(({ member }) => member).flatMap(({ profile }) => profile.certificates);
  const authorities = all.filter(({ role }) => role === 'ca');
  // If the CA is what has changed, new certificates would lock the node out.
  const isAuthorityRight =
    new Set(authorities.map(({ certificate }) => certificate.fingerprint256)).size === 1 &&
    authorities.every(each => each.path === `${pki}/etcd/ca.crt` && !isExpired(each, now)) &&
    all.some(({ authority }) => authority?.hasSigned) &&
    all.filter(isForeign).every(each => findRoles(each).length > 0);
  return isAuthorityRight ? undefined : refuse('authority', ...listHostsOfMachines(targets));
}

// Whether a machine that is declared gone can still be running. The survivors can be the ones that are cut off, so this
// machine asks too.

/** Only a timeout or "no route to host" is `silent`. A machine that refuses a connection or a user `answers`. */
export type MachineAnswer = 'answers' | 'silent' | 'notAsked';

export interface MachineQuestions {
  askSsh(host: string, signal: AbortSignal): Promise<MachineAnswer>;
  askPort(host: string, port: number, signal: AbortSignal): Promise<MachineAnswer>;
}

/**
 * Returns what this machine hears from the machine of a member.
 * @param sshHosts The words with which the user has named it.
 * @param survivors Their peer URLs show whether this machine can reach the network of the members at all.
 */
export async function askGoneMachine(
  gone: Peer,
  sshHosts: readonly string[],
  survivors: readonly Peer[],
  questions: MachineQuestions,
  signal: AbortSignal,
): Promise<MachineAnswer> {
  const askPeer = async ({ peerUrl }: Peer): Promise<MachineAnswer> => {
    const [url = ''] = peerUrl.split(',');
    const host = hostOf(url);
    if (host === '' || isLoopback(host)) {
      return 'notAsked';
    }
    return strongest(await Promise.all([peerPortOf(url), 22].map(port => questions.askPort(host, port, signal))));
  };
  const [throughSsh, atPeerUrl, ofSurvivors] = await Promise.all([
    Promise.all(sshHosts.map(host => questions.askSsh(host, signal))),
    askPeer(gone),
    Promise.all(survivors.map(askPeer)),
  ]);
  const isMeaningless = atPeerUrl === 'silent' && !ofSurvivors.includes('answers');
  return strongest([...throughSsh, isMeaningless ? 'notAsked' : atPeerUrl]);
}

function strongest(answers: readonly MachineAnswer[]): MachineAnswer {
  if (answers.includes('answers')) {
    return 'answers';
  }
  return answers.includes('silent') ? 'silent' : 'notAsked';
}
