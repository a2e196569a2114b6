import * as l10n from '@vscode/l10n';
import { emptyBytes, equalBytes } from '#core/base/bytes';
import { endOfKeyspace, type KeyRange, prefixEnd } from '#core/base/keyRange';
import { quoted, shownKey } from './keyInput';
import { keysText } from './messageText';

export function rangeKind({ key, rangeEnd }: KeyRange): 'key' | 'all' | 'from' | 'prefix' | 'range' {
  if (!rangeEnd) {
    return 'key';
  }
  if (equalBytes(rangeEnd, endOfKeyspace)) {
    return equalBytes(key, endOfKeyspace) ? 'all' : 'from';
  }
  return equalBytes(rangeEnd, prefixEnd(key)) ? 'prefix' : 'range';
}

/** Describes a range in words. A prefix is never written with an asterisk, because a key can have one too. */
export function rangeText(range: KeyRange): string {
  const key = quoted(range.key);
  return {
    key: l10n.t('the key {0}', key),
    all: l10n.t('all keys'),
    from: l10n.t('all keys from {0}', key),
    prefix: l10n.t('the prefix {0}', key),
    range: l10n.t('the keys from {0} to before {1}', key, quoted(range.rangeEnd ?? range.key)),
  }[rangeKind(range)];
}

/** Returns a name for several keys, such as "9 keys with the prefix /config/qa/". */
export function keyGroupText(keys: readonly Uint8Array[]): string {
  const [first = emptyBytes] = keys;
  const shared = keys.reduce((length, key) => {
    const end = first.subarray(0, length).findIndex((byte, index) => byte !== key[index]);
    return end < 0 ? length : end;
  }, first.length);
  const count = keysText(keys.length);
  return shared === 0 ? count : l10n.t('{0} with the prefix {1}', count, shownKey(first.subarray(0, shared)));
}
