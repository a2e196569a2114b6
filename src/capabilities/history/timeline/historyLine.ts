import type { RevisionRow } from './revisionRow';

export interface HistoryLine {
  /** The write that the line shows. For a transaction, its first write, and for a series, its newest. */
  readonly row: RevisionRow;
  /** The writes that are folded into the line, newest first. For a group, all of its writes. */
  readonly folded: readonly RevisionRow[];
  /** True for the many keys of one transaction, such as the deletion of a prefix, and for a series of alike writes. */
  readonly isGroup?: boolean;
  /** The fields that all writes of a series have changed. */
  readonly fields?: string;
  /** True if nobody has asked for the write, and it follows from no listed change. */
  readonly isRoutine?: boolean;
}
