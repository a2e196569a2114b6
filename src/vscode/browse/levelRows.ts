import { compareBytes, emptyBytes, hexFromBytes, startsWithBytes } from '#core/base/bytes';
import { type Delimiters, delimiterAtEnd, delimitersFrom } from '#core/keyspace/delimiters';
import { keyText } from '#core/keyspace/keyText';
import type { LevelChild } from '#core/keyspace/levelChild';
import { pageTowards } from './adjacentPages';
import { bytesOfNode, type LevelNode, type LoadedLevel, type ParentNode, rowOfKey } from './treeNode';

/**
 * Returns the rows for the children of a level. If there already is a row for the same child, its object is used again.
 * @param revision The revision at which the children were listed.
 */
export function rowsOfChildren(
  parent: ParentNode,
  children: readonly LevelChild[],
  before: readonly LevelNode[],
  delimiter: string,
  revision: bigint,
): LevelNode[] {
  const known = new Map(before.map(row => [identity(row.kind, bytesOfNode(row)), row]));
  // Beside Kubernetes' compact_rev_key, the row `/registry` or `/` would cost a click for nothing.
  const isAlone =
    parent.kind === 'connection' && children.filter(({ key }) => keyText(key) !== 'compact_rev_key').length === 1;
  const delimiters = delimitersFrom(delimiter);
  return children.map(child => {
    const row = known.get(identity(child.isLeaf ? 'key' : 'prefix', child.key)) ?? newRow(parent, child, delimiters);
    row.deletedAt = undefined;
    if (row.kind === 'prefix') {
      row.count = child.count;
      row.countedAt = revision;
      row.isAlone = isAlone;
    } else {
      row.isFolded = false;
    }
    return row;
  });
}

/** The maximum number of deleted rows in a level. */
const maxDeletedRows = 500;

/**
 * Returns the rows of a level that was listed again, together with those that it has lost, which are marked as deleted.
 * @param earlier The former rows that may stay.
 */
export function withDeletedRows(level: LoadedLevel, earlier: readonly LevelNode[]): readonly LevelNode[] {
  const { rows } = level;
  // At the top, `/registry/` and `/` replace each other although nothing is deleted.
  const isListed = (row: LevelNode) =>
    rowOfKey(rows, bytesOfNode(row)) !== undefined ||
    (row.kind === 'prefix' && rows.some(other => startsWithBytes(bytesOfNode(other), row.prefix)));
  const deleted = earlier.filter(row => !isListed(row) && !pageTowards(level, bytesOfNode(row)));
  for (const row of deleted) {
    row.deletedAt ??= Date.now();
    if (row.kind === 'prefix') {
      row.count = 0;
    }
  }
  const newest = deleted.sort((a, b) => (b.deletedAt ?? 0) - (a.deletedAt ?? 0)).slice(0, maxDeletedRows);
  return newest.length === 0 ? rows : [...rows, ...newest].sort((a, b) => compareBytes(bytesOfNode(a), bytesOfNode(b)));
}

function identity(kind: LevelNode['kind'], bytes: Uint8Array): string {
  return `${kind} ${hexFromBytes(bytes)}`;
}

function newRow(parent: ParentNode, child: LevelChild, delimiters: Delimiters): LevelNode {
  const { connectionId } = parent;
  const { key, isLeaf, count } = child;
  const name = nameOf(parent, child, delimiters);
  return isLeaf
    ? { kind: 'key', connectionId, key, name }
    : { kind: 'prefix', connectionId, prefix: key, name, count, isAlone: false };
}

/**
 * Returns the segment of a row. If it is empty, a key that is equal to its directory's prefix is named after the
 * directory, and any other row after the delimiter. With several delimiters, those after the first are part of the
 * name: `a/` and `a:` are different directories.
 */
function nameOf(parent: ParentNode, { key, isLeaf, name }: LevelChild, delimiters: Delimiters): string {
  const ending = delimiterAtEnd(key, delimiters);
  const delimiter = keyText(ending ?? delimiters[0] ?? emptyBytes);
  if (name !== '') {
    return isLeaf || !ending || ending === delimiters[0] ? name : `${name}${delimiter}`;
  }
  if (!isLeaf || parent.kind !== 'prefix') {
    return delimiter;
  }
  return parent.name.endsWith(delimiter) ? parent.name : `${parent.name}${delimiter}`;
}
