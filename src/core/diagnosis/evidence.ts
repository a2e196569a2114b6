/** The lines of logs and files on which a diagnosis rests. */

/** A line of the diagnostic data that shows something. */
export interface Evidence {
  /** The name of the file, as in `DiagnosticFile`. */
  readonly file: string;
  /** From 1. 0 for a file that has no lines. */
  readonly line: number;
  /** What the line says, without its wrapper. It is hostile text, and can be cut. */
  readonly text: string;
  /** In milliseconds since 1970; 0 if unknown. */
  readonly time: number;
}

/**
 * Returns true if a line was written after a different one, or if that one is absent. Times in a file can be rounded or
 * missing.
 */
export function isAfter(later: Evidence | undefined, earlier: Evidence | undefined): boolean {
  if (!later || !earlier) {
    return later !== undefined;
  }
  return later.file === earlier.file ? later.line > earlier.line : later.time > earlier.time;
}

export function latestOf(lines: readonly (Evidence | undefined)[]): Evidence | undefined {
  return lines.reduce((latest, line) => (isAfter(line, latest) ? line : latest), undefined);
}

/** Milliseconds. */
export const second = 1000;
export const minute = 60_000;
export const hour = 3_600_000;

/** The latest time that a line can have, in milliseconds since 1970: the year 2200. */
export const maxTime = 7_258_118_400_000;

/** The year of times that have none, as in syslog and klog. It is a leap year, so that every day is valid. */
export const unknownYear = 1972;

export function hasYear(time: number): boolean {
  return new Date(time).getUTCFullYear() !== unknownYear;
}

/**
 * Returns the milliseconds from one time to another. If one has no year, they are taken to be less than half a year
 * apart.
 */
export function elapsedBetween(from: number, to: number): number {
  if (hasYear(from) && hasYear(to)) {
    return to - from;
  }
  const year = 366 * 24 * hour;
  const elapsed = new Date(to).setUTCFullYear(unknownYear) - new Date(from).setUTCFullYear(unknownYear);
  return elapsed - Math.round(elapsed / year) * year;
}

/** Returns evidence that is no line: a whole file, or the answer of a member. */
export function factIn(file: string, text = ''): Evidence {
  return { file, line: 0, text, time: 0 };
}

// The part of etcd's code that has written a line. That says where to look, and is never a cause: bbolt also panics
// over an intact file.

/** The first match counts. The names are those of the folders of etcd 3.4 to 3.7, and of its libraries. */
const areas = [
  ['membership', /membership|cluster_util|discovery/],
  ['network', /rafthttp|transport|netutil|tlsutil|v3rpc|etcdhttp|proxy/],
  ['database', /bolt|backend|mvcc|schema|lease|cindex|compactor/],
  ['log', /\b(?:wal|walpb|snap|fileutil)\b/],
  ['raft', /raft/],
  ['authentication', /\bauth\b/],
  ['start', /etcdmain|embed|config|flags/],
  ['server', /\w/],
] as const;

export type CodeArea = (typeof areas)[number][0];

/** @param place The logger and the caller of a line, or a function in a stack. Returns undefined if it is empty. */
export function findArea(place: string): CodeArea | undefined {
  return areas.find(([, pattern]) => pattern.test(place))?.[0];
}

/**
 * Returns the package in a line of a stack, if it is one of etcd or of its libraries. The logger of Raft only passes a
 * panic on.
 */
export function readOwnFrame(line: string): string | undefined {
  return /^(?:go\.etcd\.io|github\.com\/(?:etcd-io|coreos|boltdb|k3s-io))\/(?!.*(?:zap|capnslog|Logger\)))([\w/-]{1,200})/.exec(
    line,
  )?.[1];
}
