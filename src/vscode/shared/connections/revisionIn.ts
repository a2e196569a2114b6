import { revisionText } from '#report/revisionText';
import type { Connection } from './connection';

/** Formats a revision of a connection. Those of a write-ahead log can be estimates, and are marked then. */
export function revisionIn(connection: Pick<Connection, 'source'> | undefined, revision: bigint): string {
  return revisionText(revision, connection?.source?.file?.hasEstimates(revision) ?? false);
}
