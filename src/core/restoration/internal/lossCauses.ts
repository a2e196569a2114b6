import { batchesOf } from '../../base/collections';
import { throwIfUnexpected } from '../../base/errors';
import type { CallOptions, KeyValue } from '../../base/keyValue';
import type { EtcdReader } from '../../etcd/etcdReader';
import { isBeingDeleted, isJsonObject, type JsonValue, objectAt, objectsAt } from '../../formats/json';
import { keysPerTransaction } from '../../keyspace/keyspaceReader';
import { keyText } from '../../keyspace/keyText';
import { type PastKey, readPastKeys } from '../../keyspace/readKey';
import { placeOfStoredKey, type StoredPlace } from '../../kubernetes/registryObjects';
import type { EtcdPrefixes } from '../../kubernetes/registryPath';
import { decodeValue } from '../../values/decodeValue';
import { type ObjectLinks, type OwnerLink, readObjectLinks, whatItDependsOn } from '../../writes/objectLinks';
import type { ValueCodec } from '../../writes/valueCodec';
import { keysOfOwner } from './planReturn';

export interface CheckOptions extends CallOptions {
  /** Decrypts values, so that encrypted objects can be explained as well. */
  readonly plaintextOf?: ValueCodec['plaintextOf'];
  /** The uids that no object had before the restoration. The garbage collector does not know them. */
  readonly newUids?: ReadonlySet<string>;
}

/**
 * `namespace`: its namespace is being deleted. `definition`: so is the definition of a custom resource. `ownerMissing`:
 * none of its owners exists. `ownerRemembered`: its owner was restored with the uid that was deleted before, which the
 * garbage collector remembers. `finishedJob`: its time to live after it finished is over, or its CronJob has newer
 * ones. `requested`: a client requested the deletion from the API server. `client`: a controller or any other client.
 * `unknown`: the history cannot be read.
 */
export type LossCause =
  | 'namespace'
  | 'definition'
  | 'ownerMissing'
  | 'ownerRemembered'
  | 'finishedJob'
  | 'requested'
  | 'client'
  | 'unknown';

export interface ExplainedLoss {
  readonly cause: LossCause;
  /** The owner to which the cause refers. */
  readonly owner?: OwnerLink;
}

interface Explanation extends ExplainedLoss {
  /** Where the missing owners of an object would be. */
  readonly missing?: readonly Uint8Array[];
}

interface PastObject extends ObjectLinks {
  readonly object: JsonValue | undefined;
  readonly isBeingDeleted: boolean;
}

/** Maximum number of owners of one object to look for. Objects have one, rarely two. */
const maxOwners = 4;

/**
 * Explains losses. If an owner was lost as well, the cause is that of the owner.
 * @param losses The objects that are gone, or about to be, each with the last revision at which it exists.
 * @param created The keys that the restoration has created, as {@link keyText} returns them.
 * @returns the explanations by key, as {@link keyText} returns it. Some are missing if the store could not be read.
 * @throws {EtcdscopeError} `cancelled`, `cluster.replaced`.
 */
export async function lossCauses(
  store: EtcdReader,
  losses: readonly PastKey[],
  created: ReadonlySet<string>,
  options: CheckOptions,
): Promise<ReadonlyMap<string, ExplainedLoss>> {
  const explanations = new Map<string, Explanation>();
  try {
    for (const part of batchesOf(losses, keysPerTransaction)) {
      const objects = await readObjects(store, part, options);
      const related = part.flatMap((loss, index) => relatedKeys(loss, objects[index], store.etcdPrefixes));
      const around = await readAround(store, related, options);
      for (const [index, { key, revision }] of part.entries()) {
        const object = objects[index];
        const stateOf = (other: Uint8Array) => around.get(nameOf({ key: other, revision }));
        const explanation = object && explain(key, object, { stateOf, created, options }, store.etcdPrefixes);
        explanations.set(keyText(key), explanation ?? { cause: 'unknown' });
      }
    }
  } catch (error) {
    // The user may not be permitted to read the namespace or the owners. That the objects are gone is certain without
    // them.
    throwIfUnexpected(error, 'cancelled', 'cluster.replaced');
  }
  return new Map([...explanations].map(([name, explanation]) => [name, findRoot(explanation, explanations)]));
}

/** Returns the cause for which the owners of an object were lost, if they were restored as well. */
function findRoot(explanation: Explanation, all: ReadonlyMap<string, Explanation>): ExplainedLoss {
  const seen = new Set<Explanation>();
  let root: Explanation | undefined = explanation;
  while (root && !seen.has(root)) {
    seen.add(root);
    const { cause, owner, missing = [] }: Explanation = root;
    root = missing.map(key => all.get(keyText(key))).find(Boolean);
    if (!root) {
      return { cause, ...(owner && { owner }) };
    }
  }
  return { cause: explanation.cause };
}

interface Surroundings {
  /** Returns the state of another object at the same revision. */
  readonly stateOf: (key: Uint8Array) => PastObject | undefined;
  readonly created: ReadonlySet<string>;
  readonly options: CheckOptions;
}

function explain(
  key: Uint8Array,
  object: PastObject,
  surroundings: Surroundings,
  etcdPrefixes: EtcdPrefixes,
): Explanation {
  const place = placeOfStoredKey(key, etcdPrefixes);
  const { namespace, definition } = place ? whatItDependsOn(place) : {};
  if (namespace && surroundings.stateOf(namespace)?.isBeingDeleted) {
    return { cause: 'namespace' };
  }
  if (definition && surroundings.stateOf(definition)?.isBeingDeleted) {
    return { cause: 'definition' };
  }
  const byOwner = place && causeByOwners(object, place, surroundings);
  if (byOwner) {
    return byOwner;
  }
  if (hasExpired(object)) {
    return { cause: 'finishedJob' };
  }
  return { cause: object.isBeingDeleted ? 'requested' : 'client' };
}

/** Returns why the garbage collector deletes an object; undefined if one of its owners keeps it. */
function causeByOwners(
  { owners }: PastObject,
  place: StoredPlace,
  { stateOf, created, options: { newUids } }: Surroundings,
): Explanation | undefined {
  const found = owners.slice(0, maxOwners).map(owner => {
    const { keys, isGuess } = keysOfOwner(owner, place);
    const present = keys.find(key => {
      const state = stateOf(key);
      return state && !state.isBeingDeleted && (state.uid === undefined || state.uid === owner.uid);
    });
    const isRemembered = present !== undefined && created.has(keyText(present)) && !newUids?.has(owner.uid);
    // The directory of a custom resource is derived from its kind, so an owner that is not there can be elsewhere.
    const isMissing = present === undefined && (!isGuess || keys.some(key => created.has(keyText(key))));
    return { owner, keys, isRemembered, isMissing };
  });
  const [first] = found;
  if (!first || !found.every(({ isRemembered, isMissing }) => isRemembered || isMissing)) {
    return undefined;
  }
  const remembered = found.find(({ isRemembered }) => isRemembered);
  return remembered
    ? { cause: 'ownerRemembered', owner: remembered.owner }
    : { cause: 'ownerMissing', owner: first.owner, missing: found.flatMap(({ keys }) => keys) };
}

/**
 * Returns true for a Job that has finished, and is not kept after that (k8s.io/kubernetes,
 * pkg/controller/ttlafterfinished; pkg/controller/cronjob, cleanupFinishedJobs).
 */
function hasExpired({ object, owners }: PastObject): boolean {
  const { kind, spec } = objectAt(object);
  return (
    kind === 'Job' &&
    isJsonObject(spec) &&
    (spec.ttlSecondsAfterFinished !== undefined || owners.some(owner => owner.kind === 'CronJob')) &&
    objectsAt(object, 'status', 'conditions').some(({ type }) => type === 'Complete' || type === 'Failed')
  );
}

/** Returns the keys of what decides over an object, at the revision of its last state. */
function relatedKeys(
  { key, revision }: PastKey,
  object: PastObject | undefined,
  etcdPrefixes: EtcdPrefixes,
): readonly PastKey[] {
  const place = object && placeOfStoredKey(key, etcdPrefixes);
  if (!place) {
    return [];
  }
  const owners = object.owners.slice(0, maxOwners).flatMap(owner => keysOfOwner(owner, place).keys);
  return [...Object.values(whatItDependsOn(place)), ...owners].map(other => ({ key: other, revision }));
}

/** Reads objects, each of them once. */
async function readAround(
  store: EtcdReader,
  places: readonly PastKey[],
  options: CheckOptions,
): Promise<ReadonlyMap<string, PastObject>> {
  const found = new Map<string, PastObject>();
  const distinct = [...new Map(places.map(place => [nameOf(place), place])).values()];
  for (const part of batchesOf(distinct, keysPerTransaction)) {
    for (const [index, object] of (await readObjects(store, part, options)).entries()) {
      if (object) {
        found.set(nameOf(part[index] as PastKey), object);
      }
    }
  }
  return found;
}

async function readObjects(
  store: EtcdReader,
  places: readonly PastKey[],
  { signal, plaintextOf }: CheckOptions,
): Promise<readonly (PastObject | undefined)[]> {
  const states = await readPastKeys(store, places, { signal });
  return Promise.all(
    states.map(state => (state && state !== 'compacted' ? readObject(state, plaintextOf) : undefined)),
  );
}

async function readObject(state: KeyValue, plaintextOf: CheckOptions['plaintextOf']): Promise<PastObject> {
  const value = (await plaintextOf?.(state.key, state.value)) ?? state.value;
  const decoded = decodeValue(state.key, value);
  return { ...readObjectLinks(value), object: decoded.object, isBeingDeleted: isBeingDeleted(decoded.object) };
}

function nameOf({ key, revision }: PastKey): string {
  return `${revision} ${keyText(key)}`;
}
