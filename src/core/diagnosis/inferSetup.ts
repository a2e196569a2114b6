/**
 * Infers how a member is probably run, for steps that are printed. Logs contribute to the result, so these steps must
 * never be carried out automatically.
 */
import { isIP } from 'node:net';
import { presentItems } from '../base/collections';
import { assumeSetup, distributionOf, identifySystem, recognizeSystem } from '../nodes/distributions';
import type { ClientFiles, NodeSetup } from '../nodes/nodeSetup';
import { setupPlaceholders } from '../nodes/nodeSetup';
import { hostOfUrl } from '../nodes/urlParts';
import type { DiagnosedCluster } from './diagnosedCluster';
import { findPod } from './internal/bundleLayouts';
import type { KnownMember } from './knownMember';
import { memberFlag, peerUrlOf } from './knownMember';
import { signalsOf } from './memberRun';

/** Returns what is known of a member, or else of the first other one. */
function findAmong<T>(
  cluster: DiagnosedCluster,
  member: KnownMember | undefined,
  read: (member: KnownMember) => T | undefined,
): T | undefined {
  return presentItems([member, ...cluster.members])
    .map(read)
    .find(value => value !== undefined);
}

export function inferFlag(
  cluster: DiagnosedCluster,
  member: KnownMember | undefined,
  name: string,
): string | undefined {
  return findAmong(cluster, member, each => memberFlag(each, name));
}

/** @param member Undefined for any member. */
export function inferSetup(cluster: DiagnosedCluster, member: KnownMember | undefined): NodeSetup {
  const system = chooseSystem(cluster, member);
  const { isPlainEtcd, startedBy } = distributionOf({ system });
  const { node } = member ?? {};
  const directory = node?.flags.has('data-dir') ? node.dataDirectory : inferFlag(cluster, member, 'data-dir');
  const endpoint = member
    ? inferEndpoint(cluster, member)
    : inferFlag(cluster, member, 'advertise-client-urls')?.split(',')[0];
  return assumeSetup(system, {
    host: member && inferHost(cluster, member),
    name: member?.isNamed ? member.name : undefined,
    peerUrl: member && peerUrlOf(member),
    dataDirectory: directory?.startsWith('/') ? directory.replace(/(?<=.)\/+$/, '') : undefined,
    endpoint: node?.flags.size ? node.endpoint : endpoint,
    client: isPlainEtcd ? inferClient(cluster, member, endpoint) : undefined,
    unit: startedBy === 'unit' ? (findAmong(cluster, member, inferUnit) ?? setupPlaceholders.unit) : undefined,
  });
}

/** Returns true if etcd belongs to a distribution of Kubernetes, or runs in a Pod. */
export function showsKubernetes(cluster: DiagnosedCluster, node: Pick<NodeSetup, 'system'>): boolean {
  return !distributionOf(node).isPlainEtcd || showsPods(cluster);
}

export function runsUnderKubelet(cluster: DiagnosedCluster, node: Pick<NodeSetup, 'system'>): boolean {
  const { startedBy } = distributionOf(node);
  return startedBy === 'kubelet' || (startedBy !== 'unit' && showsPods(cluster));
}

function showsPods({ files }: DiagnosedCluster): boolean {
  return files.some(
    ({ name, signs, settings }) => signs?.runtime === 'pods' || settings?.kind === 'manifest' || findPod(name),
  );
}

/** Returns the client URL of a member. If it is unknown, it probably has the scheme and the port of the others. */
export function inferEndpoint(cluster: DiagnosedCluster, member: KnownMember): string | undefined {
  const host = hostOfUrl(peerUrlOf(member));
  const pattern =
    inferFlag(cluster, member, 'advertise-client-urls')?.split(',')[0] ??
    assumeSetup(chooseSystem(cluster, member)).endpoint;
  const similar = host && pattern.replace(/\/\/.*(?=:\d+$)/, () => `//${host.includes(':') ? `[${host}]` : host}`);
  return memberFlag(member, 'advertise-client-urls')?.split(',')[0] || member.listed?.clientUrl || similar || undefined;
}

/**
 * A log alone is named after its file, its container or etcd's default. Several logs must be told apart by whatever
 * names they have.
 */
function inferHost({ members }: DiagnosedCluster, member: KnownMember): string {
  const { name, node, isNamed, runs } = member;
  const isLogged = runs.some(({ origin, program }) => origin === name && (program !== 'container' || isIP(name)));
  const isOneOfSeveral = members.some(other => other !== member && other.runs.length + other.files.length > 0);
  const isHost =
    node || isLogged || (isNamed && !/^(?:default|etcd)$/.test(name)) || name === hostOfUrl(peerUrlOf(member));
  return isHost || isOneOfSeveral ? name : '';
}

function chooseSystem(cluster: DiagnosedCluster, member: KnownMember | undefined): NodeSetup['system'] {
  // A bundle has the files of any program. Those with a log of etcd say more.
  const withLogs = cluster.files.filter(({ runs }) => runs.length > 0);
  const shown = (withLogs.length > 0 ? withLogs : cluster.files).find(({ signs }) => signs?.system)?.signs?.system;
  return findAmong(cluster, member, inferSystem) ?? shown ?? 'other';
}

function inferSystem(member: KnownMember): NodeSetup['system'] | undefined {
  const programs = member.runs.map(({ program }) => program);
  return (
    (member.node && identifySystem(member.node)) ??
    recognizeSystem({
      dataDirectory: memberFlag(member, 'data-dir') ?? '',
      certificateFile: memberFlag(member, 'cert-file') ?? '',
      programs,
      hasUnit: programs.includes('etcd') || member.files.some(({ settings }) => settings?.kind === 'unit'),
    })
  );
}

/**
 * A node can have a second etcd, for Events. The driver checks that the unit has the peer URL and the data directory of
 * the member.
 */
function inferUnit({ node, runs, files }: KnownMember): string | undefined {
  if (node?.launcher?.kind === 'unit') {
    return node.launcher.service;
  }
  const texts = [
    ...runs.toReversed().flatMap(run => signalsOf(run, 'exited', 'killed').map(({ last }) => last.text)),
    ...files.flatMap(({ name, settings }) => (settings?.kind === 'unit' ? name : [])),
  ];
  return texts.map(text => /(?:^|[ /])(\w[\w@.-]{0,100})\.service(?::|$)/.exec(text)?.[1]).find(Boolean);
}

function inferClient(cluster: DiagnosedCluster, member: KnownMember | undefined, endpoint = ''): ClientFiles {
  const { node } = member ?? {};
  // k0s writes the flags of etcd to no file, but has a client certificate in a known place.
  if (node?.flags.size === 0 && node.client.certificateFile && endpoint.startsWith('https')) {
    return node.client;
  }
  const flag = (name: string) => inferFlag(cluster, member, name);
  // A peer certificate always permits calling, which a server certificate need not.
  const side = flag('peer-trusted-ca-file') === flag('trusted-ca-file') ? 'peer-' : '';
  return endpoint.startsWith('https')
    ? { caFile: flag('trusted-ca-file'), certificateFile: flag(`${side}cert-file`), keyFile: flag(`${side}key-file`) }
    : {};
}
