/** Reads the keys of a change, page by page. */

import { batchesOf } from '../base/collections';
import { hasCode } from '../base/errors';
import type { KeyValue } from '../base/keyValue';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { maxRangesTogether } from '../keyspace/keyspaceReader';
import type { ReadAtOptions } from '../keyspace/readKey';
import type { WalkValuesOptions } from '../keyspace/walkValues';
import { walkValues } from '../keyspace/walkValues';
import { keysPerTransaction } from './changePlan';

/** Yields the keys with a prefix. */
export async function* keyPagesBelow(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  { signal, revision, sharesMemory = false }: ReadAtOptions & Pick<WalkValuesOptions, 'sharesMemory'>,
): AsyncGenerator<readonly KeyValue[]> {
  const options = { signal, sharesMemory, wholePages: true, revision };
  for await (const { keyValues } of walkValues(reader, [prefix], options)) {
    yield keyValues;
  }
}

/** Bytes of values to read together. */
const pageBytes = 2 * 1024 * 1024;

/** Yields those of some keys that exist. */
export async function* readKeyPages(
  reader: KeyspaceReader,
  keys: readonly Pick<KeyValue, 'key'>[],
  { signal, revision }: ReadAtOptions,
): AsyncGenerator<readonly KeyValue[]> {
  let { maxItems } = keysPerTransaction;
  for (let from = 0; from < keys.length; ) {
    const [part = []] = batchesOf(keys.slice(from, from + maxItems), { ...keysPerTransaction, maxItems });
    const requests = part.map(({ key }) => ({ key, ...(revision !== undefined && { revision }) }));
    try {
      const page = (await reader.ranges(requests, { signal })).flatMap(({ keyValues }) => keyValues);
      from += part.length;
      yield page;
      const size = page.reduce((sum, { value }) => sum + value.length, 1);
      maxItems = Math.min(
        maxRangesTogether,
        Math.max(keysPerTransaction.maxItems, Math.floor((pageBytes * page.length) / size)),
      );
    } catch (error) {
      // The next values can be much larger.
      if (!hasCode(error, 'message.tooLarge') || maxItems === keysPerTransaction.maxItems) {
        throw error;
      }
      maxItems = keysPerTransaction.maxItems;
    }
  }
}
