/** Searches the history for Secrets that were written in plaintext while nothing watched them. */

import { bytesFromText } from '#core/base/bytes';
import { isOutage, throwIfUnexpected } from '#core/base/errors';
import type { HistoryWrite, WriteHistory } from '#core/keyspace/writeHistory';
import { isReadableAtRest } from '#core/values/atRestLabel';

/** Nobody has asked for this search, and a member holds the lock of its writes while it loads the revisions. */
const maxRevisions = 10_000n;

export interface UnwatchedSpan {
  /** The prefixes of the API servers, such as `/registry`. */
  readonly registries: readonly string[];
  /** The last revision that is known to have no plaintext. */
  readonly since: bigint;
  readonly until: bigint;
  readonly signal: AbortSignal;
}

/**
 * Returns true if the history has plaintext from the span, or if it cannot be searched.
 * @throws EtcdscopeError `cancelled`, and that of an outage, after which it is worth asking again.
 */
export async function mayHaveMissedPlaintext(
  history: Pick<WriteHistory, 'readWrites'>,
  { registries, since, until, signal }: UnwatchedSpan,
): Promise<boolean> {
  if (until - since > maxRevisions) {
    return true;
  }
  let isFound = false;
  const take = (write: HistoryWrite): void => {
    // A compaction removes a write from the events, but keeps its value until the next write of the key.
    isFound ||= [write.value(), write.before()].some(value => value !== undefined && isReadableAtRest(value));
  };
  try {
    for (const registry of registries) {
      const prefix = bytesFromText(`${registry}/secrets/`);
      const { gap } = await history.readWrites({ prefix, since, until, signal }, take);
      // What a compaction has removed, a new audit would not find either.
      if (isFound || gap === 'limit' || gap === 'overtaken') {
        return true;
      }
    }
    return false;
  } catch (error) {
    throwIfUnexpected(error, 'cancelled');
    if (isOutage(error)) {
      throw error;
    }
    return true;
  }
}
