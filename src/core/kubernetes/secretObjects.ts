/** Recognizes the keys and objects whose whole content is secret. */

import { latin1FromBytes } from '../base/bytes';
import type { DecodedValue } from './decodedValue';
import { isHelmConfigMap } from './helmRelease';
import type { JsonObject, JsonValue } from './json';
import { objectAt } from './json';
import type { EtcdPrefixes } from './registryPath';
import { describeRegistryKey } from './registryPath';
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

/** Protobuf and encrypted values begin with `k8s`, compressed ones with `\0k8s`, CBOR with its tag. JSON and YAML name their version. */
function isOfApiServer(value: Uint8Array): boolean {
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  return /^(?:k8s[\0:]|\0k8s|\xd9\xd9\xf7)/.test(bytes.toString('latin1', 0, 4)) || bytes.includes('apiVersion');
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

/** The name of a field with secret values, in YAML or in JSON, also within a text in JSON. */
const secretField =
  /(?:\b|\\[nrt])(?:data|stringData|secret|additionalSecrets|(?:authorize|refresh)Token|codeChallenge)(?:\\{0,15}["'])?\s{0,80}:/;

/** Like {@link containsSecretObject}, but false for a text that only refers to a Secret by its kind and its name. */
export function definesSecretValues(text: string): boolean {
  return text.includes('kind') && secretObject.test(text) && secretField.test(text);
}

/** By the kind of an object, or of the items of a list. */
const secretFields: ReadonlyMap<string, readonly string[]> = new Map([
  ['Secret', ['data', 'stringData']],
  ['EncryptionConfig', ['secret']],
  ['EncryptionConfiguration', ['secret']],
  ['OAuthClient', ['secret', 'additionalSecrets']],
  ['OAuthAccessToken', ['authorizeToken', 'refreshToken']],
  ['OAuthAuthorizeToken', ['codeChallenge', 'state']],
]);

/** Returns the names of the fields, at any depth, that hold the secret values of an object. Undefined for other kinds. */
export function secretFieldsOf(object: JsonObject): readonly string[] | undefined {
  if (isHelmConfigMap(object)) {
    return ['data'];
  }
  return typeof object.kind === 'string' ? secretFields.get(object.kind.replace(/List$/, '')) : undefined;
}

/** `OAuth…` are those of OpenShift. */
const secretKinds = new Set<JsonValue | undefined>([
  'Secret',
  'SecretList',
  'OAuthClient',
  'OAuthAccessToken',
  'OAuthAuthorizeToken',
]);

/** Returns true for the kind of a Secret, of a list of them, and of other objects that consist of credentials. */
export function isSecretKind(kind: JsonValue | undefined): boolean {
  return secretKinds.has(kind);
}

/**
 * Returns true for an object whose content is secret as a whole. Search, history, Replace and documents all protect
 * these.
 */
export function isSecretObject({ kind, object }: { readonly kind?: JsonValue; readonly object?: JsonValue }): boolean {
  return isSecretKind(kind) || isHelmConfigMap(object);
}

/**
 * Returns the data of a Secret, decoded from base64, or that of a ConfigMap with a Helm release. Empty for all other
 * values.
 */
export function secretDataOf({ kind, object }: DecodedValue): readonly (readonly [name: string, bytes: Buffer])[] {
  const hasData = kind === 'Secret' || isHelmConfigMap(object);
  const data = hasData ? objectAt(object, 'data') : {};
  return Object.entries(data).map(([name, value]) => [
    name,
    Buffer.from(typeof value === 'string' ? value : '', kind === 'Secret' ? 'base64' : 'utf8'),
  ]);
}
