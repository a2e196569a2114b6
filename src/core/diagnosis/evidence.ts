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
export function evidenceWithoutLine(file: string, text = ''): Evidence {
  return { file, line: 0, text, time: 0 };
}
