/** Causes with which a cluster runs, but refuses writes or is slow. */

import { presentItems } from '../../../base/collections';
import { countObservations, histogramQuantile } from '../../../health/histogram';
import { defaultQuota } from '../../../health/memberSpace';
import { defaultThresholds } from '../../../health/thresholds';
import { currentRun, type DiagnosedCluster, isRecent, memberWithId } from '../../diagnosedCluster';
import { type Evidence, evidenceWithoutLine, hour, isAfter, latestOf, minute, second } from '../../evidence';
import { certain, type Finding, likely, type Rule } from '../../finding';
import { findSlowestRequests } from '../../findingDetails';
import { type KnownMember, memberFlag } from '../../knownMember';
import {
  type Cost,
  findLastSignal,
  maxExcerptLines,
  type Signal,
  type SignalKind,
  type SlowPeriod,
  signalsOf,
} from '../../memberRun';

/** Above this share of its quota, a database is full again soon after its alarm is disarmed. */
export const maxShareWithRoom = 0.8;

export const alarms: Rule = cluster => {
  const { members, clientErrors } = cluster;
  const runs = members.flatMap(member => member.runs);
  const linesOf = (kinds: readonly SignalKind[], text: string) =>
    runs
      .flatMap(run => signalsOf(run, ...kinds))
      .filter(({ detail, reason }) => detail === text || reason === text)
      .map(({ last }) => last);
  const stored = (alarm: string) =>
    cluster.files
      .filter(
        ({ directory }) =>
          typeof directory?.database === 'object' && directory.database.alarms.some(each => each.alarm === alarm),
      )
      .map(({ name }) => evidenceWithoutLine(name, alarm));
  const standing = (alarm: string, reason: string) => {
    const disarmed = latestOf(linesOf(['disarmed'], alarm));
    // Since 3.6, etcd does not log that NOSPACE was disarmed. If that alarm outlasts a defragmentation, it refuses
    // further writes.
    const cured = alarm === 'NOSPACE' ? latestOf(runs.map(run => findLastSignal(run, 'defragmented'))) : undefined;
    const refused = linesOf(['applyFailed'], reason).filter(line => isAfter(line, cured));
    const lines = [latestOf(linesOf(['alarm'], alarm)), latestOf(refused)];
    const reported = clientErrors.filter(each => each.reason === reason).map(({ last }) => last);
    const logged = [...lines, ...reported].filter(line => line !== undefined).filter(line => isAfter(line, disarmed));
    return [...logged, ...stored(alarm)];
  };
  const corrupt = standing('CORRUPT', 'corrupt');
  const isOnlyReported = corrupt.every(line => clientErrors.some(({ last }) => last === line));
  const full = standing('NOSPACE', 'noSpace');
  const metrics = members
    .flatMap(({ files }) => files.flatMap(file => file.metrics ?? []))
    .filter(({ databaseSize = 0, quota = defaultQuota }) => databaseSize >= quota && quota > 0);
  return presentItems([
    corrupt.length > 0 && (isOnlyReported ? likely : certain)('data-inconsistent', [], corrupt),
    full.length + metrics.length > 0 && spaceCause(cluster, [...full, ...metrics.map(({ evidence }) => evidence)]),
  ]);
};

function spaceCause({ members, files }: DiagnosedCluster, lines: readonly Evidence[]): Finding {
  const raised = latestOf(members.flatMap(({ runs }) => runs.map(run => findLastSignal(run, 'alarm', 'overQuota'))));
  const printed = files.flatMap(({ output }) => output?.databases ?? []);
  const uses = members.flatMap(member => {
    const run = currentRun(member);
    const listed = member.files.flatMap(({ output, metrics, directory }) =>
      presentItems([
        ...(output?.files.filter(({ name }) => name === 'db').map(({ bytes }) => bytes) ?? []),
        metrics?.databaseSize ? metrics.databaseSize : undefined,
        typeof directory?.database === 'object' && directory.database.status.totalSize,
      ]),
    );
    // Since 3.6, the alarm is raised without a line, so the size at the start can be from before.
    const isAlarmLogged = raised !== undefined || /^3\.[45]\./.test(run?.version ?? '');
    const measured = isAlarmLogged
      ? findLastSignal(run, 'defragmented', 'opened', 'compacted')
      : findLastSignal(run, 'defragmented');
    const logged = isAfter(measured, raised) ? run?.databaseBytes : undefined;
    // The file of a running member is up to 16 MiB larger than its database.
    const bytes = logged ?? printed.find(({ id }) => member.ids.has(id))?.bytes ?? listed[0];
    const quota =
      Number(memberFlag(member, 'quota-backend-bytes')) ||
      member.files.find(({ metrics }) => metrics?.quota)?.metrics?.quota ||
      defaultQuota;
    return bytes === undefined ? [] : [bytes / quota];
  });
  const isRaisedNow = members.some(member => findLastSignal(currentRun(member), 'alarm', 'overQuota'));
  const hasRoom = uses.length > 0 && uses.every(use => use < maxShareWithRoom);
  const isDefragmented = members.some(member => isAfter(findLastSignal(currentRun(member), 'defragmented'), raised));
  // A member without room refuses a write before it is applied, and logs nothing (etcdserver/api/v3rpc/quota.go).
  const isApplied = members.some(
    member =>
      findLastSignal(currentRun(member), 'ready') &&
      signalsOf(currentRun(member), 'applyFailed').some(({ reason }) => reason === 'noSpace'),
  );
  const isQuotaKnown = members.some(
    member =>
      member.runs.some(({ flags }) => flags.has('quota-backend-bytes')) ||
      member.files.some(({ settings, metrics }) => settings ?? metrics),
  );
  if (hasRoom && (isDefragmented || (!isRaisedNow && (isQuotaKnown || isApplied)))) {
    return certain('alarm-not-disarmed', [], lines);
  }
  return uses.length === 0 && !isRaisedNow && isApplied
    ? likely('alarm-not-disarmed', [], lines)
    : certain('quota-exceeded', [], lines);
}

/**
 * Returns the runs and the signals of the last hour of the logs. Slowness comes and goes, and is still the reason why
 * somebody asks.
 */
function lastHour({ end }: DiagnosedCluster, { runs }: KnownMember, kind: SignalKind): readonly Signal[] {
  return runs.flatMap(run => signalsOf(run, kind)).filter(({ last }) => last.time === 0 || end - last.time < hour);
}

/** Returns the worst period that reaches into the last hour of the logs. */
function worstPeriod(
  { end }: DiagnosedCluster,
  { runs }: KnownMember,
  by: 'longest' | 'longestSync',
): SlowPeriod | undefined {
  const periods = runs.flatMap(({ slowPeriods }) => slowPeriods).filter(({ to }) => to === 0 || end - to < hour);
  return periods.sort((a, b) => b[by] - a[by])[0];
}

/**
 * Returns the lines that show that the whole process of a member stood still. A slow disk delays neither its timers nor
 * its sockets.
 */
function pausesOf(cluster: DiagnosedCluster, member: KnownMember): readonly Evidence[] {
  const syncs = lastHour(cluster, member, 'slowSync');
  const timeouts = lastHour(cluster, member, 'peerFailed').filter(
    ({ reason, count }) => reason === 'silent' && count < 10,
  );
  const isNear = (a: Evidence, b: Evidence) => a.time > 0 && Math.abs(a.time - b.time) < second;
  const ofOthers = cluster.members
    .flatMap(other => lastHour(cluster, other, 'peerFailed'))
    .filter(({ reason, peer }) => reason === 'silent' && member.ids.has(peer));
  const atOnce = timeouts.filter(({ peer, last }) =>
    timeouts.some(other => other.peer !== peer && isNear(other.last, last)),
  );
  // After an outage of the network, both sides time out at the same moment. A paused process notices only when it
  // continues.
  const isLate = ({ last }: Signal) =>
    ofOthers.length > 0 &&
    ofOthers.every(other => last.time - other.last.time > second && last.time - other.last.time < 60 * second);
  const isAfterSync = ({ last, first }: Signal) =>
    syncs.some(
      sync =>
        sync.longest >= 4 * second && [sync.first, sync.last].some(line => isNear(line, last) || isNear(line, first)),
    );
  const heartbeats =
    syncs.length > 0 ? [] : lastHour(cluster, member, 'lateHeartbeat').filter(({ longest }) => longest >= 2.5 * second);
  const woken = [...timeouts.filter(isAfterSync), ...atOnce.filter(isLate)];
  return [
    ...lastHour(cluster, member, 'stalled'),
    ...heartbeats,
    ...woken.slice(0, 1),
    ...(woken.length > 0 ? syncs : []),
  ].map(({ last }) => last);
}

export const slowMember: Rule = cluster =>
  cluster.members.flatMap((member): readonly Finding[] => {
    const syncs = lastHour(cluster, member, 'slowSync');
    const count = syncs.reduce((sum, each) => sum + each.count, 0);
    const pauses = pausesOf(cluster, member);
    const metrics = member.files.find(
      ({ metrics: own }) => own?.walFsync && countObservations(own.walFsync) >= 20,
    )?.metrics;
    const p99 = metrics?.walFsync ? (histogramQuantile(metrics.walFsync, 0.99) ?? 0) * second : 0;
    const isMeasured = p99 > defaultThresholds.walFsync.critical;
    if (pauses.length > 0 && count < 8) {
      const periods = member.runs.flatMap(({ slowPeriods }) => slowPeriods);
      const stalls = periods.filter(({ longest, to }) => longest >= 2.5 * second && cluster.end - to < hour);
      return [likely('process-paused', [member], pauses, { subject: stalls.length >= 3 ? 'again' : undefined })];
    }
    const subject = String(Math.max(p99, ...syncs.map(each => each.longest)));
    const lines = [
      worstPeriod(cluster, member, 'longestSync')?.worstSync,
      ...syncs.flatMap(({ first, last }) => [first, last]),
      isMeasured ? metrics?.evidence : undefined,
    ];
    if (count >= 3 || isMeasured) {
      return [certain('slow-disk', [member], lines, { subject })];
    }
    return count > 0 && isExcerpt([member]) ? [likely('slow-disk', [member], lines, { subject })] : [];
  });

/** Returns true if somebody has pasted only the lines that look wrong. */
export function isExcerpt(members: readonly KnownMember[]): boolean {
  return members.every(({ runs }) => runs.every(({ hasStart, lines }) => !hasStart && lines < maxExcerptLines));
}

export const expensiveReads: Rule = (cluster, earlier) => {
  const isLarge = ({ maxBytes, maxKeys }: Cost) => maxBytes >= 5e6 || maxKeys >= 10_000;
  // An API server lists each resource once when it starts.
  const isRepeated = ({ count, total }: Cost) => count >= 3 && total >= 2 * second;
  const ranges = findSlowestRequests(cluster, run => run.ranges).filter(
    cost => isLarge(cost) && cluster.end - cost.last.time < hour,
  );
  const hasTimeouts =
    cluster.clientErrors.some(({ reason }) => reason === 'timeout') &&
    earlier.length === 0 &&
    cluster.quorum === 'kept';
  const range = ranges.find(isRepeated) ?? (hasTimeouts || isExcerpt(cluster.members) ? ranges[0] : undefined);
  const [caller] = findSlowestRequests(cluster, run => run.callers).filter(isLarge);
  const finding = range && isRepeated(range) ? certain : likely;
  return range ? [finding('expensive-reads', [], [range.last, caller?.last], { subject: range.name })] : [];
};

export const clockSkew: Rule = (cluster, earlier) => {
  const drifts = cluster.members.flatMap(member => {
    const run = currentRun(member);
    const isSteady = ({ count, total, last }: Signal) =>
      total / count > second && run !== undefined && isRecent(run, last) && (count >= 4 || isExcerpt([member]));
    return signalsOf(run, 'clockDrift').filter(isSteady);
  });
  const isStalled = earlier.some(({ id }) => id === 'process-paused' || id === 'slow-disk');
  const peers = [...new Set(drifts.flatMap(({ peer }) => memberWithId(cluster, peer) ?? []))];
  const lines = drifts.map(({ last }) => last);
  return drifts.length > 0 && !isStalled ? [likely('clock-skew', peers.length === 1 ? peers : [], lines)] : [];
};

/** Returns true if a member answers, and its log has hardly any slow request in the minutes before the probe. */
function hasRecovered({ node, answer, runs }: KnownMember): boolean {
  const spans = runs.at(-1)?.slowSpans.filter(([, to]) => node && node.probedAt - to < 2 * minute) ?? [];
  return (
    node !== undefined && answer !== undefined && spans.reduce((sum, [from, to]) => sum + to - from, 0) < 10 * second
  );
}

/** Returns the members that are slow, and much slower than those that are not listed. */
export function slowMembers(
  cluster: DiagnosedCluster,
): readonly { readonly member: KnownMember; readonly line: Evidence }[] {
  const totals = cluster.members.flatMap(member => {
    const signals = [...lastHour(cluster, member, 'slowRequest'), ...lastHour(cluster, member, 'lateHeartbeat')];
    const sum = (of: (signal: Signal) => number) => signals.reduce((all, signal) => all + of(signal), 0);
    const period = worstPeriod(cluster, member, 'longest');
    const line = period?.worst ?? signals[0]?.last;
    const count = sum(each => each.count);
    const total = sum(each => each.total);
    const lines = member.runs.reduce((all, run) => all + run.lines, 0);
    const isSlow =
      ((period?.count ?? 0) >= 3 && count >= 10 && total >= 10 * second && total / count >= 0.4 * second) ||
      (count * 2 > lines && isExcerpt([member]));
    return line && isSlow && !hasRecovered(member) ? [{ member, line, total }] : [];
  });
  return totals.filter(({ total }) => total * 3 > Math.max(...totals.map(each => each.total)));
}

/** The most frequent refusal that clients report, unless it can follow from trouble of a member. */
export const refusedRequests: Rule = (cluster, causes) => {
  const [max] = cluster.reports.filter(({ kind }) => kind === 'clientRefused').sort((a, b) => b.count - a.count);
  const hasTrouble =
    slowMembers(cluster).length > 0 ||
    [...cluster.runStates.values()].some(state => state === 'down' || state === 'leaderless');
  // These two are about a member that is down.
  const isAboutMembers = max?.detail === 'tooManyLearners' || max?.detail === 'memberExists';
  return max && causes.length === 0 && (isAboutMembers || !hasTrouble)
    ? [likely('request-refused', [], [max.last], { subject: max.detail })]
    : [];
};
