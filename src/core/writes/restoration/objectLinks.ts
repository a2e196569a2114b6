import { bytesFromText } from '../../base/bytes';
import { decodeValueMetadata, type JsonValue } from '../../kubernetes';
import { isEncryptedAtRest } from '../../kubernetes/atRest/atRestNames';
import { objectAt, textAt } from '../../kubernetes/json';
import type { StoredPlace } from '../../kubernetes/registryObjects';

/** An entry of `metadata.ownerReferences`. */
export interface OwnerLink {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  /** True if the owner controls the object, and creates it again when it is missing. */
  readonly isController: boolean;
}

/** What ties a stored object to others. */
export interface ObjectLinks {
  /** Absent if the value is not a readable object, for example because it is encrypted. */
  readonly uid?: string;
  readonly owners: readonly OwnerLink[];
  /** True if the object has more owners than these. One of the others can exist. */
  readonly hasMoreOwners?: boolean;
  /**
   * True if the value was encrypted. Such an object keeps its uid, so that it is only encrypted again if its owners
   * have new ones.
   */
  readonly isEncrypted?: boolean;
  /** True if the value is encrypted, and could not be decrypted, so that its owners are unknown. */
  readonly isUnreadable?: boolean;
  /** True if a controller of Kubernetes has marked the object as its own. */
  readonly isManaged: boolean;
  /** True if the deletion of the object was requested. */
  readonly isTerminating?: boolean;
}

/** Maximum number of owners of one object to look for. Objects have one, rarely two. */
const maxOwners = 32;

/**
 * By which the controllers of Endpoints and EndpointSlices recognize theirs (k8s.io/api, discovery/v1,
 * well_known_labels.go).
 */
const managerLabels = ['endpoints.kubernetes.io/managed-by', 'endpointslice.kubernetes.io/managed-by'];
/**
 * Set on Endpoints of Services with a selector, also by versions without the label (k8s.io/api, core/v1,
 * annotation_key_constants.go).
 */
const triggerAnnotation = 'endpoints.kubernetes.io/last-change-trigger-time';

/** Reads the links of an object from its stored value. */
export function linksOf(value: Uint8Array): ObjectLinks {
  if (isEncryptedAtRest(value)) {
    return { owners: [], isManaged: false, isUnreadable: true };
  }
  const { uid, ownerReferences, labels, annotations, deletionTimestamp } = decodeValueMetadata(value) ?? {};
  const isManaged =
    managerLabels.some(label => /controller/.test(textAt(labels, label) ?? '')) ||
    Boolean(textAt(annotations, triggerAnnotation));
  return {
    ...(typeof uid === 'string' && isUid(uid) && { uid }),
    owners: Array.isArray(ownerReferences) ? ownerReferences.slice(0, maxOwners).flatMap(ownerOf) : [],
    ...(Array.isArray(ownerReferences) && ownerReferences.length > maxOwners && { hasMoreOwners: true }),
    isManaged,
    isTerminating: typeof deletionTimestamp === 'string',
  };
}

/** The API server gives objects random UUIDs (RFC 9562), in lowercase. */
function isUid(text: string): boolean {
  return /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(text);
}

function ownerOf(reference: JsonValue): readonly OwnerLink[] {
  const { apiVersion, kind, name, uid, controller } = objectAt(reference);
  return typeof apiVersion === 'string' &&
    typeof kind === 'string' &&
    typeof name === 'string' &&
    typeof uid === 'string'
    ? [{ apiVersion, kind, name, uid, isController: controller === true }]
    : [];
}

/** Returns the keys of the objects with which an object is deleted, besides its owners. */
export function whatItDependsOn({ prefix, described: { namespace, group, resource, what } }: StoredPlace) {
  const definitions = `${prefix}/apiextensions.k8s.io/customresourcedefinitions`;
  return {
    ...(namespace !== undefined && { namespace: bytesFromText(`${prefix}/namespaces/${namespace}`) }),
    ...(what === 'customResource' && { definition: bytesFromText(`${definitions}/${resource}.${group}`) }),
  };
}
