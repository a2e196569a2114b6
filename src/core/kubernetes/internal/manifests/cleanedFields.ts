/** Removes what Kubernetes filled into the fields of single kinds, and what refers to objects that no longer exist. */

import { presentItems } from '../../../base/collections';
import { type JsonObject, type JsonValue, objectAt, objectsAt } from '../../../formats/json';
import { yamlText } from '../../../formats/yamlScalar';
import { filterFields, withField, withoutFields } from '../../objectCopies';

export interface CleanedObject {
  readonly object: JsonObject;
  readonly notes: readonly string[];
}

const cleaners: Readonly<Record<string, (object: JsonObject) => JsonObject>> = {
  Job: jobWithoutUid,
  Namespace: object => withoutInSpec(object, 'finalizers'),
  PersistentVolume: unboundVolume,
  Pod: object => withoutInSpec(object, 'nodeName'),
  Secret: tokenWithoutData,
  Service: serviceWithoutAddresses,
};

/** Returns an object of a built-in kind as it can be created again. */
export function cleanedFields(object: JsonObject, kind: string): CleanedObject {
  const clean = Object.hasOwn(cleaners, kind) ? cleaners[kind] : undefined;
  const cleaned = clean ? clean(object) : object;
  switch (kind) {
    case 'PersistentVolumeClaim':
      return { object: cleaned, notes: volumeNotes(object) };
    case 'Service':
      return { object: cleaned, notes: addressNotes(object, cleaned) };
    default:
      return { object: cleaned, notes: [] };
  }
}

function withoutInSpec(object: JsonObject, ...names: readonly string[]): JsonObject {
  return withField(object, 'spec', withoutFields(objectAt(object, 'spec'), ...names));
}

/**
 * Labels that tie the Pods of a Job to it (k8s.io/kubernetes, pkg/registry/batch/job/strategy.go, generateSelector).
 */
const jobLabels = new Set([
  'controller-uid',
  'job-name',
  'batch.kubernetes.io/controller-uid',
  'batch.kubernetes.io/job-name',
]);

/** The API server selects the Pods of a Job by its uid, and refuses a Job that already has a selector. */
function jobWithoutUid(object: JsonObject): JsonObject {
  const spec = objectAt(object, 'spec');
  if (spec.manualSelector === true) {
    return object;
  }
  const template = objectAt(spec, 'template');
  const metadata = objectAt(template, 'metadata');
  const labels = filterFields(objectAt(metadata, 'labels'), name => !jobLabels.has(name));
  const cleaned = withField(template, 'metadata', withField(metadata, 'labels', labels));
  return withField(object, 'spec', withField(withoutFields(spec, 'selector'), 'template', cleaned));
}

/** Without the uid of its claim, a volume waits for a new claim with the same name. */
function unboundVolume(object: JsonObject): JsonObject {
  const spec = objectAt(object, 'spec');
  const claim = withoutFields(objectAt(spec, 'claimRef'), 'uid', 'resourceVersion');
  return withField(object, 'spec', withField(spec, 'claimRef', claim));
}

function volumeNotes(object: JsonObject): readonly string[] {
  const { volumeName } = objectAt(object, 'spec');
  return typeof volumeName === 'string' && volumeName !== ''
    ? [
        `The data is in the volume ${yamlText(volumeName)}. If it still exists, remove spec.claimRef.uid from it, so that it can be bound again.`,
        'If it no longer exists, remove volumeName below to get a new, empty volume.',
      ]
    : [];
}

/**
 * Names the addresses that Kubernetes will choose again, because load balancers and firewalls can depend on the old
 * ones.
 */
export function addressNotes(object: JsonObject, cleaned: JsonObject): readonly string[] {
  const before = objectAt(object, 'spec');
  const after = objectAt(cleaned, 'spec');
  const ports = objectsAt(before, 'ports').flatMap(({ nodePort }, index) =>
    nodePort !== undefined && !('nodePort' in (objectsAt(after, 'ports')[index] ?? {})) ? [numberOf(nodePort)] : [],
  );
  const dropped = presentItems([
    typeof before.clusterIP === 'string' && !('clusterIP' in after) && `clusterIP ${yamlText(before.clusterIP)}`,
    ...ports.map(port => `nodePort ${port}`),
  ]);
  return dropped.length === 0
    ? []
    : [`Kubernetes chooses new values, unless you add these below: ${dropped.join(', ')}.`];
}

/** The tokens of a deleted ServiceAccount are invalid. Without data, the Secret gets a new one. */
function tokenWithoutData(object: JsonObject): JsonObject {
  return object.type === 'kubernetes.io/service-account-token' ? withoutFields(object, 'data') : object;
}

/**
 * Removes the addresses and node ports that the API server chose: others can have them by now. What a user chose is
 * kept, such as the address of the cluster's DNS.
 */
function serviceWithoutAddresses(object: JsonObject): JsonObject {
  const spec = objectAt(object, 'spec');
  const chosen = fieldsChosen(object);
  const ports = objectsAt(spec, 'ports').map(port =>
    chosen.some(fields => 'f:nodePort' in portFields(fields, port)) ? port : withoutFields(port, 'nodePort'),
  );
  const dropped = ['clusterIP', 'healthCheckNodePort'].filter(name => !chosen.some(fields => `f:${name}` in fields));
  const cleaned = withoutFields(spec, ...dropped, ...presentItems([dropped.includes('clusterIP') && 'clusterIPs']));
  return withField(object, 'spec', { ...cleaned, ...('ports' in spec && { ports }) });
}

/** Returns the fields of the spec that clients wrote, by the names of managedFields. */
function fieldsChosen(object: JsonObject): readonly JsonObject[] {
  return objectsAt(object, 'metadata', 'managedFields').map(entry => objectAt(entry, 'fieldsV1', 'f:spec'));
}

/** The entries of a list of ports are named `k:{"port":80,"protocol":"TCP"}`. */
function portFields(fields: JsonObject, { port, protocol }: JsonObject): JsonObject {
  const name = `k:{"port":${numberOf(port)},"protocol":${JSON.stringify(protocol ?? 'TCP')}}`;
  return objectAt(fields, 'f:ports', name);
}

function numberOf(value: JsonValue | undefined): string {
  return typeof value === 'number' || typeof value === 'bigint' ? String(value) : '';
}
