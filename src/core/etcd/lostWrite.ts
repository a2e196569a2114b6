/** A guarded write whose response did not arrive. */
import type { KeyRange } from '../base/keyRange';
import type { CallOptions } from '../base/keyValue';

/** The write of one key, on the condition that nobody else has written it. */
export interface GuardedWrite {
  readonly key: Uint8Array;
  /** The mod revision that the key must have; 0n if it must not exist. */
  readonly expectedModRevision: bigint;
  /**
   * The value of the key at that revision, byte for byte as it is stored. Pass it whenever it was read: a cluster that
   * was set up again can have the same revisions with different values.
   */
  readonly expectedValue?: Uint8Array | undefined;
  /** Absent to delete the key. */
  readonly value?: Uint8Array;
  /** The lease to attach, 0n for none. If omitted, an existing key keeps its lease. */
  readonly lease?: bigint | undefined;
}

/** A write to which the cluster did not respond in time. It can have been carried out, or still be. */
export interface LostWrite {
  /** The keys that it writes or deletes. */
  readonly ranges: readonly KeyRange[];
  /** What it writes; absent for the deletion of a range. */
  readonly writes?: readonly GuardedWrite[];
  /** True if the caller reports the outcome of each key itself: `EtcdStore.writeTogether`. */
  readonly isReported?: boolean;
  /**
   * Returns the revision of the write if it was carried out, and how many keys it deleted; undefined if it was not, or
   * not yet.
   * @throws any error of reading; `revision.compacted` and `key.tooMany` if this can no longer be found out.
   */
  find(options?: CallOptions): Promise<{ readonly revision: bigint; readonly deleted?: number } | undefined>;
}
