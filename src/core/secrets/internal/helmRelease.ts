/** Recognizes the releases that Helm stores. */
import type { JsonValue } from '../../formats/json';
import { textAt } from '../../formats/json';

/** How gzip begins in base64. */
export const helmReleaseStart = 'H4sI';

/**
 * Returns true for a ConfigMap with a Helm release, as `HELM_DRIVER=configmap` writes it (helm/helm,
 * pkg/storage/driver/cfgmaps.go). It is as secret as a Secret: a release contains all values of its chart, and the
 * Secrets that were made of them.
 */
export function isHelmConfigMap(object: JsonValue | undefined): boolean {
  const release = textAt(object, 'kind') === 'ConfigMap' && textAt(object, 'data', 'release');
  return typeof release === 'string' && release.startsWith(helmReleaseStart);
}
