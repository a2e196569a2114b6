/** Decides the headline of a diagnosis, and whether it ends a script with a failure. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { hasCode } from '#core/base/errors';
import type { Diagnosis } from '#core/diagnosis/diagnose';
import { currentRun, type DiagnosedCluster, listPrintedEndpoints } from '#core/diagnosis/diagnosedCluster';
import { second } from '#core/diagnosis/evidence';
import type { Finding, RemarkId, SymptomId } from '#core/diagnosis/finding';
import { findMemberVersion } from '#core/diagnosis/findingDetails';
import { maxMembers } from '#core/diagnosis/knownMember';
import { areHashesCompared } from '#core/diagnosis/membership';
import { isNewerThanKnownEtcd, isUnknownEtcdRelease, parseEtcdRelease } from '#core/health/etcdReleases';
import { countObservations } from '#core/health/histogram';
import { isMajority } from '#core/health/memberState';
import { millisecondsText, nameText, numberText } from '#report/messageText';
import { goodIfSeen, type Verdict } from '#report/verdict';
import { newestEtcdText } from '../newestReleaseTexts';
import { wordsOf } from './causeText';
import { describeGaps, hasOnlySettings, isNothingJudged } from './checkedSettings';
import { describeCause } from './describeCause';
import { remarkTexts, symptomTexts } from './otherTexts';
import { namesOfMembers } from './remedies';
import type { RepairOffers } from './repairOffer';
import { describeNewestData } from './storedDataTexts';
import { unreadLines } from './unreadSection';

/** These say that a member does not run, even if the others keep their quorum. */
const endedMessages: readonly Finding['message'][] = [
  'crashLoop',
  'podFails',
  'dockerExited',
  'memberUnhealthy',
  'talosUnhealthy',
  'talosMemberDown',
  'unitFailed',
  'unitTimedOut',
];

/** A log that ends during a start shows no member that serves, so it must not end a script with 0 either. */
export function hasMemberDown({ symptoms }: Diagnosis): boolean {
  return symptoms.some(
    ({ id, message }) => id === 'start-unfinished' || id === 'host-silent' || endedMessages.includes(message),
  );
}

const outages: readonly SymptomId[] = ['no-leader', 'host-silent', 'client-failed', 'program-waits'];

/** An outage is a failure, even if its cause is unknown. */
export function symptomLevel({ quorum, main }: DiagnosedCluster, id: SymptomId): 'bad' | 'warning' {
  return [
    'program-ended',
    'other-cluster',
    'member-down',
    'not-running',
    'no-answer',
    'join-failed',
    'endpoint-failed',
  ].includes(id) ||
    (main && id === 'no-leader') ||
    (quorum !== 'kept' && outages.includes(id))
    ? 'bad'
    : 'warning';
}

export function worstSymptom({ cluster, symptoms }: Diagnosis): Finding<SymptomId> | undefined {
  const bad = symptoms.filter(({ id }) => symptomLevel(cluster, id) === 'bad');
  // The last words of the program that runs etcd say more than that it is down.
  const end = bad.find(
    ({ id, evidence }) => id.startsWith('program') && evidence[0]?.file === bad[0]?.evidence[0]?.file,
  );
  return (bad[0]?.id === 'member-down' ? end : undefined) ?? bad[0] ?? symptoms[0];
}

/**
 * Returns the stalls that have ended, if nothing else is wrong. They are then probably why somebody has collected the
 * logs.
 */
export function findOnlyStall({ cluster, causes, symptoms, remarks }: Diagnosis): Finding<RemarkId> | undefined {
  const stall = causes.length + symptoms.length === 0 ? remarks.find(({ id }) => id === 'past-stall') : undefined;
  // Any outage leaves slow requests behind. Beside members that answer, only a disk that stalls is worth the headline.
  return !cluster.main || stall?.periods?.some(({ longestSync }) => longestSync) ? stall : undefined;
}

export function decideVerdict(diagnosis: Diagnosis, { interruption }: RepairOffers): Verdict {
  const { cluster, causes, consequences } = diagnosis;
  const [cause] = causes;
  const symptom = worstSymptom(diagnosis);
  const listGap = l10n.t('The member list could not be read, so members can be missing here.');
  const state = presentItems([
    quorumText(diagnosis) || undefined,
    describeEndpoints(cluster),
    describeNewestData(diagnosis),
    lacksMemberList(cluster) && listGap,
  ]).join(' ');
  if (interruption) {
    return { level: 'bad', sentence: interruption, detail: state };
  }
  // A learner that has never started costs no vote, so a member that is down is worse.
  const isOutranked = cause?.id === 'learner-not-started' && symptom && symptomLevel(cluster, symptom.id) === 'bad';
  if (cause && !isOutranked) {
    const more = causes.length > 1 && l10n.t('Further causes: {0}.', numberText(causes.length - 1));
    const echoes =
      consequences >= 10 &&
      l10n.t(
        '{0} further lines, about connections and elections, are probably consequences.',
        numberText(consequences),
      );
    return {
      level: 'bad',
      sentence: describeCause(diagnosis, cause).title,
      detail: [state, more, echoes].filter(Boolean).join(' '),
    };
  }
  if (symptom) {
    return {
      level: symptomLevel(cluster, symptom.id),
      sentence: symptomTexts[symptom.id](wordsOf(diagnosis, symptom)).title,
      detail: state,
    };
  }
  const stall = findOnlyStall(diagnosis);
  return stall
    ? {
        level: 'warning',
        sentence: l10n.t('No fault now, but {0}', remarkTexts[stall.id](wordsOf(diagnosis, stall)).title),
        detail: state,
      }
    : faultlessVerdict(diagnosis, state);
}

/** Returns true if members have answered, but none with the list of all members. */
function lacksMemberList({ main, members }: DiagnosedCluster): boolean {
  return !main && members.some(({ answer }) => answer);
}

/** Says what was not seen, and is green only if that is nothing. */
function faultlessVerdict(diagnosis: Diagnosis, state: string): Verdict {
  const { cluster, unread, remarks } = diagnosis;
  const { main, runStates, files } = cluster;
  const members = cluster.members.filter(
    ({ listed, node }) => !main || node || (listed && main.members.includes(listed)),
  );
  const unseen = members.filter(member => runStates.get(member) !== 'serving');
  const isAnySeen = members.some(member => runStates.get(member) !== 'unknown');
  const isAllRead = unread.every(({ reason }) => ['unknown', 'privateKey', 'snapshot'].includes(reason));
  const hasAllAnswers = files.every(({ inquiry }) => !inquiry?.error);
  // Since 3.6, etcd raises the alarm NOSPACE without a line in its log. No release repeats an alarm at its start.
  const knowsAlarms =
    main !== undefined || members.every(member => /^3\.[45]\./.test(currentRun(member)?.version ?? ''));
  const isCompared = !main || main.members.length === 1 || areHashesCompared(cluster, members);
  const areAllMembersSeen = isAnySeen && unseen.length === 0 && hasAllAnswers && !lacksMemberList(cluster);
  const isAllSeen = areAllMembersSeen && isCompared && isAllRead && knowsAlarms;
  const detail = [
    state,
    syncText(cluster),
    !isAnySeen && l10n.t('There is no log of etcd in it, so it is unknown whether etcd is running.'),
    isAnySeen && unseen.length > 0 && l10n.t('Nothing shows the state of {0}.', namesOfMembers(unseen)),
    !isCompared && l10n.t('The data of the members was not compared.'),
    !hasAllAnswers && l10n.t('Not all members could be asked.'),
    !isAllRead && l10n.t('Some files were not read.'),
    remarks.some(({ periods }) => periods?.length) && l10n.t('Earlier trouble is listed below.'),
    isAllSeen &&
      !main &&
      l10n.t('This holds up to the end of the logs. A killed process logs nothing: check that etcd is still running.'),
    isAnySeen && !main && l10n.t('A log need not show an alarm: check with etcdctl alarm list.'),
  ]
    .filter(Boolean)
    .join(' ');
  if (!isAnySeen && !hasAllAnswers) {
    return {
      level: 'bad',
      sentence: l10n.t('No member could be asked, so it is unknown whether etcd works'),
      detail: unreadLines(diagnosis)[0] ?? '',
    };
  }
  if (isCut(diagnosis)) {
    return {
      level: 'warning',
      sentence: l10n.t('Only a part of the input was read, so a fault can have been missed'),
      detail,
    };
  }
  if (hasOnlySettings(cluster)) {
    return { level: 'information', sentence: describeSettings(diagnosis), detail };
  }
  const newer = listVersions(cluster).find(isNewerThanKnownEtcd);
  if (newer !== undefined) {
    return {
      level: findUnknownMinor(cluster) === undefined ? 'information' : 'warning',
      sentence: l10n.t('No known fault found, but etcdscope does not know etcd {0} yet', nameText(newer)),
      detail: `${newestEtcdText(newer)} ${detail}`.trim(),
    };
  }
  return goodIfSeen(
    isAllSeen,
    { sentence: l10n.t('No fault found'), detail },
    {
      level: 'information',
      sentence:
        members.length > 0
          ? l10n.t('No fault found in what was read')
          : l10n.t('etcdscope recognizes no current fault of etcd in this'),
      detail,
    },
  );
}

/** Returns why a diagnosis can lack a fault that its input shows. */
export function listGaps(diagnosis: Diagnosis): readonly string[] {
  const unknown = hasOnlySettings(diagnosis.cluster) ? undefined : findUnknownMinor(diagnosis.cluster);
  return presentItems([
    unknown !== undefined && newestEtcdText(unknown),
    isCut(diagnosis) && l10n.t('Some of the input was too large, or was cut off.'),
    ...(isNothingJudged(diagnosis.cluster) ? describeGaps(diagnosis.cluster) : []),
  ]);
}

function listVersions({ members }: DiagnosedCluster): readonly string[] {
  return members.flatMap(member => findMemberVersion(member) ?? []);
}

/** Returns the version of a member whose minor release is unknown. Such a release can log its faults in other words. */
function findUnknownMinor(cluster: DiagnosedCluster): string | undefined {
  return listVersions(cluster).find(version => {
    const release = parseEtcdRelease(version);
    return release !== undefined && isUnknownEtcdRelease(release);
  });
}

/** Returns true if a limit or a broken archive has ended the reading of a file, or has left out members. */
function isCut({ unread, cluster }: Diagnosis): boolean {
  const isAnyFileCut = unread.some(
    ({ reason, error }) => reason === 'tooMany' || hasCode(error, 'snapshot.notUnpacked'),
  );
  return isAnyFileCut || cluster.members.length >= maxMembers;
}

/** Returns the headline for settings without a problem that holds in every case. */
function describeSettings(diagnosis: Diagnosis): string {
  const { cluster, remarks } = diagnosis;
  const mistake =
    remarks.find(({ problem }) => problem && problem.effect !== 'ignored') ??
    remarks.find(({ problem }) => problem && !problem.isCommon);
  if (mistake) {
    return remarkTexts[mistake.id](wordsOf(diagnosis, mistake)).title;
  }
  if (isNothingJudged(cluster)) {
    return l10n.t('These settings could not be checked as etcd would read them');
  }
  return describeGaps(cluster).length > 0
    ? l10n.t('No mistake found in the part of the settings that could be checked')
    : l10n.t('No mistake found in the settings');
}

/** Returns the figure of the slowest disk in dumps of the metrics. */
function syncText({ files }: DiagnosedCluster): string | false {
  const averages = files
    .flatMap(({ metrics }) => metrics?.walFsync ?? [])
    .map(syncs => (syncs.sum * second) / countObservations(syncs))
    .filter(Number.isFinite);
  return averages.length > 0 && l10n.t('A sync takes {0} on average.', millisecondsText(Math.max(...averages)));
}

/** Returns what the output of `etcdctl endpoint health` shows, unless newer evidence can contradict it. */
function describeEndpoints(cluster: DiagnosedCluster): string | false {
  const endpoints = listPrintedEndpoints(cluster);
  const total = endpoints.length;
  const healthy = endpoints.filter(({ state }) => state === 'healthy').length;
  if (healthy === 0 || cluster.quorum !== 'kept' || cluster.main) {
    return false;
  }
  const isLastMajority = healthy < total && isMajority(healthy, total) && !isMajority(healthy - 1, total);
  return presentItems([
    l10n.t('The cluster works. Healthy endpoints: {0} of {1}.', numberText(healthy), numberText(total)),
    isLastMajority && l10n.t('If these endpoints are all voting members, one more failure stops the cluster.'),
  ]).join(' ');
}

function quorumText({ cluster, states }: Diagnosis): string {
  const { quorum, members, runStates, voters } = cluster;
  if (quorum === 'lost') {
    return voters?.length === 1 ? l10n.t('The only member is down.') : l10n.t('There is no quorum.');
  }
  const serving = members.filter(
    member => runStates.get(member) === 'serving' && (!cluster.main || states.get(member)?.kind === 'serving'),
  );
  return quorum === 'kept' && serving.length > 0 ? l10n.t('Running, with a leader: {0}.', namesOfMembers(serving)) : '';
}
