/** The sizes of the keys below a prefix. */

/** What keys take, and how often they were written. */
export interface Totals {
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

export const nothing: Totals = { keys: 0, bytes: 0, writes: 0, past: 0 };

/** A prefix or a key, with what is below it. */
export interface Area extends Totals {
  /** Its own key, or the prefix of its keys. */
  readonly key: Uint8Array;
  readonly isPrefix: boolean;
  /** The largest and the most written areas below, by size. Empty for a key. */
  readonly parts: readonly Area[];
  /** Everything below that is not in {@link parts}. */
  readonly rest: Totals;
}

/** The sums of a prefix on the first levels. */
export interface PrefixTotals extends Totals {
  readonly prefix: Uint8Array;
}
