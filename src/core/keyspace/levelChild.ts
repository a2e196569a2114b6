/** A level of the keyspace: the keys and directories directly below a prefix. */
import type { Delimiters } from './delimiters';
import { delimitersFrom, nextDelimiter } from './delimiters';
import { keyText } from './keyText';
import type { CountedSpan } from './spans';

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

export function chooseLevel(prefix: Uint8Array, delimiter: Uint8Array | string): Level {
  if (typeof delimiter === 'string') {
    return { prefix, delimiters: delimitersFrom(delimiter) };
  }
  return { prefix, delimiters: delimiter.length === 0 ? [] : [delimiter] };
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
