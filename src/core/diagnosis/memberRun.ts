/** What the log of a member shows about one of its runs. */

import type { CodeArea } from './codeAreas';
import { type Evidence, isAfter, latestOf, second } from './evidence';
import type { MessageKind } from './internal/logs/knownMessages';
import type { Fault, Reason } from './internal/logs/reasons';

export type SignalKind =
  | MessageKind
  /** A line with which etcd ends or stalls. */
  | 'fault'
  /** A supervisor reports that the process has ended, or that it was killed. */
  | 'exited'
  | 'killed'
  /** A peer has opened or closed a stream to this member, which shows that it runs. */
  | 'called'
  | 'hungUp'
  /** Timers of the process did not fire. */
  | 'stalled'
  | 'restored'
  /** An error of a client, such as an API server or etcdctl. */
  | 'clientFailed'
  | 'clientRefused'
  /** A row of `programMessages`, and one that ends the trouble before it. */
  | 'reported'
  | 'recovered'
  /** Lines that are only known by their level. A `pastError` is listed behind newer events. */
  | 'fatalLine'
  | 'errorLine'
  | 'pastError'
  | 'flagsIgnored';

/** Somebody has picked the lines of a shorter log, so each of them matters. */
export const maxExcerptLines = 30;

/** All values are in milliseconds; times are since 1970, or 0 if unknown. */
export interface RunPeriod {
  from: number;
  to: number;
  /** The slowest request or sync, and the slowest sync. */
  longest?: number;
  longestSync?: number;
}

export interface SlowPeriod extends Required<RunPeriod> {
  count: number;
  worst?: Evidence;
  worstSync?: Evidence;
}

/** All lines of a run that say the same. */
export interface Signal {
  readonly kind: SignalKind;
  /** The ID of the member that it is about; empty if none. */
  readonly peer: string;
  readonly reason: Reason | Fault | undefined;
  /** An address, a side or an alarm, depending on the kind. */
  readonly detail: string;
  count: number;
  readonly first: Evidence;
  last: Evidence;
  /** The sum and the maximum of the durations that the lines name, in milliseconds. */
  total: number;
  longest: number;
}

/** The slow requests for one range of keys, or from one address. */
export interface Cost {
  count: number;
  /** In milliseconds. */
  total: number;
  /** The largest response. */
  maxBytes: number;
  maxKeys: number;
  last: Evidence;
}

/** What a log says about one process of etcd, or about a program around it. */
export interface MemberRun {
  readonly file: string;
  /** As in `LogLine`. */
  readonly origin: string;
  readonly program: string;
  /** False if the log begins later than the process. */
  readonly hasStart: boolean;
  /**
   * The times of its first and its last line, in milliseconds since 1970; 0 if unknown. If a probe saw it running, `to`
   * is then.
   */
  from: number;
  to: number;
  /** The day and time of syslog in its first line, by which runs without a year are ordered. */
  firstClock?: string;
  lines: number;
  id?: string;
  clusterId?: string;
  version?: string;
  /** Where an error that no rule knows has ended it. */
  area?: CodeArea | undefined;
  /** By their names without hyphens at the start, such as `data-dir`. */
  readonly flags: Map<string, string>;
  /** The member list: the first peer URL for each ID. */
  readonly peerUrls: Map<string, string>;
  voters?: readonly string[];
  learners?: readonly string[];
  databaseBytes?: number;
  readonly signals: Map<string, Signal>;
  /** From when it was the leader, a follower, or had no leader. Only the last changes. */
  roles: { readonly time: number; readonly role: 'leader' | 'follower' | 'leaderless' }[];
  /** The times at which it was slow, in milliseconds since 1970. */
  slowSpans: [from: number, to: number][];
  /** The same, joined over pauses of minutes. Only the worst are kept. */
  readonly slowPeriods: SlowPeriod[];
  readonly ranges: Map<string, Cost>;
  readonly callers: Map<string, Cost>;
}

export function signalsOf(run: Pick<MemberRun, 'signals'> | undefined, ...kinds: readonly SignalKind[]): Signal[] {
  return [...(run?.signals.values() ?? [])].filter(({ kind }) => kinds.includes(kind));
}

/** Returns the last line of some kinds. */
export function findLastSignal(
  run: Pick<MemberRun, 'signals'> | undefined,
  ...kinds: readonly SignalKind[]
): Evidence | undefined {
  return latestOf(signalsOf(run, ...kinds).map(({ last }) => last));
}

/** Returns the last line of a kind about a member. */
export function lastAbout(run: MemberRun, peer: string, kind: SignalKind): Evidence | undefined {
  return latestOf(signalsOf(run, kind).map(signal => (signal.peer === peer ? signal.last : undefined)));
}

/** Returns the faults that the process has not recovered from, the first one first. */
export function listUnresolvedFaults(run: MemberRun | undefined): readonly Signal[] {
  const progress = findLastSignal(run, 'ready', 'elected');
  const opened = findLastSignal(run, 'opened', 'identity');
  const work = findLastSignal(run, 'slowRequest', 'compacted', 'connected', 'elected', 'ready')?.time ?? 0;
  // A process that works long after a line has not ended with it.
  const faults = signalsOf(run, 'fault').filter(({ last }) => last.time === 0 || work - last.time < 30 * second);
  return faults.filter(({ reason, last, detail }) =>
    // The lock is a wait, which can end. After a fatal line, other threads can still log their progress.
    reason === 'data-dir-locked' && detail === ''
      ? isAfter(last, opened)
      : detail === 'fatal' || isAfter(last, progress),
  );
}

/** Returns the line with which a process ends, if the log has one. */
export function findExitLine(run: MemberRun | undefined): Evidence | undefined {
  return (
    listUnresolvedFaults(run)[0]?.first ??
    findLastSignal(run, 'killed') ??
    findLastSignal(run, 'stopSignal') ??
    findLastSignal(run, 'exited', 'closing')
  );
}

/** Returns true if the last thing that a process says about its leader is that it has none. */
export function isLeaderless(run: MemberRun | undefined): boolean {
  return isAfter(findLastSignal(run, 'noLeader'), findLastSignal(run, 'elected', 'ready'));
}

export function newRun(place: Pick<MemberRun, 'file' | 'origin' | 'program' | 'hasStart'>): MemberRun {
  const collections = {
    flags: new Map(),
    peerUrls: new Map(),
    signals: new Map(),
    ranges: new Map(),
    callers: new Map(),
  };
  return { ...place, from: 0, to: 0, lines: 0, roles: [], slowSpans: [], slowPeriods: [], ...collections };
}

/** Returns a run that continues in a different file, because its log was rotated. */
export function joinedRuns(earlier: MemberRun, later: MemberRun): MemberRun {
  const signals = new Map(earlier.signals);
  for (const [key, signal] of later.signals) {
    const { first = signal.first, count = 0, total = 0, longest = 0 } = signals.get(key) ?? {};
    const sums = { count: count + signal.count, total: total + signal.total };
    signals.set(key, { ...signal, ...sums, first, longest: Math.max(longest, signal.longest) });
  }
  return {
    ...earlier,
    ...later,
    hasStart: earlier.hasStart,
    from: earlier.from,
    lines: earlier.lines + later.lines,
    flags: new Map([...earlier.flags, ...later.flags]),
    peerUrls: new Map([...earlier.peerUrls, ...later.peerUrls]),
    signals,
    roles: [...earlier.roles, ...later.roles],
    slowSpans: [...earlier.slowSpans, ...later.slowSpans],
    slowPeriods: [...earlier.slowPeriods, ...later.slowPeriods],
    ranges: new Map([...earlier.ranges, ...later.ranges]),
    callers: new Map([...earlier.callers, ...later.callers]),
  };
}

/** Joins spans, which are in the order of their starts, if they are less than `gap` apart. */
export function mergedSpans(spans: MemberRun['slowSpans'], gap: number): MemberRun['slowSpans'] {
  const merged: MemberRun['slowSpans'] = [];
  for (const [from, to] of spans) {
    const last = merged.at(-1);
    if (last && from - last[1] < gap) {
      last[1] = Math.max(last[1], to);
    } else {
      merged.push([from, to]);
    }
  }
  return merged;
}
