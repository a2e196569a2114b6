import { distinctKind } from '../kubernetes/objectKinds';
import { findKind } from '../kubernetes/schema';
import { findApiRemoval } from './kubernetesReleases';
import { newestRelease } from './removedVersions.generated';

/** The table lacks the messages of the aggregator. */
const aggregatorVersions: readonly string[] = ['apiregistration.k8s.io/v1', 'apiregistration.k8s.io/v1beta1'];

/**
 * Returns true if an API server that has a built-in kind can be expected to read it in a version. Releases remove alpha
 * versions from their code. They keep reading most beta versions that they no longer serve, but not all of them.
 */
export function isUsualStorageVersion(kind: string, apiVersion: string): boolean {
  if (kind === 'APIService') {
    return aggregatorVersions.includes(apiVersion);
  }
  if (findApiRemoval({ apiVersion, kind }, newestRelease)?.unreadableIn !== undefined) {
    return false;
  }
  const group = apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
  return (
    findKind(apiVersion, kind) !== undefined && distinctKind(kind, group) === kind && !/alpha\d+$/.test(apiVersion)
  );
}
