import { type KeyRange, prefixRange } from '../../core/base/keyValue';
import { keyText } from '../../core/keyspace/keyText';
import { shortenedKey } from '../../report/keyInput';
import { shortened } from '../../report/messageText';
import { isKeyTarget, type KeyTarget, type PrefixTarget } from '../shared/targets/keyTarget';

/** The scope of a watch: one key, or all keys with a prefix. */
export type WatchScope = KeyTarget | PrefixTarget;

export function rangeOfScope(scope: WatchScope): KeyRange {
  return isKeyTarget(scope) ? { key: scope.key } : prefixRange(scope.prefix);
}

/** Returns the key, or the prefix followed by an asterisk. */
export function scopeText(scope: WatchScope): string {
  return isKeyTarget(scope) ? shortenedKey(scope.key) : `${shortenedKey(scope.prefix)}*`;
}

/** Returns the last part of the key or prefix, for the title of a tab. */
export function scopeName(scope: WatchScope): string {
  const text = shortened(keyText(isKeyTarget(scope) ? scope.key : scope.prefix));
  const parts = text.split('/').filter(part => part !== '');
  return parts.at(-1) ?? text;
}

/** Returns true if only leases of Kubernetes are in scope. */
export function isWithinLeases(scope: WatchScope): boolean {
  return /\/(master)?leases\//.test(keyText(isKeyTarget(scope) ? scope.key : scope.prefix));
}

/** Returns the prefix for a new key in this scope. */
export function prefixTargetOf(scope: WatchScope): PrefixTarget {
  const { connectionId } = scope;
  return { connectionId, prefix: isKeyTarget(scope) ? scope.key : scope.prefix };
}
