import { isJsonObject, type JsonObject, type JsonValue, objectAt, objectsAt, setProperty } from '../../../formats/json';
import { withoutFields } from '../../objectCopies';
import { canonicalQuantity } from '../../quantity';
import type { FieldType, MessageType } from '../../schema';
import { withDefaults } from '../create/apiDefaults';
import { fieldsByName } from '../encode/readObject';
import { isZero } from '../protobuf/goTime';

/**
 * Defaults that the API server applies before it compares an edit with the stored object, in addition to those of
 * `withDefaults`.
 */
const impliedFields: Readonly<Record<string, (object: JsonObject) => JsonObject>> = {
  'apps.v1.RollingUpdateDaemonSet': () => ({ maxUnavailable: 1, maxSurge: 0 }),
  'apps.v1.RollingUpdateDeployment': () => ({ maxUnavailable: '25%', maxSurge: '25%' }),
  'batch.v1.JobSpec': ({ parallelism }) => ({
    completionMode: 'NonIndexed',
    ...(parallelism === undefined && { completions: 1 }),
  }),
  'batch.v1.PodFailurePolicyOnPodConditionsPattern': () => ({ status: 'True' }),
  'core.v1.HostPathVolumeSource': () => ({ type: '' }),
  'core.v1.PodSpec': ({ serviceAccount, serviceAccountName = serviceAccount }) => ({
    ...(serviceAccountName !== undefined && { serviceAccountName }),
  }),
  'flowcontrol.v1.FlowSchemaSpec': () => ({ matchingPrecedence: 1000 }),
  'flowcontrol.v1.LimitedPriorityLevelConfiguration': () => ({ lendablePercent: 0 }),
  'flowcontrol.v1.QueuingConfiguration': () => ({ queues: 64, handSize: 8, queueLengthLimit: 50 }),
  'networking.v1.IngressClassParametersReference': () => ({ scope: 'Cluster' }),
};

function impliedIn({ name }: MessageType, object: JsonObject): JsonObject {
  if (/^resource\.\w+\.(?:ExactDevice|DeviceSub|Device)Request$/.test(name) && object.deviceClassName) {
    return { allocationMode: 'ExactCount', ...(object.allocationMode !== 'All' && { count: 1 }) };
  }
  return name.endsWith('.DeviceToleration') ? { operator: 'Equal' } : (impliedFields[name]?.(object) ?? {});
}

/** Adds the defaults that the API server applies to a Pod, but not to a Pod template. */
function withPodDefaults(pod: JsonObject): JsonObject {
  const spec = objectAt(pod, 'spec');
  const completed = (container: JsonObject) => {
    const resources = objectAt(container, 'resources');
    const requests = { ...objectAt(resources, 'limits'), ...objectAt(resources, 'requests') };
    const ports = objectsAt(container, 'ports').map(port =>
      spec.hostNetwork ? { hostPort: port.containerPort ?? 0, ...port } : port,
    );
    return { ...container, resources: { ...resources, requests }, ports };
  };
  const lists = ['containers', 'initContainers'].map(name => [name, objectsAt(spec, name).map(completed)]);
  const volumes = objectsAt(spec, 'volumes').map(each =>
    Object.keys(each).length > 1 ? each : { ...each, emptyDir: {} },
  );
  // `serviceAccount` is an alias, which the API server overwrites.
  return {
    ...pod,
    spec: { enableServiceLinks: true, ...withoutFields(spec, 'serviceAccount'), ...Object.fromEntries(lists), volumes },
  };
}

/**
 * Returns an object as the API server validates it: with defaults, and without the zero values that Go treats as unset.
 */
export function asDecoded(type: MessageType, object: JsonObject): JsonObject {
  const completed = withDefaults(type, withoutZeros(type, object));
  return withoutZeros(type, type.name === 'core.v1.Pod' ? withPodDefaults(completed) : completed);
}

function withoutZeros(type: MessageType, object: JsonObject): JsonObject {
  const known = fieldsByName(type);
  const result: Record<string, JsonValue> = {};
  for (const [name, value] of Object.entries(object)) {
    const field = known.get(name);
    if (value !== null && !(field && isNone(field, value))) {
      setProperty(result, name, field ? fieldValue(field, value) : value);
    }
  }
  return { ...impliedIn(type, result), ...result };
}

function isNone({ shape, isPointer, type }: FieldType, value: JsonValue): boolean {
  return shape === 'single'
    ? !isPointer && type !== 'Quantity' && isZero(value)
    : Object.keys(value ?? {}).length === 0;
}

function fieldValue({ shape, type, message }: FieldType, value: JsonValue): JsonValue {
  const element = (item: JsonValue): JsonValue => {
    if (type === 'Quantity' && typeof item !== 'object') {
      return canonicalQuantity(String(item)) ?? item;
    }
    return message?.json === 'object' && isJsonObject(item) ? withoutZeros(message, item) : item;
  };
  if (shape === 'map' && isJsonObject(value)) {
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, element(item)]));
  }
  return shape === 'list' && Array.isArray(value) ? value.map(element) : element(value);
}
