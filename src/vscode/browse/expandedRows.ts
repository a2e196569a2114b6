import { LRUCache } from 'lru-cache';
import { anyText } from '#core/base/shape';
import type { EditorStorage, Stored } from '../shared/editorStorage';
import { nodeId, type PrefixNode, type TreeNode } from './treeNode';

const maxExpanded = 200;

/**
 * The directories and namespaces that are expanded. VS Code forgets them with a reload of the window, and if their
 * parent changes, as when a first key beside `/registry/` makes `/` the top row.
 */
export class ExpandedRows {
  private readonly ids = new LRUCache<string, true>({ max: maxExpanded });
  /** They are not saved. A favorite begins collapsed, because expanding it counts as opening it. */
  private readonly favorites = new WeakMap<TreeNode, boolean>();
  private readonly stored: Stored<readonly string[]>;

  constructor(storage: EditorStorage) {
    this.stored = storage.list('keyspace.expandedRows', anyText);
    for (const id of this.stored.read()) {
      this.ids.set(id, true);
    }
  }

  has(node: TreeNode): boolean {
    return this.favorites.get(node) ?? this.ids.has(nodeId(node));
  }

  set(node: TreeNode, isExpanded: boolean): void {
    if (node.kind === 'prefix' && node.favorite) {
      this.favorites.set(node, isExpanded);
      return;
    }
    if (node.kind !== 'prefix' && !(node.kind === 'group' && node.scope)) {
      return;
    }
    if (isExpanded) {
      this.ids.set(nodeId(node), true);
    } else {
      this.ids.delete(nodeId(node));
    }
    void this.stored.write([...this.ids.rkeys()]);
  }

  /** Remembers a top row as expanded. It stands for a chain of directories, each of which can become a row. */
  expandTopRow(node: PrefixNode): void {
    const { prefix } = node;
    for (const [index, byte] of prefix.subarray(0, maxExpanded).entries()) {
      if (byte === prefix.at(-1)) {
        this.ids.set(nodeId({ ...node, prefix: prefix.subarray(0, index + 1) }), true);
      }
    }
  }
}
