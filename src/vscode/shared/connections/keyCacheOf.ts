import { KeptReadings } from '../../../core/keyspace/cache/keyCache';
import type { KeyspaceReader } from '../../../core/keyspace/keyspaceReader';

/**
 * The cache of each reader. A connection gets a new reader each time that it connects, also after a restore, so the cache never outlives
 * it.
 */
const kept = new WeakMap<KeyspaceReader, KeptReadings>();

/** Returns the cache that searches and inspections of a reader share. */
export function keptOf(reader: KeyspaceReader): KeptReadings {
  const readings = kept.get(reader) ?? new KeptReadings();
  kept.set(reader, readings);
  return readings;
}
