/**
 * The defaults of Kubernetes' API for fields that a new object does not have. An API server also applies them when it
 * reads an object from etcd, so a field that is missing here has the same effect. They are written so that what etcd
 * stores, and what the editor shows after the save, is what the API server would have stored.
 * Source: the functions SetDefaults_* in k8s.io/kubernetes, pkg/apis. Those that depend on other objects or on feature
 * gates are omitted.
 */

import { isJsonObject, type JsonObject, type JsonValue, objectAt } from '../../../formats/json';
import type { FieldType, MessageType } from '../../schema';
import { fieldsByName } from '../encode/readObject';
import { isZero, zeroOf } from '../protobuf/goTime';

type Defaults = JsonObject | ((object: JsonObject) => JsonObject);

const rbac = 'rbac.authorization.k8s.io';
const fileMode = { defaultMode: 0o644 };
const webhook = {
  failurePolicy: 'Fail',
  matchPolicy: 'Equivalent',
  namespaceSelector: {},
  objectSelector: {},
  timeoutSeconds: 10,
};

/** By message, without the version for those groups whose versions have the same defaults. */
const defaultsOfMessages: Readonly<Record<string, Defaults>> = {
  'admissionregistration.MatchResources': { matchPolicy: 'Equivalent', namespaceSelector: {}, objectSelector: {} },
  'admissionregistration.MutatingAdmissionPolicySpec': { failurePolicy: 'Fail' },
  'admissionregistration.v1.MutatingWebhook': { ...webhook, reinvocationPolicy: 'Never' },
  'admissionregistration.NamedRuleWithOperations': { scope: '*' },
  'admissionregistration.RuleWithOperations': { scope: '*' },
  'admissionregistration.ServiceReference': { port: 443 },
  'admissionregistration.ValidatingAdmissionPolicySpec': { failurePolicy: 'Fail' },
  'admissionregistration.v1.ValidatingWebhook': webhook,
  'apps.v1.DaemonSetSpec': { revisionHistoryLimit: 10 },
  'apps.v1.DaemonSetUpdateStrategy': forRollingUpdates({ maxUnavailable: 1, maxSurge: 0 }),
  'apps.v1.DeploymentSpec': { replicas: 1, revisionHistoryLimit: 10, progressDeadlineSeconds: 600 },
  'apps.v1.DeploymentStrategy': forRollingUpdates({ maxUnavailable: '25%', maxSurge: '25%' }),
  'apps.v1.ReplicaSetSpec': { replicas: 1 },
  'apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy': { whenDeleted: 'Retain', whenScaled: 'Retain' },
  'apps.v1.StatefulSetSpec': {
    persistentVolumeClaimRetentionPolicy: {},
    podManagementPolicy: 'OrderedReady',
    replicas: 1,
    revisionHistoryLimit: 10,
  },
  'apps.v1.StatefulSetUpdateStrategy': forRollingUpdates({ partition: 0 }),
  'autoscaling.v1.HorizontalPodAutoscalerSpec': { minReplicas: 1 },
  'autoscaling.v2.HorizontalPodAutoscalerSpec': {
    minReplicas: 1,
    metrics: [{ type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 80 } } }],
  },
  'batch.v1.CronJobSpec': {
    concurrencyPolicy: 'Allow',
    failedJobsHistoryLimit: 1,
    successfulJobsHistoryLimit: 3,
    suspend: false,
  },
  'core.v1.ConfigMapVolumeSource': fileMode,
  'core.v1.Container': ({ image }) => ({
    imagePullPolicy: isLatest(image) ? 'Always' : 'IfNotPresent',
    terminationMessagePath: '/dev/termination-log',
    terminationMessagePolicy: 'File',
  }),
  'core.v1.ContainerPort': { protocol: 'TCP' },
  'core.v1.DownwardAPIVolumeSource': fileMode,
  'core.v1.EndpointPort': { protocol: 'TCP' },
  'core.v1.HTTPGetAction': { path: '/', scheme: 'HTTP' },
  'core.v1.NamespaceStatus': { phase: 'Active' },
  'core.v1.ObjectFieldSelector': { apiVersion: 'v1' },
  'core.v1.PersistentVolumeClaimSpec': { volumeMode: 'Filesystem' },
  'core.v1.PersistentVolumeClaimStatus': { phase: 'Pending' },
  'core.v1.PersistentVolumeSpec': { persistentVolumeReclaimPolicy: 'Retain', volumeMode: 'Filesystem' },
  'core.v1.PersistentVolumeStatus': { phase: 'Pending' },
  'core.v1.PodSpec': {
    dnsPolicy: 'ClusterFirst',
    restartPolicy: 'Always',
    schedulerName: 'default-scheduler',
    securityContext: {},
    terminationGracePeriodSeconds: 30,
  },
  'core.v1.Probe': { failureThreshold: 3, periodSeconds: 10, successThreshold: 1, timeoutSeconds: 1 },
  'core.v1.ProjectedVolumeSource': fileMode,
  'core.v1.ReplicationControllerSpec': spec => {
    const { labels } = objectAt(spec, 'template', 'metadata');
    return { replicas: 1, ...(labels !== undefined && { selector: labels }) };
  },
  'core.v1.Secret': { type: 'Opaque' },
  'core.v1.SecretVolumeSource': fileMode,
  'core.v1.ServiceAccountTokenProjection': { expirationSeconds: 3600 },
  'core.v1.ServicePort': ({ port }) => ({ protocol: 'TCP', targetPort: port ?? 0 }),
  'core.v1.ServiceSpec': ({ type }) => ({
    sessionAffinity: 'None',
    type: 'ClusterIP',
    ...(type !== 'ExternalName' && { internalTrafficPolicy: 'Cluster' }),
    ...((type === 'NodePort' || type === 'LoadBalancer') && { externalTrafficPolicy: 'Cluster' }),
    ...(type === 'LoadBalancer' && { allocateLoadBalancerNodePorts: true }),
  }),
  'discovery.EndpointPort': { protocol: 'TCP' },
  'networking.NetworkPolicyPort': { protocol: 'TCP' },
  'networking.NetworkPolicySpec': ({ egress }) => ({ policyTypes: egress ? ['Ingress', 'Egress'] : ['Ingress'] }),
  'rbac.v1.Subject': ({ kind }) => ({ ...(kind !== 'ServiceAccount' && { apiGroup: rbac }) }),
  'rbac.RoleRef': { apiGroup: rbac },
  'resource.ResourcePoolStatusRequestSpec': { limit: 100 },
  'scheduling.PriorityClass': { preemptionPolicy: 'PreemptLowerPriority' },
  'storage.CSIDriverSpec': {
    attachRequired: true,
    fsGroupPolicy: 'ReadWriteOnceWithFSType',
    podInfoOnMount: false,
    requiresRepublish: false,
    seLinuxMount: false,
    storageCapacity: false,
    volumeLifecycleModes: ['Persistent'],
  },
  'storage.StorageClass': { reclaimPolicy: 'Delete', volumeBindingMode: 'Immediate' },
};

const groupsWithSameDefaults = /^(admissionregistration|discovery|networking|rbac|resource|scheduling|storage)\.v\w+/;

/**
 * Returns an object with the defaults of its message, and of all messages in it. Never changes a field that the object
 * has.
 */
export function withDefaults(type: MessageType, object: JsonObject): JsonObject {
  const fields = fieldsByName(type);
  const given =
    defaultsOfMessages[type.name] ?? defaultsOfMessages[type.name.replace(groupsWithSameDefaults, '$1')] ?? {};
  const completed: Record<string, JsonValue> = { ...object };
  for (const [name, value] of Object.entries(typeof given === 'function' ? given(object) : given)) {
    if (isUnset(fields.get(name), object[name])) {
      completed[name] = value;
    }
  }
  for (const field of type.alwaysPrinted) {
    // Go always writes these, see `printAbsent`.
    if (field.message && field.whenAbsent === 'zero') {
      completed[field.name] ??= zeroOf(field);
    }
  }
  for (const [name, value] of Object.entries(completed)) {
    const { message, shape } = fields.get(name) ?? {};
    if (message?.json === 'object') {
      const inside = (item: JsonValue) => (isJsonObject(item) ? withDefaults(message, item) : item);
      if (shape === 'map' && isJsonObject(value)) {
        completed[name] = Object.fromEntries(Object.entries(value).map(([key, item]) => [key, inside(item)]));
      } else {
        completed[name] = Array.isArray(value) ? value.map(inside) : inside(value);
      }
    }
  }
  return completed;
}

/** Returns true if the API server regards a field as missing. A zero counts only if Go has a pointer to it. */
function isUnset(field: FieldType | undefined, value: JsonValue | undefined): boolean {
  return field !== undefined && (value === undefined || (!field.isPointer && isZero(value)));
}

/** The limits of a rolling update apply only to that type of update, which is the default. */
function forRollingUpdates(limits: JsonObject): Defaults {
  return ({ type = 'RollingUpdate', rollingUpdate }) => ({
    type: 'RollingUpdate',
    ...(type === 'RollingUpdate' && rollingUpdate === undefined && { rollingUpdate: limits }),
  });
}

/** Returns true if an image has the tag `latest`, or neither a tag nor a digest. */
function isLatest(image: JsonValue | undefined): boolean {
  const [name = '', digest] = String(image ?? '').split('@');
  const tag = /:([^:/]*)$/.exec(name)?.[1];
  return tag === undefined ? digest === undefined : tag === 'latest';
}
