/** Reads the keys of a change, page by page. */

import { presentItems } from '../base/collections';
import type { KeyValue } from '../base/keyValue';
import { BatchedReader } from '../keyspace/batchedReader';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import type { ReadAtOptions } from '../keyspace/readKey';
import { readKey } from '../keyspace/readKey';
import type { WalkValuesOptions } from '../keyspace/walkValues';
import { walkValues } from '../keyspace/walkValues';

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

/** Yields those of some keys that exist. */
export async function* readKeyPages(
  reader: KeyspaceReader,
  keys: readonly Pick<KeyValue, 'key'>[],
  { signal, revision }: ReadAtOptions,
): AsyncGenerator<readonly KeyValue[]> {
  const batched = new BatchedReader(reader, { signal });
  for await (const page of batched.pages(keys, ({ key }) => readKey(batched, key, { revision }))) {
    yield presentItems(page);
  }
}
