/** The differences as a tree. A directory that contains only one other directory shares its row, as in the keyspace view. */

import type { ListedDifference } from '../../../capabilities/recovery';
import { startsWithBytes } from '../../../core/base/bytes';
import { firstNotBefore } from '../../../core/base/collections';
import type { DifferenceKind } from '../../../core/keyspace/compare/compareKeyspaces';
import { type Delimiters, delimitersFrom, nextDelimiter, withoutDelimiter } from '../../../core/keyspace/delimiters';
import { keyText } from '../../../core/keyspace/keyText';

export type KindCounts = Readonly<Record<DifferenceKind, number>>;

export interface DirectoryNode {
  readonly kind: 'directory';
  /** Ends with the delimiter. */
  readonly prefix: Uint8Array;
  readonly name: string;
  readonly counts: KindCounts;
  /** Range of indexes in the list of visible differences: `from` is inclusive, `to` is exclusive. */
  readonly from: number;
  readonly to: number;
}

/**
 * The row of a single key. It has the shape of a `KeyTarget`, so that commands for keys accept it: of the right side, or of the left one if two
 * places are compared and only that one has the key.
 */
export interface DifferenceNode {
  readonly kind: 'difference';
  readonly connectionId: string;
  readonly key: Uint8Array;
  readonly name: string;
  readonly difference: ListedDifference;
}

/** The row that represents all entries beyond the maximum of a level. */
export interface MoreNode {
  readonly kind: 'more';
  /** The prefix of the level. */
  readonly prefix: Uint8Array;
  readonly count: number;
}

export type DifferenceTreeNode = DirectoryNode | DifferenceNode | MoreNode;

/** Maximum number of rows in one level. */
const maxRows = 2_000;

/** The tree for one state of the list. Every change creates a new tree. */
export class DifferenceTree {
  private readonly delimiters: Delimiters;

  /**
   * @param connectionId The connection of the right side.
   * @param leftId That of the left side, if two places are compared.
   */
  constructor(
    private readonly differences: readonly ListedDifference[],
    private readonly connectionId: string,
    delimiter: string,
    private readonly leftId?: string,
  ) {
    this.delimiters = delimitersFrom(delimiter);
  }

  /** Returns the rows of a directory, or those of the first level if there is no parent. */
  children(parent?: DirectoryNode): readonly DifferenceTreeNode[] {
    const prefix = parent?.prefix ?? new Uint8Array(0);
    const rows: DifferenceTreeNode[] = [];
    const end = parent?.to ?? this.differences.length;
    for (let from = parent?.from ?? 0; from < end; ) {
      if (rows.length === maxRows) {
        rows.push({ kind: 'more', prefix, count: end - from });
        break;
      }
      const to = this.endOfChild(from, end, prefix);
      rows.push(this.row(from, to, prefix));
      from = to;
    }
    return rows;
  }

  private row(from: number, to: number, parent: Uint8Array): DirectoryNode | DifferenceNode {
    const difference = this.at(from);
    const { key } = difference;
    const prefix = this.sharedDirectory(key, this.at(to - 1).key, parent);
    // On the first level, a single key is below a row for its directory: in one row, both would be too long to read.
    if (to - from === 1 && (parent.length > 0 || prefix.length === 0)) {
      const name = keyText(key.subarray(parent.length));
      const { leftId, connectionId } = this;
      const target =
        leftId !== undefined && difference.kind === 'deleted'
          ? { connectionId: leftId, key: difference.leftKey ?? key }
          : { connectionId, key };
      return { kind: 'difference', ...target, name: name || keyText(key), difference };
    }
    const ownName = keyText(withoutDelimiter(prefix, this.delimiters).subarray(parent.length));
    return { kind: 'directory', prefix, name: ownName || keyText(prefix), counts: this.count(from, to), from, to };
  }

  /**
   * Returns the index after the last key of the child that starts at `from`: all keys that share the next segment and its
   * delimiter.
   */
  private endOfChild(from: number, end: number, parent: Uint8Array): number {
    const { key } = this.at(from);
    const cut = nextDelimiter(key, this.delimiters, parent.length);
    if (!cut) {
      return from + 1;
    }
    const child = key.subarray(0, cut.end);
    return firstNotBefore(index => startsWithBytes(this.at(index).key, child), end, from + 1);
  }

  /** Returns the longest directory below `parent` that contains both keys, and therefore all keys between them. */
  private sharedDirectory(first: Uint8Array, last: Uint8Array, parent: Uint8Array): Uint8Array {
    let end = parent.length;
    for (;;) {
      const cut = nextDelimiter(first, this.delimiters, end);
      if (!cut || !startsWithBytes(last, first.subarray(0, cut.end))) {
        return first.subarray(0, end);
      }
      end = cut.end;
    }
  }

  private count(from: number, to: number): KindCounts {
    const counts = { created: 0, changed: 0, deleted: 0 };
    for (let at = from; at < to; at++) {
      counts[this.at(at).kind]++;
    }
    return counts;
  }

  private at(place: number): ListedDifference {
    return this.differences[place] as ListedDifference;
  }
}
