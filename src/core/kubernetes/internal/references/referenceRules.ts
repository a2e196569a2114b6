/**
 * Defines which fields refer to another object, and of what kind. To support a new field, add a row.
 * Sources: the field comments in k8s.io/api (core/v1, storage/v1, resource/v1, networking/v1, …) and the well-known
 * labels and annotations of k8s.io/api/core/v1/well_known_labels.go and annotation_key_constants.go, discovery/v1,
 * batch/v1, apps/v1.
 *
 * Objects that have a `kind` or `resource` next to their `name` need no row.
 */

import { groupBy } from '../../../base/collections';

export interface FieldRule {
  readonly field: string;
  /** The kind of object that the field refers to. */
  readonly kind: string;
  /** If set, the rule applies only to objects of this kind. */
  readonly within?: string;
  /** If set, the rule applies only directly below this field. */
  readonly below?: string;
  /** The sibling field that contains the namespace, if it is not `namespace`. */
  readonly namespaceField?: string;
  /** True if the field can also contain names of things that are not objects. */
  readonly isGuess?: boolean;
}

/** Fields whose value is a name. */
export const nameFields = rulesByField([
  { field: 'nodeName', kind: 'Node' },
  { field: 'nominatedNodeName', kind: 'Node' },
  { field: 'secretName', kind: 'Secret', namespaceField: 'secretNamespace' },
  { field: 'secretNamespace', kind: 'Namespace' },
  { field: 'volumeNamespace', kind: 'Namespace' },
  { field: 'endpointsNamespace', kind: 'Namespace' },
  { field: 'claimName', kind: 'PersistentVolumeClaim' },
  { field: 'volumeName', kind: 'PersistentVolume', within: 'PersistentVolumeClaim' },
  { field: 'persistentVolumeName', kind: 'PersistentVolume' },
  { field: 'serviceAccountName', kind: 'ServiceAccount' },
  { field: 'serviceAccount', kind: 'ServiceAccount' },
  { field: 'serviceName', kind: 'Service' },
  { field: 'storageClassName', kind: 'StorageClass' },
  { field: 'volumeAttributesClassName', kind: 'VolumeAttributesClass' },
  { field: 'targetVolumeAttributesClassName', kind: 'VolumeAttributesClass' },
  { field: 'currentVolumeAttributesClassName', kind: 'VolumeAttributesClass' },
  { field: 'priorityClassName', kind: 'PriorityClass' },
  { field: 'runtimeClassName', kind: 'RuntimeClass' },
  { field: 'ingressClassName', kind: 'IngressClass' },
  { field: 'deviceClassName', kind: 'DeviceClass' },
  { field: 'resourceClaimName', kind: 'ResourceClaim' },
  { field: 'resourceClaimTemplateName', kind: 'ResourceClaimTemplate' },
  { field: 'policyName', kind: 'ValidatingAdmissionPolicy', within: 'ValidatingAdmissionPolicyBinding' },
  { field: 'policyName', kind: 'MutatingAdmissionPolicy', within: 'MutatingAdmissionPolicyBinding' },
  { field: 'leaseName', kind: 'Lease', within: 'LeaseCandidate' },
  { field: 'podName', kind: 'Pod', within: 'PodCertificateRequest' },
  { field: 'podGroupName', kind: 'PodGroup' },
  { field: 'namespace', kind: 'Namespace' },
  // In-tree drivers from before CSI have no object.
  { field: 'driver', kind: 'CSIDriver', below: 'csi', isGuess: true },
  { field: 'attacher', kind: 'CSIDriver', within: 'VolumeAttachment', isGuess: true },
  { field: 'provisioner', kind: 'CSIDriver', within: 'StorageClass', isGuess: true },
  // A kubelet holds the lease of its node. Other holders are processes.
  { field: 'holderIdentity', kind: 'Node', within: 'Lease', isGuess: true },
  { field: 'kubernetes.io/service-name', kind: 'Service' },
  { field: 'kubernetes.io/service-account.name', kind: 'ServiceAccount' },
  { field: 'kubernetes.io/metadata.name', kind: 'Namespace' },
  { field: 'kubernetes.io/hostname', kind: 'Node', isGuess: true },
  { field: 'kubernetes.io/ingress.class', kind: 'IngressClass', isGuess: true },
  { field: 'statefulset.kubernetes.io/pod-name', kind: 'Pod' },
  { field: 'batch.kubernetes.io/job-name', kind: 'Job' },
  { field: 'job-name', kind: 'Job', isGuess: true },
  { field: 'volume.kubernetes.io/selected-node', kind: 'Node' },
  { field: 'volume.kubernetes.io/storage-provisioner', kind: 'CSIDriver', isGuess: true },
  { field: 'volume.beta.kubernetes.io/storage-class', kind: 'StorageClass' },
]);

/** Fields that contain an object, or a list of objects, with a `name`, optionally a `namespace`, and no kind. */
export const objectFields = rulesByField([
  { field: 'configMap', kind: 'ConfigMap' },
  { field: 'configMapRef', kind: 'ConfigMap' },
  { field: 'configMapKeyRef', kind: 'ConfigMap' },
  { field: 'secret', kind: 'Secret' },
  { field: 'secretRef', kind: 'Secret' },
  { field: 'secretKeyRef', kind: 'Secret' },
  { field: 'imagePullSecrets', kind: 'Secret' },
  { field: 'secrets', kind: 'Secret', within: 'ServiceAccount' },
  { field: 'nodePublishSecretRef', kind: 'Secret' },
  { field: 'nodeStageSecretRef', kind: 'Secret' },
  { field: 'nodeExpandSecretRef', kind: 'Secret' },
  { field: 'controllerPublishSecretRef', kind: 'Secret' },
  { field: 'controllerExpandSecretRef', kind: 'Secret' },
  { field: 'service', kind: 'Service' },
  { field: 'serviceAccount', kind: 'ServiceAccount' },
  { field: 'claimRef', kind: 'PersistentVolumeClaim' },
  { field: 'clusterTrustBundle', kind: 'ClusterTrustBundle' },
  { field: 'priorityLevelConfiguration', kind: 'PriorityLevelConfiguration', within: 'FlowSchema' },
  { field: 'drivers', kind: 'CSIDriver', within: 'CSINode', isGuess: true },
]);

function rulesByField(rules: readonly FieldRule[]): ReadonlyMap<string, readonly FieldRule[]> {
  return groupBy(rules, ({ field }) => field);
}
