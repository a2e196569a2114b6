/** Finds why etcd does not work, and how its members are set up. */

import { isIP } from 'node:net';
import { groupBy, presentItems } from '../base/collections';
import type { MemberState } from '../health/memberState';
import { nearestName } from '../kubernetes/editError';
import { hideCredentials } from '../kubernetes/hideCredentials';
import { assumeSetup, distributionOf, identifySystem, recognizeSystem } from '../nodes/distributions';
import { blanks, type ClientFiles, hostOf, type NodeProfile, type NodeSetup } from '../nodes/nodeProfile';
import { type Cluster, clusterOf } from './clusterPicture';
import type { Evidence } from './evidence';
import { certain, type Finding, type RemarkId, type Rule, type SymptomId } from './finding';
import { decideStates } from './internal/decideStates';
import { readDiagnostics, type UnreadFile } from './internal/readDiagnostics';
import {
  answeredSpaceAlarm,
  answersForOtherCluster,
  neverStarted,
  silentMachines,
  startedEmpty,
  startedEmptyByLog,
} from './internal/rules/answerRules';
import { certificates, schemeMismatch, unreachablePeers } from './internal/rules/connectionRules';
import { alarms, clockSkew, expensiveReads, refusedRequests, slowMember } from './internal/rules/loadRules';
import {
  addedMemberNotStarted,
  clusterIdMismatch,
  forcedNewCluster,
  learnerNotPromoted,
  listedAddressDiffers,
  quorumLost,
  removedPeer,
  restoredAlone,
  restoredWrongIdentity,
} from './internal/rules/membershipRules';
import {
  duplicateManifest,
  invalidManifest,
  lostAddress,
  missingManifest,
  nodeCertificates,
  stoppedService,
} from './internal/rules/nodeRules';
import { otherErrors, remarks, symptoms } from './internal/rules/otherFindings';
import { checkAgainstAnswers, isCoveredBy } from './internal/rules/overruling';
import { findPastTrouble } from './internal/rules/pastRules';
import { programCause } from './internal/rules/programRules';
import { olderThanData } from './internal/rules/releaseRules';
import { damagedDirectory, faultInFiles, ownFault, stoppedFromOutside } from './internal/rules/startRules';
import { differentAuthority, differentData, resetNode, unlistedNode } from './internal/rules/stateRules';
import { apiServerMismatch, podMismatch, processState } from './internal/rules/staticPodRules';
import { listUnquotedErrors } from './internal/unquotedErrors';
import { flagOf, type Member, peerUrlOf } from './knownMember';
import type { DiagnosticFile } from './liveAnswer';
import { signalsOf } from './memberRun';

// Finds out why an etcd does not work, from its answers, files and logs. A new cause is one rule here, or one row of a
// table in `logs`.

export interface Diagnosis {
  readonly cluster: Cluster;
  /** Of the members that the cluster has now, and of those whose nodes were probed. */
  readonly states: ReadonlyMap<Member, MemberState>;
  /** Only first causes, the gravest first. */
  readonly causes: readonly Finding[];
  readonly symptoms: readonly Finding<SymptomId>[];
  readonly remarks: readonly Finding<RemarkId>[];
  /** The number of lines about lost connections, elections and waiting reads since the first evidence of a cause. */
  readonly consequences: number;
  /**
   * The last lines and the distinct errors that no finding quotes, the most recent first. `count` is 0 for a line that
   * is no error.
   */
  readonly errors: readonly (Evidence & { readonly count: number })[];
  readonly unread: readonly UnreadFile[];
}

/**
 * What members answer and what their nodes have now. In both lists, a cause comes before those that can be its
 * consequences.
 */
const presentRules: readonly Rule[] = [
  resetNode,
  duplicateManifest,
  invalidManifest,
  missingManifest,
  startedEmpty,
  answersForOtherCluster,
  lostAddress,
  silentMachines,
  neverStarted,
  differentAuthority,
  nodeCertificates,
  podMismatch,
  processState,
  apiServerMismatch,
  differentData,
  answeredSpaceAlarm,
];

/** What logs and copies of files show. The answers of the members overrule it. */
const recordedRules: readonly Rule[] = [
  restoredWrongIdentity,
  restoredAlone,
  forcedNewCluster,
  olderThanData,
  ownFault,
  damagedDirectory,
  faultInFiles,
  removedPeer,
  unlistedNode,
  clusterIdMismatch,
  startedEmptyByLog,
  listedAddressDiffers,
  schemeMismatch,
  certificates,
  addedMemberNotStarted,
  unreachablePeers,
  programCause,
  stoppedService,
  stoppedFromOutside,
  quorumLost,
  alarms,
  slowMember,
  expensiveReads,
  clockSkew,
  learnerNotPromoted,
  refusedRequests,
];

const maxEvidence = 4;
const maxErrors = 50;
/** Characters. */
const maxText = 300;

/**
 * Reads the diagnostic data once, in memory that does not grow with the size of a log. The evidence has no credentials.
 * @param now The time at which certificates are judged, in milliseconds since 1970.
 * @throws EtcdscopeError `cancelled`, and what `diagnostics` throws.
 */
export async function diagnose(
  diagnostics: AsyncIterable<DiagnosticFile>,
  { now = Date.now(), signal }: { readonly now?: number | undefined; readonly signal?: AbortSignal | undefined } = {},
): Promise<Diagnosis> {
  const { files, unread } = await readDiagnostics(diagnostics, signal);
  const cluster = clusterOf(files, now);
  const { causes, overruled } = findCauses(cluster);
  const unexplained = symptoms(cluster, causes);
  const current = [...causes, ...unexplained];
  const since = Math.min(...causes.flatMap(({ evidence }) => evidence.map(({ time }) => time || cluster.end)));
  const echoes = cluster.members
    .flatMap(({ runs }) => runs)
    .flatMap(run =>
      signalsOf(
        run,
        'peerFailed',
        'rejected',
        'rejectedRemoved',
        'otherCluster',
        'noLeader',
        'voteRequest',
        'readRetry',
        'readTimeout',
      ),
    )
    .filter(
      ({ last, reason, kind }) =>
        last.time >= since - 60_000 && (kind !== 'rejected' || (reason ?? 'closed') !== 'closed'),
    );
  const isDisturbed = causes.some(({ members }) => members.length > 0) || cluster.failures.length > 0;
  const shown = {
    causes: merged(causes.toSorted((a, b) => rankCause(a) - rankCause(b))),
    symptoms: merged(unexplained),
  };
  const quoted = [...shown.causes, ...shown.symptoms].flatMap(({ evidence }) => evidence);
  const errors = listUnquotedErrors(cluster, quoted).slice(0, maxErrors);
  return {
    cluster,
    states: decideStates(cluster, causes),
    ...shown,
    errors: errors.map(({ line, count }) => ({ ...quoteLine(line), count })),
    remarks: merged([
      ...findPastTrouble(cluster, current),
      ...(current.length === 0 ? [...overruled, ...otherErrors(cluster)] : []),
      ...remarks(cluster, causes),
    ]),
    consequences: isDisturbed ? echoes.reduce((sum, { count }) => sum + count, 0) : 0,
    unread,
  };
}

/** The rules find causes in the order of their weight, except that a learner, which costs no vote, shows early. */
function rankCause({ id }: Finding): number {
  return Number(id === 'learner-not-started');
}

function findCauses(cluster: Cluster): { causes: readonly Finding[]; overruled: readonly Finding<RemarkId>[] } {
  const causes: Finding[] = [];
  for (const rule of presentRules) {
    causes.push(...rule(cluster, causes));
  }
  const proven = [...causes];
  const overruled: Finding<RemarkId>[] = [];
  for (const rule of recordedRules) {
    for (const found of rule(cluster, causes).filter(each => !isCoveredBy(proven, each))) {
      const checked = checkAgainstAnswers(cluster, found);
      if (checked) {
        causes.push(checked);
      } else {
        const periods = found.evidence.map(({ time }) => ({ from: time, to: time }));
        overruled.push(certain('overruled', found.members, found.evidence, { periods }));
      }
    }
  }
  return { causes, overruled };
}

/** Returns one finding for each id, with all its members. */
function merged<Id extends string>(findings: readonly Finding<Id>[]): readonly Finding<Id>[] {
  return [...groupBy(findings, ({ id }) => id).values()].map(same => {
    // Each member gets its first line before any gets a second one.
    const lines = [0, 1, 2, 3].flatMap(index => same.flatMap(({ evidence }) => evidence[index] ?? []));
    const distinct = new Map(lines.map(line => [`${line.file}:${line.line || line.text}`, line]));
    const first = same[0] as Finding<Id>;
    return {
      ...first,
      // The subject is a part of a line. Commands need it exactly, also if it is a path that looks random.
      ...(first.subject && { subject: hideCredentials(first.subject, { keepsOpaque: true }) }),
      members: [...new Set(same.flatMap(({ members }) => members))],
      periods: same.flatMap(({ periods = [] }) => periods),
      certainty: same.every(({ certainty }) => certainty === 'certain') ? 'certain' : 'likely',
      evidence: [...distinct.values()].slice(0, maxEvidence).map(quoteLine),
    };
  });
}

function quoteLine(line: Evidence): Evidence {
  const text = hideCredentials(line.text);
  // The reason is at the end of a long error.
  return {
    ...line,
    text: text.length > maxText ? `${text.slice(0, maxText / 2)} … ${text.slice(-maxText / 2)}` : text,
  };
}

/** Returns the machines that were probed, in the order of the user, also those without a member. */
export function listProfiles({ cluster }: Diagnosis): readonly NodeProfile[] {
  return cluster.files.flatMap(({ node, emptyNode }) => node ?? emptyNode ?? []);
}

// How a member is probably run, for steps that are printed. Logs contribute to it, so it must never be carried out.

/** Returns what is known of a member, or else of the first other one. */
function findAmong<T>(
  cluster: Cluster,
  member: Member | undefined,
  read: (member: Member) => T | undefined,
): T | undefined {
  return presentItems([member, ...cluster.members])
    .map(read)
    .find(value => value !== undefined);
}

export function inferFlag(cluster: Cluster, member: Member | undefined, name: string): string | undefined {
  return findAmong(cluster, member, each => flagOf(each, name));
}

/** @param member Undefined for any member. */
export function inferSetup(cluster: Cluster, member: Member | undefined): NodeSetup {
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
    unit: startedBy === 'unit' ? (findAmong(cluster, member, inferUnit) ?? blanks.unit) : undefined,
  });
}

/** Returns the client URL of a member. If it is unknown, it probably has the scheme and the port of the others. */
export function inferEndpoint(cluster: Cluster, member: Member): string | undefined {
  const host = hostOf(peerUrlOf(member));
  const pattern =
    inferFlag(cluster, member, 'advertise-client-urls')?.split(',')[0] ??
    assumeSetup(chooseSystem(cluster, member)).endpoint;
  const similar = host && pattern.replace(/\/\/.*(?=:\d+$)/, () => `//${host.includes(':') ? `[${host}]` : host}`);
  return flagOf(member, 'advertise-client-urls')?.split(',')[0] || member.listed?.clientUrl || similar || undefined;
}

/**
 * A log alone is named after its file, its container or etcd's default. Several logs must be told apart by whatever
 * names they have.
 */
function inferHost({ members }: Cluster, member: Member): string {
  const { name, node, isNamed, runs } = member;
  const isLogged = runs.some(({ origin, program }) => origin === name && (program !== 'container' || isIP(name)));
  const isOneOfSeveral = members.some(other => other !== member && other.runs.length + other.files.length > 0);
  const isHost =
    node || isLogged || (isNamed && !/^(?:default|etcd)$/.test(name)) || name === hostOf(peerUrlOf(member));
  return isHost || isOneOfSeveral ? name : '';
}

function chooseSystem(cluster: Cluster, member: Member | undefined): NodeSetup['system'] {
  // A bundle has the files of any program. Those with a log of etcd say more.
  const withLogs = cluster.files.filter(({ runs }) => runs.length > 0);
  const shown = (withLogs.length > 0 ? withLogs : cluster.files).find(({ signs }) => signs?.system)?.signs?.system;
  return findAmong(cluster, member, inferSystem) ?? shown ?? 'other';
}

function inferSystem(member: Member): NodeSetup['system'] | undefined {
  const programs = member.runs.map(({ program }) => program);
  return (
    (member.node && identifySystem(member.node)) ??
    recognizeSystem({
      dataDirectory: flagOf(member, 'data-dir') ?? '',
      certificateFile: flagOf(member, 'cert-file') ?? '',
      programs,
      hasUnit: programs.includes('etcd') || member.files.some(({ settings }) => settings?.kind === 'unit'),
    })
  );
}

/**
 * A node can have a second etcd, for Events. The driver checks that the unit has the peer URL and the data directory of
 * the member.
 */
function inferUnit({ node, runs, files }: Member): string | undefined {
  if (node?.launcher?.kind === 'unit') {
    return node.launcher.service;
  }
  const texts = [
    ...runs.toReversed().flatMap(run => signalsOf(run, 'exited', 'killed').map(({ last }) => last.text)),
    ...files.flatMap(({ name, settings }) => (settings?.kind === 'unit' ? name : [])),
  ];
  return texts.map(text => /(?:^|[ /])(\w[\w@.-]{0,100})\.service(?::|$)/.exec(text)?.[1]).find(Boolean);
}

function inferClient(cluster: Cluster, member: Member | undefined, endpoint = ''): ClientFiles {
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

/** From `etcd --help` of 3.6.17, without experimental flags and those for discovery and tracing. */
const knownFlags =
  `advertise-client-urls auth-token auth-token-ttl auto-compaction-mode auto-compaction-retention auto-tls
  backend-batch-interval backend-batch-limit backend-bbolt-freelist-type bcrypt-cost
  bootstrap-defrag-threshold-megabytes cert-file cipher-suites client-cert-allowed-hostname client-cert-auth
  client-cert-file client-crl-file client-key-file compact-hash-check-time compaction-batch-limit
  compaction-sleep-interval config-file corrupt-check-time cors data-dir downgrade-check-time election-timeout
  enable-distributed-tracing enable-grpc-gateway enable-log-rotation enable-pprof feature-gates
  force-new-cluster grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout heartbeat-interval
  host-whitelist initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token
  initial-election-tick-advance key-file listen-client-http-urls listen-client-urls listen-metrics-urls
  listen-peer-urls log-format log-level log-outputs log-rotation-config-json logger max-concurrent-streams
  max-learners max-request-bytes max-snapshots max-txn-ops max-wals memory-mlock metrics name peer-auto-tls
  peer-cert-allowed-cn peer-cert-allowed-hostname peer-cert-file peer-client-cert-auth peer-client-cert-file
  peer-client-key-file peer-crl-file peer-key-file peer-skip-client-san-verification peer-trusted-ca-file
  pre-vote quota-backend-bytes raft-read-timeout raft-write-timeout self-signed-cert-validity
  snapshot-catchup-entries snapshot-count socket-reuse-address socket-reuse-port strict-reconfig-check
  tls-max-version tls-min-version trusted-ca-file unsafe-no-fsync v2-deprecation wal-dir warning-apply-duration
  warning-unary-request-duration watch-progress-notify-interval`.split(/\s+/);

/** Returns the flag that an unknown one is probably a misspelling of. */
export function suggestFlag(name: string | undefined): string | undefined {
  return name === undefined || knownFlags.includes(name) ? undefined : nearestName(name, knownFlags);
}
