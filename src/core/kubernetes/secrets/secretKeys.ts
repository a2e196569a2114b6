import { describeRegistryKey, type EtcdPrefixes } from '../registryPath';
import { namesSecret } from './shownValue';

/**
 * Returns true for a key whose name says that its value is secret, such as `/shop/db-password`. Lists show nothing of such a value. The keys of
 * an API server only name objects, such as a Pod called `token-7d9f`.
 */
export function isSecretByName(key: Uint8Array, etcdPrefixes: EtcdPrefixes): boolean {
  return namesSecret(Buffer.from(key).toString('latin1')) && describeRegistryKey(key, etcdPrefixes) === undefined;
}

/**
 * In a list, in one of several YAML documents, or as the keys that encrypt Secrets. Also within a text in JSON, where quotes and line breaks are
 * escaped: the manifests of a Helm release, and objects that `kubectl apply` copied.
 */
const secretObject =
  /(?:\b|\\[nrt])kind(?:\\*["'])?\s*:\s*(?:\\*["'])?(?:Secret(?:List)?|EncryptionConfig(?:uration)?|OAuth(?:Client|(?:Access|Authorize)Token)(?:List)?)\b/;

/** Returns true if a text in a value defines a Secret, or the keys that encrypt them. */
export function containsSecretObject(value: Uint8Array): boolean {
  return secretObject.test(Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString('latin1'));
}
