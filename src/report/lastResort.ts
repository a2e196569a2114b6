import * as l10n from '@vscode/l10n';

/**
 * Returns how to get rid of an object that cannot be decrypted. Source: KEP-3926, and kube_features.go of
 * kubernetes/apiserver.
 */
export function describeLastResort(): string {
  return l10n.t(
    'As the last resort, delete the object through the API, with the option ignoreStoreReadErrorWithClusterBreakingPotential. That loses it, and skips its finalizers. It works since Kubernetes 1.37, and since 1.32 with the feature gate AllowUnsafeMalformedObjectDeletion.',
  );
}
