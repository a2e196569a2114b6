/** Reads the keys of a change, page by page. */

import { presentItems, sumOf } from '../base/collections';
import type { KeyValue } from '../base/keyValue';
import { BatchedReader } from '../keyspace/batchedReader';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import type { ReadAtOptions } from '../keyspace/readKey';
import { readKey } from '../keyspace/readKey';
import type { WalkValuesOptions } from '../keyspace/walkValues';
import { walkValues } from '../keyspace/walkValues';

type KeyPagesOptions = ReadAtOptions & Pick<WalkValuesOptions, 'sharesMemory'>;

/** All keys with `prefix`. Without a prefix, the listed `keys`. */
export interface KeysOrPrefix {
  readonly prefix?: Uint8Array | undefined;
  readonly keys: readonly Pick<KeyValue, 'key'>[];
}

export function keyOrPrefix(key: Uint8Array, isPrefix: boolean | undefined): KeysOrPrefix {
  return isPrefix ? { prefix: key, keys: [] } : { keys: [{ key }] };
}

/** Yields those of the wanted keys that exist. */
export function keyPagesOf(
  reader: KeyspaceReader,
  { prefix, keys }: KeysOrPrefix,
  options: KeyPagesOptions,
): AsyncGenerator<readonly KeyValue[]> {
  return prefix ? keyPagesBelow(reader, prefix, options) : readKeyPages(reader, keys, options);
}

/** Yields the keys with a prefix. */
export async function* keyPagesBelow(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  { signal, revision, sharesMemory = false }: KeyPagesOptions,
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

/** A joined page ends as soon as it has so many bytes of keys and values, or so many keys. */
const joinedBytes = 1024 * 1024;
const joinedKeys = 8192;

/** Joins pages of small values, for a caller that waits for several round trips after each page. */
export async function* joinPages(pages: AsyncIterable<readonly KeyValue[]>): AsyncGenerator<readonly KeyValue[]> {
  const joined: KeyValue[] = [];
  let bytes = 0;
  for await (const page of pages) {
    joined.push(...page);
    bytes += sumOf(page, ({ key, value }) => key.length + value.length);
    if (bytes >= joinedBytes || joined.length >= joinedKeys) {
      bytes = 0;
      yield joined.splice(0);
    }
  }
  if (joined.length > 0) {
    yield joined;
  }
}
