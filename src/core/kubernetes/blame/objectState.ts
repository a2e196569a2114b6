import { concealValue } from '../changes/concealValue';
import { type FieldManager, fieldsEntries, writeOrigin } from '../changes/writeOrigin';
import type { DecodedValue } from '../decodedValue';
import { isJsonObject, type JsonValue } from '../json';
import { decodeContent } from '../layers/decodeContent';
import type { EtcdPrefixes } from '../registryPath';

/** What one revision of a key contains. */
export interface ObjectState {
  readonly decoded: DecodedValue | undefined;
  /** Without managedFields, which change with everything else. Undefined unless the value is an object or a list, and was read whole. */
  readonly fields: JsonValue | undefined;
  /** Returns the same fields with each secret replaced; undefined if even their names are secret. */
  readonly concealed: () => JsonValue | undefined;
  /** The newest entry of its managedFields. A later write can have left no trace there. */
  readonly lastRecorded: { readonly manager: FieldManager; readonly time: number } | undefined;
}

/** In bytes. Decoding larger values would block everything else. */
const maxDecoded = 256 * 1024;

/** @param wasEncrypted true if the value is encrypted at rest: then all but its metadata is secret. */
export function objectState(
  key: Uint8Array,
  plaintext: Uint8Array,
  wasEncrypted: boolean,
  etcdPrefixes: EtcdPrefixes,
): ObjectState {
  const decoded = plaintext.length > maxDecoded ? undefined : decodeContent(key, plaintext, etcdPrefixes, maxDecoded);
  const fields = decoded?.problem ? undefined : withoutManagedFields(decoded?.object);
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
            concealValue(key, plaintext, etcdPrefixes, { replacement: () => '', wasEncrypted }),
            etcdPrefixes,
          ).object,
      };
      return concealed.object;
    },
  };
}

function withoutManagedFields(object: JsonValue | undefined): JsonValue | undefined {
  if (!isJsonObject(object) || !isJsonObject(object.metadata)) {
    return object;
  }
  const { managedFields: _, ...metadata } = object.metadata;
  return { ...object, metadata };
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
  if (origin?.kind !== 'writer' || (!before && isJsonObject(object) && fieldsEntries(object).length > 1)) {
    return undefined;
  }
  // Bytes that are written again, as by Undo or a restore, bring back the entries of earlier writes.
  return (origin.time ?? Number.POSITIVE_INFINITY) < (before?.lastRecorded?.time ?? 0) ? undefined : origin;
}
