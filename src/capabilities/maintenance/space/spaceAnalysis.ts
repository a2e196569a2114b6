import type { HealthCheck } from '#core/health/healthReport';
import type { SpaceReport } from '#core/inspection/measureSpace';
import type { SpaceTotals } from '#core/inspection/spaceTotals';

/** The space of a database file, as the member with the least space left reports it. Bytes. */
export interface DatabaseSpace {
  readonly size: number;
  readonly inUse?: number;
  readonly quota: number;
  /** True if each member reported its size and its quota, and none an alarm. */
  readonly isCertain?: boolean;
}

/** What is kept of an analysis to compare the next one with. */
export interface EarlierAnalysis extends Pick<SpaceReport, 'revision' | 'prefixes'> {
  readonly whole: SpaceTotals;
  readonly database?: DatabaseSpace;
  readonly takenAt: number;
  readonly time: string;
  /**
   * The name of the snapshot or cluster that the user chose to compare with. Nothing says when it was in that state.
   */
  readonly source?: string;
}

/** What an analysis found, and about which cluster or file. */
export interface SpaceAnalysis {
  readonly name: string;
  readonly report: SpaceReport;
  /** Set if only the keys with this prefix were measured. */
  readonly prefix?: Uint8Array;
  /** The prefixes of the API servers that are known. Defaults to the usual ones. */
  readonly registries?: readonly string[];
  /** In milliseconds since 1970. */
  readonly takenAt: number;
  /** The same time, for people. */
  readonly time: string;
  /** Absent for a file and for an earlier revision. */
  readonly database?: DatabaseSpace;
  /** True for a cluster whose members are unknown, or of which a member has not reported the size of its database. */
  readonly lacksMembers?: boolean;
  /** What the health check finds about the space of a cluster. */
  readonly concern?: HealthCheck;
  /** The analysis before this one. */
  readonly before?: EarlierAnalysis;
  /** True if the user of the connection cannot read all keys. */
  readonly isPartial: boolean;
}

/**
 * Milliseconds. A rate over less time says nothing about the next days. An analysis is compared with one that is at
 * least this old, if there is one.
 */
export const minInterval = 10 * 60_000;

/** Returns the milliseconds until the database reaches its quota, if it grows as it did since the analysis before. */
export function timeLeft({ report, takenAt, database, before }: SpaceAnalysis): number | undefined {
  // Older revisions take space as well, if keys are only rewritten. Free pages in the file are used before it grows.
  const grown = Math.max(
    report.root.bytes - (before?.whole.bytes ?? report.root.bytes),
    before?.database && database ? usedBytes(database) - usedBytes(before.database) : 0,
  );
  if (!database || !before || before.source !== undefined || grown <= 0 || takenAt - before.takenAt < minInterval) {
    return undefined;
  }
  return (Math.max(0, database.quota - usedBytes(database)) * (takenAt - before.takenAt)) / grown;
}

function usedBytes({ size, inUse = size }: DatabaseSpace): number {
  return inUse;
}
