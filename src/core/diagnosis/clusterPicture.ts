/** The members of a cluster, as all evidence together shows them. */

import { groupBy } from '../base/collections';
import { hasCode } from '../base/errors';
import {
  type ComparedData,
  type Divergence,
  doesMajorityAgree,
  findDivergedMembers,
  isMajority,
} from '../health/memberState';
import { type Evidence, isAfter, latestOf, minute, second } from './evidence';
import { findMembers } from './internal/findMembers';
import type { ReadFile } from './internal/readDiagnostics';
import { absenceOf, initialClusterOf, judgeReports, type Member, peerUrlOf, type Report } from './knownMember';
import { chooseMainAnswer, isEmptyMember, type LiveAnswer } from './liveAnswer';
import { preventsStart } from './memberFiles';
import { endOf, faultsOf, isLeaderless, lastAbout, lastOf, type Run, type Signal, signalsOf } from './memberRun';

// What follows from all members together: who reaches whom, who is down, and whether there is a quorum.

/** A member that fails to reach a different one at the end of its log. */
export interface Failure {
  readonly from: Member;
  readonly to: Member;
  readonly signal: Signal;
}

/**
 * Whether the process of a member runs, for the rules. `starting`: its log ends before it has a leader or misses one.
 */
export type RunState = 'serving' | 'leaderless' | 'starting' | 'down' | 'unknown';

export interface Cluster {
  readonly members: readonly Member[];
  readonly files: readonly ReadFile[];
  /** The time at which certificates are judged, and that of the last line of any log, in milliseconds since 1970. */
  readonly now: number;
  readonly end: number;
  readonly failures: readonly Failure[];
  /** The errors that clients report at the end of their logs. */
  readonly clientErrors: readonly Signal[];
  /** All current lines of the programs around etcd, and those about trouble that has ended. */
  readonly reports: readonly Report[];
  readonly pastReports: readonly Report[];
  /** The answer whose member list counts, if any member has answered. */
  readonly main: LiveAnswer | undefined;
  /** Undefined if no member list is known. */
  readonly voters: readonly Member[] | undefined;
  readonly runStates: ReadonlyMap<Member, RunState>;
  readonly quorum: 'kept' | 'lost' | 'unknown';
}

/**
 * The prober repeats a failure every 5 s, and can report one for that long after it is over
 * (rafthttp/probing_status.go).
 */
const proberInterval = 6 * second;

/**
 * Returns the run that says how a member is doing: not the last one, if the log ends in the middle of one more failing
 * start.
 */
export function currentRun({ runs }: Member): Run | undefined {
  const last = runs.at(-1);
  const before = runs.at(-2);
  const isUndecided = last && !endOf(last) && !lastOf(last, 'ready', 'elected', 'noLeader');
  return isUndecided &&
    before &&
    faultsOf(before).length > 0 &&
    last.to - last.from <= before.to - before.from + proberInterval
    ? before
    : last;
}

/** Returns true if a line is among the last of its run. */
export function isRecent(run: Run, { time }: Evidence, span = minute): boolean {
  return time === 0 || run.to - time <= span;
}

export function memberWithId({ members }: Pick<Cluster, 'members'>, id: string): Member | undefined {
  return members.find(({ ids }) => ids.has(id));
}

export function clusterOf(files: readonly ReadFile[], now: number): Cluster {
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
  return {
    members,
    files,
    now,
    end: Math.max(0, ...members.map(({ runs }) => runs.at(-1)?.to ?? 0)),
    failures,
    clientErrors: reports.filter(({ kind }) => kind === 'clientFailed'),
    reports,
    pastReports: judged.filter(({ isCurrent }) => !isCurrent),
    main,
    voters,
    runStates,
    quorum: judgeQuorum({ main, voters, runStates }),
  };
}

function judgeQuorum({ main, voters, runStates }: Pick<Cluster, 'main' | 'voters' | 'runStates'>): Cluster['quorum'] {
  if (main?.hasLeader) {
    return 'kept';
  }
  const count = (state: RunState, members: Iterable<Member> = runStates.keys()) =>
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
function stateNow(member: Member, failures: readonly Failure[]): RunState | undefined {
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

/** Returns true if a member was asked at an address that is known to be its own, and nothing came back. */
export function isUnresponsive({ refusal, node }: Member): boolean {
  const isSilent = hasCode(
    refusal?.error,
    'connection.timeout',
    'connection.refused',
    'connection.unreachable',
    'call.timeout',
  );
  return isSilent && node?.flags.size !== 0;
}

function stateInFiles({ files, runs }: Member): RunState | undefined {
  const directories = files.flatMap(({ directory }) => directory ?? []);
  // A member that was replaced runs beside its old directory.
  if (
    runs.length > 0 &&
    directories.length > 0 &&
    directories.every(({ problem }) => preventsStart(problem) && problem !== 'removed')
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

function failuresOf(from: Member, members: readonly Member[]): readonly Failure[] {
  const run = currentRun(from);
  if (!run || endOf(run)) {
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

function lastBreak(run: Run, peer: string): Evidence | undefined {
  const breaks = signalsOf(run, 'peerFailed').filter(
    each => each.peer === peer && ['closed', 'cut', 'silent', 'unknownThere'].includes(each.reason ?? ''),
  );
  return latestOf(breaks.map(({ last }) => last));
}

/** Returns true if a member has started and joined after a line of a different log, which was copied earlier. */
function hasReturned(member: Member, { time }: Evidence): boolean {
  const run = currentRun(member);
  return time > 0 && run !== undefined && run.from > time && lastOf(run, 'ready') !== undefined;
}

/**
 * Returns true if a peer has opened a stream to a member long before that one failed to reach it, and still holds it.
 */
export function isCalledBy({ from, signal: { peer, last } }: Failure): boolean {
  const run = currentRun(from);
  const called = run && lastAbout(run, peer, 'called');
  const isSinceBreak =
    run !== undefined && isAfter(called, latestOf([lastAbout(run, peer, 'hungUp'), lastBreak(run, peer)]));
  return called !== undefined && isSinceBreak && last.time - called.time > proberInterval;
}

function stateInLogs(member: Member, failures: readonly Failure[]): RunState {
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
  if (endOf(run) || isGone || (ports.length > 0 && ports.every(({ state }) => state === 'refused'))) {
    return 'down';
  }
  if (!run) {
    return 'unknown';
  }
  if (isLeaderless(run)) {
    return 'leaderless';
  }
  return lastOf(run, 'ready', 'elected') || (!run.hasStart && hasLeaderSigns(run)) ? 'serving' : 'starting';
}

/** Without a leader, a member campaigns every few seconds. */
function hasLeaderSigns(run: Run): boolean {
  return (
    run.to - run.from > 10 * second ||
    lastOf(run, 'slowRequest', 'lateHeartbeat', 'compacted', 'applyFailed') !== undefined
  );
}

/** In an excerpt, a member whose reads wait while it fails to reach two others is one of three. */
function stalledVoters(failures: readonly Failure[]): readonly Member[] | undefined {
  const stalled = failures.filter(({ from, signal }) =>
    isAfter(lastOf(currentRun(from), 'readRetry', 'readTimeout', 'noLeader'), signal.first),
  );
  const all = [...new Set(stalled.flatMap(({ from, to }) => [from, to]))];
  return all.length === 3 ? all : undefined;
}

function votersOf(members: readonly Member[]): readonly Member[] | undefined {
  const withIds = (ids: readonly string[]) => [...new Set(ids.flatMap(id => memberWithId({ members }, id) ?? []))];
  // A member that does not start has an old list, or none.
  const runs = members
    .flatMap(({ runs: own }) => own.slice(-2))
    .sort((a, b) => Number(!endOf(a)) - Number(!endOf(b)) || a.to - b.to);
  const configured = runs.findLast(
    run => run.voters?.length && !(run.voters.length === 1 && hasHeardPeer(run)),
  )?.voters;
  const asking = runs.findLast(run => lastOf(run, 'voteRequest'));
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

/**
 * Returns `true` if a member is the only voting one, `false` if there are others, and undefined if the diagnostic data
 * does not say.
 */
export function isAlone({ voters, members }: Cluster, member: Member): boolean | undefined {
  if (voters) {
    return voters.every(each => each === member);
  }
  // The first node of kubeadm lists only itself, however many have joined.
  return members.length > 1 || initialClusterOf(member).length > 1 || member.runs.slice(-2).some(hasHeardPeer)
    ? false
    : undefined;
}

function hasHeardPeer(run: Run): boolean {
  return faultsOf(run).some(({ last }) => /tocommit\(|already been bootstrapped/.test(last.text));
}

// Who belongs to the cluster and who has its data, from comparing the answers and the nodes with each other.

/** Returns true if a member serves an empty cluster of its own, beside other members. */
export function isFounder({ members }: Cluster, member: Member): boolean {
  const { answer } = member;
  const hasOthers = members.some(other => other !== member && (other.node || other.answer));
  return answer !== undefined && isEmptyMember(answer) && answer.members.length === 1 && hasOthers;
}

/** Returns the answer with the current member list; undefined if only a founder has answered, or nobody. */
export function findMemberList(cluster: Cluster): LiveAnswer | undefined {
  const { members, main } = cluster;
  return members.some(member => member.answer === main && isFounder(cluster, member)) ? undefined : main;
}

/** Without a current member list, every member counts as listed. */
export function findListing(cluster: Cluster, { listed }: Member): 'voter' | 'learner' | 'unlisted' {
  const list = findMemberList(cluster);
  if (list && !(listed && list.members.includes(listed))) {
    return 'unlisted';
  }
  return listed?.isLearner ? 'learner' : 'voter';
}

/** Returns true if a member that is not listed names a listed one, or is named by one. */
export function isRelated(cluster: Cluster, member: Member): boolean {
  const listPeerUrls = (each: Member) => [
    ...initialClusterOf(each).map(([, url]) => url),
    ...(each.answer?.members.map(({ peerUrl }) => peerUrl) ?? []),
  ];
  const names = (from: Member, to: Member) => listPeerUrls(from).includes(peerUrlOf(to) ?? '');
  return cluster.members.some(
    other => findListing(cluster, other) !== 'unlisted' && (names(member, other) || names(other, member)),
  );
}

/** Returns true if the node of a member has nothing that starts etcd, while those of the others do. */
export function isReset({ members }: Cluster, member: Member): boolean {
  const node = member.node ?? member.emptyNode;
  const isBare = node?.isComplete && node.isRunning === false && !node.launcher && node.flags.size === 0;
  return isBare === true && !member.answer && members.some(other => other.node?.launcher);
}

/** Returns the members that answer with different data than the majority, or that an alarm accuses of it. */
export function findDifferentData(cluster: Cluster): ReadonlyMap<Member, Divergence> {
  const list = findMemberList(cluster);
  if (!list) {
    return new Map();
  }
  const separate = cluster.members.filter(member => member.answer && isSeparate(member.answer, list));
  const compared = new Map<Member, ComparedData>();
  for (const member of cluster.members) {
    const { answer, listed } = member;
    if (listed && list.members.includes(listed) && !separate.includes(member)) {
      const isAccused = list.corruptedIds.includes(listed.id);
      compared.set(member, {
        hash: answer?.hash,
        isBehind: answer?.isBehind,
        isAccused,
        isLearner: listed.isLearner === true,
      });
    }
  }
  const voters = list.members.filter(({ isLearner }) => !isLearner).length;
  return new Map([...findDivergedMembers(compared, voters), ...separate.map(member => [member, 'history'] as const)]);
}

/**
 * Returns true if a majority agrees against some members. Without any answer, those whose logs report no difference
 * count.
 */
export function areOutvoted(cluster: Cluster, diverged: readonly Member[]): boolean {
  const voters = cluster.voters ?? cluster.members;
  const others = voters.filter(voter => !diverged.includes(voter));
  if (!cluster.main) {
    return isMajority(others.length, voters.length);
  }
  const found = findDifferentData(cluster);
  // A member that exits at its start has reported a different hash in its log.
  const divergences = diverged.map(member => found.get(member) ?? 'hash');
  const answering = others.flatMap(({ answer }) => (answer ? [{ hash: answer.hash }] : []));
  return doesMajorityAgree(answering, divergences, voters.length);
}

/** `--force-new-cluster` splits a cluster, and keeps its ID. */
export function isSeparate(answer: LiveAnswer, list: LiveAnswer): boolean {
  return answer.clusterId !== list.clusterId || (answer.members.length === 1 && list.members.length > 1);
}

/** Returns the members whose hashes say nothing, because they have compacted to a different revision than most. */
export function listIncomparable({ members }: Cluster): readonly Member[] {
  const hashed = members.filter(({ answer }) => answer?.hash);
  const groups = [...groupBy(hashed, ({ answer }) => answer?.hash?.compactRevision).values()];
  return groups
    .sort((a, b) => b.length - a.length)
    .slice(1)
    .flat();
}

/** Returns true if the hashes of some members show whether they have the same data. */
export function areCompared(cluster: Cluster, members: readonly Member[]): boolean {
  return (
    members.length === 1 || (members.every(({ answer }) => answer?.hash) && listIncomparable(cluster).length === 0)
  );
}
