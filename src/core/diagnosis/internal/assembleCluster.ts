/** Puts the members together to a cluster, and decides from the evidence which of them run. */

import { hasCode } from '../../base/errors';
import type { DiagnosedCluster, Failure, RunState } from '../diagnosedCluster';
import {
  currentRun,
  hasHeardPeer,
  isCalledBy,
  isRecent,
  isUnresponsive,
  lastBreak,
  listPrintedEndpoints,
  memberWithId,
  proberInterval,
} from '../diagnosedCluster';
import type { Evidence } from '../evidence';
import { isAfter, minute, second } from '../evidence';
import type { KnownMember } from '../knownMember';
import { absenceOf } from '../knownMember';
import { chooseMainAnswer } from '../liveAnswer';
import { directoryPreventsStart } from '../memberDirectory';
import type { MemberRun } from '../memberRun';
import { findExitLine, findLastSignal, isLeaderless, lastAbout, signalsOf } from '../memberRun';
import { findMembers } from './findMembers';
import { judgeReports } from './logs/currentLines';
import type { ReadFile } from './readDiagnostics';
import { judgeSettings } from './settings/judgeSettings';

export function assembleCluster(files: readonly ReadFile[], now: number): DiagnosedCluster {
  const main = chooseMainAnswer(files.flatMap(({ inquiry }) => inquiry?.answer ?? []));
  const members = findMembers(files, main);
  const failures = members.flatMap(member => failuresOf(member, members));
  const runStates = new Map(
    members.map(member => [
      member,
      stateNow(member, failures) ?? stateInFiles(member) ?? stateInLogs(member, failures),
    ]),
  );
  const voters = main
    ? members.filter(({ listed }) => listed && !listed.isLearner && main.members.includes(listed))
    : (votersOf(members) ?? stalledVoters(failures));
  const judged = judgeReports(
    files,
    members,
    members.filter(member => runStates.get(member) === 'serving'),
  );
  const reports = judged.filter(({ isCurrent }) => isCurrent);
  const clientErrors = reports.filter(({ kind }) => kind === 'clientFailed');
  const quorum = judgeQuorum({ main, voters, runStates });
  return {
    members,
    files,
    now,
    end: Math.max(0, ...members.map(({ runs }) => runs.at(-1)?.to ?? 0)),
    failures,
    clientErrors,
    reports,
    pastReports: judged.filter(({ isCurrent }) => !isCurrent),
    main,
    voters,
    runStates,
    quorum: quorum === 'unknown' && showsHealthyEndpoint({ files, members, clientErrors }) ? 'kept' : quorum,
    settings: new Map(members.map(member => [member, judgeSettings(member, files)])),
  };
}

/**
 * An endpoint is healthy only with a quorum. The output has no time, so it counts only without logs of members, and if
 * it explains the errors of clients beside it.
 */
function showsHealthyEndpoint(cluster: Pick<DiagnosedCluster, 'files' | 'members' | 'clientErrors'>): boolean {
  const states = listPrintedEndpoints(cluster).map(({ state }) => state);
  const isAlone = cluster.members.every(({ runs, node, refusal }) => runs.length === 0 && !node && !refusal);
  return isAlone && states.includes('healthy') && (states.includes('failed') || cluster.clientErrors.length === 0);
}

function judgeQuorum({
  main,
  voters,
  runStates,
}: Pick<DiagnosedCluster, 'main' | 'voters' | 'runStates'>): DiagnosedCluster['quorum'] {
  if (main?.hasLeader) {
    return 'kept';
  }
  const count = (state: RunState, members: Iterable<KnownMember> = runStates.keys()) =>
    [...members].filter(member => runStates.get(member) === state).length;
  if (voters !== undefined && count('down', voters) >= voters.length / 2) {
    return 'lost';
  }
  if (count('serving') > 0 && !main) {
    return 'kept';
  }
  return count('leaderless') >= (voters?.length ?? 3) / 2 ? 'lost' : 'unknown';
}

/** Returns the state by the answer of a member and the probe of its node; undefined if they do not show it. */
function stateNow(member: KnownMember, failures: readonly Failure[]): RunState | undefined {
  const { answer, refusal, silence, node } = member;
  if (answer) {
    return answer.hasLeader ? 'serving' : 'leaderless';
  }
  // Alone, the silence of a machine can be the fault of this machine's network.
  const isOff = silence && (refusal || failures.some(({ to }) => to === member));
  const isClosed = hasCode(refusal?.error, 'connection.refused') && !node?.isRunning;
  if (isOff || isClosed || absenceOf(member)) {
    return 'down';
  }
  // The log of a frozen process ends like that of a healthy one.
  return isUnresponsive(member) && stateInLogs(member, failures) === 'serving' ? 'unknown' : undefined;
}

function stateInFiles({ files, runs }: KnownMember): RunState | undefined {
  const directories = files.flatMap(({ directory }) => directory ?? []);
  // A member that was replaced runs beside its old directory.
  if (
    runs.length > 0 &&
    directories.length > 0 &&
    directories.every(({ problem }) => directoryPreventsStart(problem) && problem !== 'removed')
  ) {
    return 'down';
  }
  // A dump of the metrics has no time, so a log can be newer.
  const hasLeader = runs.length === 0 ? files.find(({ metrics }) => metrics)?.metrics?.hasLeader : undefined;
  if (hasLeader === undefined) {
    return undefined;
  }
  return hasLeader ? 'serving' : 'leaderless';
}

function failuresOf(from: KnownMember, members: readonly KnownMember[]): readonly Failure[] {
  const run = currentRun(from);
  if (!run || findExitLine(run)) {
    return [];
  }
  return signalsOf(run, 'peerFailed').flatMap(signal => {
    const { peer, last, reason } = signal;
    const to = members.find(member => member !== from && member.ids.has(peer));
    const connected = lastAbout(run, peer, 'connected');
    const isBroken = reason === 'closed' || reason === 'cut' || reason === 'silent';
    const isOver =
      !isAfter(last, connected) ||
      // The connections from before an outage time out after it.
      (isBroken && from.answer?.hasLeader && to?.answer?.hasLeader) ||
      (connected !== undefined &&
        !isBroken &&
        last.time - connected.time < proberInterval &&
        !isAfter(lastBreak(run, peer), connected)) ||
      !isRecent(run, last, isBroken || (from.node && to?.answer?.hasLeader) ? 3 * proberInterval : minute) ||
      (lastAbout(run, peer, 'removed') !== undefined && !run.peerUrls.has(peer));
    return to && !isOver && !hasReturned(to, last) ? [{ from, to, signal }] : [];
  });
}

/** Returns true if a member has started and joined after a line of a different log, which was copied earlier. */
function hasReturned(member: KnownMember, { time }: Evidence): boolean {
  const run = currentRun(member);
  return time > 0 && run !== undefined && run.from > time && findLastSignal(run, 'ready') !== undefined;
}

function stateInLogs(member: KnownMember, failures: readonly Failure[]): RunState {
  const run = currentRun(member);
  const ports = member.files.flatMap(({ port }) => port ?? []);
  const gone = failures.filter(
    each =>
      each.to === member &&
      ['refused', 'cut', 'closed', 'noRoute'].includes(each.signal.reason ?? '') &&
      !isCalledBy(each),
  );
  // A member that logs after a failure is not down, whatever that says.
  const isGone = gone.some(({ signal }) =>
    signal.reason === 'closed' ? !run && signal.count < 5 : !run || signal.last.time > run.to + second,
  );
  if (findExitLine(run) || isGone || (ports.length > 0 && ports.every(({ state }) => state === 'refused'))) {
    return 'down';
  }
  if (!run) {
    return 'unknown';
  }
  if (isLeaderless(run)) {
    return 'leaderless';
  }
  return findLastSignal(run, 'ready', 'elected') || (!run.hasStart && hasLeaderSigns(run)) ? 'serving' : 'starting';
}

/** Without a leader, a member campaigns every few seconds. */
function hasLeaderSigns(run: MemberRun): boolean {
  return (
    run.to - run.from > 10 * second ||
    findLastSignal(run, 'slowRequest', 'lateHeartbeat', 'compacted', 'applyFailed') !== undefined
  );
}

/** In an excerpt, a member whose reads wait while it fails to reach two others is one of three. */
function stalledVoters(failures: readonly Failure[]): readonly KnownMember[] | undefined {
  const stalled = failures.filter(({ from, signal }) =>
    isAfter(findLastSignal(currentRun(from), 'readRetry', 'readTimeout', 'noLeader'), signal.first),
  );
  const all = [...new Set(stalled.flatMap(({ from, to }) => [from, to]))];
  return all.length === 3 ? all : undefined;
}

function votersOf(members: readonly KnownMember[]): readonly KnownMember[] | undefined {
  const withIds = (ids: readonly string[]) => [...new Set(ids.flatMap(id => memberWithId({ members }, id) ?? []))];
  // A member that does not start has an old list, or none.
  const runs = members
    .flatMap(({ runs: own }) => own.slice(-2))
    .sort((a, b) => Number(!findExitLine(a)) - Number(!findExitLine(b)) || a.to - b.to);
  const configured = runs.findLast(
    run => run.voters?.length && !(run.voters.length === 1 && hasHeardPeer(run)),
  )?.voters;
  const asking = runs.findLast(run => findLastSignal(run, 'voteRequest'));
  const asked = asking && [asking.id ?? '', ...signalsOf(asking, 'voteRequest').map(({ peer }) => peer)];
  const printed = members.filter(({ listed }) => listed && !listed.isLearner);
  const stored = members
    .flatMap(({ files }) => files)
    .flatMap(({ directory }) => (typeof directory?.database === 'object' ? [directory.database] : []));
  const newest = stored.sort((a, b) => Number((a.consistentIndex ?? 0n) - (b.consistentIndex ?? 0n))).at(-1);
  const kept = newest?.members.filter(({ isLearner }) => !isLearner).map(({ id }) => id.toString(16));
  // A first node of kubeadm that has lost its data founds a cluster of one, until the real leader reaches it.
  const minSize = runs.some(hasHeardPeer) ? 2 : 1;
  return [withIds(configured ?? []), printed, withIds(asked ?? []), withIds(kept ?? [])].find(
    list => list.length >= minSize,
  );
}
