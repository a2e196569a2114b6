import { compareBytes } from '#core/base/bytes';
import { bytesOfNode, type LoadedLevel } from './treeNode';

export type AdjacentPage = 'previous' | 'next';

/** Returns true if a level has rows before or after those that are loaded. */
export function hasPage({ start, next }: LoadedLevel, page: AdjacentPage): boolean {
  return (page === 'next' ? next : start) !== undefined;
}

/** Returns the page in whose direction a key is, if it is outside of the loaded rows; otherwise undefined. */
export function pageTowards({ rows, start, next }: LoadedLevel, key: Uint8Array): AdjacentPage | undefined {
  if (start && compareBytes(key, start) < 0) {
    return 'previous';
  }
  const last = rows.at(-1);
  return next && (!last || compareBytes(bytesOfNode(last), key) < 0) ? 'next' : undefined;
}
