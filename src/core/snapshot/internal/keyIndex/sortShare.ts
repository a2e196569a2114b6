import { EtcdscopeError } from '../../../base/errors';
import { joinDirectories, placesOf } from './joinParts';
import type { GroupedKeys, KeyList, SharedPart, SortedShare } from './keyIndexData';
import { maxNameBytes } from './rowKeys';
import { SortingRoom, sameKeyFlag, sortKeys } from './sortKeys';

/** A share of the directories, as fractions of all rows. */
export interface RowShare {
  readonly from: number;
  readonly to: number;
}

/**
 * Sorts the rows of each directory by name. Rows of the second part are numbered after those of the first.
 * @throws EtcdscopeError `snapshot.tooLarge`.
 */
export function sortShare(parts: readonly [SharedPart, SharedPart?], share: RowShare): SortedShare {
  const [first, second] = parts;
  const directories = joinDirectories(first.keys, second?.keys);
  const { count, inFirst, inSecond, rowsBefore } = directories;
  const total = rowsBefore[count] as number;
  const isBefore = (directory: number, fraction: number): boolean =>
    directory < count && (rowsBefore[directory] as number) < total * fraction;
  let from = 0;
  while (isBefore(from, share.from)) {
    from++;
  }
  let to = from;
  let max = 0;
  let maxBytes = 0;
  while (isBefore(to, share.to)) {
    const bytes = nameBytes(first.keys, inFirst[to] as number) + nameBytes(second?.keys, inSecond[to] as number);
    max = Math.max(max, (rowsBefore[to + 1] as number) - (rowsBefore[to] as number));
    maxBytes = Math.max(maxBytes, bytes);
    to++;
  }
  const offset = rowsBefore[from] as number;
  const rows = new Uint32Array((rowsBefore[to] as number) - offset);
  const names = new JoinedNames(max, maxBytes);
  const room = new SortingRoom(max);
  const firstOfSecond = first.keys.directory.length;
  for (let directory = from; directory < to; directory++) {
    const start = (rowsBefore[directory] as number) - offset;
    const own = rows.subarray(start, (rowsBefore[directory + 1] as number) - offset);
    names.clear();
    names.take(first.keys, inFirst[directory] as number, 0);
    if (second) {
      names.take(second.keys, inSecond[directory] as number, firstOfSecond);
    }
    names.sortInto(own, room);
  }
  const isDeletion = (row: number): boolean =>
    (row < firstOfSecond ? first.isDeletion[row] : second?.isDeletion[row - firstOfSecond]) === 1;
  return { directories, rows, current: currentRows(rows, isDeletion, total) };
}

/**
 * Returns the size in bytes of a directory's names in a part.
 * @param directory The number of the directory plus 1; 0 for none.
 */
function nameBytes(keys: GroupedKeys | undefined, directory: number): number {
  const [from, to] = placesOf(keys, directory);
  return keys ? (keys.names.starts[to] as number) - (keys.names.starts[from] as number) : 0;
}

/** The names of one directory from both parts, concatenated. */
class JoinedNames implements KeyList {
  readonly bytes: Uint8Array;
  readonly starts: Uint32Array;
  private readonly rows: Uint32Array;
  private count = 0;

  /**
   * @param max The maximum number of names in one directory.
   * @param maxBytes The maximum size of these names in bytes.
   * @throws EtcdscopeError `snapshot.tooLarge`.
   */
  constructor(max: number, maxBytes: number) {
    if (maxBytes > maxNameBytes) {
      throw new EtcdscopeError('snapshot.tooLarge', { keyBytes: maxBytes, limit: maxNameBytes });
    }
    this.bytes = new Uint8Array(maxBytes);
    this.starts = new Uint32Array(max + 1);
    this.rows = new Uint32Array(max);
  }

  /** Starts the next directory. */
  clear(): void {
    this.count = 0;
  }

  /**
   * Adds the names from one part.
   * @param directory The number of the directory plus 1; 0 for none.
   * @param firstRow The number of the part's first row.
   */
  take(keys: GroupedKeys, directory: number, firstRow: number): void {
    const { groups, names } = keys;
    const [from, to] = placesOf(keys, directory);
    const nameStart = names.starts[from] as number;
    const used = this.starts[this.count] as number;
    this.bytes.set(names.bytes.subarray(nameStart, names.starts[to]), used);
    for (let at = from; at < to; at++) {
      this.rows[this.count++] = (groups.rows[at] as number) + firstRow;
      this.starts[this.count] = (names.starts[at + 1] as number) - nameStart + used;
    }
  }

  /** Writes the rows sorted by name, flagged like in `sortKeys`. */
  sortInto(order: Uint32Array, room: SortingRoom): void {
    for (let name = 0; name < order.length; name++) {
      order[name] = name;
    }
    sortKeys(this, order, room);
    for (let at = 0; at < order.length; at++) {
      const flagged = order[at] as number;
      order[at] = (this.rows[flagged & ~sameKeyFlag] as number) | (flagged & sameKeyFlag);
    }
  }
}

/**
 * Returns the state of the keys at a revision. For each place in key order: the row plus 1 if it is the key's newest
 * visible row and not a deletion, otherwise 0.
 * @param order The rows in key order. Those of one key are adjacent, and all but the first are flagged.
 * @param rowsSeen The number of rows that are visible at the revision, counted from the first row.
 */
export function currentRows(order: Uint32Array, isDeletion: (row: number) => boolean, rowsSeen: number): Uint32Array {
  const current = new Uint32Array(order.length);
  for (let place = 0; place < order.length; place++) {
    const row = (order[place] as number) & ~sameKeyFlag;
    const next = place + 1 < order.length ? (order[place + 1] as number) : 0;
    const isOverwritten = (next & sameKeyFlag) !== 0 && (next & ~sameKeyFlag) < rowsSeen;
    if (row < rowsSeen && !isOverwritten && !isDeletion(row)) {
      current[place] = row + 1;
    }
  }
  return current;
}
