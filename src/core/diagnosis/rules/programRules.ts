/** What follows from the words of the programs around etcd. */

import { type Cluster, currentRun, isRecent } from '../clusterPicture';
import { type Evidence, isAfter, latestOf } from '../evidence';
import { type CauseId, certain, type Finding, isExplained, likely, type Rule, type SymptomId } from '../finding';
import {
  findSubject,
  type ProgramMessage,
  type ProgramMessageId,
  programMessageIds,
  programMessages,
} from '../logs/programMessages';
import type { Reason } from '../logs/reasons';
import { lastOf, type Run, signalsOf } from '../logs/run';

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
];

/** Returns the current reports of a kind, in the order of the table. */
function findMessages({ reports }: Cluster, kind: ProgramMessage['kind']) {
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

/** Returns what the programs say if no cause is known, the most definite first. */
export function findProgramSymptoms(cluster: Cluster): readonly Finding<SymptomId>[] {
  const { clientErrors, reports, members, quorum } = cluster;
  const isNothingKnown =
    clientErrors.length === 0 && [...cluster.runStates.values()].every(state => state === 'unknown');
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

/** Returns the last error of each member and of each program. */
export function findWorstLines({ members, reports }: Cluster): readonly Evidence[] {
  const ofPrograms = reports
    .filter(({ kind, detail }) => kind === 'errorLine' && (detail !== 'unrelated' || members.length === 0))
    .sort((a, b) => a.detail.length - b.detail.length)
    .map(({ last }) => last);
  return [...members.flatMap(member => findLastError(currentRun(member)) ?? []), ...ofPrograms];
}

/** Returns the last complaint of a process, unless it has worked since. */
export function findLastError(run: Run | undefined): Evidence | undefined {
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
  return run && last && isRecent(run, last) && isAfter(last, lastOf(run, 'ready', 'elected', 'compacted', 'connected'))
    ? last
    : undefined;
}
