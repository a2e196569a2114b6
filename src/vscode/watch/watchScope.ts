import { keyText } from '#core/keyspace/keyText';
import { describeRegistryKey, type EtcdPrefixes } from '#core/kubernetes/registryPath';
import { shortenedKey } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { isKeyTarget, type KeyTarget, type PrefixTarget } from '../shared/targets/keyTarget';

/** The scope of a watch: one key, or all keys with a prefix. */
export type WatchScope = KeyTarget | PrefixTarget;

/** Returns the key or the prefix. */
export function bytesOfScope(scope: WatchScope): Uint8Array {
  return isKeyTarget(scope) ? scope.key : scope.prefix;
}

/** Returns the name of the objects, or the last part of the key or prefix, for the title of a tab. */
export function scopeName(scope: WatchScope, etcdPrefixes: EtcdPrefixes): string {
  const { resource, namespace, name, what = 'other' } = describeRegistryKey(bytesOfScope(scope), etcdPrefixes) ?? {};
  if (what !== 'other') {
    return shortened([resource, namespace, name].filter(Boolean).join('/'));
  }
  const text = shortenedKey(bytesOfScope(scope));
  const parts = text.split('/').filter(part => part !== '');
  return parts.at(-1) ?? text;
}

/** Returns true if only leases of Kubernetes are in scope. */
export function isWithinLeases(scope: WatchScope): boolean {
  return /\/(master)?leases\//.test(keyText(bytesOfScope(scope)));
}
