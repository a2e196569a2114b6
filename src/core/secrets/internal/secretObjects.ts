/** Recognizes the objects whose whole content is secret. */

import type { JsonObject, JsonValue } from '../../formats/json';
import { isHelmConfigMap } from './helmRelease';

/** The annotation in which `kubectl apply` keeps the whole object as it was sent, whatever its kind. */
export const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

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
