/**
 * What is known about a history. Except for the id, no field decreases as long as the history continues. A single
 * member can lag behind these values, but a response that a quorum agrees on cannot, if its call was sent later.
 */
export interface HistoryMark {
  readonly clusterId: bigint;
  readonly revision: bigint;
  /** The term of the last raft entry that was applied. */
  readonly raftTerm: bigint;
  /**
   * The number of raft entries that created no revision: the index minus the revision, as an entry creates at most one
   * revision. A restore keeps the revisions and starts a new log, so this number drops by the restored revision. Writes
   * do not make up for that. Only other entries do, such as leases and failed transactions, and there are fewer of
   * them. Undefined if unknown.
   */
  readonly otherEntries: bigint | undefined;
}
