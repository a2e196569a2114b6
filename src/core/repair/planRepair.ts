/** Makes the plans of the repairs. The steps get only what machines and members have reported, and nothing from a log. */

import { findRepeatedLoopback } from '../base/loopback';
import type { ListedMember } from '../diagnosis/files/pastedOutput';
import { parseInitialCluster } from '../diagnosis/knownMember';
import type { LiveAnswer } from '../diagnosis/liveAnswer';
import { distributionOf } from '../nodes/distributions';
import { kubeadmCertificates, pki } from '../nodes/distributions/kubeadm';
import type { NodeCertificate } from '../nodes/nodeProfile';
import type { NodeSetup, Peer } from '../nodes/nodeSetup';
import { type CertificateRole, type NodeStep, stepsOn } from '../nodes/nodeStep';
import { planJoin } from '../nodes/planRejoin';
import type { Restore } from '../nodes/planRestore';
import { addressOf, hostOf } from '../nodes/urlParts';
import type { KeptState, RepairPlan } from './repairPlan';
import {
  findRealAnswer,
  isFounder,
  isMachineOf,
  labelPeer,
  listHosts,
  type RepairRefusal,
  readQuota,
  refuse,
  type Situation,
  separateGone,
  withMembers,
} from './situation';
import type { Machine } from './surveyMachine';

/** Milliseconds. With a clock that is further off, a valid certificate looks expired, and a new one is not valid yet. */
const maxClockError = 10 * 60 * 1000;

const listSetups = (machines: readonly Machine[]) => machines.map(({ node }) => node);

/** Returns the machines whose API servers use this cluster. */
export function findApiServers({ machines }: Pick<Situation, 'machines'>): readonly Machine[] {
  const addresses = withMembers(machines).map(machine => addressOf(findClientUrl(machine)));
  return machines.filter(({ etcdServers, member, node }) => {
    const used = etcdServers.split(/[=,"' ]/).map(addressOf);
    const port = /:\d+$/.exec(node.endpoint)?.[0];
    const isOwn = member && used.some(each => each === `127.0.0.1${port}` || each === `localhost${port}`);
    return isOwn || used.some(each => addresses.includes(each) && !/^(?:127\.|localhost)/.test(hostOf(each)));
  });
}

function findClientUrl({ profile, node }: Machine): string {
  return profile.flags.get('advertise-client-urls')?.split(',')[0] ?? node.endpoint;
}

/** Returns the steps that get the tools, and those that prove that the cluster works. */
export function planVerification(situation: Situation): Pick<RepairPlan, 'preparation' | 'verification'> {
  const nodes = listSetups(withMembers(situation.machines));
  const withKubectl = situation.machines.filter(({ kubectl }) => kubectl);
  // At an address that all of them advertise, etcdctl would compare one member with itself.
  const canCompare = findRepeatedLoopback(withMembers(situation.machines).map(findClientUrl)).size === 0;
  return {
    preparation: stepsOn(nodes, 'prepare', 'provideTools'),
    verification: [
      ...nodes.map((node): NodeStep => ({ kind: 'awaitMember', node, minRevision: 0n })),
      ...stepsOn(nodes, 'proveWrites'),
      ...stepsOn(canCompare ? nodes.slice(0, 1) : [], 'requireAgreement'),
      ...stepsOn(listSetups(withKubectl), 'awaitKubectl'),
    ],
  };
}

/** Returns undefined if no certificate of kubeadm is expired or from a different CA. */
export function planCertificates(situation: Situation): RepairPlan | RepairRefusal | undefined {
  const { now } = situation.diagnosis.cluster;
  const machines = withMembers(situation.machines).filter(
    ({ node }) => distributionOf(node).certificates === 'oneByOne',
  );
  const isExpired = ({ certificate }: NodeCertificate) => Date.parse(certificate.validTo) < now;
  const expired = machines.filter(
    ({ profile, adminExpiry = now }) => adminExpiry < now || profile.certificates.some(isExpired),
  );
  const foreign = ({ profile }: Machine) =>
    profile.certificates.filter(({ authority }) => authority?.hasSigned === false);
  const targets = machines.filter(machine => expired.includes(machine) || foreign(machine).length > 0);
  if (targets.length === 0) {
    return undefined;
  }
  const skewed = targets.filter(({ profile }) => Math.abs(profile.probedAt - now) > maxClockError);
  if (skewed.length > 0) {
    return refuse('clock', ...listHosts(skewed));
  }
  const all = machines.flatMap(({ profile }) => profile.certificates);
  const authorities = all.filter(({ role }) => role === 'ca');
  const roleAt = (path: string) =>
    (Object.keys(kubeadmCertificates) as CertificateRole[]).filter(
      role => path === `${pki}/${kubeadmCertificates[role].pair}.crt`,
    );
  // If the CA is what has changed, new certificates would lock the node out.
  const isAuthorityRight =
    new Set(authorities.map(({ certificate }) => certificate.fingerprint256)).size === 1 &&
    authorities.every(each => each.path === `${pki}/etcd/ca.crt` && !isExpired(each)) &&
    all.some(({ authority }) => authority?.hasSigned) &&
    targets.flatMap(foreign).every(({ path }) => roleAt(path).length > 0);
  if (!isAuthorityRight) {
    return refuse('authority', ...listHosts(targets));
  }
  const { preparation, verification } = planVerification(situation);
  const issuing = targets.flatMap(machine =>
    foreign(machine)
      .flatMap(({ path }) => roleAt(path))
      .map((role): NodeStep => ({ kind: 'issueCertificate', node: machine.node, role })),
  );
  return {
    run: situation.run,
    kind: 'certificates',
    targets: listHosts(targets),
    gone: [],
    preparation: [...preparation, ...stepsOn(listSetups(targets), 'keepCertificates')],
    guards: [],
    reversible: [],
    // The controllers and the scheduler read their certificates only at their start.
    final: [
      ...issuing,
      ...stepsOn(listSetups(expired), 'renewCertificates'),
      ...stepsOn(listSetups(targets), 'restartKubernetes'),
    ],
    verification,
    ...(situation.broken.length > 0 && { postponed: listHosts(situation.broken), verification: [] }),
    undo: [],
  };
}

/** Plans to remove the members that are gone, and to replace the broken ones, beside a majority that works. */
export function planReplacement(situation: Situation, main: LiveAnswer): RepairPlan | RepairRefusal {
  const { diagnosis, machines, broken, run } = situation;
  const separated = separateGone(situation, main.members);
  if ('reason' in separated) {
    return separated;
  }
  const { gone, remaining } = separated;
  const findRow = (machine: Machine) => remaining.find(row => isMachineOf(machine, row));
  const strangers = withMembers(machines).filter(machine => !findRow(machine));
  if (strangers.length > 0) {
    return refuse('stranger', ...listHosts(strangers));
  }
  const others = remaining.filter(row => !broken.some(machine => isMachineOf(machine, row)));
  const isServing = ({ id }: ListedMember) =>
    diagnosis.cluster.members.some(
      ({ answer }) => answer?.id === id && answer.clusterId === main.clusterId && answer.hasLeader,
    );
  // etcd adds a member only while all others are connected, and permits one learner.
  const blocking = others.filter(row => !isServing(row) || row.isLearner);
  if (blocking.length > 0 || others.length * 2 <= main.members.filter(({ isLearner }) => !isLearner).length) {
    return refuse('noMajority', ...(blocking.length > 0 ? blocking : gone).map(labelPeer));
  }
  const through = others.map(({ clientUrl = '' }) => clientUrl);
  const [nodes, all] = [listSetups(broken), listSetups(withMembers(machines))];
  const [first = all[0] as NodeSetup] = nodes;
  const { preparation, verification } = planVerification(situation);
  return {
    run,
    kind: 'replace',
    targets: listHosts(broken),
    gone: gone.map(({ name, peerUrl }) => ({ name, peerUrl })),
    discardsFounder: broken.some(({ member }) => member?.answer && member.answer.clusterId !== main.clusterId),
    preparation: [...preparation, ...stepsOn(nodes, 'checkLauncher')],
    guards: [
      ...requireGone(all, gone),
      ...broken.map(
        ({ node, member }): NodeStep => ({ kind: 'requireDown', node, clusterId: (member?.answer ?? main).clusterId }),
      ),
      { kind: 'requireMajority', node: first, through, minMembers: others.length, clusterId: main.clusterId },
    ],
    reversible: stepsOn(nodes, 'stop'),
    final: [
      ...gone.map(
        (row): NodeStep => ({ kind: 'removeMember', node: first, through, id: row.id, goneName: labelPeer(row) }),
      ),
      ...broken.map(
        (machine): NodeStep => ({ kind: 'removeMember', node: machine.node, through, id: findRow(machine)?.id }),
      ),
      ...nodes.flatMap((node, index) => [
        ...stepsOn(node, 'setAside'),
        ...planJoin({ node, membership: 'absent', through, others: [...others, ...nodes.slice(0, index)] }),
      ]),
      // An API server with several members has used the others, unless this one has served it different data.
      ...stepsOn(
        listSetups(
          findApiServers(situation).filter(each =>
            each.etcdServers.includes(',') ? broken.some(isFounder) : broken.includes(each),
          ),
        ),
        'restartKubernetes',
      ),
    ],
    verification,
    undo: stepsOn(listSetups(broken.filter(isStarted)), 'start'),
  };
}

/** A snapshot on the user's machine that was written for a repair, with a raised revision. */
export interface PreparedData extends Pick<Restore, 'file' | 'needs' | 'minRevision'> {
  readonly kept: KeptState;
  /** The members that its cluster had. */
  readonly members: readonly (Peer & { readonly isLearner?: boolean })[];
}

/** Returns the members that are gone, or why the given machines must not become a new cluster. */
export function checkNewCluster(
  situation: Situation,
  kind: 'restore' | 'survivors',
  stored: PreparedData['members'],
): RepairRefusal | { readonly gone: readonly Peer[] } {
  const { diagnosis, broken } = situation;
  const machines = withMembers(situation.machines);
  const answered = findRealAnswer(diagnosis)?.members;
  // A backup can be older than a member, which the settings of that member and of later ones name.
  const configured = machines
    .flatMap(({ profile }) => parseInitialCluster(profile.flags.get('initial-cluster')))
    .map(([name, peerUrl]) => ({ name, peerUrl }));
  const known: PreparedData['members'] = answered ?? [
    ...new Map(
      [...(kind === 'restore' || stored.length === 0 ? configured : []), ...stored].map(each => [each.peerUrl, each]),
    ).values(),
  ];
  const separated = separateGone(situation, known);
  if ('reason' in separated) {
    return separated;
  }
  const isListed = (machine: Machine) =>
    [...known, ...stored].some(each => isMachineOf(machine, each) || each.name === machine.node.name);
  const strangers = machines.filter(
    machine => !isListed(machine) && !isFounder(machine) && (kind === 'survivors' || machine.member?.answer),
  );
  if (strangers.length > 0) {
    return refuse('stranger', ...listHosts(strangers));
  }
  const unaccounted = separated.remaining.filter(
    each => !machines.some(machine => isMachineOf(machine, each) || machine.node.name === each.name),
  );
  if (unaccounted.length > 0) {
    return refuse('unaccounted', ...unaccounted.map(labelPeer));
  }
  const intact = separated.remaining.filter(
    each => !each.isLearner && !broken.some(machine => isMachineOf(machine, each) || machine.node.name === each.name),
  );
  if (kind === 'survivors' && intact.length * 2 > known.filter(({ isLearner }) => !isLearner).length) {
    return refuse('majorityIntact', ...intact.map(labelPeer));
  }
  return { gone: separated.gone.map(({ name, peerUrl }) => ({ name, peerUrl })) };
}

/** Plans to start all given machines as a new cluster, from a backup or from what the survivors have. */
export function planNewCluster(
  situation: Situation,
  kind: 'restore' | 'survivors',
  data: PreparedData,
): RepairPlan | RepairRefusal {
  const checked = checkNewCluster(situation, kind, data.members);
  if ('reason' in checked) {
    return checked;
  }
  const machines = withMembers(situation.machines);
  const small = machines.filter(machine => data.needs.bytes >= readQuota(machine));
  if (small.length > 0) {
    return refuse('aboveQuota', ...listHosts(small));
  }
  const nodes = listSetups(machines) as [NodeSetup, ...NodeSetup[]];
  const apiServers = listSetups(findApiServers(situation));
  const {
    copy = [],
    prepare = [],
    stop = [],
    replace = [],
    resume = [],
  } = distributionOf(nodes[0]).planRestore({ ...data, nodes, apiServers, bump: undefined });
  const survivors = kind === 'survivors' ? listSetups(machines.filter(machine => !isFounder(machine))) : [];
  return {
    run: situation.run,
    kind,
    targets: listHosts(machines),
    gone: checked.gone,
    kept: data.kept,
    seenRevision: Math.max(data.kept.revision, ...machines.map(({ member }) => Number(member?.answer?.revision ?? 0))),
    preparation: [...copy, ...prepare],
    guards: [
      ...requireGone(nodes, checked.gone),
      ...survivors.map((node): NodeStep => ({ kind: 'requireNoLaterWrites', node, revision: data.kept.revision })),
    ],
    // No client can write before a member has started.
    reversible: [...stop, ...replace.filter(step => step.kind !== 'start')],
    final: [...replace.filter(step => step.kind === 'start'), ...resume],
    verification: planVerification(situation).verification.filter(step => step.kind !== 'awaitMember'),
    undo: [
      ...stepsOn(nodes, 'requireUnused', 'swapBack', 'restoreSettings'),
      ...stepsOn(listSetups(machines.filter(isStarted)), 'start'),
      ...stepsOn(apiServers, 'restartKubernetes'),
    ],
  };
}

function requireGone(survivors: readonly NodeSetup[], gone: readonly Peer[]): readonly NodeStep[] {
  return gone.length > 0
    ? survivors.map(node => ({ kind: 'requireGone', node, peerUrls: gone.map(({ peerUrl }) => peerUrl) }))
    : [];
}

/** Undo leaves a static Pod stopped that was stopped before. A unit is always started, which also lifts its block. */
function isStarted({ profile }: Machine): boolean {
  return profile.launcher?.kind !== 'parkedManifest';
}
