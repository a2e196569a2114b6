/**
 * Finds what an API server would have added to an edit, and what is missing if the edit is written directly to etcd.
 */
import { presentItems } from '../base/collections';
import type { FieldPath, JsonObject } from './json';
import { equalJson, objectAt, objectsAt } from './json';
import { withoutFields } from './objectCopies';

export interface Omission {
  /** `unallocated`: an address or a port is missing. */
  readonly code: 'generation' | 'unallocated';
  readonly path: FieldPath;
}

/**
 * Returns the omissions of an edited object.
 * @param stored Undefined for a new object.
 */
export function findOmittedFields(object: JsonObject, stored: JsonObject | undefined): readonly Omission[] {
  const isService = object.apiVersion === 'v1' && object.kind === 'Service';
  return presentItems([
    stored && keepsGeneration(object, stored) && ({ code: 'generation', path: ['metadata', 'generation'] } as const),
    ...(isService ? allocations(objectAt(object, 'spec'), stored && objectAt(stored, 'spec')) : []),
  ]);
}

/**
 * Returns true if the generation should have been increased. The API server does that for changes outside of metadata
 * and status (kubernetes, pkg/registry, PrepareForUpdate).
 */
function keepsGeneration(object: JsonObject, stored: JsonObject): boolean {
  const { generation } = objectAt(stored, 'metadata');
  return (
    Boolean(generation) &&
    generation === objectAt(object, 'metadata').generation &&
    !hasSameDesiredState(object, stored)
  );
}

/** Returns true if two objects differ at most in their metadata and their status. */
export function hasSameDesiredState(object: JsonObject, other: JsonObject): boolean {
  const desired = (each: JsonObject) => withoutFields(each, 'apiVersion', 'metadata', 'status');
  return equalJson(desired(object), desired(other));
}

/**
 * Returns the addresses and ports of a Service that nothing has allocated. Source: kubernetes,
 * pkg/registry/core/service/storage/alloc.go.
 */
function allocations(spec: JsonObject, stored: JsonObject | undefined): readonly Omission[] {
  const before = stored ? allocated(stored) : [];
  const lacking = new Set(before.filter(({ value }) => !value).map(({ path }) => path.join()));
  return allocated(spec)
    .filter(({ path, value }) => !value && !lacking.has(path.join()))
    .map(({ path }) => ({ code: 'unallocated', path }));
}

function allocated(spec: JsonObject): readonly { readonly path: FieldPath; readonly value: unknown }[] {
  const { type, clusterIP, healthCheckNodePort } = spec;
  const isBalanced = type === 'LoadBalancer';
  const needsPorts = type === 'NodePort' || (isBalanced && spec.allocateLoadBalancerNodePorts !== false);
  const needsCheck = isBalanced && spec.externalTrafficPolicy === 'Local';
  return presentItems([
    type !== 'ExternalName' && { path: ['spec', 'clusterIP'], value: clusterIP },
    needsCheck && { path: ['spec', 'healthCheckNodePort'], value: healthCheckNodePort },
    ...objectsAt(spec, 'ports').flatMap(({ nodePort }, index) =>
      needsPorts || nodePort ? [{ path: ['spec', 'ports', index, 'nodePort'], value: nodePort }] : [],
    ),
  ]);
}
