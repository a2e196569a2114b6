/** Finds out whether an edit removes the last finalizer of an object. */
import type { JsonValue } from '../formats/json';
import { isJsonObject, listAt, objectAt } from '../formats/json';

/**
 * Returns true if an edit removed the last finalizer of an object that is being deleted. An API server removes such an
 * object only while it handles a request that changes it, so after an edit in etcd the object stays (k8s.io/apiserver,
 * pkg/registry/generic/registry/store.go, `ShouldDeleteDuringUpdate`).
 */
export function hasLostLastFinalizer(before: JsonValue | undefined, after: JsonValue | undefined): boolean {
  const count = (object: JsonValue | undefined) =>
    finalizersIn(object, 'metadata') + (isNamespace(object) ? finalizersIn(object, 'spec') : 0);
  return isWaiting(after) && count(before) > 0 && count(after) === 0;
}

/**
 * Returns true if an edit removed the finalizers in the specification of a namespace that is being deleted. From then
 * on, kube-controller-manager no longer deletes the objects in it (k8s.io/kubernetes,
 * pkg/controller/namespace/deletion).
 */
export function hasLostNamespaceFinalizer(before: JsonValue | undefined, after: JsonValue | undefined): boolean {
  return (
    isNamespace(after) && isWaiting(after) && finalizersIn(before, 'spec') > 0 && finalizersIn(after, 'spec') === 0
  );
}

/**
 * Returns true if a namespace or a CustomResourceDefinition loses the finalizer that deletes its objects. A namespace has
 * it from its creation on, and a definition gets it when it is deleted (k8s.io/apiextensions-apiserver,
 * pkg/registry/customresourcedefinition/etcd.go).
 */
export function hasLostCleanupFinalizer(before: JsonValue | undefined, after: JsonValue | undefined): boolean {
  const hasLost = (part: 'metadata' | 'spec', name: string) =>
    listAt(before, part, 'finalizers').includes(name) && !listAt(after, part, 'finalizers').includes(name);
  if (isNamespace(after)) {
    return hasLost('spec', 'kubernetes');
  }
  return isWaiting(after) && hasLost('metadata', 'customresourcecleanup.apiextensions.k8s.io');
}

/**
 * Returns true if the deletion of an object waits only for its finalizers. A Pod also waits for its containers to stop.
 */
function isWaiting(object: JsonValue | undefined): boolean {
  const { deletionTimestamp, deletionGracePeriodSeconds } = objectAt(object, 'metadata');
  return typeof deletionTimestamp === 'string' && Number(deletionGracePeriodSeconds ?? 0) === 0;
}

function finalizersIn(object: JsonValue | undefined, part: 'metadata' | 'spec'): number {
  return listAt(object, part, 'finalizers').length;
}

function isNamespace(object: JsonValue | undefined): boolean {
  return isJsonObject(object) && object.apiVersion === 'v1' && object.kind === 'Namespace';
}
