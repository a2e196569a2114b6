import type { CallOptions, KeyValue } from '../base/keyValue';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { readPast } from '../keyspace/readKey';
import { decodeValue } from '../kubernetes';
import { isBeingDeleted } from '../kubernetes/json';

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
