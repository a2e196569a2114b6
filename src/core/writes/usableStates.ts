/** Finds the former states in which deleted objects can be restored. */

import type { BatchLimits } from '../base/collections';
import { batchesOf } from '../base/collections';
import { throwIfAborted } from '../base/errors';
import { yieldIfDue } from '../base/eventLoop';
import type { CallOptions, KeyValue } from '../base/keyValue';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import type { PastKey } from '../keyspace/readKey';
import { readKeyAtRevision, readPastKeys } from '../keyspace/readKey';
import { decodeValue } from '../kubernetes/decodeValue';
import { isBeingDeleted } from '../kubernetes/json';
import { placeOfStoredKey } from '../kubernetes/registryObjects';
import { keysPerTransaction } from './changePlan';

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

/** The keys whose values are read at the same time, in several requests. */
export const readAtOnce: BatchLimits<Pick<KeyValue, 'key'>> = {
  ...keysPerTransaction,
  maxItems: 4 * keysPerTransaction.maxItems,
};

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
      const lastStates = await readFormerStates(reader, wanted, options);
      // Each Pod and Job was marked before its deletion, and going back to before the mark takes round trips.
      const states = await Promise.all(
        part.map((former, index) =>
          findUsableState(reader, former, wanted[index] as PastKey, lastStates[index], options),
        ),
      );
      for (const [index, state] of states.entries()) {
        await yieldIfDue();
        const former = part[index] as T;
        if (state && isNamespace(former)) {
          const { prefix, described } = places.get(former) ?? {};
          ends.set(`${prefix}/${described?.name}`, state.revision);
        }
        yield { former, ...(state && { state }) };
      }
    }
  }
}

/** @param found The state of the object at the revision of `wanted`. It can have been created after that. */
async function findUsableState(
  reader: KeyspaceReader,
  former: PastKey,
  { key, revision }: PastKey,
  found: KeyValue | undefined | 'compacted',
  options: CallOptions,
): Promise<UsableState<unknown>['state']> {
  const isLate = (found === undefined || found === 'compacted') && revision < former.revision;
  const readAt = isLate ? former.revision : revision;
  const last = isLate ? await readKeyAtRevision(reader, key, { ...options, revision: readAt }) : found;
  await yieldIfDue();
  return last && last !== 'compacted' ? beforeDeletion(reader, last, readAt, options) : undefined;
}

/** Returns keys as `readPastKeys` does, however many there are. */
export async function readFormerStates(
  reader: KeyspaceReader,
  keys: readonly PastKey[],
  options: CallOptions,
): Promise<readonly (KeyValue | undefined | 'compacted')[]> {
  return (
    await Promise.all(batchesOf(keys, keysPerTransaction).map(part => readPastKeys(reader, part, options)))
  ).flat();
}
