/** The fields of an object that its decoded form lacks, because the schema table has no names for them. */

import { equalBytes } from '../base/bytes';
import type { DecodedValue } from '../kubernetes/decodedValue';
import { FieldSelection } from '../kubernetes/fieldSelection';
import { hasEnvelope } from '../kubernetes/objectEnvelope';
import { decompressObject } from './compressedStorage';
import { decodePartly } from './decodeValue';

export interface UnnamedField {
  readonly kind: string;
  /** The path of the message that has the field, such as `spec.containers[0]`; empty for the object itself. */
  readonly path: string;
  readonly number: number;
}

/** Returns the unnamed fields of a Kubernetes object. Of an unknown kind, these are all but its metadata. */
export function listUnnamedFields({ kind, unknownFields, structure }: DecodedValue): readonly UnnamedField[] {
  if (kind === undefined) {
    return [];
  }
  const fields = unknownFields ?? structure?.map(({ number }) => ({ path: '', number })) ?? [];
  return fields.map(({ path, number }) => ({ kind, path, number }));
}

/** Like {@link listUnnamedFields}, for a value that is not decoded yet. Only protobuf can have such fields. */
export function findUnnamedFields(plaintext: Uint8Array): readonly UnnamedField[] {
  const value = decompressObject(plaintext);
  return hasEnvelope(value) ? listUnnamedFields(decodePartly(value, FieldSelection.all)) : [];
}

/** Returns true if two objects of a known kind differ in a field that neither decoded form has. */
export function differInUnknownFields(before: DecodedValue | undefined, after: DecodedValue | undefined): boolean {
  const old = listUnknownBytes(before);
  const current = listUnknownBytes(after);
  return old.length !== current.length || old.some((bytes, index) => !equalBytes(bytes, current[index] as Uint8Array));
}

function listUnknownBytes(decoded: DecodedValue | undefined): readonly Uint8Array[] {
  return decoded?.unknownFields?.map(({ start, end }) => decoded.value.subarray(start, end)) ?? [];
}
