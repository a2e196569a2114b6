/** Finds the keys that were deleted. */

import { emptyBytes } from '../base/bytes';
import { batchesOf, presentItems } from '../base/collections';
import type { KeyRange } from '../base/keyRange';
import { nextKey } from '../base/keyRange';
import type { CallOptions } from '../base/keyValue';
import { BatchedReader } from './batchedReader';
import type { CompareOptions, KeyDifference } from './compareKeyspaces';
import { compareKeyspaces, differenceOf } from './compareKeyspaces';
import type { KeyspaceReader } from './keyspaceReader';
import { multiRangeLimits } from './keyspaceReader';
import { readKeyAtRevision } from './readKey';

/**
 * What is known about the end of a key that had a lease. etcd stores the same deletion in each case.
 * - `leaseAlive`: a client deleted it, because its lease still exists in the cluster.
 * - `deleted`: a client deleted it, as a write-ahead log or a snapshot shows.
 * - `leaseEnded`: its lease expired or was revoked, as a write-ahead log shows.
 */
export type KeyEnd = 'leaseAlive' | 'deleted' | 'leaseEnded' | 'unknown';

/** The deletion of a key that had a lease. */
export interface LeasedDeletion {
  readonly key: Uint8Array;
  readonly revision: bigint;
  readonly lease: bigint;
}

export function isDeletedByClient(end: KeyEnd | undefined): boolean {
  return end === 'leaseAlive' || end === 'deleted';
}

/** The last deletion of a key. The key can exist again. */
export interface Deletion {
  readonly key: Uint8Array;
  readonly revision: bigint;
  /** The lease that the key had; 0n for none. Absent if the source does not say. */
  readonly lease?: bigint;
  /** True if the revision is an estimate, as in `KeyValue`. */
  readonly isLikely?: boolean;
  /** True if no file has the last value. */
  readonly isValueMissing?: boolean;
}

export interface Deletions {
  /** In key order. */
  readonly deletions: readonly Deletion[];
  /** The first revision that was searched. */
  readonly since: bigint;
  /** The current revision of the store. */
  readonly revision: bigint;
  /** False if deletions can be missing, because the server did not confirm that it has sent all. */
  readonly isComplete: boolean;
  /** The maximum number of deletions, if there can be more: these are the last ones. */
  readonly limit?: number;
}

export interface DeletionsOptions extends CallOptions {
  /** The parts of the prefix that the user can read; absent if that is all of it. A file has no such limits. */
  readonly parts?: readonly KeyRange[] | undefined;
}

/** A key that does not exist. The left side is its last state. */
export interface DeletedKey extends KeyDifference {
  /** The revision before the deletion, at which the last value can be read. */
  readonly leftRevision: bigint;
  /** True if it was deleted after the end of a file: other writes may have come before that. */
  readonly isAfterEnd?: boolean;
  /** True if only unused parts of a file have it: later values can be missing. */
  readonly isRemnant?: boolean;
}

export interface DeletedKeysOptions extends CallOptions {
  /**
   * The keyspace in which the keys are missing, if it is not that of the deletions: the cluster to which a file
   * belongs.
   */
  readonly current?: KeyspaceReader;
}

/** The reads have no values, so eight transactions are sent side by side. */
const checkedAtOnce = { ...multiRangeLimits, maxItems: 8 * multiRangeLimits.maxItems };

/** Yields the keys that were deleted and do not exist now, in key order. */
export async function* deletedKeys(
  reader: KeyspaceReader,
  deletions: readonly Deletion[],
  { signal, current: now = reader }: DeletedKeysOptions = {},
): AsyncGenerator<DeletedKey, void, undefined> {
  const past = new BatchedReader(reader, { signal });
  // A key that a file has again at its end has a later value than this deletion: see `keysDeletedLater`.
  const presents = now === reader ? [past] : [past, new BatchedReader(now, { signal })];
  const findLastState = async ({ key, revision }: Deletion): Promise<DeletedKey | undefined> => {
    const counts = await Promise.all(presents.map(each => each.range({ key, countOnly: true })));
    if (counts.some(({ count }) => count > 0)) {
      return undefined;
    }
    const leftRevision = revision - 1n;
    const left = await readKeyAtRevision(past, key, { revision: leftRevision, keysOnly: true });
    const difference = left === 'compacted' ? undefined : differenceOf(left, undefined);
    return difference && { ...difference, leftRevision };
  };
  for (const part of batchesOf(deletions, checkedAtOnce)) {
    yield* presentItems(await Promise.all(part.map(findLastState)));
  }
}

/** Yields the keys that exist at the end of a file, but no longer in its cluster, in key order. */
export async function* keysDeletedLater(
  file: KeyspaceReader,
  cluster: KeyspaceReader,
  options: Pick<CompareOptions, 'prefix' | 'signal' | 'onProgress'> = {},
): AsyncGenerator<DeletedKey, void, undefined> {
  const { revision } = await file.range({ key: nextKey(emptyBytes), countOnly: true }, options);
  for await (const difference of compareKeyspaces(file, cluster, { ...options, keysOnly: true })) {
    if (difference.kind === 'deleted') {
      yield { ...difference, leftRevision: revision, isAfterEnd: true };
    }
  }
}
