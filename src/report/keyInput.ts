import * as l10n from '@vscode/l10n';
import { byteFromHex, bytesFromText, emptyBytes } from '../core/base/bytes';
import { EtcdscopeError, hasCode } from '../core/base/errors';
import { keyText } from '../core/keyspace/keyText';
import { shortened } from './messageText';

const backslash = 0x5c;
const letterX = 0x78;

/**
 * Returns the key for a text that the user typed, in the notation in which keys are shown (`keyText`): `\xff` for a
 * byte, `\\` for a backslash, everything else as UTF-8.
 * @throws EtcdscopeError `key.invalid` with `reason` `empty` or `escape`.
 */
export function keyFromInput(text: string): Uint8Array {
  if (text === '') {
    throw new EtcdscopeError('key.invalid', { reason: 'empty' });
  }
  const typed = bytesFromText(text);
  const key = new Uint8Array(typed.length);
  let length = 0;
  for (let at = 0; at < typed.length; at++) {
    let byte = typed[at] as number;
    if (byte === backslash) {
      const next = typed[++at];
      const spelled = next === letterX ? byteFromHex(typed, at + 1) : next === backslash ? backslash : undefined;
      if (spelled === undefined) {
        throw new EtcdscopeError('key.invalid', { reason: 'escape' });
      }
      byte = spelled;
      at += next === letterX ? 2 : 0;
    }
    key[length++] = byte;
  }
  return key.slice(0, length);
}

/** Like {@link keyFromInput}, but accepts an empty text, which is the prefix of every key. */
export function prefixFromInput(text: string): Uint8Array {
  return text === '' ? emptyBytes : keyFromInput(text);
}

/** Returns what is wrong with a prefix while the user types it, as an input box shows it. */
export function prefixProblem(text: string): string | undefined {
  try {
    prefixFromInput(text);
    return undefined;
  } catch (error) {
    if (hasCode(error, 'key.invalid')) {
      return l10n.t('Write bytes that are not text as \\x00 to \\xff, and a backslash as \\\\.');
    }
    throw error;
  }
}

/** Returns a key or a prefix in quotes, shortened to what a dialog can show. */
export function quoted(bytes: Uint8Array): string {
  return `'${shortened(keyText(bytes))}'`;
}

/** Returns the part of a key after its last slash, for titles. If that part is empty, returns the whole key. */
export function lastSegment(key: Uint8Array): string {
  const text = shortened(keyText(key));
  return text.split('/').at(-1) || text;
}
