/** A line of the material that shows something. */
export interface Evidence {
  /** The name of the file, as in `MaterialFile`. */
  readonly file: string;
  /** From 1. 0 for a file that has no lines. */
  readonly line: number;
  /** What the line says, without its wrapper. It is hostile text, and can be cut. */
  readonly text: string;
  /** In milliseconds since 1970; 0 if unknown. */
  readonly time: number;
}

/** Returns true if a line was written after a different one, or if that one is absent. Times in a file can be rounded or missing. */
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
export const [second, minute, hour] = [1000, 60_000, 3_600_000];
