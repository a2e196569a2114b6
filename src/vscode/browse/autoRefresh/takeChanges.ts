import { hexFromBytes } from '../../../core/base/bytes';
import { getOrCreate } from '../../../core/base/collections';
import { pageTowards } from '../adjacentPages';
import type { ConnectionTree } from '../connectionTree';
import { exists, type KeyNode, type LoadedLevel, type ParentNode, type PrefixNode, rowOfKey } from '../treeNode';

/** A change to a single key, without its value. */
export interface TreeChange {
  readonly key: Uint8Array;
  readonly revision: bigint;
  readonly isDelete: boolean;
  /** True if the key did not exist before. */
  readonly isNew: boolean;
}

/** The effects of changes on the loaded levels. */
export interface TakenChanges {
  /** Directories whose number of keys changed. */
  readonly counted: ReadonlySet<PrefixNode>;
  /** Keys whose values changed, by level. */
  readonly written: ReadonlyMap<ParentNode, ReadonlySet<KeyNode>>;
  /** Levels in which rows were added or removed, each with its new keys in hexadecimal. */
  readonly outdated: ReadonlyMap<ParentNode, ReadonlySet<string>>;
}

/**
 * Applies changes as far as possible without a request to the cluster: updates the counts, and returns which levels must be
 * listed again. Every level and count has a revision, and ignores older changes.
 */
export function takeChanges(tree: ConnectionTree, changes: readonly TreeChange[]): TakenChanges {
  const counted = new Set<PrefixNode>();
  const written = new Map<ParentNode, Set<KeyNode>>();
  const outdated = new Map<ParentNode, Set<string>>();
  const outdate = (parent: ParentNode) => getOrCreate(outdated, parent, () => new Set<string>());
  const takeInto = (level: LoadedLevel, row: KeyNode | undefined, { key, isDelete }: TreeChange) => {
    if (row && isDelete) {
      outdate(level.parent);
    } else if (row) {
      getOrCreate(written, level.parent, () => new Set<KeyNode>()).add(row);
    } else if (pageTowards(level, key)) {
      level.hasChangedBeyond = true;
    } else if (!isDelete) {
      outdate(level.parent).add(hexFromBytes(key));
    }
  };
  for (const change of changes) {
    if (tree.layout?.ignores(change.key)) {
      continue;
    }
    if ((change.isNew || change.isDelete) && tree.layout?.changesGroups(change)) {
      outdate(tree.root);
    }
    let parent: ParentNode = tree.root;
    for (let level = tree.loadedLevel(parent); level; level = tree.loadedLevel(parent)) {
      if (level.loading !== undefined) {
        // A listing in progress may be older than the change, and replaces what is changed here.
        outdate(parent);
      }
      const row = rowOfKey(level.rows, change.key);
      if (row?.kind === 'prefix') {
        count(row, change, counted);
        if (row.count === 0 || !exists(row)) {
          outdate(parent);
        }
        parent = row;
        continue;
      }
      if (change.revision > level.revision) {
        takeInto(level, row && exists(row) ? row : undefined, change);
      }
      break;
    }
  }
  return { counted, written, outdated };
}

function count(row: PrefixNode, change: TreeChange, counted: Set<PrefixNode>): void {
  if ((change.isDelete || change.isNew) && (row.countedAt === undefined || change.revision > row.countedAt)) {
    row.count = Math.max(0, row.count + (change.isDelete ? -1 : 1));
    counted.add(row);
  }
}
