/** What the readers of a key's history and of a prefix's history have in common. */
import type { HistoryEnd } from '#core/keyspace/liveHistory';
import type { UnusedFiles } from '../joinFiles';
import type { RevisionRow } from './revisionRow';

/** Where a history begins, and why. */
export interface HistoryBeginning {
  readonly reason: HistoryEnd;
  /** The last revision whose writes are missing, if the reader knows it. */
  readonly revision?: bigint;
}

/** Reads the writes of a scope backwards, a page at a time. */
export interface WritePages {
  /** Set once the last page was returned. */
  readonly beginning: HistoryBeginning | undefined;
  /** What the pages lack, as sentences. */
  readonly omissions: readonly string[];
  readonly unusedFiles: UnusedFiles;
  /**
   * Returns the next older writes with their values, newest first. A page can be empty although older writes exist. A
   * call that has failed can be repeated.
   * @throws EtcdscopeError what the source throws; `cancelled`.
   */
  next(): Promise<readonly RevisionRow[]>;
}

export const noUnusedFiles: UnusedFiles = { disagreeing: [], unreadable: [] };
