import { equalBytes } from '#core/base/bytes';
import { type KeyRange, prefixRange } from '#core/base/keyRange';

/** One key, or all keys with a prefix. An empty prefix means the whole keyspace. */
export type HistoryScope = { readonly key: Uint8Array } | { readonly prefix: Uint8Array };

export function rangeOfScope(scope: HistoryScope): KeyRange {
  return 'key' in scope ? { key: scope.key } : prefixRange(scope.prefix);
}

export function isAllKeys(scope: HistoryScope): boolean {
  return 'prefix' in scope && scope.prefix.length === 0;
}

export function isSameScope(one: HistoryScope, other: HistoryScope): boolean {
  return 'key' in one === 'key' in other && equalBytes(rangeOfScope(one).key, rangeOfScope(other).key);
}
