import { distinctKind } from './objectKinds';
import { findKind } from './schema';

/** The table lacks the messages of the aggregator. */
const aggregatorVersions: readonly string[] = ['apiregistration.k8s.io/v1', 'apiregistration.k8s.io/v1beta1'];

/**
 * Returns true if an API server that has a built-in kind can be expected to read it in a version. Releases remove alpha
 * versions from their code, while they keep reading the beta versions that they no longer serve.
 */
export function isUsualStorageVersion(kind: string, apiVersion: string): boolean {
  if (kind === 'APIService') {
    return aggregatorVersions.includes(apiVersion);
  }
  const group = apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
  return (
    findKind(apiVersion, kind) !== undefined && distinctKind(kind, group) === kind && !/alpha\d+$/.test(apiVersion)
  );
}
