/**
 * The smallest object of each kind that an API server accepts, as a start for a new one.
 *
 * Source: kube-apiserver 1.36 refused each of them without any one of these fields (test/fixtures/validation).
 * Exceptions: a Service is headless, because only an API server can allocate an address, and a policy validates
 * something.
 */

import type { JsonObject } from '../../../formats/json';

interface ObjectTemplate {
  /**
   * The oldest version that the current releases store or read. An object in a version that is too new for an API
   * server makes all its list requests for the resource fail.
   */
  readonly apiVersion: string;
  /** The fields besides apiVersion, kind and metadata. */
  readonly fields: (name: string) => JsonObject;
}

/** Maximum number of characters of a label's value. */
const maxLabel = 63;

const container = { name: 'main', image: 'busybox:1.37' };
const forJobs = { template: { spec: { containers: [container], restartPolicy: 'Never' } } };
const labelsFor = (name: string) => ({ app: name.slice(0, maxLabel).replace(/[^a-z\d]+$/, '') });
const podFor = (name: string) => ({ metadata: { labels: labelsFor(name) }, spec: { containers: [container] } });
const workload = (name: string) => ({ spec: { selector: { matchLabels: labelsFor(name) }, template: podFor(name) } });
const newDeployments = {
  resourceRules: [{ apiGroups: ['apps'], apiVersions: ['v1'], operations: ['CREATE'], resources: ['deployments'] }],
};
const noFields = () => ({});

const templates: Readonly<Record<string, Readonly<Record<string, ObjectTemplate['fields']>>>> = {
  v1: {
    ConfigMap: noFields,
    LimitRange: noFields,
    Namespace: noFields,
    PersistentVolume: name => ({
      spec: {
        accessModes: ['ReadWriteOnce'],
        capacity: { storage: '1Gi' },
        csi: { driver: 'csi.example.com', volumeHandle: name },
      },
    }),
    PersistentVolumeClaim: () => ({
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    }),
    Pod: () => ({ spec: { containers: [container] } }),
    PodTemplate: () => ({ template: { spec: { containers: [container] } } }),
    ReplicationController: name => ({ spec: { template: podFor(name) } }),
    ResourceQuota: noFields,
    Secret: noFields,
    Service: name => ({ spec: { clusterIP: 'None', ports: [{ port: 80 }], selector: labelsFor(name) } }),
    ServiceAccount: noFields,
  },
  'admissionregistration.k8s.io/v1': {
    MutatingWebhookConfiguration: noFields,
    ValidatingAdmissionPolicy: () => ({
      spec: { matchConstraints: newDeployments, validations: [{ expression: 'true' }] },
    }),
    ValidatingAdmissionPolicyBinding: () => ({ spec: { policyName: 'example', validationActions: ['Warn'] } }),
    ValidatingWebhookConfiguration: noFields,
  },
  'admissionregistration.k8s.io/v1alpha1': {
    MutatingAdmissionPolicy: () => ({
      spec: {
        matchConstraints: newDeployments,
        mutations: [
          {
            patchType: 'ApplyConfiguration',
            applyConfiguration: { expression: 'Object{metadata: Object.metadata{labels: {"example": "true"}}}' },
          },
        ],
        reinvocationPolicy: 'Never',
      },
    }),
    MutatingAdmissionPolicyBinding: () => ({ spec: { policyName: 'example' } }),
  },
  'apps/v1': {
    ControllerRevision: () => ({ data: {} }),
    DaemonSet: workload,
    Deployment: workload,
    ReplicaSet: workload,
    StatefulSet: workload,
  },
  'autoscaling/v2': {
    HorizontalPodAutoscaler: name => ({
      spec: { maxReplicas: 2, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name } },
    }),
  },
  'batch/v1': {
    CronJob: () => ({ spec: { jobTemplate: { spec: forJobs }, schedule: '0 0 * * *' } }),
    Job: () => ({ spec: forJobs }),
  },
  'networking.k8s.io/v1': {
    Ingress: () => ({ spec: { rules: [{}] } }),
    IngressClass: () => ({ spec: { controller: 'example.com/ingress' } }),
    NetworkPolicy: noFields,
  },
  'networking.k8s.io/v1beta1': {
    IPAddress: () => ({ spec: { parentRef: { name: 'example', resource: 'services' } } }),
    ServiceCIDR: () => ({ spec: { cidrs: ['10.97.0.0/24'] } }),
  },
  'node.k8s.io/v1': { RuntimeClass: () => ({ handler: 'runsc' }) },
  'policy/v1': { PodDisruptionBudget: noFields },
  'rbac.authorization.k8s.io/v1': {
    ClusterRole: noFields,
    ClusterRoleBinding: () => ({ roleRef: { kind: 'ClusterRole', name: 'view' } }),
    Role: noFields,
    RoleBinding: () => ({ roleRef: { kind: 'ClusterRole', name: 'view' } }),
  },
  'resource.k8s.io/v1alpha3': {
    DeviceTaintRule: () => ({ spec: { taint: { effect: 'NoSchedule', key: 'example.com/maintenance' } } }),
    ResourcePoolStatusRequest: () => ({ spec: { driver: 'driver.example.com' } }),
  },
  'resource.k8s.io/v1beta1': {
    DeviceClass: noFields,
    ResourceClaim: noFields,
    ResourceClaimTemplate: noFields,
    ResourceSlice: () => ({
      spec: { driver: 'driver.example.com', nodeName: 'node-1', pool: { name: 'node-1', resourceSliceCount: 1 } },
    }),
  },
  'scheduling.k8s.io/v1': { PriorityClass: noFields },
  'storage.k8s.io/v1': {
    CSIDriver: noFields,
    CSINode: noFields,
    CSIStorageCapacity: () => ({ storageClassName: 'standard' }),
    StorageClass: () => ({ provisioner: 'csi.example.com' }),
    VolumeAttachment: () => ({
      spec: { attacher: 'csi.example.com', nodeName: 'node-1', source: { persistentVolumeName: 'example' } },
    }),
  },
  'storage.k8s.io/v1beta1': {
    VolumeAttributesClass: () => ({ driverName: 'csi.example.com', parameters: { type: 'standard' } }),
  },
};

/** Returns undefined for a kind without a template. */
export function findTemplate(kind: string): ObjectTemplate | undefined {
  const [found] = Object.entries(templates).filter(([, kinds]) => Object.hasOwn(kinds, kind));
  const fields = found?.[1][kind];
  return found && fields && { apiVersion: found[0], fields };
}
