import { emptyBytes, equalBytes } from '#core/base/bytes';
import { endOfKeyspace, isBeforeRangeEnd, prefixEnd, prefixRange } from '#core/base/keyRange';
import type { Span } from '#core/keyspace/spans';
import type { KeyNode, LoadedLevel } from '../treeNode';
import { exists } from '../treeNode';

/** The keys of a level between two of its directories. */
export interface LevelPiece {
  readonly span: Span;
  /** In key order, including deleted ones. There can be none. */
  readonly rows: readonly KeyNode[];
}

/** Returns what is left of the loaded range of a level without its directories, in key order. */
export function cutAroundDirectories({ parent, start, next, rows }: LoadedLevel): readonly LevelPiece[] {
  const all = prefixRange(parent.kind === 'prefix' ? parent.prefix : emptyBytes);
  const pieces: LevelPiece[] = [];
  let key = start ?? all.key;
  let keyRows: KeyNode[] = [];
  const endPiece = (rangeEnd: Uint8Array) => {
    if (isBeforeRangeEnd(key, rangeEnd)) {
      pieces.push({ span: { key, rangeEnd }, rows: keyRows });
    }
    keyRows = [];
  };
  for (const row of rows) {
    if (row.kind === 'key') {
      keyRows.push(row);
    } else if (exists(row)) {
      // As the end of a range, the directory that is a single NUL would stand for the end of the keyspace.
      if (!equalBytes(row.prefix, endOfKeyspace)) {
        endPiece(row.prefix);
      }
      key = prefixEnd(row.prefix);
      if (equalBytes(key, endOfKeyspace)) {
        return pieces;
      }
    }
  }
  endPiece(next?.from ?? all.rangeEnd);
  return pieces;
}
