import { KeptReadings } from '../../core/keyspace/kept/keptReadings';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';

/** A connection has a new reader each time that it connects, also after a restore. So what is kept ends with the connection. */
const kept = new WeakMap<KeyspaceReader, KeptReadings>();

/** Returns what searches and inspections have kept of the keys of a reader. */
export function keptOf(reader: KeyspaceReader): KeptReadings {
  const readings = kept.get(reader) ?? new KeptReadings();
  kept.set(reader, readings);
  return readings;
}
