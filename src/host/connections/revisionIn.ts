import { revisionText } from '../../report/revisionText';
import { type Connection, openedFile } from './connection';

/** Formats a revision of a connection. Those of a write-ahead log can be estimates, and are marked then. */
export function revisionIn(connection: Pick<Connection, 'state'> | undefined, revision: bigint): string {
  return revisionText(revision, openedFile(connection)?.hasEstimates(revision) ?? false);
}
