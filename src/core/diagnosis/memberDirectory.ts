/** What the data directory of a member shows. */

import type { LogState } from '../snapshot/logFiles';
import type { SnapshotDescription } from '../snapshot/snapshotDescription';

/** Why etcd does not start with the files of a member, or starts without a part of its data. */
export type DirectoryProblem =
  | 'databaseDamaged'
  /** The database is missing or older than the saved state from which the log continues. */
  | 'databaseBehind'
  | 'logDamaged'
  /** The log begins later than the newest snap file that is intact. */
  | 'snapMissing'
  | 'removed'
  /** With these, etcd starts. */
  | 'logMissing'
  | 'logEndsEarly';

export interface DataDirectory {
  /** As in `DiagnosticFile`. */
  readonly name: string;
  /** `invalid` if it is no database at all. */
  readonly database: SnapshotDescription | 'missing' | 'invalid';
  readonly log: (LogState & { readonly files: readonly string[] }) | undefined;
  /** The Raft index of each snap file. */
  readonly snaps: readonly { readonly index: number; readonly isIntact: boolean }[];
  /** The first one that etcd would meet. */
  readonly problem: DirectoryProblem | undefined;
  /** The minor release that has last written it, such as `3.5`. An older one refuses it. */
  readonly release: string | undefined;
}

/** Returns true if etcd ends with this problem. */
export function directoryPreventsStart(problem: DirectoryProblem | undefined): boolean {
  return problem !== undefined && problem !== 'logMissing' && problem !== 'logEndsEarly';
}

/**
 * Returns the copy with the newest entries, as Raft compares logs: by the term of the last entry, then by its index.
 */
export function findNewestDirectory(directories: readonly DataDirectory[]): DataDirectory | undefined {
  const logs = directories.flatMap(directory => (directory.log ? [{ directory, ...directory.log }] : []));
  const isOneCluster = logs.length > 1 && logs.every(({ clusterId }) => clusterId === logs[0]?.clusterId);
  return isOneCluster
    ? logs.sort((a, b) => b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex)[0]?.directory
    : undefined;
}
