import { type BatchLimits, batchesOf } from '../base/collections';

/**
 * Splits a list into batches as `batchesOf` does, but keeps neighbors of one group together, unless they exceed a batch on their own.
 * @param groupOf Returns the group of an item. Items without one are independent.
 */
export function groupedBatches<T>(
  items: readonly T[],
  { maxItems, maxSize, sizeOf }: BatchLimits<T>,
  groupOf: (item: T) => unknown,
): (readonly T[])[] {
  const sizeOfAll = (group: readonly T[]) => group.reduce((sum, item) => sum + sizeOf(item), 0);
  const groups: T[][] = [];
  let last: unknown;
  for (const item of items) {
    const group = groupOf(item);
    if (group !== undefined && group === last) {
      groups.at(-1)?.push(item);
    } else {
      groups.push([item]);
    }
    last = group;
  }
  const fitting = groups.flatMap(group => batchesOf(group, { maxItems, maxSize, sizeOf }));
  const batches: T[][] = [];
  let size = 0;
  for (const group of fitting) {
    const own = sizeOfAll(group);
    const batch = batches.at(-1);
    if (batch && batch.length + group.length <= maxItems && size + own <= maxSize) {
      batch.push(...group);
      size += own;
    } else {
      batches.push([...group]);
      size = own;
    }
  }
  return batches;
}
