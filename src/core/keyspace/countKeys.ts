/** Counts the keys below a prefix. */

import { prefixRange } from '../base/keyRange';
import type { KeyspaceReader } from './keyspaceReader';
import type { ReadAtOptions } from './readKey';

/**
 * Returns the exact number of keys that begin with `prefix`. An empty prefix counts all keys.
 * @throws whatever the reader throws, including `revision.compacted`.
 */
export async function countKeys(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  options: ReadAtOptions = {},
): Promise<number> {
  const { revision, signal } = options;
  const result = await reader.range({ ...prefixRange(prefix), countOnly: true, revision }, { signal });
  return result.count;
}
