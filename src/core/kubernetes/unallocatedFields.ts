import { presentItems } from '../base/collections';
import type { FieldPath, JsonObject } from '../formats/json';
import { objectAt, objectsAt } from '../formats/json';

/**
 * Returns the addresses and ports that an API server would have allocated for a Service, and that are missing if it is
 * written directly to etcd. Source: kubernetes, pkg/registry/core/service/storage/alloc.go.
 * @param stored Undefined for a new object.
 */
export function findUnallocatedFields(object: JsonObject, stored: JsonObject | undefined): readonly FieldPath[] {
  if (object.apiVersion !== 'v1' || object.kind !== 'Service') {
    return [];
  }
  const before = stored ? allocated(objectAt(stored, 'spec')) : [];
  const lacking = new Set(before.filter(({ value }) => !value).map(({ path }) => path.join()));
  return allocated(objectAt(object, 'spec'))
    .filter(({ path, value }) => !value && !lacking.has(path.join()))
    .map(({ path }) => path);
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
