/** Helpers for lists, maps and records. */

/**
 * Returns the first index in a sorted list for which `isBefore` is false, or `to` if there is none.
 *
 * @param isBefore Must be true up to some index, and false from there on.
 */
export function firstNotBefore(isBefore: (index: number) => boolean, to: number, from = 0): number {
  let low = from;
  let high = to;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

/** A map that creates missing entries. After a maximum number of entries, all other names share one entry. */
export class BoundedMap<T> {
  private readonly entries = new Map<string, T>();
  private overflow: T | undefined;

  constructor(
    private readonly max: number,
    private readonly make: (name: string) => T,
    private readonly overflowName: string,
  ) {}

  get(name: string): T {
    const known = this.entries.get(name);
    if (known !== undefined) {
      return known;
    }
    if (this.entries.size < this.max) {
      const made = this.make(name);
      this.entries.set(name, made);
      return made;
    }
    this.overflow ??= this.make(this.overflowName);
    return this.overflow;
  }

  /** Returns the entries in the order in which they were created, with the shared one last. */
  values(): readonly T[] {
    return this.overflow === undefined ? [...this.entries.values()] : [...this.entries.values(), this.overflow];
  }
}

export interface BatchLimits<T> {
  readonly maxItems: number;
  /** The maximum sum of the sizes in one batch. */
  readonly maxSize: number;
  readonly sizeOf: (item: T) => number;
}

/** Splits a list into batches, in order. An item that is larger than the maximum has a batch of its own. */
export function batchesOf<T>(items: readonly T[], { maxItems, maxSize, sizeOf }: BatchLimits<T>): (readonly T[])[] {
  const batches: T[][] = [];
  let size = 0;
  for (const item of items) {
    const own = sizeOf(item);
    const last = batches.at(-1);
    if (last && last.length < maxItems && size + own <= maxSize) {
      last.push(item);
      size += own;
    } else {
      batches.push([item]);
      size = own;
    }
  }
  return batches;
}

/** Returns the runs of neighbors that have the same group. An item without a group is a run by itself. */
export function runsOf<T>(items: readonly T[], groupOf: (item: T) => unknown): T[][] {
  const runs: T[][] = [];
  let last: unknown;
  for (const item of items) {
    const group = groupOf(item);
    if (group !== undefined && group === last) {
      runs.at(-1)?.push(item);
    } else {
      runs.push([item]);
    }
    last = group;
  }
  return runs;
}

/** As `Map.groupBy`, which Node 20 lacks. */
export function groupBy<T, Key>(items: readonly T[], keyOf: (item: T) => Key): Map<Key, T[]> {
  const groups = new Map<Key, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    (groups.get(key) ?? groups.set(key, []).get(key))?.push(item);
  }
  return groups;
}

/** Returns `to`, after copying the used part of `from` to its start. */
export function copiedInto<T extends Uint32Array | Uint16Array | Uint8Array>(from: T, to: T, used = from.length): T {
  to.set(from.subarray(0, used));
  return to;
}

/** Returns the value of a key, after adding one if it has none. */
export function getOrCreate<Key, Value>(
  map: { get(key: Key): Value | undefined; set(key: Key, value: NoInfer<Value>): unknown },
  key: Key,
  create: () => NoInfer<Value>,
): Value {
  let value = map.get(key);
  if (value === undefined) {
    value = create();
    map.set(key, value);
  }
  return value;
}

export async function drain(items: AsyncIterable<unknown> | Iterable<unknown>): Promise<void> {
  for await (const _ of items) {
    // Only the reading matters.
  }
}

export function sumOf<T>(items: readonly T[], numberOf: (item: T) => number): number {
  return items.reduce((sum, item) => sum + numberOf(item), 0);
}

/**
 * Returns the items that are neither `false` nor undefined, for a list with optional ones:
 * `presentItems([name, isLeader && mark])`.
 */
export function presentItems<T>(items: readonly (T | false | undefined)[]): T[] {
  return items.filter((item): item is T => item !== false && item !== undefined);
}

/** Returns true if a value of unknown origin is an object with named properties, like a JSON object. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
