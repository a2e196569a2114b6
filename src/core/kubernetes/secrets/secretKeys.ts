import { latin1FromBytes } from '../../base/bytes';
import { describeRegistryKey, type EtcdPrefixes } from '../registryPath';
import { isSecretPath } from './secretNames';

/**
 * Returns true for a key whose name says that its value is secret, such as `/shop/db-password`. Lists show nothing of
 * such a value. The keys of an API server only name objects, such as a Pod called `token-7d9f`.
 * @param value Shows whether a key below the prefix of an API server belongs to a different program. Without it, none
 * does.
 */
export function isSecretByName(key: Uint8Array, etcdPrefixes: EtcdPrefixes, value?: Uint8Array): boolean {
  return (
    isSecretPath(key) &&
    (describeRegistryKey(key, etcdPrefixes) === undefined || (value !== undefined && !isOfApiServer(value)))
  );
}

/** Protobuf and encrypted values begin with `k8s`, CBOR with its tag. JSON and YAML name their version. */
function isOfApiServer(value: Uint8Array): boolean {
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  return /^(?:k8s[\0:]|\xd9\xd9\xf7)/.test(bytes.toString('latin1', 0, 4)) || bytes.includes('apiVersion');
}

/**
 * In a list, in one of several YAML documents, or as the keys that encrypt Secrets. Also within a text in JSON, where
 * quotes and line breaks are escaped: the manifests of a Helm release, and objects that `kubectl apply` copied.
 */
const secretObject =
  /(?:\b|\\[nrt])kind(?:\\*["'])?\s*:\s*(?:\\*["'])?(?:Secret(?:List)?|EncryptionConfig(?:uration)?|OAuth(?:Client|(?:Access|Authorize)Token)(?:List)?)\b/;

/** Returns true if a text in a value defines a Secret, or the keys that encrypt them. */
export function containsSecretObject(value: Uint8Array): boolean {
  return secretObject.test(latin1FromBytes(value));
}
