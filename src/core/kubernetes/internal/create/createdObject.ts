/**
 * Completes a new object as the API server does when it creates one. Without a uid, the API server serves an object but
 * answers NotFound to every PATCH, and controllers cannot own anything in its name.
 * Source: k8s.io/apiserver, pkg/registry/rest/create.go, and the functions PrepareForCreate in k8s.io/kubernetes,
 * pkg/registry.
 */

import { childOf, isJsonObject, type JsonObject, type JsonValue, objectAt, objectsAt } from '../../../formats/json';
import type { ObjectPlace } from '../../objectKinds';
import type { MessageType } from '../../schema';
import { withDefaults } from './apiDefaults';

/** What only the creation of an object determines. */
export interface Creation {
  readonly uid: string;
  /** RFC 3339 in UTC, with seconds. */
  readonly time: string;
}

interface CreatedObject extends Creation {
  readonly name: string;
}

/**
 * Returns the object as the API server would store it. An object with a uid was created before, for example if the text
 * is a copy from a backup: it only gets the name and namespace of its key.
 *
 * @param type undefined for kinds that are stored as JSON, such as custom resources. Their defaults are applied when
 * they are read.
 */
export function completeObject(
  object: JsonObject,
  type: MessageType | undefined,
  place: ObjectPlace,
  creation: Creation,
): JsonObject {
  const metadata = { ...withoutUnset(objectAt(object, 'metadata')), ...placeFields(place) };
  if (metadata.uid !== undefined) {
    return { ...object, metadata };
  }
  const { uid, time } = creation;
  const created = { ...object, metadata: { creationTimestamp: time, ...metadata, uid } };
  const completed = type ? withDefaults(type, created) : created;
  const add = type ? fieldsOfCreation[type.name.replace(/\.v\w+/, '')] : fieldsOfJson;
  return add ? merged(completed, add(completed, { uid, time, name: place.name ?? '' })) : completed;
}

/** Returns the fields without those that Go reads as missing: `null`, and a string without characters. */
function withoutUnset(metadata: JsonObject): JsonObject {
  return Object.fromEntries(Object.entries(metadata).filter(([, value]) => value !== null && value !== ''));
}

function placeFields({ name, namespace }: ObjectPlace): JsonObject {
  return { ...(name !== undefined && { name }), ...(namespace !== undefined && { namespace }) };
}

/**
 * Adds fields to an object and to the objects in it. Of two other values, that of the object stays; lists are joined.
 */
function merged(object: JsonObject, added: JsonObject): JsonObject {
  const result: Record<string, JsonValue> = { ...object };
  for (const [name, value] of Object.entries(added)) {
    const given = childOf(object, name);
    result[name] = given === undefined || given === null ? value : mergedValue(given, value);
  }
  return result;
}

function mergedValue(given: JsonValue, added: JsonValue): JsonValue {
  if (Array.isArray(given) && Array.isArray(added)) {
    return [...given, ...added.filter(item => !given.includes(item))];
  }
  return isJsonObject(given) && isJsonObject(added) ? merged(given, added) : given;
}

type FieldsOfCreation = (object: JsonObject, created: CreatedObject) => JsonObject;

const generation: FieldsOfCreation = () => ({ metadata: { generation: 1 } });
const protectedBy =
  (finalizer: string): FieldsOfCreation =>
  () => ({ metadata: { finalizers: [finalizer] } });

/** By message without its version: what the API server sets only when it creates an object. */
const fieldsOfCreation: Readonly<Record<string, FieldsOfCreation>> = {
  ...Object.fromEntries(
    [
      'admissionregistration.MutatingAdmissionPolicy',
      'admissionregistration.MutatingAdmissionPolicyBinding',
      'admissionregistration.MutatingWebhookConfiguration',
      'admissionregistration.ValidatingAdmissionPolicy',
      'admissionregistration.ValidatingAdmissionPolicyBinding',
      'admissionregistration.ValidatingWebhookConfiguration',
      'apps.Deployment',
      'apps.ReplicaSet',
      'apps.StatefulSet',
      'batch.CronJob',
      'core.PodTemplate',
      'core.ReplicationController',
      'discovery.EndpointSlice',
      'flowcontrol.FlowSchema',
      'flowcontrol.PriorityLevelConfiguration',
      'networking.Ingress',
      'networking.IngressClass',
      'networking.NetworkPolicy',
      'policy.PodDisruptionBudget',
      'resource.DeviceClass',
      'resource.ResourceSlice',
      'scheduling.PriorityClass',
    ].map(name => [name, generation]),
  ),
  'apps.DaemonSet': () => ({
    metadata: { generation: 1, annotations: { 'deprecated.daemonset.template.generation': '1' } },
  }),
  'batch.Job': fieldsOfJob,
  'core.Namespace': (_, { name }) => ({
    metadata: { labels: { 'kubernetes.io/metadata.name': name } },
    // Without it, a deletion leaves everything behind that is in the namespace.
    spec: { finalizers: ['kubernetes'] },
  }),
  'core.PersistentVolume': protectedBy('kubernetes.io/pv-protection'),
  'core.PersistentVolumeClaim': protectedBy('kubernetes.io/pvc-protection'),
  'core.Pod': () => ({ metadata: { generation: 1 }, spec: { enableServiceLinks: true }, status: { phase: 'Pending' } }),
  'resource.DeviceTaintRule': (_, { time }) => ({ metadata: { generation: 1 }, spec: { taint: { timeAdded: time } } }),
  'storage.VolumeAttributesClass': protectedBy('kubernetes.io/vac-protection'),
};

/**
 * The selector of a Job is its uid, unless it has `manualSelector`. Without a selector, its controller does not find
 * the Pods that it has created, and creates more.
 */
function fieldsOfJob(object: JsonObject, { uid, name }: CreatedObject): JsonObject {
  const { completions, parallelism, backoffLimitPerIndex, podFailurePolicy, manualSelector } = objectAt(object, 'spec');
  const selector = { 'batch.kubernetes.io/controller-uid': uid };
  const labels = { ...selector, 'batch.kubernetes.io/job-name': name, 'controller-uid': uid, 'job-name': name };
  const defaults = {
    ...(completions === undefined && parallelism === undefined && { completions: 1 }),
    parallelism: 1,
    backoffLimit: backoffLimitPerIndex === undefined ? 6 : 2 ** 31 - 1,
    completionMode: 'NonIndexed',
    manualSelector: false,
    podReplacementPolicy: podFailurePolicy === undefined ? 'TerminatingOrFailed' : 'Failed',
    suspend: false,
  };
  const selection = { selector: { matchLabels: selector }, template: { metadata: { labels } } };
  return { metadata: { generation: 1 }, spec: { ...defaults, ...(manualSelector !== true && selection) } };
}

/**
 * Custom resources have a generation, and their definitions a list of the versions in which their objects are stored.
 */
function fieldsOfJson(object: JsonObject): JsonObject {
  const { apiVersion, kind } = object;
  if (String(apiVersion).startsWith('apiregistration.k8s.io/')) {
    return {};
  }
  const versions = objectsAt(object, 'spec', 'versions').filter(({ storage }) => storage === true);
  return {
    metadata: { generation: 1 },
    ...(kind === 'CustomResourceDefinition' && {
      status: {
        acceptedNames: { kind: '', plural: '' },
        conditions: [],
        storedVersions: versions.flatMap(({ name }) => name ?? []),
      },
    }),
  };
}
