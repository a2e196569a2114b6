import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { Connection } from './connection';

/**
 * Returns the reader for background reads; undefined during an outage, in which each read would wait for its deadline.
 */
export function readerIfAvailable(connection: Connection | undefined): KeyspaceReader | undefined {
  return connection?.condition?.outage ? undefined : connection?.source?.wholeReader;
}
