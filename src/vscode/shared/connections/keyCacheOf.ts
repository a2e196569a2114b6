import { getOrCreate } from '#core/base/collections';
import { KeyCache } from '#core/keyspace/keyCache';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';

/**
 * The cache of each reader. A connection gets a new reader each time that it connects, also after a restore, so the
 * cache never outlives it.
 */
const kept = new WeakMap<KeyspaceReader, KeyCache>();

/** Returns the cache that the searches of a reader share. */
export function keyCacheOf(reader: KeyspaceReader): KeyCache {
  return getOrCreate(kept, reader, () => new KeyCache());
}
