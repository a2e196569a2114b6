import type { KeyDifference } from '../../core/keyspace/compare/compareKeyspaces';
import { isIncompleteAt, type KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import { areSameClusters } from '../sameCluster';

/** A side of a comparison at the revision that is compared. */
export interface ReadSide {
  readonly reader: KeyspaceReader;
  readonly revision: bigint;
}

/**
 * Returns a function that finds the differences which only exist because the older side is an incomplete file: a key that is older than
 * that side existed there as well, although the file lacks it.
 */
export async function findsLackedKeys(
  left: ReadSide,
  right: ReadSide,
): Promise<(difference: KeyDifference) => boolean> {
  const [older, newer] = left.revision <= right.revision ? [left, right] : [right, left];
  if (!isIncompleteAt(older.reader, older.revision) || !(await areSameClusters(older.reader, newer.reader))) {
    return () => false;
  }
  return difference => {
    const [inOlder, inNewer] =
      older === left ? [difference.left, difference.right] : [difference.right, difference.left];
    return inOlder === undefined && inNewer !== undefined && BigInt(inNewer.createRevision) <= older.revision;
  };
}
