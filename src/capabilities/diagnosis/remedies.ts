/** The remedies that several causes share. Each was tried on real members: see test/integration/diagnosis. */

import { isIPv4 } from 'node:net';
import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { findRepeatedLoopback } from '#core/base/localAddresses';
import { shellWord } from '#core/base/shellQuoting';
import { listProfiles } from '#core/diagnosis/diagnose';
import { type DiagnosedCluster, isOnlyVoter } from '#core/diagnosis/diagnosedCluster';
import { type Finding, lossesOfData } from '#core/diagnosis/finding';
import { findUnusedDatabases } from '#core/diagnosis/findingDetails';
import { inferEndpoint, inferFlag, inferSetup } from '#core/diagnosis/inferSetup';
import {
  findLostAddress,
  initialClusterOf,
  type KnownMember,
  knownMemberId,
  memberFlag,
  peerUrlOf,
} from '#core/diagnosis/knownMember';
import { distributionOf, distributions } from '#core/nodes/distributions';
import { writeStepCommands } from '#core/nodes/nodeScript';
import { type NodeSetup, setupPlaceholders } from '#core/nodes/nodeSetup';
import { type CertificateRole, type NodeStep, stepsOn } from '#core/nodes/nodeStep';
import type { Rejoin } from '#core/nodes/planRejoin';
import { hostOfUrl, peerPortOfUrl } from '#core/nodes/urlParts';
import { firstNames, nameText, shortened } from '#report/messageText';
import { directoriesOf } from './directorySection';
import { type RepairRequest, writeRepairCommand } from './repair/repairCommand';

export interface Remedy {
  /** What to do, in a sentence or two. */
  readonly remedy: string;
  readonly steps?: readonly NodeStep[];
  /** Commands of etcdscope, or others that change nothing, to run after the steps on any machine. */
  readonly commands?: readonly string[];
  /** To run instead, if the user decides so. */
  readonly alternative?: { readonly condition: string; readonly steps: readonly NodeStep[] };
  /** What would lose data here. By default: any repair of the data, because it is intact. */
  readonly danger?: string;
  /** True if a restore is one of several choices, or what the person has already decided on. */
  readonly isChoice?: boolean;
  /** The plan of etcdscope that it leads to. */
  readonly plan?: 'members' | 'restore' | 'rebuild' | 'freeSpace';
}

export function namesOfMembers(members: readonly KnownMember[]): string {
  const names = members.map(({ name }) => nameText(name));
  return names.length === 0 ? 'etcd' : firstNames(names, 5);
}

/** Returns the members through which the cluster can be changed: those that are not known to be out. */
export function othersOf(
  { members, voters, runStates }: DiagnosedCluster,
  member: KnownMember | undefined,
): readonly KnownMember[] {
  const all = (voters ?? members).filter(each => each !== member);
  const serving = all.filter(each => runStates.get(each) === 'serving');
  const listed = member ? initialClusterOf(member).filter(([name]) => name !== member.name) : [];
  const named = listed.map(
    ([name, listedUrl]): KnownMember => ({ name, listedUrl, isNamed: true, ids: new Set(), runs: [], files: [] }),
  );
  return [serving, all.filter(each => runStates.get(each) !== 'down'), named].find(list => list.length > 0) ?? [];
}

/** Returns the client URLs of some members. */
export function listEndpoints(cluster: DiagnosedCluster, members: readonly KnownMember[]): readonly string[] {
  const known = members.flatMap(member => inferEndpoint(cluster, member) ?? []);
  return known.length > 0 ? known : [setupPlaceholders.healthyEndpoint];
}

/** Returns a member as the others know it, and the way to them. */
export function locateMember(cluster: DiagnosedCluster, member: KnownMember): Omit<Rejoin, 'membership'> {
  const state = cluster.runStates.get(member);
  const listed = (cluster.voters ?? cluster.members).filter(each => each !== member && peerUrlOf(each));
  // etcd compares only the URLs, so any name will do for the others.
  const others =
    listed.length > 0
      ? listed.map(each => ({
          name: each.isNamed ? each.name : (knownMemberId(each) ?? each.name),
          peerUrl: each.listedUrl ?? peerUrlOf(each) ?? '',
        }))
      : initialClusterOf(member).map(([name, peerUrl]) => ({ name, peerUrl }));
  return {
    node: inferSetup(cluster, member),
    // The ID in its own log can be that of a different cluster.
    id: member.listed?.id ?? (member.ids.size === 1 ? knownMemberId(member) : undefined),
    listedUrl: member.listedUrl,
    isServing: state === 'serving' || (state === 'down' ? false : undefined),
    through: listEndpoints(cluster, othersOf(cluster, member)),
    others: others.filter(({ name }) => name !== member.name),
    clusterId: cluster.main?.clusterId,
  };
}

export function rejoin(
  cluster: DiagnosedCluster,
  member: KnownMember,
  membership: Rejoin['membership'],
): readonly NodeStep[] {
  const located = locateMember(cluster, member);
  return distributionOf(located.node).planRejoin({ ...located, membership });
}

/** Returns the steps before any that uses etcdctl. */
export function withTools(node: NodeSetup): readonly NodeStep[] {
  return stepsOn(node, 'prepare', 'provideTools');
}

/** Returns the steps that change the settings of a member, after keeping a copy. The value null removes its flag. */
export function changeFlags(node: NodeSetup, flags: NodeStep<'setFlags'>['flags']): readonly NodeStep[] {
  const change: NodeStep = { kind: 'setFlags', node, flags };
  return Object.keys(flags).length > 0 ? [{ kind: 'prepare', node }, change, { kind: 'restart', node }] : [];
}

export function restorePlanCommand({ system, dataDirectory }: NodeSetup, file = 'BACKUP.db'): string {
  const isUnusual = system !== 'other' && dataDirectory !== distributions[system].dataDirectory;
  const directory = isUnusual ? ` --data-directory ${shellWord(dataDirectory)}` : '';
  return `etcdscope snapshot restore-plan ${file} --system ${system === 'other' ? 'SYSTEM' : system}${directory}`;
}

/** Returns the command that plans a repair on the nodes that were diagnosed, or else on placeholders. */
export function writeRepairFor(cluster: DiagnosedCluster, request: Partial<RepairRequest>): string {
  const machines = listProfiles({ cluster }).map(profile => ({ profile }));
  const command = writeRepairCommand(machines, request);
  return machines.length > 0 ? command : `${command} --ssh ${setupPlaceholders.host}`;
}

/** Returns what to do about some members if their remedy requires a quorum, and there is none. */
export function adviseOnQuorum(cluster: DiagnosedCluster, members: readonly KnownMember[]): string {
  const others = (cluster.voters ?? cluster.members).filter(each => !members.includes(each));
  const down = others.filter(each => cluster.runStates.get(each) === 'down');
  const first =
    down.length > 0
      ? l10n.t(
          'FIRST bring back {0}, then diagnose again: the members can be changed only with a quorum.',
          namesOfMembers(down),
        )
      : l10n.t('The members can be changed only with a quorum, and there is none.');
  return `${first} ${l10n.t('Machines that are lost for good can be named with etcdscope repair --gone.')}`;
}

export const othersAreNewer = () =>
  l10n.t('Do not restore a backup, and do not use --force-new-cluster: the other members have newer data.');

/** Returns the remedy for members whose own data cannot be used. */
export function replace(
  cluster: DiagnosedCluster,
  members: readonly KnownMember[],
  causes: readonly Finding[],
): Remedy {
  const remedy = replaceOrRebuild(cluster, members, causes);
  const isEmptied = (member: KnownMember) =>
    causes.some(
      ({ id, members: own }) =>
        ['already-bootstrapped', 'raft-log-lost', 'data-missing'].includes(id) && own.includes(member),
    );
  const unused = members
    .filter(isEmptied)
    .flatMap(findUnusedDatabases)
    .map(({ file }) => file)
    .filter(file => file.endsWith('/member/snap/db'));
  if (unused.length === 0) {
    return remedy;
  }
  const files = unused.toSorted().map(shortened).join(', ');
  const first =
    unused.length === 1
      ? l10n.t(
          'FIRST check {0}. If that is its latest data, point --data-dir, or hostPath in its manifest, back to it, and do nothing else. Otherwise:',
          files,
        )
      : l10n.t(
          'FIRST check {0}. If one of them is its latest data, point --data-dir, or hostPath in its manifest, back to it, and do nothing else. Otherwise:',
          files,
        );
  return { ...remedy, remedy: `${first} ${remedy.remedy}` };
}

function replaceOrRebuild(
  cluster: DiagnosedCluster,
  members: readonly KnownMember[],
  causes: readonly Finding[],
): Remedy {
  const [member] = members;
  const node = inferSetup(cluster, member);
  const alone = member && isOnlyVoter(cluster, member);
  const { voters = [], quorum } = cluster;
  const intact = voters.filter(
    each => !causes.some(cause => lossesOfData.includes(cause.id) && cause.members.includes(each)),
  );
  if (
    member &&
    alone === false &&
    (quorum === 'kept' || (quorum === 'unknown' && voters.length === 0) || intact.length > voters.length / 2)
  ) {
    // Without a quorum, the safety rules replace this remedy.
    return {
      remedy:
        quorum === 'kept'
          ? l10n.t('Replace the member. It gets a new copy of the data from the others.')
          : l10n.t(
              'If the other members have a quorum, replace this one. If not, diagnose their logs too, and change nothing yet.',
            ),
      steps: members.flatMap(each => rejoin(cluster, each, 'listed')),
      ...(quorum === 'unknown' && {
        alternative: {
          condition: l10n.t(
            'ONLY if a majority of the members is lost for good. Add --from for each other member, and for the newest backup:',
          ),
          steps: [{ kind: 'rebuild', node, file: 'rebuilt.db', sources: [node.dataDirectory] }],
        },
      }),
      danger: `${othersAreNewer()} ${l10n.t('Do not delete single files of the data directory.')}`,
      plan: 'members',
    };
  }
  const survivors = othersOf(cluster, member).filter(each => !members.includes(each) && each.runs.length > 0);
  // If their files were read, the verdict says who has the newest data.
  const newest =
    survivors.length > 0 && cluster.members.every(({ position }) => !position)
      ? l10n.t('The newest data is probably in the data directory of {0}.', namesOfMembers(survivors))
      : '';
  const given = inferFlag(cluster, member, 'data-dir')
    ? []
    : directoriesOf(cluster).map(({ name }) => name.replace(/^-/, './-'));
  return {
    remedy: [
      alone === undefined
        ? l10n.t(
            'If the cluster has other members, diagnose their logs first: with a quorum, this one is only replaced.',
          )
        : '',
      l10n.t('Keep a copy of the data directory, rebuild a snapshot from what is left in it, and restore that.'),
      alone || given.length > 1
        ? l10n.t('Add --from for the newest backup.')
        : l10n.t('Add --from for the newest backup, and for the data directory of each other member.'),
      newest,
    ]
      .join(' ')
      .trim(),
    steps: [{ kind: 'rebuild', node, file: 'rebuilt.db', sources: given.length > 0 ? given : [node.dataDirectory] }],
    commands: [restorePlanCommand(node, 'rebuilt.db')],
    danger: l10n.t(
      'Do not move or delete the data directory to make etcd start: it then looks healthy, but has no keys.',
    ),
    plan: 'rebuild',
  };
}

/** Returns the step that gives the others the peer URL of a node. */
export function updatePeerUrl(cluster: DiagnosedCluster, member: KnownMember, node: NodeSetup): NodeStep {
  const others = othersOf(cluster, member).filter(each => cluster.runStates.get(each) !== 'down');
  const { id, listedUrl = peerUrlOf(member) } = locateMember(cluster, member);
  return {
    kind: 'updateMember',
    node,
    id,
    listedUrl,
    through: others.length > 0 ? listEndpoints(cluster, others) : [node.endpoint],
  };
}

/** Returns undefined if the node has several addresses, and the user has named it by none of them. */
function findNewAddress({ node }: KnownMember): string | undefined {
  const usable = node?.addresses.filter(address => isIPv4(address) && !address.startsWith('127.')) ?? [];
  return usable.find(each => usable.length === 1 || node?.folder === `${each}/`);
}

/** A node also has the addresses of the others, as in /etc/hosts. */
function listOtherMoves(
  { members }: DiagnosedCluster,
  own: KnownMember,
): readonly (readonly [from: string, to: string])[] {
  const moves = members.flatMap(member => {
    const from = findLostAddress(member);
    const to = findNewAddress(member);
    return from && to ? [{ member, from, to }] : [];
  });
  // If one node has taken the address of another, one replacement would change the result of the other.
  const isChained = moves.some(({ to }) => moves.some(({ from }) => from === to));
  return isChained ? [] : moves.filter(({ member }) => member !== own).map(({ from, to }) => [from, to]);
}

/**
 * Returns the steps for a member that cannot listen at its former address.
 * @param updatesList False if there is no quorum for that.
 */
export function moveToNewAddress(
  cluster: DiagnosedCluster,
  member: KnownMember,
  from: string,
  updatesList: boolean,
): readonly NodeStep[] {
  const former = inferSetup(cluster, member);
  const address = findNewAddress(member) ?? setupPlaceholders.address;
  const move = (url: string) => url.replace(`//${from}:`, `//${address}:`);
  const node = { ...former, peerUrl: move(former.peerUrl), endpoint: move(former.endpoint) };
  const canIssue = distributionOf(node).certificates === 'oneByOne';
  const roles = canIssue ? (['server', 'peer', 'apiServer'] as const) : [];
  return presentItems<NodeStep>([
    { kind: 'prepare', node: former },
    { kind: 'requireAddress', node },
    ...stepsOn(former, 'checkTools', 'provideTools', 'keepCertificates'),
    ...roles.map((role): NodeStep => ({ kind: 'issueCertificate', node, role })),
    { kind: 'changeAddress', node, from, others: listOtherMoves(cluster, member) },
    { kind: 'restart', node },
    updatesList && updatePeerUrl(cluster, member, node),
    canIssue && { kind: 'restartKubernetes', node },
  ]);
}

/**
 * Returns the steps that renew all certificates, because those of the API server and of kubectl expire on the same day.
 */
export function renewCertificates(cluster: DiagnosedCluster): readonly NodeStep[] {
  return (cluster.members.length > 0 ? cluster.members : [undefined]).flatMap(member => {
    const node = inferSetup(cluster, member);
    const renewal: NodeStep = { kind: 'renewCertificates', node };
    return writeStepCommands(renewal) ? renewal : reissue(cluster, member, 'server,peer');
  });
}

/**
 * Returns the steps that issue certificates again, or else show them. `roles` are those of `FoundCertificate`, with
 * commas.
 */
export function reissue(cluster: DiagnosedCluster, member: KnownMember | undefined, roles = ''): readonly NodeStep[] {
  const node = inferSetup(cluster, member);
  const chosen = (['server', 'peer', 'client', 'healthcheck'] as const).filter(role =>
    roles.split(',').includes(role === 'healthcheck' ? 'client' : role),
  );
  if (distributionOf(node).certificates === 'oneByOne' && chosen.length > 0) {
    return [
      ...stepsOn(node, 'prepare', 'keepCertificates'),
      ...chosen.map((role): NodeStep => ({ kind: 'issueCertificate', node, role })),
    ];
  }
  const flags: Partial<Record<CertificateRole, string>> = { server: 'cert-file', peer: 'peer-cert-file' };
  const commands = chosen
    .flatMap(role => inferFlag(cluster, member, flags[role] ?? '') ?? [])
    .map(path => `openssl x509 -in ${shellWord(path)} -noout -issuer -dates -ext subjectAltName,extendedKeyUsage`);
  return [{ kind: 'inspect', node, commands }];
}

/** Returns the steps that compact and defragment, or only those that disarm the alarm. */
export function freeSpace(cluster: DiagnosedCluster, hasRoom: boolean): readonly NodeStep[] {
  const all = cluster.voters ?? cluster.members;
  const node = inferSetup(cluster, all[0]);
  const through = all.length > 1 ? listEndpoints(cluster, all) : [node.endpoint];
  if (!hasRoom && findRepeatedLoopback(through).size > 0) {
    return freeSpaceOnEachNode(cluster, all);
  }
  return presentItems([
    ...withTools(node),
    !hasRoom && ({ kind: 'freeSpace', node, through } as const),
    { kind: 'disarmAlarms', node },
  ]);
}

/** For members that listen only on their own nodes. */
function freeSpaceOnEachNode(cluster: DiagnosedCluster, members: readonly KnownMember[]): readonly NodeStep[] {
  const steps = members.flatMap((member): readonly NodeStep[] => {
    const { node, id } = locateMember(cluster, member);
    return [...withTools(node), { kind: 'freeSpace', node, through: [node.endpoint], id }];
  });
  return [...steps, { kind: 'disarmAlarms', node: inferSetup(cluster, members.at(-1)) }];
}

/** Returns the host and the port at which the others reach a member. */
export function peerAddressOf(member: KnownMember): readonly [host: string, port: number] {
  const url = member.listedUrl ?? peerUrlOf(member) ?? memberFlag(member, 'listen-peer-urls');
  return [hostOfUrl(url), peerPortOfUrl(url)];
}

/**
 * Returns a command of etcdscope for the cluster, with the way to a member that serves if that was reached through ssh.
 */
export function writeClusterCommand({ members }: DiagnosedCluster, words: string): string {
  const host = members.find(({ answer, node }) => answer?.hasLeader && node?.sshHost)?.node?.sshHost;
  return host ? `etcdscope ${words} --ssh ${shellWord(host)}` : `etcdscope ${words}`;
}
