/** What follows from the words of the programs around etcd. */

import { currentRun, type DiagnosedCluster, isRecent, listPrintedEndpoints } from '../../diagnosedCluster';
import { type Evidence, isAfter, latestOf } from '../../evidence';
import { type CauseId, certain, type Finding, isExplained, likely, type Rule, type SymptomId } from '../../finding';
import type { KnownMember } from '../../knownMember';
import { findLastSignal, type MemberRun, signalsOf } from '../../memberRun';
import {
  findSubject,
  type ProgramMessage,
  type ProgramMessageId,
  programMessageIds,
  programMessages,
} from '../../programMessages';
import type { Reason } from '../logs/reasons';

/** The messages that name a cause which etcd's own log can show too. */
const sharedCauses: Partial<Record<ProgramMessageId, CauseId>> = {
  invalidManifest: 'manifest-invalid',
  temporaryPort: 'port-in-use',
  removedServer: 'member-removed',
  staleMemberId: 'member-removed',
  unlistedData: 'member-removed',
  destroyedData: 'already-bootstrapped',
  otherNodeAddress: 'address-changed',
  slowSyncs: 'slow-disk',
};

/** The same line can have a different cause. */
const guesses: readonly ProgramMessageId[] = [
  'noTalosAddress',
  'staleMemberId',
  'emptyMemberId',
  'unlistedData',
  'notEtcd',
  'unencodedPassword',
];

/** Returns the current reports of a kind, in the order of the table. */
function findMessages({ reports }: DiagnosedCluster, kind: ProgramMessage['kind']) {
  return programMessageIds
    .filter(message => programMessages[message].kind === kind)
    .flatMap(message => {
      const line = reports.findLast(report => report.kind === 'reported' && report.detail === message)?.last;
      return line ? [{ message, line, subject: findSubject(message, line.text) }] : [];
    });
}

export const programCause: Rule = (cluster, earlier) => {
  // The probe of a node has judged its manifests.
  const isProbed = cluster.members.some(({ node }) => node);
  const found = findMessages(cluster, 'cause').find(({ message }) => !(isProbed && message === 'invalidManifest'));
  if (!found || isExplained(earlier)) {
    return [];
  }
  const { message, line, subject } = found;
  const stopped = cluster.members.filter(
    member =>
      cluster.runStates.get(member) === 'down' &&
      (member.node ? line.file.startsWith(member.node.folder) : currentRun(member)?.file === line.file),
  );
  const finding = guesses.includes(message) ? likely : certain;
  return [finding(sharedCauses[message] ?? 'program-error', stopped, [line], { message, subject })];
};

/** The failures that say more than that etcd did not answer, the most definite first. */
const definiteFailures: readonly Reason[] = ['ownRefused', 'noAddress', 'noRoute', 'refused', 'noAnswer'];

const unansweredCalls: readonly Reason[] = ['timeout', 'silent', 'closed', 'cut'];

/** Returns true if only a supervisor speaks of a process. */
function hasOnlyEnded(run: MemberRun | undefined): boolean {
  return run !== undefined && signalsOf(run, 'exited').length === run.signals.size;
}

/** Returns what the programs say if no cause is known, the most definite first. */
export function findProgramSymptoms(cluster: DiagnosedCluster): readonly Finding<SymptomId>[] {
  const { clientErrors, reports, members, quorum } = cluster;
  const isSilent = (member: KnownMember) =>
    cluster.runStates.get(member) === 'unknown' || (!member.node && hasOnlyEnded(currentRun(member)));
  const isNothingKnown = clientErrors.length === 0 && members.every(isSilent);
  const [first, ...others] = [
    ...findMessages(cluster, 'symptom'),
    ...(isNothingKnown ? findMessages(cluster, 'hint') : []),
  ];
  const messages = first
    ? [
        certain('program-waits', [], [first.line, ...others.map(({ line }) => line)], {
          message: first.message,
          subject: first.subject,
        }),
      ]
    : [];
  const [definite] = definiteFailures.flatMap(reason => clientErrors.findLast(each => each.reason === reason) ?? []);
  const failure =
    definite ?? (first ? undefined : clientErrors.findLast(({ reason }) => unansweredCalls.includes(reason as Reason)));
  const ofEndpoints = compareEndpoints(cluster);
  if (ofEndpoints) {
    return [ofEndpoints, ...messages];
  }
  const failures = failure
    ? [
        certain('client-failed', [], [failure.last, ...clientErrors.map(({ last }) => last)], {
          subject: failure.detail,
          reason: failure.reason as Reason,
        }),
      ]
    : [];
  const quoted = [...messages, ...failures].flatMap(({ evidence }) => evidence);
  const ends = reports
    .filter(({ kind, detail }) => kind === 'fatalLine' && (detail !== 'unrelated' || members.length === 0))
    .filter(({ last }) => !quoted.some(({ file, line }) => file === last.file && line === last.line))
    .map(({ last, program }) => certain('program-ended', [], [last], { subject: program }));
  return quorum === 'kept' ? [...ends, ...failures, ...messages] : [...failures, ...messages, ...ends];
}

/** Returns the endpoints that fail beside others that do not. The client then works, so the fault is theirs. */
function compareEndpoints(cluster: DiagnosedCluster): Finding<SymptomId> | undefined {
  const endpoints = listPrintedEndpoints(cluster);
  const failed = endpoints.filter(({ state }) => state === 'failed');
  const working = endpoints.filter(({ state }) => state !== 'failed');
  if (failed.length === 0 || working.length === 0) {
    return undefined;
  }
  const lines = [...failed, ...working].map(({ evidence }) => evidence);
  return certain('endpoint-failed', [], lines, { subject: failed.map(({ address }) => address).join(', ') });
}

/** Returns the last error of each member and of each program. */
export function findWorstLines({ members, reports, pastReports, files }: DiagnosedCluster): readonly Evidence[] {
  if (members.length + reports.length + pastReports.length === 0) {
    return files.flatMap(({ errors = [] }) => errors.at(-1)?.line ?? []);
  }
  const ofPrograms = reports
    .filter(({ kind, detail }) => kind === 'errorLine' && (detail !== 'unrelated' || members.length === 0))
    .sort((a, b) => a.detail.length - b.detail.length)
    .map(({ last }) => last);
  return [...members.flatMap(member => findLastError(currentRun(member)) ?? []), ...ofPrograms];
}

/** Returns the last complaint of a process, unless it has worked since. */
export function findLastError(run: MemberRun | undefined): Evidence | undefined {
  const complaints = signalsOf(
    run,
    'errorLine',
    'peerFailed',
    'joinFailed',
    'unknownPeer',
    'applyFailed',
    'readRetry',
    'readTimeout',
  );
  const last = latestOf(complaints.map(signal => signal.last));
  return run &&
    last &&
    isRecent(run, last) &&
    isAfter(last, findLastSignal(run, 'ready', 'elected', 'compacted', 'connected'))
    ? last
    : undefined;
}
