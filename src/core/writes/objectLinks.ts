/** Reads the uid, the owners and the other links of a stored object. */

import { bytesFromText } from '../base/bytes';
import { batchesOf } from '../base/collections';
import { throwIfAborted } from '../base/errors';
import { yieldIfDue } from '../base/eventLoop';
import type { CallOptions, KeyValue } from '../base/keyValue';
import type { JsonObject, JsonValue } from '../formats/json';
import { isJsonObject, objectAt, textAt } from '../formats/json';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { keysPerTransaction } from '../keyspace/keyspaceReader';
import { keyText } from '../keyspace/keyText';
import type { PastKey } from '../keyspace/readKey';
import { readPastKeys } from '../keyspace/readKey';
import type { StoredPlace } from '../kubernetes/registryObjects';
import { isEncryptedAtRest } from '../values/atRestLabel';
import { decompressObject, isCompressedObject } from '../values/compressedStorage';
import { corruptedAt } from '../values/corruptedValue';
import { decodeValue, decodeValueMetadata } from '../values/decodeValue';
import { withCurrentStates } from './changePlan';
import type { ValueCodec } from './valueCodec';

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
export function readObjectLinks(stored: Uint8Array): ObjectLinks {
  const value = decompressObject(stored);
  if (isEncryptedAtRest(value) || isCompressedObject(value)) {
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

/** Reads objects that can be encrypted at rest. */
export interface ObjectSource {
  readonly reader: KeyspaceReader;
  readonly codec: Pick<ValueCodec, 'plaintextOf'>;
}

/** Maximum length of a name in characters. Those of Kubernetes have at most 253. */
const maxName = 1024;

/** Returns what an object says; undefined if it is encrypted, compressed or corrupted. */
export async function readObjectFacts<Facts>(
  { codec }: ObjectSource,
  { key, value }: Pick<KeyValue, 'key' | 'value'>,
  factsOf: (object: JsonObject) => Facts,
): Promise<Facts | undefined> {
  await yieldIfDue();
  const decoded = decodeValue(key, await codec.plaintextOf(key, value));
  const isReadable = decoded.format !== 'encrypted' && corruptedAt(decoded) === undefined;
  return isReadable && isJsonObject(decoded.object) ? factsOf(decoded.object) : undefined;
}

/**
 * Adds to each key what its object says at its revision. Omits keys that no longer have a value. A state that was kept
 * is not read again, because its revision can be compacted in the meantime.
 */
export async function formerFacts<T extends PastKey & { readonly state?: KeyValue }, Facts>(
  source: ObjectSource,
  keys: readonly T[],
  factsOf: (object: JsonObject) => Facts,
  options: CallOptions,
): Promise<readonly (T & { readonly facts: Facts | undefined })[]> {
  const found: (T & { readonly facts: Facts | undefined })[] = [];
  for (const each of keys) {
    if (each.state) {
      found.push({ ...each, facts: await readObjectFacts(source, each.state, factsOf) });
    }
  }
  const others = keys.filter(({ state }) => !state);
  for (const part of batchesOf(others, keysPerTransaction)) {
    throwIfAborted(options.signal);
    for (const [index, state] of (await readPastKeys(source.reader, part, options)).entries()) {
      if (state && state !== 'compacted') {
        found.push({ ...(part[index] as T), facts: await readObjectFacts(source, state, factsOf) });
      }
    }
  }
  return found;
}

/** Returns what the objects of existing keys say now, by `keyText`. */
export async function currentFacts<Facts>(
  target: ObjectSource,
  keys: readonly Uint8Array[],
  factsOf: (object: JsonObject) => Facts,
  options: CallOptions,
): Promise<ReadonlyMap<string, Facts | undefined>> {
  const found = new Map<string, Facts | undefined>();
  const requests = keys.map(key => ({ key }));
  for await (const [, state] of withCurrentStates(target.reader, requests, options)) {
    if (state) {
      found.set(keyText(state.key), await readObjectFacts(target, state, factsOf));
    }
  }
  return found;
}

/** Returns a field with a name; undefined if it is empty, or longer than any name. */
export function nameIn(object: JsonObject, field: string): string | undefined {
  const value = object[field];
  return typeof value === 'string' && value !== '' && value.length <= maxName ? value : undefined;
}
