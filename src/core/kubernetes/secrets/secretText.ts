import { bytesFromText } from '../../base/bytes';
import type { EtcdPrefixes } from '../registryPath';
import { hasOpaque } from './opaqueText';
import { isSecretByName } from './secretKeys';
import { holdsCredential, namesSecret } from './shownValue';

/**
 * Returns true if the text of a key outside of Kubernetes must not appear before the user opens it: the key or the text
 * names a secret, or the text contains a credential or something that looks random.
 */
export function isSecretText(key: Uint8Array, text: string, etcdPrefixes: EtcdPrefixes): boolean {
  return (
    isSecretByName(key, etcdPrefixes, bytesFromText(text)) ||
    namesSecret(text) ||
    (text.includes('\\u') && namesSecret(withoutEscapes(text))) ||
    holdsCredential(text) ||
    hasOpaque(text, '')
  );
}

/** JSON can spell any letter of a name as `\u0077`. */
function withoutEscapes(text: string): string {
  return text.replace(/\\u([\da-f]{4})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}
