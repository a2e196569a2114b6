import { isKubernetesObject, isListedByApiServer } from '#capabilities/values/shared/documentFormat';
import { bytesFromText, equalBytes } from '#core/base/bytes';
import type { KeyValue } from '#core/base/keyValue';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { isSecretText } from '#core/kubernetes/secretKeys';
import { decodeContent } from '#core/values/unpackValue';

/** The maximum size of a value that fills the bar, in bytes. It is checked for secrets with each selected row. */
const maxBytes = 64 * 1024;

/** What a text area changes or does not show: it turns CR into LF, and controls and a byte order mark are invisible. */
const notEditable = /(?![\n\t])[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}\ufeff]/u;

/** Why a value does not fill the put bar. */
export type Obstacle = 'object' | 'tooLarge' | 'notPlainText' | 'secret';

/** Returns the whole value as a text whose UTF-8 is the stored bytes, or the reason why the bar must not show it. */
export function editableText(
  { key, value }: Pick<KeyValue, 'key' | 'value'>,
  etcdPrefixes: EtcdPrefixes,
): { readonly text: string } | { readonly obstacle: Obstacle } {
  if (isListedByApiServer(key, etcdPrefixes)) {
    return { obstacle: 'object' };
  }
  if (value.length > maxBytes) {
    return { obstacle: 'tooLarge' };
  }
  const decoded = decodeContent(key, value, etcdPrefixes, maxBytes);
  if (isKubernetesObject(decoded)) {
    return { obstacle: 'object' };
  }
  const { text, layers } = decoded;
  if (text === undefined || layers || notEditable.test(text) || !equalBytes(bytesFromText(text), value)) {
    return { obstacle: 'notPlainText' };
  }
  return isSecretText(key, text, etcdPrefixes) ? { obstacle: 'secret' } : { text };
}
