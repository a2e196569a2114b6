/** Groups keys into the children of a level of the tree, by the first delimiter after the prefix. */

import { equalBytes, startsWithBytes } from '../../base/bytes';
import { EtcdscopeError } from '../../base/errors';
import { nextKey, prefixEnd, reachesRangeEnd } from '../../base/keyRange';
import { childOfKey, type Level, type LevelChild, type LevelCursor, type Part } from '../levelChild';
import type { Span } from '../spans';

/** Parts with up to this many keys are read at once instead of split. */
export const alwaysRead = 64;

/**
 * Parts with more keys than this are split even if all of them are leaves: for each page of such a part, the server
 * would count all remaining keys.
 */
const alwaysSplit = 20_000;

/**
 * Keys are read in pages only if at least one in this many begins a new child. Otherwise the transfer is not worth it.
 */
const sparsestRead = 32;

/** Returns the end of the range of a child: the first key after it, or `endOfKeyspace` if no key can follow. */
export function endOfChild({ key, isLeaf }: Pick<LevelChild, 'key' | 'isLeaf'>): Uint8Array {
  return isLeaf ? nextKey(key) : prefixEnd(key);
}

/**
 * Groups the first keys of a span into children, as far as the keys cover them completely, and a part for the rest.
 * `keys` are the first keys of the span without a gap, and `count` is the number of all its keys. The span must begin
 * with the first key of a child.
 */
export function groupKeys(
  level: Level,
  span: Span,
  keys: readonly Uint8Array[],
  count: number,
): readonly (LevelChild | Part)[] {
  const items: (LevelChild | Part)[] = [];
  let at = 0;
  while (at < keys.length) {
    const first = keys[at] as Uint8Array;
    const child = childOfKey(level, first, count - at);
    const next = child.isLeaf ? at + 1 : firstOutside(keys, at, child.key);
    if (next < keys.length) {
      items.push({ ...child, count: next - at });
      at = next;
    } else if (keys.length === count || reachesRangeEnd(endOfChild(child), span.rangeEnd)) {
      items.push(child);
      at = next;
    } else {
      // The last child remains in the part, so that every part begins with a key that is known to exist.
      return [
        ...items,
        partOf(span, first, count - at, { children: items.length + 1, keys: keys.length, inLast: next - at }),
      ];
    }
  }
  return items;
}

function firstOutside(keys: readonly Uint8Array[], from: number, directory: Uint8Array): number {
  let at = from + 1;
  while (at < keys.length && startsWithBytes(keys[at] as Uint8Array, directory)) {
    at++;
  }
  return at;
}

function partOf(
  { rangeEnd }: Span,
  first: Uint8Array,
  count: number,
  seen: { readonly children: number; readonly keys: number; readonly inLast: number },
): Part {
  const isDirectoryLike = seen.inLast * 2 > seen.keys || seen.children * sparsestRead < seen.keys;
  const way = count > alwaysSplit || (isDirectoryLike && count > alwaysRead) ? 'split' : 'read';
  const expected = way === 'split' ? 1 : Math.max(1, Math.floor((count * seen.children) / seen.keys));
  return { first, rangeEnd, count, way, expected };
}

export function isPart(item: LevelChild | Part): item is Part {
  return 'rangeEnd' in item;
}

/** @throws EtcdscopeError `configuration.invalid` if the cursor belongs to a different level. */
export function requireSameLevel(cursor: LevelCursor, { prefix, delimiters }: Level): void {
  const known = cursor.level.delimiters;
  const hasSame =
    known.length === delimiters.length && known.every((one, at) => equalBytes(one, delimiters[at] ?? one));
  if (!equalBytes(cursor.level.prefix, prefix) || !hasSame) {
    throw new EtcdscopeError('configuration.invalid', { reason: 'the cursor belongs to another level' });
  }
}
