import { hasCode } from '#core/base/errors';
import { type KeyRange, nextKey, prefixEnd, reachesRangeEnd } from '#core/base/keyRange';
import type { KeyChange } from '../shared/writes/keyChanges';
import type { ConnectionTree } from './connectionTree';
import { exists, type ParentNode, type PrefixNode, rowOfKey } from './treeNode';

/** Maximum number of pending changes per connection. Beyond it, all levels are listed again instead. */
const maxWaiting = 32;

export interface ChangeFollowerOptions {
  changed(node: ParentNode): void;
  logProblem(error: unknown): void;
}

/**
 * Applies the writes of this window to the loaded levels, one after another for each connection. Unlike the events of a
 * watch, they are without a revision and can be ranges, so that the counts must be read again.
 */
export class ChangeFollower {
  private readonly waiting = new WeakMap<
    ConnectionTree,
    { readonly changes: KeyChange[]; readonly done: Promise<void> }
  >();

  constructor(private readonly options: ChangeFollowerOptions) {}

  /** Resolves when the change was applied. Never rejects. */
  follow(tree: ConnectionTree, change: KeyChange): Promise<void> {
    const waiting = this.waiting.get(tree);
    if (waiting) {
      waiting.changes.push(change);
      return waiting.done;
    }
    const changes = [change];
    const done = Promise.resolve().then(() => this.work(tree, changes));
    this.waiting.set(tree, { changes, done });
    return done;
  }

  private async work(tree: ConnectionTree, changes: KeyChange[]): Promise<void> {
    try {
      for (let change = changes[0]; change && !tree.signal.aborted; change = changes[0]) {
        if (changes.length > maxWaiting) {
          changes.length = 0;
          tree.invalidate(tree.root);
          this.options.changed(tree.root);
        } else {
          changes.shift();
          await this.take(tree, change);
        }
      }
    } finally {
      this.waiting.delete(tree);
    }
  }

  private async take(tree: ConnectionTree, change: KeyChange): Promise<void> {
    const path = directoriesAround(tree, change);
    const directory = path.at(-1) ?? tree.root;
    try {
      if (!(await isOnlyUpdated(tree, directory, change))) {
        if (!change.isByOtherClient) {
          tree.dismiss(change);
        }
        tree.invalidateLevel(directory);
        if (change.rangeEnd) {
          tree.invalidateRange({ key: change.key, rangeEnd: change.rangeEnd });
        }
      }
      this.options.changed(await recountPath(tree, path, directory));
    } catch (error) {
      if (!hasCode(error, 'cancelled')) {
        this.options.logProblem(error);
        // Listing the level that shows the change fails for the same reason, and displays it in a row.
        const shown = tree.loadedLevel(directory) ? directory : (path.at(-2) ?? tree.root);
        tree.invalidateLevel(shown);
        this.options.changed(shown);
      }
    }
  }
}

/**
 * Returns the directories that contain all of the changed keys, outermost first. Only the level of the last one may not
 * be loaded.
 */
function directoriesAround(tree: ConnectionTree, { key, rangeEnd = nextKey(key) }: KeyRange): PrefixNode[] {
  const path: PrefixNode[] = [];
  for (let level = tree.loadedLevel(tree.root); level; ) {
    const row = rowOfKey(level.rows, key);
    if (row?.kind !== 'prefix' || !reachesRangeEnd(prefixEnd(row.prefix), rangeEnd)) {
      break;
    }
    path.push(row);
    level = tree.loadedLevel(row);
  }
  return path;
}

/** Returns true if the change only updated the value of a key, which neither adds nor removes a row. */
async function isOnlyUpdated(
  tree: ConnectionTree,
  directory: ParentNode,
  { key, rangeEnd }: KeyRange,
): Promise<boolean> {
  const row = rangeEnd ? undefined : rowOfKey(tree.loadedLevel(directory)?.rows ?? [], key);
  if (row?.kind !== 'key' || !exists(row)) {
    return false;
  }
  const { count } = await tree.reader.range({ key, countOnly: true }, { signal: tree.signal });
  return count > 0;
}

/**
 * Updates the counts of a row and of those above it in a single call. If one of them no longer contains a key, the
 * level that shows it must be listed again.
 *
 * @param path The directories, from the outermost to the innermost.
 * @param shown The row that must be updated in any case: one of the directories, or the connection.
 * @returns The outermost row that must be updated. The rows below it come from memory unless they are stale.
 * @throws what the tree's reader throws.
 */
export async function recountPath(
  tree: ConnectionTree,
  path: readonly PrefixNode[],
  shown: ParentNode,
): Promise<ParentNode> {
  const changed = new Set<ParentNode>(await tree.recount(path));
  changed.add(shown);
  const vanished = path.findIndex(node => node.count === 0);
  if (vanished >= 0) {
    const parent = path[vanished - 1] ?? tree.root;
    tree.invalidateLevel(parent);
    changed.add(parent);
  }
  return [tree.root, ...path].find(node => changed.has(node)) ?? shown;
}
