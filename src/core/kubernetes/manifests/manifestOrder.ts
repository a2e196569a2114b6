import { groupOf } from './storedObject';

/**
 * Built-in kinds in the order in which they must be applied: each after what it refers to. The blank stands for all
 * other kinds, such as custom resources. The first half is Helm's order (helm/helm, pkg/release/util/kind_sorter.go).
 * Webhooks are last: one whose Service is not running yet refuses everything that follows.
 */
const order = `
  Namespace CustomResourceDefinition
  PriorityClass RuntimeClass StorageClass VolumeAttributesClass CSIDriver IngressClass DeviceClass ServiceCIDR
  PriorityLevelConfiguration FlowSchema
  LimitRange ResourceQuota NetworkPolicy PodDisruptionBudget
  ServiceAccount ClusterRole Role ClusterRoleBinding RoleBinding
  ConfigMap Secret PersistentVolume PersistentVolumeClaim ResourceClaimTemplate ResourceClaim PodTemplate
  Service Endpoints EndpointSlice
  -
  Pod ReplicationController ReplicaSet Deployment StatefulSet DaemonSet Job CronJob HorizontalPodAutoscaler Ingress
  APIService ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding MutatingAdmissionPolicy
  MutatingAdmissionPolicyBinding ValidatingWebhookConfiguration MutatingWebhookConfiguration`
  .trim()
  .split(/\s+/);

const places = new Map(order.map((kind, place) => [kind, place]));
const placeOfOthers = order.indexOf('-');

/** Returns the place of a kind among all others in a file for `kubectl apply`. */
export function placeOfKind(apiVersion: string, kind: string): number {
  if (kind === 'OAuthClient' && groupOf(apiVersion) === 'oauth.openshift.io') {
    // It has a secret.
    return places.get('Secret') ?? placeOfOthers;
  }
  // Other groups use the same names: Knative has a Service of its own.
  return (isBuiltIn(groupOf(apiVersion)) ? places.get(kind) : undefined) ?? placeOfOthers;
}

/** Returns true for the groups of Kubernetes itself. Custom resources can be in a group below `k8s.io` too. */
export function isBuiltIn(group: string): boolean {
  return !group.includes('.') || group.endsWith('.k8s.io');
}
