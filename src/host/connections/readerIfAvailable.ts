import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import type { Connection } from './connection';

/** Returns the reader for reads that the user did not ask for; none during an outage, in which each would wait for its deadline. */
export function readerIfAvailable(connection: Connection | undefined): KeyspaceReader | undefined {
  return connection?.condition?.outage ? undefined : connection?.source?.wholeReader;
}
