/** Walks over many keys, at one revision. */

import { throwIfAborted } from '../base/errors';
import { prefixRange } from '../base/keyRange';
import type { CallOptions } from '../base/keyValue';
import type { KeyspaceReader } from './keyspaceReader';
import type { ValuesPage } from './walkValues';
import { walkSpans } from './walkValues';

export interface WalkOptions extends CallOptions {
  /** The revision to read at. Defaults to the current revision, which is then used for the whole walk. */
  readonly revision?: bigint;
}

export interface WalkedPage extends Pick<ValuesPage, 'walked' | 'total'> {
  /** In key order; never empty. */
  readonly keys: readonly Uint8Array[];
  /**
   * The revision that the page was read at. It is later than that of the previous page if that one was compacted in the
   * meantime.
   */
  readonly revision: bigint;
}

/**
 * Yields all keys that begin with `prefix`, in key order and page by page, without their values. A key that exists all
 * the time is returned exactly once, even if a compaction moves the walk to a new revision: see {@link walkSpans}.
 * @throws EtcdscopeError `revision.compacted` for a requested revision, and whatever the reader throws.
 */
export async function* walkKeys(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  { revision, signal }: WalkOptions = {},
): AsyncGenerator<WalkedPage, void, undefined> {
  const options = { revision, signal, keysOnly: true, wholePages: true };
  for await (const { keyValues, moves: _, ...progress } of walkSpans(reader, [prefixRange(prefix)], options)) {
    // The next page is read ahead, and can have arrived before the signal fired.
    throwIfAborted(signal);
    if (keyValues.length > 0) {
      yield { keys: keyValues.map(({ key }) => key), ...progress };
    }
  }
}
