/** Turns stored objects into manifests for `kubectl apply`. */

import { textFromBytes } from '../base/bytes';
import { getOrCreate } from '../base/collections';
import { EtcdscopeError } from '../base/errors';
import { isJsonObject, type JsonObject, objectAt, objectsAt, textAt } from '../formats/json';
import { writeYaml } from '../formats/writeYaml';
import { isHelmConfigMap } from '../secrets/secretValue';
import type { DecodedValue } from './decodedValue';
import { addressNotes, cleanedFields } from './internal/manifests/cleanedFields';
import { currentDefinition } from './internal/manifests/currentDefinition';
import { filterFields, withField, withoutFields } from './objectCopies';
import { groupOfApiVersion, placesOfKind } from './objectKinds';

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
function placeOfKind(apiVersion: string, kind: string): number {
  if (kind === 'OAuthClient' && groupOfApiVersion(apiVersion) === 'oauth.openshift.io') {
    // It has a secret.
    return places.get('Secret') ?? placeOfOthers;
  }
  // Other groups use the same names: Knative has a Service of its own.
  return (isBuiltInGroup(groupOfApiVersion(apiVersion)) ? places.get(kind) : undefined) ?? placeOfOthers;
}

/** Returns true for the groups of Kubernetes itself. Custom resources can be in a group below `k8s.io` too. */
export function isBuiltInGroup(group: string): boolean {
  return !group.includes('.') || group.endsWith('.k8s.io');
}

// Returns what a person would apply to get an object again: without its identity, its status, and what Kubernetes fills
// in. Sources: the field sets of k8s.io/apimachinery (ObjectMeta), the defaults of k8s.io/kubernetes, pkg/registry, and
// the rules by which Velero restores objects (vmware-tanzu/velero, pkg/restore).

/** A manifest for `kubectl apply`. */
export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly object: JsonObject;
  /** What the user must know before applying it. Can contain names from the cluster. */
  readonly notes: readonly string[];
}

/**
 * Why a value has no manifest: it is `noObject` of Kubernetes, `encrypted`, `compressed`, `damaged`, or of an
 * `unknownKind`; Kubernetes has `made` the object and makes it anew; it is `finished`, so that applying it would run it
 * again; or it is `deceptive`: `kubectl` would create something else than what is stored under this key. `compacted`
 * values can no longer be read.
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
  if (isMadeAnew(object, groupOfApiVersion(apiVersion), kind)) {
    return { omitted: 'made' };
  }
  if (isFinished(object, kind)) {
    return { omitted: 'finished' };
  }
  if (Array.isArray(object.items) || !isInPlace(key, { apiVersion, kind, metadata: objectAt(object, 'metadata') })) {
    return { omitted: 'deceptive' };
  }
  const current = kind === 'CustomResourceDefinition' ? currentDefinition(object) : object;
  const { object: cleaned, notes } = isBuiltInGroup(groupOfApiVersion(apiVersion))
    ? cleanedFields(current, kind)
    : { object: current, notes: [] };
  return {
    apiVersion: typeof current.apiVersion === 'string' ? current.apiVersion : apiVersion,
    kind,
    object: withField(withoutFields(cleaned, 'status'), 'metadata', metadataOf(cleaned)),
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
  const group = groupOfApiVersion(apiVersion);
  const { name, namespace } = metadata;
  if (typeof name !== 'string' || (namespace !== undefined && typeof namespace !== 'string')) {
    return false;
  }
  const { paths, isGuess } = placesOfKind({ kind, group, namespace, name });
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
const madeNamespaces = new Set(['default', 'kube-system', 'kube-public', 'kube-node-lease']);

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
  if (!isBuiltInGroup(group)) {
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
  if (!isBuiltInGroup(groupOfApiVersion(owner.apiVersion))) {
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
  const metadata = filterFields(objectAt(object, 'metadata'), name => keptMetadata.has(name));
  const annotations = filterFields(objectAt(metadata, 'annotations'), name => !droppedAnnotations.has(name));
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

/** The maximum number of characters of all manifests together. A cluster with 50,000 objects has about 100 million. */
const maxCharacters = 256 * 1024 * 1024;

/**
 * The maximum size of all annotations of an object, in bytes (k8s.io/apimachinery, pkg/api/validation,
 * TotalAnnotationSizeLimitB). `kubectl apply` writes the whole manifest into one, unless the server merges.
 */
const maxAnnotations = 256 * 1024;

const placeOfSecrets = placeOfKind('v1', 'Secret');

/** Collects manifests, and returns them in the order in which they must be applied. */
export class ManifestList {
  /** The documents by the place of their kind, each in the order in which it was added. */
  private readonly documents = new Map<number, string[]>();
  private readonly omissions = new Map<OmissionReason, number>();
  /** The namespaces of the objects, and those that are in the list themselves. */
  private readonly used = new Set<string>();
  private readonly defined = new Set<string>();
  private readonly claimed = new Set<string>();
  private readonly readdressed: string[] = [];
  private characters = 0;
  private added = 0;
  private hasDefinitions = false;
  private hasLarge = false;

  /** The number of manifests. */
  get count(): number {
    return this.added;
  }

  /** The number of Secrets among them, with the ConfigMaps that contain a Helm release. */
  get secrets(): number {
    return this.documents.get(placeOfSecrets)?.length ?? 0;
  }

  /** The number of values that have no manifest, by the reason. */
  get omitted(): ReadonlyMap<OmissionReason, number> {
    return this.omissions;
  }

  /** True if there are definitions of custom resources: kubectl knows these kinds only when it is run again. */
  get definesKinds(): boolean {
    return this.hasDefinitions;
  }

  /** True if an object is too large for the annotation that `kubectl apply` adds without `--server-side`. */
  get isLarge(): boolean {
    return this.hasLarge;
  }

  /**
   * The names of the namespaces that objects of the list need, but that are not in it, and that not every cluster has.
   */
  get namespaces(): readonly string[] {
    return [...this.used].filter(name => !this.defined.has(name) && !madeNamespaces.has(name)).sort();
  }

  /** The names of the volumes that claims of the list were bound to. */
  get volumes(): readonly string[] {
    return [...this.claimed];
  }

  /** The names of the Services for which Kubernetes chooses a new cluster IP or new node ports. */
  get servicesWithNewAddresses(): readonly string[] {
    return this.readdressed;
  }

  /** @throws EtcdscopeError `message.tooLarge` if all manifests together would be too large for one file. */
  add(key: Uint8Array, value: DecodedValue): void {
    const manifest = manifestOf(key, value);
    if ('omitted' in manifest) {
      this.omit(manifest.omitted, 1);
      return;
    }
    const document = documentOf(manifest);
    this.characters += document.length;
    if (this.characters > maxCharacters) {
      throw new EtcdscopeError('message.tooLarge', { limit: maxCharacters });
    }
    const place = isHelmConfigMap(value.object) ? placeOfSecrets : placeOfKind(manifest.apiVersion, manifest.kind);
    getOrCreate(this.documents, place, () => []).push(document);
    const { name, namespace } = objectAt(manifest.object, 'metadata');
    if (manifest.kind === 'Namespace' && typeof name === 'string') {
      this.defined.add(name);
    } else if (typeof namespace === 'string') {
      this.used.add(namespace);
    }
    const volume = manifest.kind === 'PersistentVolumeClaim' && textAt(manifest.object, 'spec', 'volumeName');
    if (volume) {
      this.claimed.add(volume);
    }
    if (
      manifest.kind === 'Service' &&
      manifest.apiVersion === 'v1' &&
      addressNotes(objectAt(value.object), manifest.object).length > 0
    ) {
      this.readdressed.push(String(name));
    }
    this.added++;
    this.hasLarge ||= document.length > maxAnnotations;
    this.hasDefinitions ||= manifest.kind === 'CustomResourceDefinition';
  }

  /** Counts objects that have no manifest. */
  omit(reason: OmissionReason, count: number): void {
    if (count > 0) {
      this.omissions.set(reason, (this.omissions.get(reason) ?? 0) + count);
    }
  }

  /** Returns the manifests as one YAML stream. Each begins with `---`. */
  text({ withoutSecrets = false } = {}): string {
    return [...this.documents]
      .filter(([place]) => !withoutSecrets || place !== placeOfSecrets)
      .sort(([one], [other]) => one - other)
      .flatMap(([, documents]) => documents)
      .join('');
  }
}

function documentOf({ object, notes }: Manifest): string {
  return `---\n${notes.map(note => `# ${note}\n`).join('')}${writeYaml(object)}`;
}
