/** Finds the former states in which deleted objects can be restored. */

import { yieldIfDue } from '../base/eventLoop';
import type { CallOptions, KeyValue } from '../base/keyValue';
import { isBeingDeleted } from '../formats/json';
import { BatchedReader } from '../keyspace/batchedReader';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import type { PastKey } from '../keyspace/readKey';
import { readKeyAtRevision } from '../keyspace/readKey';
import { placeOfStoredKey } from '../kubernetes/registryObjects';
import { decodeValue } from '../values/decodeValue';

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
        : await readKeyAtRevision(reader, state.key, { ...options, revision: readAt });
    if (earlier === undefined || earlier === 'compacted') {
      return undefined;
    }
    state = earlier;
  }
  return { keyValue: state, revision: readAt };
}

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
  const batched = new BatchedReader(reader, options);
  const read = async (former: T) => ({ former, state: await findUsableState(batched, former, endOf(former)) });
  for (const group of [objects.filter(isNamespace), objects.filter(object => !isNamespace(object))]) {
    for await (const { former, state } of batched.each(group, read)) {
      await yieldIfDue();
      if (state && isNamespace(former)) {
        const { prefix, described } = places.get(former) ?? {};
        ends.set(`${prefix}/${described?.name}`, state.revision);
      }
      yield { former, ...(state && { state }) };
    }
  }
}

/** @param revision The last one at which the object is of use. It can have been created after that. */
async function findUsableState(
  reader: BatchedReader,
  former: PastKey,
  revision: bigint,
): Promise<UsableState<unknown>['state']> {
  const found = await readKeyAtRevision(reader, former.key, { revision });
  const isLate = (found === undefined || found === 'compacted') && revision < former.revision;
  const readAt = isLate ? former.revision : revision;
  const last = isLate ? await readKeyAtRevision(reader, former.key, { revision: readAt }) : found;
  return last && last !== 'compacted' ? beforeDeletion(reader, last, readAt) : undefined;
}

/** Returns keys as `readPastKeys` does, however many there are. */
export async function readFormerStates(
  reader: KeyspaceReader,
  keys: readonly PastKey[],
  options: CallOptions,
): Promise<readonly (KeyValue | undefined | 'compacted')[]> {
  const batched = new BatchedReader(reader, options);
  return batched.map(keys, ({ key, revision }) => readKeyAtRevision(batched, key, { revision }));
}
