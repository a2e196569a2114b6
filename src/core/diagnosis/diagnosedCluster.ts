/** What follows from all members together: who reaches whom, who is down, and whether there is a quorum. */
import { hasCode } from '../base/errors';
import { addressOf } from '../nodes/urlParts';
import type { Evidence } from './evidence';
import { isAfter, latestOf, minute, second } from './evidence';
import type { PastedOutput } from './internal/files/pastedOutput';
import type { Report } from './internal/logs/currentLines';
import type { ReadFile } from './internal/readDiagnostics';
import type { KnownMember } from './knownMember';
import { initialClusterOf } from './knownMember';
import type { LiveAnswer } from './liveAnswer';
import type { MemberRun, Signal } from './memberRun';
import { findExitLine, findLastSignal, lastAbout, listUnresolvedFaults, signalsOf } from './memberRun';
import type { SettingsJudgement } from './settingProblem';

/** A member that fails to reach a different one at the end of its log. */
export interface Failure {
  readonly from: KnownMember;
  readonly to: KnownMember;
  readonly signal: Signal;
}

/**
 * Whether the process of a member runs, for the rules. `starting`: its log ends before it has a leader or misses one.
 */
export type RunState = 'serving' | 'leaderless' | 'starting' | 'down' | 'unknown';

export interface DiagnosedCluster {
  readonly members: readonly KnownMember[];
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
  readonly voters: readonly KnownMember[] | undefined;
  readonly runStates: ReadonlyMap<KnownMember, RunState>;
  readonly quorum: 'kept' | 'lost' | 'unknown';
  /** What etcd would make of the files of each member. */
  readonly settings: ReadonlyMap<KnownMember, readonly SettingsJudgement[]>;
}

/**
 * The prober repeats a failure every 5 s, and can report one for that long after it is over
 * (rafthttp/probing_status.go).
 */
export const proberInterval = 6 * second;

/**
 * Returns the run that says how a member is doing: not the last one, if the log ends in the middle of one more failing
 * start.
 */
export function currentRun({ runs }: KnownMember): MemberRun | undefined {
  const last = runs.at(-1);
  const before = runs.at(-2);
  const isUndecided = last && !findExitLine(last) && !findLastSignal(last, 'ready', 'elected', 'noLeader');
  return isUndecided &&
    before &&
    listUnresolvedFaults(before).length > 0 &&
    last.to - last.from <= before.to - before.from + proberInterval
    ? before
    : last;
}

/** Returns true if a line is among the last of its run. */
export function isRecent(run: MemberRun, { time }: Evidence, span = minute): boolean {
  return time === 0 || run.to - time <= span;
}

/** Returns what etcdctl has printed about each endpoint. If a command was repeated, its last output counts. */
export function listPrintedEndpoints({ files }: Pick<DiagnosedCluster, 'files'>): PastedOutput['endpoints'] {
  const rows = files.flatMap(({ output }) => output?.endpoints ?? []);
  return [...new Map(rows.map(row => [addressOf(row.address), row])).values()];
}

export function memberWithId({ members }: Pick<DiagnosedCluster, 'members'>, id: string): KnownMember | undefined {
  return members.find(({ ids }) => ids.has(id));
}

/** Returns true if a member was asked at an address that is known to be its own, and nothing came back. */
export function isUnresponsive({ refusal, node }: KnownMember): boolean {
  const isSilent = hasCode(
    refusal?.error,
    'connection.timeout',
    'connection.refused',
    'connection.unreachable',
    'call.timeout',
  );
  return isSilent && node?.flags.size !== 0;
}

export function lastBreak(run: MemberRun, peer: string): Evidence | undefined {
  const breaks = signalsOf(run, 'peerFailed').filter(
    each => each.peer === peer && ['closed', 'cut', 'silent', 'unknownThere'].includes(each.reason ?? ''),
  );
  return latestOf(breaks.map(({ last }) => last));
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

/**
 * Returns `true` if a member is the only voting one, `false` if there are others, and undefined if the diagnostic data
 * does not say.
 */
export function isOnlyVoter({ voters, members }: DiagnosedCluster, member: KnownMember): boolean | undefined {
  if (voters) {
    return voters.every(each => each === member);
  }
  // The first node of kubeadm lists only itself, however many have joined.
  return members.length > 1 || initialClusterOf(member).length > 1 || member.runs.slice(-2).some(hasHeardPeer)
    ? false
    : undefined;
}

export function hasHeardPeer(run: MemberRun): boolean {
  return listUnresolvedFaults(run).some(({ last }) => /tocommit\(|already been bootstrapped/.test(last.text));
}
