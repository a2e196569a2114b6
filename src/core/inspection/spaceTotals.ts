/** The sizes of the keys below a prefix. */

/** What keys take, and how often they were written. */
export interface SpaceTotals {
  readonly keys: number;
  /** The size of keys and values. */
  readonly bytes: number;
  /** Writes since each key was created, deletions not included. */
  readonly writes: number;
  /**
   * The size of older revisions, also of deleted keys. 0 if the source does not report it: only a snapshot file does.
   */
  readonly past: number;
}

export const emptyTotals: SpaceTotals = { keys: 0, bytes: 0, writes: 0, past: 0 };

/** A prefix or a key, with what is below it. */
export interface SpaceArea extends SpaceTotals {
  /** Its own key, or the prefix of its keys. */
  readonly key: Uint8Array;
  readonly isPrefix: boolean;
  /** The largest and the most written areas below, by size. Empty for a key. */
  readonly parts: readonly SpaceArea[];
  /** Everything below that is not in {@link parts}. */
  readonly rest: SpaceTotals;
}

/** The sums of a prefix on the first levels. */
export interface PrefixTotals extends SpaceTotals {
  readonly prefix: Uint8Array;
}
