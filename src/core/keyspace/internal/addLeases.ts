import { batchesOf } from '../../base/collections';
import type { CallOptions, KeyValue } from '../../base/keyValue';
import { type KeyspaceReader, multiRangeLimits } from '../keyspaceReader';

/**
 * Returns keys that were read with `keysOnly` from a range, with their leases: since 3.7, etcd omits these (see
 * `RangeRequest`). A key that no longer exists is returned as it is.
 * @param keyValues At most a few thousand: their requests are sent at the same time.
 * @throws whatever the reader throws.
 */
export async function addLeases<Item extends KeyValue | undefined>(
  reader: Pick<KeyspaceReader, 'ranges'>,
  keyValues: readonly Item[],
  { revision, signal }: CallOptions & { readonly revision?: bigint } = {},
): Promise<readonly Item[]> {
  const unknown = keyValues.filter(keyValue => keyValue?.lease === 0n) as KeyValue[];
  const leases = new Map<KeyValue | undefined, bigint>();
  await Promise.all(
    batchesOf(unknown, multiRangeLimits).map(async batch => {
      const requests = batch.map(({ key }) => ({ key, revision, keysOnly: true }));
      const results = await reader.ranges(requests, { signal });
      for (const [index, keyValue] of batch.entries()) {
        leases.set(keyValue, results[index]?.keyValues[0]?.lease ?? 0n);
      }
    }),
  );
  return keyValues.map(keyValue => (leases.get(keyValue) ? { ...keyValue, lease: leases.get(keyValue) } : keyValue));
}
