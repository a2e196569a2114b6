import type { DecodedValue } from '../decodedValue';
import { type JsonValue, objectAt, textAt } from '../json';

/** How gzip begins in base64. */
export const packedReleaseStart = 'H4sI';

/**
 * Returns true for a ConfigMap with a Helm release, as `HELM_DRIVER=configmap` writes it (helm/helm,
 * pkg/storage/driver/cfgmaps.go). It is as secret as a Secret: a release contains all values of its chart, and the
 * Secrets that were made of them.
 */
export function isHelmConfigMap(object: JsonValue | undefined): boolean {
  const release = textAt(object, 'kind') === 'ConfigMap' && textAt(object, 'data', 'release');
  return typeof release === 'string' && release.startsWith(packedReleaseStart);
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
