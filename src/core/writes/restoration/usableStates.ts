import { type BatchLimits, batchesOf } from '../../base/collections';
import { throwIfAborted } from '../../base/errors';
import type { CallOptions, KeyValue } from '../../base/keyValue';
import { yieldIfDue } from '../../base/yieldIfDue';
import type { KeyspaceReader } from '../../keyspace/keyspaceReader';
import { type PastKey, readPast, readPastKeys } from '../../keyspace/readKey';
import { placeOfStoredKey } from '../../kubernetes/registryObjects';
import { beforeDeletion } from '../beforeDeletion';
import { readTogether } from '../changePlan';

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
