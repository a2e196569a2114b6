import * as l10n from '@vscode/l10n';
import { bytesFromText } from '#core/base/bytes';
import { getOrCreate } from '#core/base/collections';
import { keyText } from '#core/keyspace/keyText';
import { describeRegistryKey, type EtcdPrefixes } from '#core/kubernetes/registryPath';
import { shortenedKey } from '#report/keyInput';

/** The name of a key in the list. */
export interface EventName {
  /** The resource of a Kubernetes key; otherwise empty. */
  readonly resource: string;
  readonly namespace: string;
  /** The object's name, or the key. */
  readonly name: string;
}

/** The maximum length of a name in characters. A key can be larger than a megabyte. */
const maxNameLength = 250;
const names = new WeakMap<Uint8Array, EventName>();

/** Returns the name of a key in the list. It is determined on first use, and then cached. */
export function nameOfKey(key: Uint8Array, etcdPrefixes: EtcdPrefixes): EventName {
  return getOrCreate(names, key, () => {
    const described = describeRegistryKey(key, etcdPrefixes);
    return described?.name === undefined
      ? { resource: '', namespace: '', name: readable(key) }
      : {
          resource: readable(bytesFromText(described.resource)),
          namespace: readable(bytesFromText(described.namespace ?? '')),
          name: readable(bytesFromText(described.name)),
        };
  });
}

/**
 * Returns text in the notation of keys, so that no character can hide or reorder the text beside it. Long text is
 * shortened in the middle.
 */
export function readable(bytes: Uint8Array): string {
  const text = keyText(bytes.subarray(0, maxNameLength));
  if (bytes.length <= maxNameLength && text.length <= maxNameLength) {
    return text;
  }
  const half = maxNameLength / 2;
  let end = Math.max(0, bytes.length - half);
  // Not inside a UTF-8 character, whose continuation bytes all begin with the bits 10.
  while (((bytes[end] ?? 0) & 0xc0) === 0x80 && end > bytes.length - half - 4) {
    end--;
  }
  return `${text.slice(0, half)}…${keyText(bytes.subarray(end)).slice(-half)}`;
}

/** Returns the key, or the prefix with a word that says so: an asterisk could be part of a key. */
export function scopeText(scope: { readonly key: Uint8Array } | { readonly prefix: Uint8Array }): string {
  if ('key' in scope) {
    return shortenedKey(scope.key);
  }
  return scope.prefix.length === 0 ? l10n.t('All keys') : l10n.t('Prefix {0}', shortenedKey(scope.prefix));
}
