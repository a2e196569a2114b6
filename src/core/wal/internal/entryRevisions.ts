/** The revisions after some entries of a log, whose times are known. */
export class EntryRevisions {
  private readonly lastOfSegments: bigint[];
  private readonly requested: Map<number, bigint>;

  /** @param indexes The Raft indexes of entries whose revisions are needed. */
  constructor(
    segments: number,
    private readonly indexes: readonly number[],
  ) {
    this.lastOfSegments = Array.from({ length: segments }, () => 0n);
    this.requested = new Map(indexes.map(index => [index, 0n]));
  }

  /** Records the revision after an entry. */
  set(index: number, segment: number, revision: bigint): void {
    this.lastOfSegments[segment] = revision;
    if (this.requested.has(index)) {
      this.requested.set(index, revision);
    }
  }

  /** For each file of the log, the revision after its last entry; 0n if no entry of it was applied. */
  ofSegments(): readonly bigint[] {
    return this.lastOfSegments;
  }

  /** For each of the requested indexes, the revision after its entry; 0n if it was not applied. */
  ofIndexes(): readonly bigint[] {
    return this.indexes.map(index => this.requested.get(index) ?? 0n);
  }
}
