import * as l10n from '@vscode/l10n';
import { equalBytes, startsWithBytes } from '#core/base/bytes';
import { shortenedKey } from '#report/keyInput';
import { pageTowards } from './adjacentPages';
import type { ConnectionTree } from './connectionTree';
import { bytesOfNode, exists, type LevelNode, type LoadedLevel, type ParentNode } from './treeNode';

/** The position of a key or directory in the tree, or where it would be. */
export interface RowLocation {
  /** The row itself, or the nearest one. */
  readonly node: ParentNode | LevelNode;
  /** `tooDeep`: there are more levels above it than {@link maxLevels}. `spread`: its keys are in several namespaces. */
  readonly outcome: 'found' | 'missing' | 'tooDeep' | 'spread';
  /** Rows whose children changed, so that they must be updated. */
  readonly changed: readonly ParentNode[];
}

/** What to find: a key, or a directory by its prefix. */
export interface RowTarget {
  readonly kind: LevelNode['kind'];
  readonly bytes: Uint8Array;
}

/** Maximum number of levels between the connection and a row. */
const maxLevels = 64;

/**
 * Finds a row, starting at the connection, and loads levels if necessary. If the row is not among the loaded rows of
 * its level, the page around it replaces them.
 * @throws what listing throws.
 */
export async function locateRow(tree: ConnectionTree, target: RowTarget): Promise<RowLocation> {
  const changed: ParentNode[] = [];
  let node: ParentNode = tree.root;
  const { layout } = tree;
  if (layout) {
    const before = layout.topRows()?.length;
    if (!(await layout.prepareFor(target.kind, target.bytes))) {
      return { node, outcome: 'spread', changed };
    }
    // The key is in a namespace that had no row.
    if (before !== undefined && before !== layout.topRows()?.length) {
      changed.push(node);
    }
  }
  for (let levels = 0; levels < maxLevels; levels++) {
    const level = await tree.level(node);
    const found = findInLevel(level, target) ?? (await findBeyond(tree, level, target, changed));
    if (!found) {
      return { node, outcome: 'missing', changed };
    }
    if (isTarget(found, target)) {
      return { node: found, outcome: 'found', changed };
    }
    if (found.kind === 'key' || !startsWithBytes(target.bytes, found.prefix)) {
      return { node: found, outcome: 'missing', changed };
    }
    node = found;
  }
  return { node, outcome: 'tooDeep', changed };
}

/** Returns the row of a level that is the target, or that leads to it. */
function findInLevel({ rows }: LoadedLevel, target: RowTarget): LevelNode | undefined {
  const existing = rows.filter(exists);
  return existing.find(row => isTarget(row, target)) ?? existing.find(row => leadsTo(row, target));
}

/** Returns the same row from the part of the level that is not loaded. */
async function findBeyond(
  tree: ConnectionTree,
  level: LoadedLevel,
  target: RowTarget,
  changed: ParentNode[],
): Promise<LevelNode | undefined> {
  const page = pageTowards(level, target.bytes);
  if (!page) {
    return undefined;
  }
  changed.push(level.parent);
  // If a single page is sufficient, the existing rows can remain.
  await tree.loadMore(level, page);
  const isReached = pageTowards(level, target.bytes) === undefined;
  return findInLevel(isReached ? level : await tree.levelAround(level.parent, target.bytes), target);
}

function isTarget(row: LevelNode, target: RowTarget): boolean {
  return row.kind === target.kind && equalBytes(bytesOfNode(row), target.bytes);
}

/**
 * Returns true for a directory that contains the target, and for the row that a target prefix shares with deeper
 * directories.
 */
function leadsTo(row: LevelNode, target: RowTarget): boolean {
  return (
    row.kind === 'prefix' &&
    (startsWithBytes(target.bytes, row.prefix) ||
      (target.kind === 'prefix' && startsWithBytes(row.prefix, target.bytes)))
  );
}

/** Returns the sentence that says why a different row than that of the target is selected. */
export function notFoundText(outcome: Exclude<RowLocation['outcome'], 'found'>, { bytes }: RowTarget): string {
  const text = shortenedKey(bytes);
  switch (outcome) {
    case 'missing':
      return l10n.t("'{0}' does not exist. The nearest row is selected.", text);
    case 'tooDeep':
      return l10n.t("'{0}' has too many directories above it. The nearest row is selected.", text);
    case 'spread':
      return l10n.t(
        "'{0}' has no row while the tree is grouped by namespace. Choose Show Keys as Stored above the tree.",
        text,
      );
  }
}
