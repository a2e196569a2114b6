/** The uids and links of objects that are restored, and how their values are read and written. */

import { randomUUID } from 'node:crypto';
import { bytesFromText, equalBytes } from '../base/bytes';
import { type BatchLimits, batchesOf, presentItems } from '../base/collections';
import { yieldIfDue } from '../base/concurrency';
import { throwIfAborted, throwUnless } from '../base/errors';
import { type CallOptions, type KeyValue, prefixRange } from '../base/keyValue';
import { type PastKey, readPast, readPastKeys } from '../keyspace/keyReads';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { keyText } from '../keyspace/keyText';
import { isEncryptedAtRest } from '../kubernetes/atRestLabel';
import { isCompressedObject } from '../kubernetes/compressedStorage';
import { corruptedAt, decodeValue, decodeValueMetadata } from '../kubernetes/decodeValue';
import { isEditError, placeOfKey } from '../kubernetes/editError';
import {
  isBeingDeleted,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  numberAt,
  objectAt,
  textAt,
} from '../kubernetes/json';
import { hasSameDesiredState } from '../kubernetes/proposals';
import { describeStoredKey, placeOfStoredKey, type StoredPlace } from '../kubernetes/registryObjects';
import { type EtcdPrefixes, registryOfKey } from '../kubernetes/registryPath';
import { renderJson } from '../kubernetes/renderValue';
import { encodeEditInThread, encodeNewInThread } from '../kubernetes/textThread';
import { changedValue, type PlannedChange, readTogether, type ValueCodec, withCurrentStates } from './changePlan';
import { type Binding, withBinding } from './internal/restoration/binding';
import { replaceUids } from './internal/restoration/replaceUids';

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

// Adapts objects from elsewhere, such as a file or a different cluster, to the cluster that they are written to.

export interface IdentityOptions {
  readonly codec: ValueCodec;
  /**
   * True if an API server runs. Then an object that is overwritten keeps its uid, which all values follow: with a
   * different one, the garbage collector would delete whatever it owns.
   */
  readonly keepsUids: boolean;
}

/**
 * Returns changes whose objects have uids. Without one, the API server answers NotFound to every PATCH, and controllers
 * cannot own anything in the name of the object. Omits changes that change nothing then.
 */
export async function withIdentities(
  changes: readonly PlannedChange[],
  etcdPrefixes: EtcdPrefixes,
  { codec, keepsUids }: IdentityOptions,
): Promise<readonly PlannedChange[]> {
  const uids = keepsUids ? await currentUids(changes, codec, etcdPrefixes) : new Map<string, string>();
  const adapted: PlannedChange[] = [];
  for (const change of changes) {
    await yieldIfDue();
    const { key, before, value } = change;
    const current = before && !before.isValueMissing ? await codec.plaintextOf(key, before.value) : undefined;
    const next =
      value &&
      (await changedValue(codec, { key, value }, plaintext =>
        withUid(key, replaceUids(plaintext, uids), current, etcdPrefixes),
      ));
    const isSame = next && next !== value && before && !before.isValueMissing && equalBytes(next, before.value);
    if (!isSame || before.lease !== change.lease) {
      adapted.push(next ? { ...change, value: next } : change);
    }
  }
  return adapted;
}

/** Returns the uids of the objects that are overwritten, by those of the new values. */
async function currentUids(
  changes: readonly PlannedChange[],
  codec: ValueCodec,
  etcdPrefixes: EtcdPrefixes,
): Promise<ReadonlyMap<string, string>> {
  const uids = new Map<string, string>();
  for (const { key, before, value } of changes) {
    await yieldIfDue();
    if (before && !before.isValueMissing && value && describeStoredKey(key, etcdPrefixes)) {
      const given = linksOf(await codec.plaintextOf(key, value)).uid;
      const current = linksOf(await codec.plaintextOf(key, before.value)).uid;
      if (given !== undefined && current !== undefined && given !== current) {
        uids.set(given, current);
      }
    }
  }
  return uids;
}

/** Gives an object without a uid that of the current one, or what an API server sets when it creates the object. */
async function withUid(
  key: Uint8Array,
  value: Uint8Array,
  current: Uint8Array | undefined,
  etcdPrefixes: EtcdPrefixes,
): Promise<Uint8Array> {
  const place = placeOfKey(describeStoredKey(key, etcdPrefixes));
  const decoded = place && decodeValue(key, value);
  if (!decoded || !isJsonObject(decoded.object) || corruptedAt(decoded) !== undefined) {
    return value;
  }
  const metadata = objectAt(decoded.object, 'metadata');
  if (metadata.uid) {
    return value;
  }
  const { uid, creationTimestamp } = current ? objectAt(decodeValue(key, current).object, 'metadata') : {};
  const creation = { uid: randomUUID(), time: new Date().toISOString().replace(/\.\d+/, '') };
  const identity = uid
    ? { uid, ...(creationTimestamp && { creationTimestamp }) }
    : { uid: creation.uid, creationTimestamp: metadata.creationTimestamp || creation.time };
  const identified = { ...decoded.object, metadata: { ...metadata, ...identity } };
  const attempts = presentItems([
    !uid && (() => encodeNewInThread(key, renderJson(decoded), 'json', etcdPrefixes, creation)),
    () => encodeEditInThread(decoded, renderJson({ ...decoded, object: identified }), 'json'),
  ]);
  for (const attempt of attempts) {
    try {
      return await attempt();
    } catch (error) {
      // An object that the schema does not permit is written as it is.
      if (!isEditError(error)) {
        throw error;
      }
    }
  }
  return value;
}

/** Reads objects that can be encrypted at rest. */
export interface ObjectSource {
  readonly reader: KeyspaceReader;
  readonly codec: Pick<ValueCodec, 'plaintextOf'>;
}

/** Maximum length of a name in characters. Those of Kubernetes have at most 253. */
const maxName = 1024;

/** Returns what an object says; undefined if it is encrypted, compressed or corrupted. */
export async function factsIn<Facts>(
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
      found.push({ ...each, facts: await factsIn(source, each.state, factsOf) });
    }
  }
  const others = keys.filter(({ state }) => !state);
  for (const part of batchesOf(others, readTogether)) {
    throwIfAborted(options.signal);
    for (const [index, state] of (await readPastKeys(source.reader, part, options)).entries()) {
      if (state && state !== 'compacted') {
        found.push({ ...(part[index] as T), facts: await factsIn(source, state, factsOf) });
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
      found.set(keyText(state.key), await factsIn(target, state, factsOf));
    }
  }
  return found;
}

/** Returns a field with a name; undefined if it is empty, or longer than any name. */
export function nameIn(object: JsonObject, field: string): string | undefined {
  const value = object[field];
  return typeof value === 'string' && value !== '' && value.length <= maxName ? value : undefined;
}

/**
 * Returns what to store for a former value that returns with new uids, and for a claim or a volume with its binding.
 */
export function valueToWrite(
  codec: ValueCodec,
  state: Pick<KeyValue, 'key' | 'value'>,
  { uids, binding }: { readonly uids: ReadonlyMap<string, string>; readonly binding?: Binding | undefined },
): Promise<Uint8Array> {
  return changedValue(codec, state, async plaintext => {
    const replaced = replaceUids(plaintext, uids);
    return binding ? withBinding(state.key, replaced, binding) : replaced;
  });
}

/**
 * Returns a former object whose generation continues that of the current one, as with an API server. Controllers ignore
 * a generation that they have already seen. Any other value is returned as it is.
 */
export function withLaterGeneration(
  codec: ValueCodec,
  state: Pick<KeyValue, 'key' | 'value'>,
  current: Uint8Array,
): Promise<Uint8Array> {
  const { key } = state;
  return changedValue(codec, state, async value => {
    const decoded = decodeValue(key, value);
    const object = objectAt(decoded.object);
    const stored = objectAt(decodeValue(key, await codec.plaintextOf(key, current)).object);
    const [former, last] = [object, stored].map(each => numberAt(each, 'metadata', 'generation'));
    const generation = last && (hasSameDesiredState(object, stored) ? last : last + 1);
    if (decoded.kind === undefined || !generation || (former ?? 0) >= generation) {
      return value;
    }
    const raised = { ...object, metadata: { ...objectAt(object, 'metadata'), generation } };
    // An object that the schema does not permit is written as it is.
    const encoding = encodeEditInThread(decoded, renderJson({ ...decoded, object: raised }), 'json');
    return (await encoding.catch(error => throwUnless(error, 'edit.invalid'))) ?? value;
  });
}

/** Maximum number of prefixes to check. One etcd rarely serves more than two API servers. */
const maxPrefixes = 16;

/**
 * Returns true if an API server runs that reads one of these keys. Each one renews a key below `masterleases`, whose
 * lease ends after 15 seconds (k8s.io/kubernetes, pkg/controlplane/reconcilers/lease.go, and
 * pkg/controlplane/instance.go, DefaultEndpointReconcilerTTL).
 * @param mark The Lease objects also exist with `--endpoint-reconciler-type=none`, but remain after the last API server
 * has stopped.
 * @returns false also if the user may not read those keys.
 * @throws {EtcdscopeError} whatever else the reader throws.
 */
export async function hasApiServer(
  target: KeyspaceReader,
  keys: readonly Pick<KeyValue, 'key'>[],
  options: CallOptions = {},
  mark: 'masterleases/' | 'leases/kube-system/apiserver-' = 'masterleases/',
): Promise<boolean> {
  const prefixes = new Set<string>();
  for (const { key } of keys) {
    const prefix = prefixes.size < maxPrefixes ? registryOfKey(key, target.etcdPrefixes) : undefined;
    if (prefix !== undefined) {
      prefixes.add(prefix);
    }
  }
  if (prefixes.size === 0) {
    return false;
  }
  const ranges = [...prefixes].map(prefix => ({ ...prefixRange(bytesFromText(`${prefix}/${mark}`)), countOnly: true }));
  try {
    return (await target.ranges(ranges, options)).some(({ count }) => count > 0);
  } catch (error) {
    throwUnless(error, 'auth.permissionDenied');
    return false;
  }
}

/**
 * Returns true if an API server reads one of these keys, or has done so and can start again.
 * @throws as {@link hasApiServer}.
 */
export async function isReadByApiServer(
  target: KeyspaceReader,
  keys: readonly Pick<KeyValue, 'key'>[],
  options: CallOptions,
): Promise<boolean> {
  return (
    (await hasApiServer(target, keys, options)) || hasApiServer(target, keys, options, 'leases/kube-system/apiserver-')
  );
}

/** The maximum number of writes to go back. After a request for deletion, each finalizer costs a write or two. */
const maxWrites = 50;

/**
 * Returns the newest state of an object in which nobody had asked for its deletion yet. An object with finalizers keeps
 * its `deletionTimestamp` until it is gone: restored with it, the object and everything in its namespace would be
 * deleted again.
 *
 * @param keyValue A state of any key. Returned as it is unless it is an object that is being deleted.
 * @param revision The revision at which that state was read.
 * @returns the state, and a revision at which it can be read; undefined if it was compacted.
 * @throws {EtcdscopeError} whatever the reader throws.
 */
export async function beforeDeletion(
  reader: Pick<KeyspaceReader, 'range'>,
  keyValue: KeyValue,
  revision: bigint,
  options: CallOptions = {},
): Promise<{ readonly keyValue: KeyValue; readonly revision: bigint } | undefined> {
  let state = keyValue;
  let readAt = revision;
  for (let writes = 0; isBeingDeleted(decodeValue(state.key, state.value).object); writes++) {
    readAt = state.modRevision - 1n;
    const earlier =
      writes === maxWrites || readAt === 0n
        ? undefined
        : await readPast(reader, state.key, { ...options, revision: readAt });
    if (earlier === undefined || earlier === 'compacted') {
      return undefined;
    }
    state = earlier;
  }
  return { keyValue: state, revision: readAt };
}

/** The keys whose values are read at the same time, in several requests. */
export const readAtOnce: BatchLimits<Pick<KeyValue, 'key'>> = { ...readTogether, maxItems: 4 * readTogether.maxItems };

export interface UsableState<T> {
  readonly former: T;
  /** With the revision at which it can be read. Absent if it is no longer available. */
  readonly state?: { readonly keyValue: KeyValue; readonly revision: bigint };
}

/**
 * Yields the states in which objects can return. While a namespace is being deleted, controllers still change what is
 * left in it: a Job whose Pods are gone has failed for good. So its objects return as they were when somebody asked for
 * the deletion.
 * @throws {EtcdscopeError} whatever the reader throws; `cancelled`.
 */
export async function* usableStates<T extends PastKey>(
  reader: KeyspaceReader,
  objects: readonly T[],
  options: CallOptions = {},
): AsyncGenerator<UsableState<T>, void, undefined> {
  /** By prefix and name, the last revision before the deletion of a namespace began. */
  const ends = new Map<string, bigint>();
  const places = new Map(objects.map(object => [object, placeOfStoredKey(object.key, reader.etcdPrefixes)]));
  const isNamespace = (object: T) => places.get(object)?.described.what === 'namespace';
  const endOf = (object: T): bigint => {
    const { prefix, described } = places.get(object) ?? {};
    const end = ends.get(`${prefix}/${described?.namespace}`);
    return end !== undefined && end < object.revision ? end : object.revision;
  };
  for (const group of [objects.filter(isNamespace), objects.filter(object => !isNamespace(object))]) {
    for (const part of batchesOf(group, readAtOnce)) {
      throwIfAborted(options.signal);
      const wanted = part.map(object => ({ key: object.key, revision: endOf(object) }));
      for (const [index, found] of (await readStates(reader, wanted, options)).entries()) {
        await yieldIfDue();
        const former = part[index] as T;
        const { key, revision } = wanted[index] as PastKey;
        const isLate = (found === undefined || found === 'compacted') && revision < former.revision;
        const readAt = isLate ? former.revision : revision;
        const last = isLate ? await readPast(reader, key, { ...options, revision: readAt }) : found;
        const state = last && last !== 'compacted' ? await beforeDeletion(reader, last, readAt, options) : undefined;
        if (state && isNamespace(former)) {
          const { prefix, described } = places.get(former) ?? {};
          ends.set(`${prefix}/${described?.name}`, state.revision);
        }
        yield { former, ...(state && { state }) };
      }
    }
  }
}

/** Returns keys as `readPastKeys` does, however many there are. */
export async function readStates(
  reader: KeyspaceReader,
  keys: readonly PastKey[],
  options: CallOptions,
): Promise<readonly (KeyValue | undefined | 'compacted')[]> {
  return (await Promise.all(batchesOf(keys, readTogether).map(part => readPastKeys(reader, part, options)))).flat();
}

/** Written by kube-controller-manager into every namespace (its root-ca-cert-publisher). */
export const publishedNames: ReadonlySet<string> = new Set(['kube-root-ca.crt', 'openshift-service-ca.crt']);

export type VolumeState =
  /** The volume still belongs to the claim, which gets its data back. */
  | 'kept'
  /** The volume belongs to no claim, and is bound to this one again. */
  | 'free'
  /** The volume was deleted, and returns together with the claim. */
  | 'returns'
  /** The volume returns or exists, but its reclaim policy may have deleted the data. */
  | 'doubtful'
  /** The volume belongs to a different claim. This one gets a new, empty volume. */
  | 'taken'
  /** The volume was deleted, and with the reclaim policy Delete also its data. The claim gets a new, empty volume. */
  | 'gone'
  /** The claim exists, and keeps the volume that it has now instead of this one. */
  | 'replaced';

/** An object that returns. */
export interface Returning<Facts> {
  readonly key: Uint8Array;
  readonly place: StoredPlace;
  /** True if the key exists, and is overwritten. */
  readonly exists: boolean;
  /** What it says when it is written. */
  readonly facts: Facts;
}
