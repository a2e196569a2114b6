/** Judges the keys of applications by their names, which mean nothing for the keys of an API server. */

import { bytesFromText } from '../base/bytes';
import { isSecretPath } from '../secrets/secretNames';
import { containsSecret } from '../secrets/secretText';
import { describeRegistryKey, type EtcdPrefixes } from './registryPath';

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

/** Protobuf and encrypted values begin with `k8s`, compressed ones with `\0k8s`, CBOR with its tag. JSON and YAML name their version. */
function isOfApiServer(value: Uint8Array): boolean {
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  return /^(?:k8s[\0:]|\0k8s|\xd9\xd9\xf7)/.test(bytes.toString('latin1', 0, 4)) || bytes.includes('apiVersion');
}

/** Returns true if the text of a key outside of Kubernetes must not appear before the user opens it. */
export function isSecretText(key: Uint8Array, text: string, etcdPrefixes: EtcdPrefixes): boolean {
  return isSecretByName(key, etcdPrefixes, bytesFromText(text)) || containsSecret(text, 'applicationValue');
}
