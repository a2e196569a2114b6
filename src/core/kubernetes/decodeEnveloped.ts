/** Decodes a Kubernetes object in its protobuf envelope. */

import { problemOf } from '../base/decodingProblem';
import type { JsonObject } from '../formats/json';
import { WireReader } from '../protobuf/wireReader';
import { readWireStructure } from '../protobuf/wireStructure';
import type { DecodedValue } from './decodedValue';
import { decodeMessage, decodeMetadata } from './decodeMessage';
import { FieldSelection } from './fieldSelection';
import { isIntact } from './internal/protobuf/isIntact';
import { type Envelope, readEnvelope } from './objectEnvelope';
import { type DecodingCheck, findKind } from './schema';

export function decodeEnveloped(value: Uint8Array, fields = FieldSelection.all, check?: DecodingCheck): DecodedValue {
  const format = 'kubernetes-protobuf';
  let envelope: Envelope | undefined;
  try {
    envelope = readEnvelope(value);
    const { apiVersion, kind, start, end } = envelope;
    const type = findKind(apiVersion, kind);
    if (type === undefined) {
      return { format, value, envelope, apiVersion, kind, ...decodeUnknownKind(value, envelope) };
    }
    const decodedType = check && !isIntact(type, value, start, end, check) ? type : fields.narrow(type);
    const { object, unknownFields, problem = envelope.problem } = decodeMessage(decodedType, value, start, end);
    return {
      format,
      value,
      envelope,
      apiVersion,
      kind,
      object: { apiVersion, kind, ...object },
      ...(unknownFields.length > 0 && { unknownFields }),
      ...(problem && { problem }),
    };
  } catch (error) {
    const known = envelope && { envelope, apiVersion: envelope.apiVersion, kind: envelope.kind };
    return { format, value, ...known, problem: problemOf(error) };
  }
}

/**
 * Decodes an object of an unknown kind. `metadata` is field 1 of every kind (a convention of the Kubernetes API). The
 * other fields are shown by their numbers.
 */
function decodeUnknownKind(
  value: Uint8Array,
  { apiVersion, kind, start, end, problem: cut }: Envelope,
): Partial<DecodedValue> {
  const { fields, problem } = readWireStructure(value, start, end);
  const metadata = metadataWithin(value, start, end);
  return {
    object: { apiVersion, kind, ...(metadata && { metadata }) },
    structure: metadata ? fields.filter(field => field.number !== 1) : fields,
    ...((problem ?? cut) && { problem: problem ?? cut }),
  };
}

function metadataWithin(value: Uint8Array, start: number, end: number): JsonObject | undefined {
  try {
    return decodeMetadata(new WireReader(value, start, end), { managedFields: true });
  } catch {
    // An unknown kind may have a different layout. In that case, field 1 is shown like the other fields.
    return undefined;
  }
}
