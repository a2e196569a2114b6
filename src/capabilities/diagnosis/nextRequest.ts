/** The one thing that a diagnosis without a cause asks for. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { isLoopback } from '#core/base/localAddresses';
import { shellWord } from '#core/base/shellQuoting';
import type { CodeArea } from '#core/diagnosis/codeAreas';
import type { Diagnosis } from '#core/diagnosis/diagnose';
import { currentRun, type DiagnosedCluster } from '#core/diagnosis/diagnosedCluster';
import type { CauseId, Finding, SymptomId } from '#core/diagnosis/finding';
import { inferSetup } from '#core/diagnosis/inferSetup';
import { type KnownMember, peerUrlOf } from '#core/diagnosis/knownMember';
import { type MemberRun, maxExcerptLines } from '#core/diagnosis/memberRun';
import { distributionOf } from '#core/nodes/distributions';
import { setupPlaceholders } from '#core/nodes/nodeSetup';
import { hostOfUrl } from '#core/nodes/urlParts';
import { namesOfMembers, writeClusterCommand } from './remedies';

export interface NextRequest {
  readonly id: 'nodes' | 'pods' | 'log' | 'dataDirectory' | 'health';
  /** What to do with the command. */
  readonly sentence: string;
  /** It only reads. */
  readonly command: string;
  /** For `nodes`: those that are known. */
  readonly hosts?: readonly string[];
}

type OpenFinding = Finding<SymptomId | CauseId>;

/** Their advice says what to do, and more data would not change it. */
const settled: readonly SymptomId[] = [
  'defragmenting',
  'force-flag-set',
  'disk-nearly-full',
  'manifest-copy',
  'volume-unused',
  'writes-left-behind',
  'flags-not-applied',
  'setting-ignored',
  'next-start-refused',
  'empty',
  'other-cluster',
  'peer-port-closed',
];

const areasOfData: readonly (CodeArea | undefined)[] = ['database', 'log', 'raft', 'server'];

/**
 * Returns true for a split of the cluster that only one log shows. A member that was restored alone, or started with
 * --force-new-cluster, blames the others in the same words.
 */
export function isOneSided({ members, main }: DiagnosedCluster, cause: Finding): boolean {
  const isSplit =
    cause.id === 'cluster-id-mismatch' ||
    (cause.id === 'member-removed' &&
      !cause.message &&
      cause.members.every(({ runs, files }) => runs.length + files.length === 0));
  return isSplit && !main && members.filter(({ runs, files }) => runs.length + files.length > 0).length === 1;
}

/** Returns undefined if there is a cause, or if everything that could show one has been read. */
export function chooseRequest({ cluster, causes, symptoms }: Diagnosis): NextRequest | undefined {
  if (causes.some(cause => cause.id !== 'unknown-error' && !isOneSided(cluster, cause))) {
    return undefined;
  }
  const open: readonly OpenFinding[] = [...causes, ...symptoms.filter(({ id }) => !settled.includes(id))];
  if (open.length === 0 && (cluster.main || cluster.members.some(({ files }) => files.some(each => each.directory)))) {
    return undefined;
  }
  return (
    requestDataDirectory(cluster, open) ??
    requestFromRuntime(cluster, open) ??
    requestLog(cluster, open) ??
    requestNodes(cluster, open) ??
    requestHealth(cluster, open)
  );
}

function requestDataDirectory(cluster: DiagnosedCluster, open: readonly OpenFinding[]): NextRequest | undefined {
  const member = open
    .flatMap(({ id, members }) => (id === 'unknown-error' ? members : []))
    .find(each => areasOfData.includes(currentRun(each)?.area) && !each.files.some(({ directory }) => directory));
  const node = inferSetup(cluster, member);
  if (!member || !distributionOf(node).hasShell) {
    return undefined;
  }
  return {
    id: 'dataDirectory',
    sentence: l10n.t('Check the data directory of {0}, as root on its node or as a copy', namesOfMembers([member])),
    command: `etcdscope diagnose ${shellWord(node.dataDirectory)}`,
  };
}

function requestFromRuntime(cluster: DiagnosedCluster, open: readonly OpenFinding[]): NextRequest | undefined {
  const { files, members } = cluster;
  const node = inferSetup(cluster, undefined);
  const runtime = node.system === 'other' ? files.find(({ signs }) => signs?.runtime)?.signs?.runtime : undefined;
  const container = open.find(({ message }) => message === 'dockerExited')?.subject;
  if (container && runtime !== 'compose') {
    return requestOutput(`docker logs --timestamps ${shellWord(container)} >etcd.log 2>&1`);
  }
  if (runtime === 'compose' && members.every(({ runs }) => runs.every(({ lines }) => lines < maxExcerptLines))) {
    return requestOutput('docker compose logs --no-color >etcd.log');
  }
  const isAboutPod = runtime === 'pods' || open.some(({ message }) => message === 'podFails');
  if (!isAboutPod || files.some(({ name }) => name.endsWith('/pod.json')) || members.some(each => each.node)) {
    return undefined;
  }
  return {
    id: 'pods',
    sentence: l10n.t('Diagnose the Pods of etcd, with the logs of their stopped containers'),
    command: 'etcdscope diagnose --kube-context "$(kubectl config current-context)"',
  };
}

/** The log of one member is enough if that one does not start, and is all that a node without a shell has. */
function requestLog(cluster: DiagnosedCluster, open: readonly OpenFinding[]): NextRequest | undefined {
  const node = inferSetup(cluster, open[0]?.members[0]);
  const { writeLogCommand, hasShell } = distributionOf(node);
  const lacksLog = cluster.members.every(member => !member.node && member.runs.every(({ hasStart }) => !hasStart));
  const hasEnded = open.some(({ message }) => message === 'unitFailed' || message === 'unitTimedOut');
  if (!writeLogCommand || (hasShell && !(lacksLog && hasEnded))) {
    return undefined;
  }
  if (hasShell) {
    const unit = open.find(({ message }) => message === 'unitFailed')?.subject ?? 'etcd';
    return requestOutput(`${writeLogCommand({ ...node, unit })} >etcd.log`);
  }
  return {
    id: 'log',
    sentence: l10n.t('Run this with the addresses of all control plane nodes, and diagnose the file'),
    command: `${writeLogCommand({ ...node, host: '' })} >etcd.log`,
  };
}

function requestOutput(command: string): NextRequest {
  return { id: 'log', sentence: l10n.t('Run this on that machine as root, and diagnose the file'), command };
}

function requestNodes(cluster: DiagnosedCluster, open: readonly OpenFinding[]): NextRequest | undefined {
  const members = cluster.voters ?? cluster.members;
  if (members.length > 0 && members.every(({ node, silence, emptyNode }) => node ?? silence ?? emptyNode)) {
    return undefined;
  }
  const endpoints = cluster.files.flatMap(({ output }) => output?.endpoints ?? []).map(({ address }) => address);
  const called = open.flatMap(({ id, subject }) => (id === 'client-failed' && subject ? subject : []));
  const addressed = [...endpoints, ...called].map(hostOfUrl).filter(isHost);
  // A program that calls etcd on its own machine names that machine only in the prefix of syslog.
  const logging = cluster.files.flatMap(({ programs = [] }) => programs).flatMap(run => findSyslogHost(run) ?? []);
  const ofPrograms = addressed.length > 0 || inferSetup(cluster, undefined).system === 'other' ? addressed : logging;
  const known = members.length > 0 ? members.map(findHost) : ofPrograms;
  const hosts = [...new Set(known.filter(isHost))];
  const options = presentItems([
    ...hosts.map(shellWord),
    known.length > 0 && known.every(isHost) ? undefined : setupPlaceholders.host,
  ]);
  return {
    id: 'nodes',
    sentence: l10n.t('Diagnose all nodes of etcd together, with --ssh for each'),
    command: `etcdscope diagnose ${options.map(host => `--ssh ${host}`).join(' ')}`,
    hosts,
  };
}

function findHost(member: KnownMember): string {
  const ofSyslog = member.runs.map(findSyslogHost).find(Boolean);
  const hosts = [member.node?.sshHost, member.silence?.file, hostOfUrl(peerUrlOf(member)), ofSyslog];
  return hosts.find(host => host !== undefined && isHost(host)) ?? '';
}

function findSyslogHost({ origin, program }: MemberRun): string | undefined {
  return origin !== '' && program !== '' && program !== 'container' ? origin : undefined;
}

function isHost(text: string): boolean {
  return /^\w[\w.:@-]{0,252}$/.test(text) && !isLoopback(text) && text !== '0.0.0.0';
}

function requestHealth(cluster: DiagnosedCluster, open: readonly OpenFinding[]): NextRequest | undefined {
  if (cluster.quorum !== 'kept' || !open.some(({ id }) => id === 'slow')) {
    return undefined;
  }
  return {
    id: 'health',
    sentence: l10n.t('Run the health check, which measures the disks and the network'),
    command: writeClusterCommand(cluster, 'health'),
  };
}
