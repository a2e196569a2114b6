import type { IndexPart } from './keyIndexData';
import { sameKeyFlag } from './sortKeys';

/** The keys of all rows, by their place in key order. */
export class Keys {
  private readonly first: IndexPart;
  private readonly second: IndexPart;
  private readonly firstOfSecond: number;

  /** @param order See `KeyIndexData`. */
  constructor(
    parts: readonly IndexPart[],
    private readonly order: Uint32Array,
  ) {
    const [first, second] = parts as readonly [IndexPart, IndexPart?];
    this.first = first;
    this.second = second ?? first;
    this.firstOfSecond = first.entries.count;
  }

  /** The number of places, which equals the number of rows. */
  get count(): number {
    return this.order.length;
  }

  rowAt(place: number): number {
    return (this.order[place] as number) & ~sameKeyFlag;
  }

  /** Returns the place after the last row with the same key. */
  endOfKey(place: number): number {
    let end = place + 1;
    while (((this.order[end] ?? 0) & sameKeyFlag) !== 0) {
      end++;
    }
    return end;
  }

  /** Returns a copy of the key. */
  at(place: number): Uint8Array {
    return this.ofRow(this.rowAt(place));
  }

  ofRow(row: number): Uint8Array {
    const isFirst = row < this.firstOfSecond;
    const { directories, directory, names, places } = (isFirst ? this.first : this.second).keys;
    const own = isFirst ? row : row - this.firstOfSecond;
    const { bytes, starts } = directories;
    const inDirectory = directory[own] as number;
    const path = bytes.subarray(starts[inDirectory], starts[inDirectory + 1]);
    const inGroups = places[own] as number;
    const name = names.bytes.subarray(names.starts[inGroups], names.starts[inGroups + 1]);
    const key = new Uint8Array(path.length + name.length);
    key.set(path);
    key.set(name, path.length);
    return key;
  }

  /** Returns a negative number if the key at a place sorts before `key`, a positive one if it sorts after it. */
  compare(place: number, key: Uint8Array): number {
    const row = this.rowAt(place);
    const isFirst = row < this.firstOfSecond;
    const { directories, directory, names, places } = (isFirst ? this.first : this.second).keys;
    const own = isFirst ? row : row - this.firstOfSecond;
    const inDirectory = directory[own] as number;
    const start = directories.starts[inDirectory] as number;
    const length = (directories.starts[inDirectory + 1] as number) - start;
    const shorter = Math.min(length, key.length);
    for (let at = 0; at < shorter; at++) {
      const difference = (directories.bytes[start + at] as number) - (key[at] as number);
      if (difference !== 0) {
        return difference;
      }
    }
    if (shorter < length) {
      return 1;
    }
    const inGroups = places[own] as number;
    return compareRest(
      names.bytes,
      names.starts[inGroups] as number,
      names.starts[inGroups + 1] as number,
      key,
      length,
    );
  }
}

/** Compares the bytes from `start` to `end` with the rest of a key after `from`. */
function compareRest(bytes: Uint8Array, start: number, end: number, key: Uint8Array, from: number): number {
  let at = start;
  let inKey = from;
  while (at < end && inKey < key.length) {
    const difference = (bytes[at++] as number) - (key[inKey++] as number);
    if (difference !== 0) {
      return difference;
    }
  }
  return end - at - (key.length - inKey);
}
