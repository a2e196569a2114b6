import { numberText } from './messageText';

/**
 * Formats a revision: `1,469`, or `≈ 1,469` for an estimate. A write-ahead log has no revisions: without its beginning
 * and without a database, some follow only from what its requests compare. Use this wherever the revision of a log is
 * shown.
 */
export function revisionText(revision: bigint, isEstimate: boolean): string {
  const number = numberText(revision);
  return isEstimate ? `≈ ${number}` : number;
}
