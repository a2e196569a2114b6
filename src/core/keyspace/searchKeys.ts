/** Searches the names of keys. */

import { emptyBytes } from '../base/bytes';
import type { CallOptions } from '../base/keyValue';
import { keyPattern } from './keyPattern';
import type { KeyspaceReader } from './keyspaceReader';
import { keyText } from './keyText';
import { walkKeys } from './walkKeys';

export interface SearchProgress {
  /** The number of keys searched so far. */
  readonly searched: number;
  /** The number of keys to search, as far as it is known. */
  readonly total: number;
  readonly found: number;
}

export interface SearchKeysOptions extends CallOptions {
  /** Searches only keys with this prefix. Defaults to all keys. */
  readonly prefix?: Uint8Array;
  /** The maximum number of keys to find. Defaults to no limit. */
  readonly limit?: number;
  /** The revision to search at. Defaults to the current revision. */
  readonly revision?: bigint;
  /** Called after each page of keys. */
  readonly onProgress?: (progress: SearchProgress) => void;
}

export interface FoundKey {
  readonly key: Uint8Array;
}

/**
 * Yields the keys whose text, as returned by `keyText`, matches the query (see `keyPattern`), or for which it is true,
 * in key order. This searches the store page by page, independent of what was listed before, and keeps only one page in
 * memory.
 * @throws EtcdscopeError as `walkKeys` does.
 */
export async function* searchKeys(
  reader: KeyspaceReader,
  query: string | ((key: Uint8Array) => boolean),
  options: SearchKeysOptions = {},
): AsyncGenerator<FoundKey, void, undefined> {
  const { prefix = emptyBytes, limit = Number.POSITIVE_INFINITY, onProgress, ...walkOptions } = options;
  const hasText = keyPattern(typeof query === 'string' ? query : '');
  const matches = typeof query === 'string' ? (key: Uint8Array) => hasText(keyText(key)) : query;
  let found = 0;
  if (limit <= 0) {
    return;
  }
  for await (const { keys, walked, total } of walkKeys(reader, prefix, walkOptions)) {
    for (const key of keys) {
      if (matches(key)) {
        found++;
        yield { key };
        if (found >= limit) {
          return;
        }
      }
    }
    onProgress?.({ searched: walked, total, found });
  }
}
