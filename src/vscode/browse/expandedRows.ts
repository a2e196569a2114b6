/** VS Code forgets that a row is expanded if its parent changes, as when a first key beside `/registry/` makes `/` the top row. */
import { LRUCache } from 'lru-cache';
import { nodeId, type PrefixNode } from './treeNode';

const maxExpanded = 200;

/** The ids of the rows that are expanded. */
export const expandedRows = new LRUCache<string, true>({ max: maxExpanded });

/** Remembers a top row as expanded. It stands for a chain of directories, each of which can become a row. */
export function expandTopRow(node: PrefixNode): void {
  const { prefix } = node;
  for (const [index, byte] of prefix.subarray(0, maxExpanded).entries()) {
    if (byte === prefix.at(-1)) {
      expandedRows.set(nodeId({ ...node, prefix: prefix.subarray(0, index + 1) }), true);
    }
  }
}
