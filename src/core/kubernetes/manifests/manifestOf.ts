/**
 * Returns what a person would apply to get an object again: without its identity, its status, and what Kubernetes fills
 * in. Sources: the field sets of k8s.io/apimachinery (ObjectMeta), the defaults of k8s.io/kubernetes, pkg/registry, and
 * the rules by which Velero restores objects (vmware-tanzu/velero, pkg/restore).
 */
import { textFromBytes } from '../../base/bytes';
import type { DecodedValue } from '../decodedValue';
import { isJsonObject, type JsonObject, objectAt, objectsAt } from '../json';
import { placesOf } from '../references/objectKinds';
import { cleanedFields } from './cleanedFields';
import { currentDefinition } from './currentDefinition';
import { isBuiltIn } from './manifestOrder';
import { fieldsThat, groupOf, withField, without } from './storedObject';

/** A manifest for `kubectl apply`. */
export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly object: JsonObject;
  /** What the user must know before applying it. Can contain names from the cluster. */
  readonly notes: readonly string[];
}

/**
 * Why a value has no manifest: it is `noObject` of Kubernetes, `encrypted`, `damaged`, or of an `unknownKind`;
 * Kubernetes has `made` the object and makes it anew; it is `finished`, so that applying it would run it again; or it
 * is `deceptive`: `kubectl` would create something else than what is stored under this key. `compacted` values can no
 * longer be read.
 */
export type OmissionReason =
  | 'noObject'
  | 'encrypted'
  | 'damaged'
  | 'unknownKind'
  | 'made'
  | 'finished'
  | 'deceptive'
  | 'compacted';

/** The reason why a value has no manifest. */
export interface Omission {
  readonly omitted: OmissionReason;
}

/** Returns the manifest of a decoded value, or why it has none. Never throws. */
export function manifestOf(
  key: Uint8Array,
  { object, apiVersion, kind, format, problem, structure, unknownFields }: DecodedValue,
): Manifest | Omission {
  if (format === 'encrypted') {
    return { omitted: 'encrypted' };
  }
  if (problem) {
    return { omitted: 'damaged' };
  }
  if (!isJsonObject(object) || apiVersion === undefined || kind === undefined) {
    return { omitted: 'noObject' };
  }
  if (structure) {
    return { omitted: 'unknownKind' };
  }
  if (isMadeAnew(object, groupOf(apiVersion), kind)) {
    return { omitted: 'made' };
  }
  if (isFinished(object, kind)) {
    return { omitted: 'finished' };
  }
  if (Array.isArray(object.items) || !isInPlace(key, { apiVersion, kind, metadata: objectAt(object, 'metadata') })) {
    return { omitted: 'deceptive' };
  }
  const current = kind === 'CustomResourceDefinition' ? currentDefinition(object) : object;
  const { object: cleaned, notes } = isBuiltIn(groupOf(apiVersion))
    ? cleanedFields(current, kind)
    : { object: current, notes: [] };
  return {
    apiVersion: typeof current.apiVersion === 'string' ? current.apiVersion : apiVersion,
    kind,
    object: withField(without(cleaned, 'status'), 'metadata', metadataOf(cleaned)),
    // What is unknown of the metadata is part of the object's identity, which is left out.
    notes: unknownFields?.some(({ path }) => !/(?:^|\.)metadata$/.test(path))
      ? [...notes, 'Fields that are unknown here are missing.']
      : notes,
  };
}

interface Identity {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: JsonObject;
}

/**
 * Returns true if an API server would store the object under this key. Who can write to etcd could otherwise hide a
 * ClusterRoleBinding among the ConfigMaps. `kubectl` takes every object with a list of `items` for a list
 * (k8s.io/apimachinery, unstructured.IsList).
 */
function isInPlace(key: Uint8Array, { apiVersion, kind, metadata }: Identity): boolean {
  const text = textFromBytes(key) ?? '';
  const group = groupOf(apiVersion);
  const { name, namespace } = metadata;
  if (typeof name !== 'string' || (namespace !== undefined && typeof namespace !== 'string')) {
    return false;
  }
  const { paths, isGuess } = placesOf({ kind, group, namespace, name });
  // The directory of a custom resource has its plural, which its definition chooses.
  return isGuess
    ? text.includes(`/${group}/`) && text.endsWith(`/${namespace === undefined ? name : `${namespace}/${name}`}`)
    : paths.some(path => text.endsWith(`/${path}`));
}

/** Built-in kinds that the API server, the kubelets or controllers write themselves. */
const madeKinds = new Set(
  `Event Lease LeaseCandidate Node CSINode CSIStorageCapacity VolumeAttachment ResourceSlice StorageVersion IPAddress
  ControllerRevision RangeAllocation CertificateSigningRequest PodCertificateRequest ResourcePoolStatusRequest
  StorageVersionMigration`.split(/\s+/),
);

/** Kinds that their built-in owner makes anew. A claim is not one of them, unless it belongs to a Pod: it has data. */
const ownedKinds = new Set(['Pod', 'ReplicaSet', 'Job', 'EndpointSlice']);

/** ConfigMaps that the API server or a controller writes into every namespace or into kube-system. */
const madeConfigMaps = new Set(['kube-root-ca.crt', 'openshift-service-ca.crt', 'extension-apiserver-authentication']);

/** Namespaces that the API server makes at its start. */
export const madeNamespaces = new Set(['default', 'kube-system', 'kube-public', 'kube-node-lease']);

function isMadeLabel(name: string): boolean {
  return name === 'kubernetes.io/metadata.name';
}

/**
 * Kinds of OpenShift that its own controllers and servers write: builds of a BuildConfig, logins, and blocks of user
 * ids.
 */
const madeByOpenShift: Readonly<Record<string, string>> = {
  Build: 'build.openshift.io',
  OAuthAccessToken: 'oauth.openshift.io',
  OAuthAuthorizeToken: 'oauth.openshift.io',
  RangeAllocation: 'security.openshift.io',
};

function isMadeAnew(object: JsonObject, group: string, kind: string): boolean {
  if (madeByOpenShift[kind] === group) {
    return true;
  }
  if (!isBuiltIn(group)) {
    return false;
  }
  const metadata = objectAt(object, 'metadata');
  const labels = objectAt(metadata, 'labels');
  const annotations = objectAt(metadata, 'annotations');
  const { name, namespace } = metadata;
  const isOfApiServer = name === 'kubernetes' && (namespace === 'default' || namespace === undefined);
  switch (kind) {
    case 'Service':
    case 'ServiceCIDR':
      return isOfApiServer;
    case 'Endpoints':
      // Those without a name are records of the API servers themselves (masterleases).
      return isOfApiServer || name === undefined || isWrittenBy(metadata, 'kube-controller-manager');
    case 'EndpointSlice':
      // Whoever else manages slices puts a name of its own there (k8s.io/api, discovery/v1, LabelManagedBy).
      return (
        isOfApiServer ||
        /controller/.test(String(labels['endpointslice.kubernetes.io/managed-by'])) ||
        isOwned(metadata, kind)
      );
    case 'Namespace':
      return typeof name === 'string' && madeNamespaces.has(name) && Object.keys(labels).every(isMadeLabel);
    case 'PriorityClass':
      return typeof name === 'string' && name.startsWith('system-');
    case 'ConfigMap':
      return typeof name === 'string' && madeConfigMaps.has(name);
    case 'ServiceAccount':
      return name === 'default' && !('annotations' in metadata || 'secrets' in object || 'imagePullSecrets' in object);
    case 'APIService':
      return 'kube-aggregator.kubernetes.io/automanaged' in labels;
    case 'FlowSchema':
    case 'PriorityLevelConfiguration':
      return annotations['apf.kubernetes.io/autoupdate-spec'] === 'true';
    default:
      return madeKinds.has(kind) || isOwned(metadata, kind);
  }
}

function isOwned(metadata: JsonObject, kind: string): boolean {
  const owner = objectsAt(metadata, 'ownerReferences').find(({ controller }) => controller === true);
  if (!owner || typeof owner.apiVersion !== 'string') {
    return false;
  }
  if (kind === 'ReplicationController' && owner.kind === 'DeploymentConfig') {
    return true;
  }
  if (!isBuiltIn(groupOf(owner.apiVersion))) {
    return false;
  }
  return ownedKinds.has(kind) || owner.kind === 'Pod';
}

function isWrittenBy(metadata: JsonObject, manager: string): boolean {
  return objectsAt(metadata, 'managedFields').some(entry => entry.manager === manager);
}

function isFinished(object: JsonObject, kind: string): boolean {
  const status = objectAt(object, 'status');
  if (kind === 'Pod') {
    return status.phase === 'Succeeded' || status.phase === 'Failed';
  }
  const isOver = ({ type, status }: JsonObject) => status === 'True' && (type === 'Complete' || type === 'Failed');
  return kind === 'Job' && objectsAt(status, 'conditions').some(isOver);
}

/** What describes the object; everything else is its identity and its history. */
const keptMetadata = new Set(['name', 'namespace', 'labels', 'annotations', 'finalizers']);

/** Annotations that controllers and `kubectl` write anew. Some of them name objects that no longer exist. */
const droppedAnnotations = new Set([
  'kubectl.kubernetes.io/last-applied-configuration',
  'deployment.kubernetes.io/revision',
  'deprecated.daemonset.template.generation',
  'pv.kubernetes.io/bind-completed',
  'pv.kubernetes.io/bound-by-controller',
  'volume.kubernetes.io/selected-node',
  'kubernetes.io/service-account.uid',
]);

/**
 * Owners are left out, because they are named by uid: the garbage collector would delete the new object, as its owner
 * does not exist (k8s.io/kubernetes, pkg/controller/garbagecollector).
 */
function metadataOf(object: JsonObject): JsonObject {
  const metadata = fieldsThat(objectAt(object, 'metadata'), name => keptMetadata.has(name));
  const annotations = fieldsThat(objectAt(metadata, 'annotations'), name => !droppedAnnotations.has(name));
  const finalizers = Array.isArray(metadata.finalizers) ? metadata.finalizers.filter(isOfUser) : [];
  return withField(
    withField(metadata, 'annotations', annotations),
    'finalizers',
    finalizers.length > 0 ? finalizers : {},
  );
}

/** Kubernetes sets its own finalizers again. Those of other tools are part of their configuration. */
function isOfUser(finalizer: unknown): boolean {
  return typeof finalizer === 'string' && /^(?!.*kubernetes\.io\/).+\//.test(finalizer);
}
