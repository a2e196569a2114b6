/** Plans the deletion of the keys below some prefixes. */

import type { CallOptions, KeyValue } from '../base/keyValue';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { walkValues } from '../keyspace/walkValues';
import type { ChangePlan } from './changePlan';
import { withoutValue } from './changePlan';

export interface DeletionLimits {
  readonly maxKeys: number;
  /**
   * The maximum size of all values together. Beyond it, the plan has none of them, and only history can undo the
   * deletion.
   */
  readonly maxValueBytes: number;
}

/**
 * Plans the deletion of all keys with one of some prefixes. Returns undefined if there are too many.
 * @throws any error of the reader; `cancelled`.
 */
export async function planDeletion(
  reader: KeyspaceReader,
  prefixes: readonly Uint8Array[],
  { maxKeys, maxValueBytes }: DeletionLimits,
  { signal }: CallOptions = {},
): Promise<ChangePlan | undefined> {
  for (const keysOnly of maxValueBytes > 0 ? [false, true] : [true]) {
    const found: KeyValue[] = [];
    let bytes = 0;
    for await (const { keyValues, total } of walkValues(reader, prefixes, { keysOnly, signal })) {
      if (total > maxKeys) {
        return undefined;
      }
      found.push(...keyValues);
      bytes = keyValues.reduce((sum, { value }) => sum + value.length, bytes);
      if (bytes > maxValueBytes) {
        break;
      }
    }
    if (bytes <= maxValueBytes) {
      const states = keysOnly ? found.map(withoutValue) : found;
      return { unchanged: 0, changes: states.map(before => ({ key: before.key, lease: before.lease, before })) };
    }
  }
  return undefined;
}
