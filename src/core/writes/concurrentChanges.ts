/**
 * Decides whether a write is still valid after another client has changed the key.
 *
 * Controllers keep writing an object while a person reads a question about it. These rules decide which of their writes
 * leave the answer valid, so that the write is repeated on the newest state instead of failing.
 */

import { hasCode } from '../base/errors';
import type { KeyValue } from '../base/keyValue';
import type { JsonObject } from '../formats/json';
import { equalJson, objectAt, textAt, withValueAt } from '../formats/json';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { readKey, readKeyAtRevision } from '../keyspace/readKey';
import type { DecodedValue } from '../kubernetes/decodedValue';
import { withoutFields } from '../kubernetes/objectCopies';
import { wholeObject } from '../kubernetes/shownValue';
import { decodeValue } from '../values/decodeValue';
import type { ChangeRebase } from './changePlan';
import type { ValueCodec } from './valueCodec';
import { maxWriteAttempts, pauseAfterConflict } from './writeAttempts';

/** Returns true if two states have the same uid, and differ at most in `status` and in the record of who wrote it. */
export function isSameExceptStatus(before: JsonObject, after: JsonObject): boolean {
  return textAt(before, 'metadata', 'uid') !== undefined && equalJson(withoutStatus(before), withoutStatus(after));
}

export function withoutStatus(object: JsonObject): JsonObject {
  return objectAt(withValueAt(withoutFields(object, 'status'), ['metadata', 'managedFields'], undefined));
}

type StoredState = Pick<KeyValue, 'key' | 'value' | 'lease'>;

/** As {@link isSameExceptStatus}, for stored values. False for anything but objects that can be read completely. */
export async function isStatusUpdate(codec: ValueCodec, shown: StoredState, current: StoredState): Promise<boolean> {
  const read = async ({ key, value }: StoredState) =>
    kubernetesObject(decodeValue(key, await codec.plaintextOf(key, value)));
  const before = await read(shown);
  const after = before && (await read(current));
  return (
    before !== undefined && after !== undefined && shown.lease === current.lease && isSameExceptStatus(before, after)
  );
}

/** Returns the object of a value that is a complete Kubernetes object. */
export function kubernetesObject(decoded: DecodedValue): JsonObject | undefined {
  return decoded.kind === undefined ? undefined : wholeObject(decoded);
}

/** The keyspace as a question has shown it. */
export interface ShownKeyspace {
  readonly reader: KeyspaceReader;
  readonly codec: ValueCodec;
  readonly revision: bigint;
  /** True if a change of the status is a conflict too. */
  readonly isStrict?: boolean | undefined;
}

/**
 * Returns true if a key existed at the revision that was shown, and at most its status has changed since. False if that
 * is compacted.
 * @throws whatever the reader throws.
 */
export async function isUnchangedSinceShown(
  { reader, codec, revision }: ShownKeyspace,
  current: KeyValue,
): Promise<boolean> {
  if (current.modRevision <= revision) {
    return true;
  }
  const shown = current.createRevision <= revision && (await readKeyAtRevision(reader, current.key, { revision }));
  return typeof shown === 'object' && isStatusUpdate(codec, shown, current);
}

/** Returns the rule of a plan whose changes stay valid if only a status has changed. */
export function rebaseIgnoringStatus(codec: ValueCodec): ChangeRebase {
  return async (change, current) =>
    change.before && (await isStatusUpdate(codec, change.before, current)) ? { ...change, before: current } : undefined;
}

/**
 * Writes or deletes one key, and repeats that as long as only its status has changed.
 * @param shown The state that the user has confirmed; undefined for a key that does not exist.
 * @param write Must be guarded by the state that it receives.
 * @returns the result of `write`, with the state that it has replaced.
 * @throws {EtcdscopeError} `key.conflict` after any other change, and whatever `write` throws.
 */
export async function writeIgnoringStatus<State extends KeyValue | undefined, Result>(
  { reader, codec, isStrict }: Omit<ShownKeyspace, 'revision'>,
  shown: State,
  write: (state: State | KeyValue) => Promise<Result>,
): Promise<Result & { readonly before: State | KeyValue }> {
  let before: State | KeyValue = shown;
  for (let attempt = 1; ; attempt++) {
    try {
      return { ...(await write(before)), before };
    } catch (error) {
      if (!shown || isStrict || !hasCode(error, 'key.conflict') || attempt === maxWriteAttempts) {
        throw error;
      }
      await pauseAfterConflict(attempt);
      const current = await readKey(reader, shown.key);
      if (!current || !(await isStatusUpdate(codec, shown, current))) {
        throw error;
      }
      before = current;
    }
  }
}
