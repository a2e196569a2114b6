import { firstNotBefore } from '#core/base/collections';

/** A change moves at most twice as many items in memory, and 150,000 items make a few hundred chunks. */
const chunkLength = 256;

/**
 * A list that stays sorted. Adding and removing an item takes a binary search, and does not move the items of other
 * chunks.
 */
export class SortedList<Item> {
  /** None is empty. */
  private readonly chunks: Item[][] = [];
  private count: number;

  /**
   * @param compare Must not return 0 for different items, and must not change its answer while an item is in the list.
   * @param sorted The first items, in the order of `compare`.
   */
  constructor(
    private readonly compare: (one: Item, other: Item) => number,
    sorted: readonly Item[] = [],
  ) {
    for (let from = 0; from < sorted.length; from += chunkLength) {
      this.chunks.push(sorted.slice(from, from + chunkLength));
    }
    this.count = sorted.length;
  }

  get length(): number {
    return this.count;
  }

  /** Returns the index of the new item. */
  add(item: Item): number {
    const { chunk, chunkIndex, offset, index } = this.locate(item);
    chunk.splice(offset, 0, item);
    if (this.count++ === 0) {
      this.chunks.push(chunk);
    } else if (chunk.length > 2 * chunkLength) {
      this.chunks.splice(chunkIndex + 1, 0, chunk.splice(chunkLength));
    }
    return index;
  }

  /** Returns the index that the item had; undefined if it is not in the list. */
  remove(item: Item): number | undefined {
    const { chunk, chunkIndex, offset, index } = this.locate(item);
    if (chunk[offset] !== item) {
      return undefined;
    }
    chunk.splice(offset, 1);
    this.count--;
    if (chunk.length === 0) {
      this.chunks.splice(chunkIndex, 1);
    }
    return index;
  }

  /** Returns the index that an item has, or would have. */
  rank(item: Item): number {
    return this.locate(item).index;
  }

  /** Returns the items from one index up to, but not including, a different one. */
  slice(from = 0, end = this.count): Item[] {
    const items: Item[] = [];
    let start = 0;
    for (const chunk of this.chunks) {
      if (start >= end) {
        break;
      }
      if (start + chunk.length > from) {
        items.push(...chunk.slice(Math.max(0, from - start), end - start));
      }
      start += chunk.length;
    }
    return items;
  }

  private locate(item: Item) {
    const { chunks } = this;
    const isBefore = (other: Item | undefined) => other !== undefined && this.compare(other, item) < 0;
    // What follows all items belongs to the last chunk.
    const chunkIndex = firstNotBefore(at => isBefore(chunks[at]?.at(-1)), chunks.length - 1);
    const chunk = chunks[chunkIndex] ?? [];
    const offset = firstNotBefore(at => isBefore(chunk[at]), chunk.length);
    let index = offset;
    for (let at = 0; at < chunkIndex; at++) {
      index += chunks[at]?.length ?? 0;
    }
    return { chunk, chunkIndex, offset, index };
  }
}
