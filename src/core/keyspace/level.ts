/** Groups keys into the children of a level of the tree, by the first delimiter after the prefix. */
import { equalBytes, startsWithBytes } from '../base/bytes';
import { EtcdscopeError } from '../base/errors';
import { nextKey, prefixEnd } from '../base/keyValue';
import { type Delimiters, delimitersFrom, nextDelimiter } from './delimiters';
import { keyText } from './keyText';
import { type CountedSpan, reaches, type Span } from './partition';

/** A key or a directory directly below a prefix. */
export interface LevelChild {
  /** The segment as display text, see `keyText`. Empty for a key that equals the prefix, and for an empty segment. */
  readonly name: string;
  /** The key of a leaf, or the prefix of a directory, which ends with the delimiter. */
  readonly key: Uint8Array;
  readonly isLeaf: boolean;
  /** The exact number of keys below a directory; 1 for a leaf. */
  readonly count: number;
}

export interface Level {
  readonly prefix: Uint8Array;
  readonly delimiters: Delimiters;
}

/** A range of keys that are not grouped into children yet. It begins with the first key of a child. */
export interface Part extends CountedSpan {
  /**
   * `read`: read its keys page by page. `split`: find the end of its first child and what follows, without reading the
   * child.
   */
  readonly way: 'read' | 'split';
  /** The estimated number of its children, at least 1. */
  readonly expected: number;
}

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

export function chooseLevel(prefix: Uint8Array, delimiter: Uint8Array | string): Level {
  if (typeof delimiter === 'string') {
    return { prefix, delimiters: delimitersFrom(delimiter) };
  }
  return { prefix, delimiters: delimiter.length === 0 ? [] : [delimiter] };
}

/** Returns the end of the range of a child: the first key after it, or `endOfKeyspace` if no key can follow. */
export function endOfChild({ key, isLeaf }: Pick<LevelChild, 'key' | 'isLeaf'>): Uint8Array {
  return isLeaf ? nextKey(key) : prefixEnd(key);
}

/** Returns the child that `key` belongs to. The key must begin with the prefix of the level. */
export function childOfKey({ prefix, delimiters }: Level, key: Uint8Array, count: number): LevelChild {
  const cut = nextDelimiter(key, delimiters, prefix.length);
  return cut === undefined
    ? { name: keyText(key.subarray(prefix.length)), key, isLeaf: true, count: 1 }
    : {
        name: keyText(key.subarray(prefix.length, cut.start)),
        key: new Uint8Array(key.subarray(0, cut.end)),
        isLeaf: false,
        count,
      };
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
    } else if (keys.length === count || reaches(endOfChild(child), span.rangeEnd)) {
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

/**
 * The position after a page, and what is already known about the following children, so that the next page does not
 * read it again. Opaque to callers: pass the `next` of a page to the next call.
 */
export interface LevelCursor {
  readonly level: Level;
  /** The revision that all pages are read at, until it is compacted. */
  readonly revision: bigint;
  /** True if the caller requested the revision. Then the listing never continues at a different one. */
  readonly isRevisionAsked: boolean;
  /** The first key that the previous pages do not cover. */
  readonly from: Uint8Array;
  /** The children and parts from there on, in key order. Absent if only `from` is known. */
  readonly items?: readonly (LevelChild | Part)[];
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
