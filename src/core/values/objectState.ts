/** One revision of an object, decoded for the history of its fields. */

import type { JsonValue } from '../formats/json';
import { isJsonObject } from '../formats/json';
import type { DecodedValue } from '../kubernetes/decodedValue';
import { withoutMetadataField } from '../kubernetes/objectCopies';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import type { FieldManager } from '../kubernetes/writeOrigin';
import { managedFieldsEntries, writeOrigin } from '../kubernetes/writeOrigin';
import { declaredSize } from './compressedStorage';
import { concealValue } from './concealValue';
import { decodeContent } from './unpackValue';

/** What one revision of a key contains. */
export interface ObjectState {
  readonly decoded: DecodedValue | undefined;
  /**
   * The object without managedFields, which change with every write. Undefined unless the value is an object or a list,
   * and was read completely.
   */
  readonly fields: JsonValue | undefined;
  /** Returns the same fields with each secret replaced; undefined if even their names are secret. */
  readonly concealed: () => JsonValue | undefined;
  /** The newest entry of managedFields. Not every write updates them, so there can be a later write. */
  readonly lastRecorded: { readonly manager: FieldManager; readonly time: number } | undefined;
}

/** The maximum size of a value to decode, in bytes. Larger values would block the event loop. */
const maxDecoded = 256 * 1024;

/**
 * Decodes one revision of a key.
 * @param wasEncrypted True if the value is encrypted at rest. Everything but its metadata is then secret.
 */
export function objectState(
  key: Uint8Array,
  plaintext: Uint8Array,
  wasEncrypted: boolean,
  etcdPrefixes: EtcdPrefixes,
): ObjectState {
  const decoded =
    declaredSize(plaintext) > maxDecoded ? undefined : decodeContent(key, plaintext, etcdPrefixes, maxDecoded);
  const fields = decoded?.problem ? undefined : withoutMetadataField(decoded?.object, 'managedFields');
  let concealed: { readonly object: JsonValue | undefined } | undefined;
  const origin = writeOrigin({ after: decoded, isNew: false });
  return {
    decoded,
    fields,
    lastRecorded:
      origin?.kind === 'lastManager' && origin.notBefore !== undefined
        ? { manager: origin.manager, time: origin.notBefore }
        : undefined,
    concealed: () => {
      concealed ??= {
        object:
          fields &&
          decodeContent(
            key,
            concealValue(key, plaintext, etcdPrefixes, {
              replacement: () => '',
              wasEncrypted,
              hidesOpaque: true,
              maxSize: maxDecoded,
            }),
            etcdPrefixes,
          ).object,
      };
      return concealed.object;
    },
  };
}

/**
 * Returns who made a write and when, if the object recorded it.
 * @param before the state that it replaced; undefined if it created the key.
 */
export function recordedWrite(
  before: ObjectState | undefined,
  after: ObjectState,
): { readonly manager: FieldManager; readonly time?: number } | undefined {
  const origin = writeOrigin({ before: before?.decoded, after: after.decoded, isNew: before === undefined });
  const { object } = after.decoded ?? {};
  // One request has one manager. An object that is created with several was restored or copied.
  if (origin?.kind !== 'writer' || (!before && isJsonObject(object) && managedFieldsEntries(object).length > 1)) {
    return undefined;
  }
  // A time that goes backwards means that old bytes were written again, as by Undo or a restore. Their entries describe
  // earlier writes.
  return (origin.time ?? Number.POSITIVE_INFINITY) < (before?.lastRecorded?.time ?? 0) ? undefined : origin;
}
