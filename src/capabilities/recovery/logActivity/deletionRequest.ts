import type { CallOptions } from '#core/base/keyValue';
import { timeAt } from '#core/formats/json';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import { decodeValue } from '#core/values/decodeValue';
import type { FileSource } from '../../source';

/**
 * The request to delete an object. Kubernetes marks a namespace first, and removes its key only after everything in it,
 * which can be minutes later.
 */
export interface DeletionRequest {
  readonly key: Uint8Array;
  /** The revision that marked it. */
  readonly revision: bigint;
  /** The revision that removed its key. */
  readonly removedAt: bigint;
  /** Its `deletionTimestamp`, in milliseconds since 1970. */
  readonly time: number;
}

/** The maximum number of writes to search. The namespace controller writes only a few. */
const maxWrites = 100;

/** Returns when the deletion of an object was requested; undefined if the file does not show it. */
export async function deletionRequest(
  file: FileSource['file'],
  key: Uint8Array,
  options: CallOptions,
): Promise<DeletionRequest | undefined> {
  const history = await file.history(key, options);
  const writes = history.slice(0, -1).slice(-maxWrites).reverse();
  let request: DeletionRequest | undefined;
  for (const { readRevision, modRevision: revision } of writes) {
    const stored = await readKeyAtRevision(file, key, { ...options, revision: readRevision });
    const time = typeof stored === 'object' ? deletionTime(key, stored.value) : undefined;
    if (time === undefined) {
      break;
    }
    request = { key, revision, removedAt: history.at(-1)?.modRevision ?? revision, time };
  }
  return request;
}

/** Returns the `deletionTimestamp` of an object, in milliseconds since 1970; undefined if it is not being deleted. */
export function deletionTime(key: Uint8Array, value: Uint8Array): number | undefined {
  const { object } = decodeValue(key, value);
  return timeAt(object, 'metadata', 'deletionTimestamp');
}
