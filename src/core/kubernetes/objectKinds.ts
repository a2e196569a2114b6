/**
 * The kinds of objects, their resources and where they are stored.
 *
 * Determines where the API server stores the objects of a kind. This is the inverse of registryPath.ts, which reads
 * keys.
 * Sources: the REST scopes and directories in k8s.io/kubernetes, pkg/registry and
 * pkg/kubeapiserver/default_storage_factory_builder.go; for custom resources k8s.io/apiextensions-apiserver.
 */
import { internalRecords, openShiftDirectory } from './registryObjects';
import type { RegistryKey } from './registryPath';
import { resourceNameOf } from './registryPath';

/** An object as other objects refer to it. */
export interface ObjectName {
  readonly kind: string;
  /** Empty for the core group; absent if the reference does not specify it. */
  readonly group?: string | undefined;
  /** The object's namespace, if its kind is namespaced. */
  readonly namespace?: string | undefined;
  readonly name: string;
}

export interface ObjectPlaces {
  /** Relative to a registry prefix, without leading or trailing slashes; the most likely first. */
  readonly paths: readonly string[];
  /** True if the kind is not built into Kubernetes, so that its directory is derived from its name. */
  readonly isGuess: boolean;
}

interface KnownKind {
  readonly groups: string[];
  readonly resource: string;
  readonly directory: string;
  readonly isNamespaced: boolean;
}

/** Rows of `kind[=directory]` by group. `+` marks namespaced kinds. The default directory is the plural of the kind. */
const kindsByGroup: Readonly<Record<string, string>> = {
  '': `+Pod +PodTemplate +ReplicationController=controllers +Service=services/specs +Endpoints=services/endpoints
    +ConfigMap +Secret +ServiceAccount +Event +LimitRange +ResourceQuota +PersistentVolumeClaim
    Node=minions Namespace PersistentVolume`,
  'admissionregistration.k8s.io': `ValidatingWebhookConfiguration MutatingWebhookConfiguration
    ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding MutatingAdmissionPolicy MutatingAdmissionPolicyBinding`,
  'apiextensions.k8s.io': 'CustomResourceDefinition=apiextensions.k8s.io/customresourcedefinitions',
  'apiregistration.k8s.io': 'APIService=apiregistration.k8s.io/apiservices',
  apps: '+Deployment +ReplicaSet +StatefulSet +DaemonSet +ControllerRevision',
  autoscaling: '+HorizontalPodAutoscaler',
  batch: '+Job +CronJob',
  'certificates.k8s.io': 'CertificateSigningRequest ClusterTrustBundle +PodCertificateRequest',
  'coordination.k8s.io': '+Lease +LeaseCandidate',
  'discovery.k8s.io': '+EndpointSlice',
  'events.k8s.io': '+Event',
  // These kinds were formerly served under this group, and some references still use it.
  extensions: '+Deployment +ReplicaSet +DaemonSet +Ingress=ingress +NetworkPolicy PodSecurityPolicy=podsecuritypolicy',
  'flowcontrol.apiserver.k8s.io': 'FlowSchema PriorityLevelConfiguration',
  'internal.apiserver.k8s.io': 'StorageVersion',
  'lifecycle.k8s.io': '+Eviction +EvictionRequest',
  'networking.k8s.io': '+Ingress=ingress +NetworkPolicy IngressClass IPAddress ServiceCIDR',
  'node.k8s.io': 'RuntimeClass',
  policy: '+PodDisruptionBudget PodSecurityPolicy=podsecuritypolicy',
  'rbac.authorization.k8s.io': '+Role +RoleBinding ClusterRole ClusterRoleBinding',
  'resource.k8s.io': `+ResourceClaim +ResourceClaimTemplate DeviceClass ResourceSlice DeviceTaintRule
    ResourcePoolStatusRequest`,
  'scheduling.k8s.io': 'PriorityClass +Workload +PodGroup +CompositePodGroup',
  'storage.k8s.io': `StorageClass VolumeAttachment CSIDriver CSINode +CSIStorageCapacity VolumeAttributesClass`,
  'storagemigration.k8s.io': 'StorageVersionMigration',
};

const knownKinds = readKinds();
const knownResources = new Map([...knownKinds].map(([kind, { resource }]) => [resource, kind]));

/** Maximum length in characters. Kubernetes' own names have at most 253 (k8s.io/apimachinery, util/validation). */
const maxNameLength = 1024;

/**
 * Returns where an object may be stored, relative to a registry prefix. Returns no paths if its name cannot be part of
 * a key, or if its kind requires a namespace and it has none.
 */
export function placesOfKind({ kind, group, namespace, name }: ObjectName): ObjectPlaces {
  if (!isSegment(name) || !isSegment(kind) || (namespace !== undefined && !isSegment(namespace))) {
    return { paths: [], isGuess: true };
  }
  const known = knownKinds.get(kind);
  if (known && (group === undefined || known.groups.includes(group))) {
    const parent = known.isNamespaced ? namespace : '';
    return { paths: parent === undefined ? [] : [joined(known.directory, parent, name)], isGuess: false };
  }
  if (!group || !isSegment(group)) {
    return { paths: [], isGuess: true };
  }
  const ofOpenShift = openShiftDirectory(pluralOfKind(kind), group);
  if (ofOpenShift !== undefined) {
    return { paths: [joined(ofOpenShift, namespace ?? '', name)], isGuess: false };
  }
  const directory = `${group}/${pluralOfKind(kind)}`;
  const inNamespace = namespace === undefined ? [] : [joined(directory, namespace, name)];
  return { paths: [...inNamespace, joined(directory, '', name)], isGuess: true };
}

/** Returns the kind of a built-in resource by its plural: `Service` for `services`. */
export function kindOfResource(resource: string): string | undefined {
  return knownResources.get(resource);
}

/**
 * Returns a kind with its group if it has the name of a built-in one, as kubectl takes it:
 * `Service.serving.knative.dev`.
 */
export function distinctKind(kind: string, group: string | undefined): string {
  return group === undefined || (knownKinds.get(kind)?.groups.includes(group) ?? true) ? kind : `${kind}.${group}`;
}

/** Returns the kind of the object at a key, or its resource if that is unknown. @param stored The kind in its value. */
export function kindOfKey(place: Pick<RegistryKey, 'resource' | 'group' | 'what'>, stored?: string): string {
  const kind = stored ?? kindOfResource(place.resource) ?? resourceNameOf(place);
  return distinctKind(kind, place.what === 'customResource' ? place.group : undefined);
}

/** Returns true if a kind is built into Kubernetes, in any group. */
export function isKnownKind(kind: string): boolean {
  return knownKinds.has(kind);
}

/** Returns the plural of a kind in lowercase, as `kubectl` and custom resources form it. */
export function pluralOfKind(kind: string): string {
  const singular = kind.toLowerCase();
  if (/(?:s|x|z|ch|sh)$/.test(singular)) {
    return `${singular}es`;
  }
  return /[^aeiou]y$/.test(singular) ? `${singular.slice(0, -1)}ies` : `${singular}s`;
}

function isSegment(text: string): boolean {
  // An asterisk means all, for example in FlowSchemas.
  return text !== '' && text !== '*' && text.length <= maxNameLength && !text.includes('/');
}

function joined(...parts: readonly string[]): string {
  return parts.filter(part => part !== '').join('/');
}

function readKinds(): ReadonlyMap<string, KnownKind> {
  const kinds = new Map<string, KnownKind>();
  for (const [group, rows] of Object.entries(kindsByGroup)) {
    for (const row of rows.split(/\s+/)) {
      const [, mark, kind = '', directory] = /^(\+?)(\w+)(?:=(.+))?$/.exec(row) ?? [];
      const resource = kind === 'Endpoints' ? 'endpoints' : pluralOfKind(kind);
      const known = kinds.get(kind) ?? {
        groups: [],
        resource,
        directory: directory ?? resource,
        isNamespaced: mark === '+',
      };
      known.groups.push(group);
      kinds.set(kind, known);
    }
  }
  return kinds;
}

/** Returns the API group; empty for the core group. */
export function groupOfApiVersion(apiVersion = ''): string {
  return apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
}

export interface ObjectPlace {
  readonly name: string | undefined;
  readonly namespace: string | undefined;
}

/** Returns the name and namespace that the object of a key must have; undefined if the key does not determine them. */
export function placeOfKey(described: RegistryKey | undefined): ObjectPlace | undefined {
  return described?.name === undefined || internalRecords.has(described.resource)
    ? undefined
    : { name: described.name, namespace: described.namespace };
}
