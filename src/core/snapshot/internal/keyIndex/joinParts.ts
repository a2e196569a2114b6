import { EtcdscopeError } from '../../../base/errors';
import { Damage } from '../../damageReport';
import { areApart } from '../pages/reachedPages';
import type {
  GroupedKeys,
  JoinedDirectories,
  KeyIndexData,
  KeyList,
  ReadPart,
  SharedPart,
  SortedShare,
} from './keyIndexData';
import { keyOrder } from './keyOrder';

/**
 * Returns true if the second part begins where the first one ends, and no page is in both. Otherwise, only a single
 * reader that starts at the beginning can determine which revision is corrupted, and which reference to a page is the
 * first.
 */
export function follow(first: ReadPart, second: ReadPart): boolean {
  const newest = first.entries.main.at(-1) ?? 0n;
  return newest <= (second.entries.main[0] ?? newest) && areApart(first.reached, second.reached);
}

/** Returns the data of a part that threads share. */
export function sharedPart({ keys, entries }: ReadPart): SharedPart {
  return { keys, isDeletion: entries.isDeletion };
}

/**
 * Creates an index from one part, or from two with consecutive revisions.
 * @param shares The sorted directories of the parts, in order.
 */
export function joinParts(
  parts: readonly [ReadPart, ReadPart?],
  shares: readonly [SortedShare, SortedShare?],
): KeyIndexData {
  const [first, second] = parts;
  const all = second ? [first, second] : [first];
  // Both threads have read the branch pages above their shares and recorded the same damage there.
  const damage = new Damage();
  for (const { page, reason } of all.flatMap(({ damagedPages }) => damagedPages)) {
    damage.note(page, reason);
  }
  const { compactRevision, inlinePage } = first;
  const revisions = all.flatMap(({ entries, bumpedRevision }) => [bumpedRevision, entries.main.at(-1) ?? 0n]);
  const indexParts = all.map(({ entries, keys: { directories, directory, groups, names } }) => ({
    entries,
    keys: { directories, directory, names, places: groups.places },
  }));
  return {
    parts: indexParts,
    ...keyOrder([first.keys, second?.keys], shares),
    // An empty store is at revision 1 (etcd-io/etcd, server/storage/mvcc/kvstore.go), and the current revision is never
    // lower than the compact revision.
    revision: [compactRevision, ...revisions].reduce((a, b) => (a > b ? a : b), 1n),
    compactRevision,
    ...(inlinePage && { inlinePage }),
    damage: damage.report(),
  };
}

const noDirectories = new Uint32Array(0);

/** The maximum size of all directories together that can be addressed. */
const maxBytes = 2 ** 31;

/** @throws EtcdscopeError `snapshot.tooLarge`. */
export function joinDirectories(first: GroupedKeys, second: GroupedKeys | undefined): JoinedDirectories {
  const a = first.directories;
  const b = second?.directories ?? { bytes: new Uint8Array(0), starts: new Uint32Array(1) };
  const orderB = second?.sortedDirectories ?? noDirectories;
  const orderA = first.sortedDirectories;
  const max = orderA.length + orderB.length;
  const keyBytes = a.bytes.length + b.bytes.length;
  if (keyBytes > maxBytes) {
    throw new EtcdscopeError('snapshot.tooLarge', { keyBytes, limit: maxBytes });
  }
  const bytes = new Uint8Array(keyBytes);
  const starts = new Uint32Array(max + 1);
  const inFirst = new Uint32Array(max);
  const inSecond = new Uint32Array(max);
  const rowsBefore = new Uint32Array(max + 1);
  let count = 0;
  for (let atA = 0, atB = 0; atA < orderA.length || atB < orderB.length; count++) {
    const inA = orderA[atA];
    const inB = orderB[atB];
    let order: number;
    if (inA === undefined) {
      order = 1;
    } else if (inB === undefined) {
      order = -1;
    } else {
      order = compareKeys(a, inA, b, inB);
    }
    const own = order <= 0 ? keyAt(a, inA ?? 0) : keyAt(b, inB ?? 0);
    bytes.set(own, starts[count]);
    starts[count + 1] = (starts[count] as number) + own.length;
    if (order <= 0) {
      inFirst[count] = (inA ?? 0) + 1;
      atA++;
    }
    if (order >= 0) {
      inSecond[count] = (inB ?? 0) + 1;
      atB++;
    }
    const [fromA, toA] = placesOf(first, inFirst[count] as number);
    const [fromB, toB] = placesOf(second, inSecond[count] as number);
    rowsBefore[count + 1] = (rowsBefore[count] as number) + (toA - fromA) + (toB - fromB);
  }
  return { count, bytes, starts, inFirst, inSecond, rowsBefore };
}

/**
 * Returns the range of a directory's rows in the groups of a part.
 * @param directory The number of the directory plus 1; 0 for none.
 */
export function placesOf(part: GroupedKeys | undefined, directory: number): readonly [from: number, to: number] {
  const starts = part?.groups.starts;
  return starts && directory > 0 ? [starts[directory - 1] as number, starts[directory] as number] : [0, 0];
}

function keyAt({ bytes, starts }: KeyList, key: number): Uint8Array {
  return bytes.subarray(starts[key], starts[key + 1]);
}

function compareKeys(a: KeyList, aKey: number, b: KeyList, bKey: number): number {
  return Buffer.compare(keyAt(a, aKey), keyAt(b, bKey));
}
