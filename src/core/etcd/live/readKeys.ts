import { batchesOf, sumOf } from '../../base/collections';
import { hasCode } from '../../base/errors';
import type { CallOptions, KeyValue, RangeResult } from '../../base/keyValue';
import { type KeyspaceReader, keysTogether, maxRangesTogether } from '../../keyspace/keyspaceReader';
import { keysOfProbe, PageSize } from '../../keyspace/pageSize';

/** Returns true if the value of a key is still worth reading, after so many bytes of other values. */
export type ValueBudget = (key: Uint8Array, bytesRead: number) => boolean;

interface ReadKeysOptions extends CallOptions {
  readonly wantsValue?: ValueBudget | undefined;
}

/**
 * Yields the current state of single keys, in pages of about 2 MiB. A key that no longer exists is omitted. One whose value is not
 * wanted has `isValueMissing`, and still its lease, which etcd 3.7 omits only in a range.
 * @throws whatever the reader throws.
 */
export async function* readKeys(
  reader: KeyspaceReader,
  keys: readonly Uint8Array[],
  { wantsValue, signal }: ReadKeysOptions,
): AsyncGenerator<readonly KeyValue[], void, undefined> {
  const size = new PageSize(maxRangesTogether, keysOfProbe);
  let bytesRead = 0;
  for (let from = 0; from < keys.length; ) {
    const wanted = keys
      .slice(from, from + size.limit)
      .map(key => ({ key, keysOnly: wantsValue?.(key, bytesRead) === false, allowsMissingValues: true }));
    const [requests = []] = batchesOf(wanted, keysTogether);
    let results: readonly RangeResult[];
    try {
      results = await reader.ranges(requests, { signal });
    } catch (error) {
      if (hasCode(error, 'message.tooLarge') && size.shrink(requests.length)) {
        continue;
      }
      throw error;
    }
    const page = results.flatMap(({ keyValues: [stored] }, index): KeyValue[] => {
      if (!stored) {
        return [];
      }
      return [wanted[index]?.keysOnly ? { ...stored, isValueMissing: true } : stored];
    });
    const bytes = sumOf(page, ({ value }) => value.length);
    size.learn(requests.length, bytes);
    bytesRead += bytes;
    from += requests.length;
    yield page;
  }
}
