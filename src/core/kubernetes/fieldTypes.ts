/** Finds objects that an API server cannot decode. */

import type { JsonValue } from '../formats/json';
import { isJsonObject } from '../formats/json';
import type { DecodedValue } from './decodedValue';
import { fieldsByName, isGoBase64 } from './internal/encode/readObject';
import { parseInstant } from './internal/encode/readTime';
import { canonicalQuantity } from './quantity';
import type { FieldType, MessageType } from './schema';
import { findKind } from './schema';

/**
 * Returns true for an object of a built-in kind, stored as text, with a field that Go cannot read into its struct:
 * `"replicas": "3"`. The API server then fails to list its resource. Unknown fields and null are no such fields.
 */
export function hasWrongFieldType({ format, apiVersion = '', kind = '', object }: DecodedValue): boolean {
  const type = format === 'kubernetes-protobuf' ? undefined : findKind(apiVersion, kind);
  return type !== undefined && !fitsMessage(type, object);
}

/** The decoder has limited the depth of the value. */
function fitsMessage(type: MessageType, value: JsonValue | undefined): boolean {
  const fields = fieldsByName(type);
  return isJsonObject(value) && Object.entries(value).every(([name, each]) => fitsField(fields.get(name), each));
}

function fitsField(field: FieldType | undefined, value: JsonValue | undefined, shape = field?.shape): boolean {
  if (!field || value === null) {
    return true;
  }
  if (shape !== 'single') {
    const isCollection = shape === 'list' ? Array.isArray(value) : isJsonObject(value);
    return isCollection && Object.values(value ?? {}).every(each => fitsField(field, each, 'single'));
  }
  const isNumber = typeof value === 'number' || typeof value === 'bigint';
  switch (field.type) {
    case 'message':
    case 'RawJson':
      return field.message?.json !== 'object' || fitsMessage(field.message, value);
    case 'bool':
      return typeof value === 'boolean';
    case 'int32':
      return typeof value === 'number' && (value | 0) === value;
    case 'int64':
      return isNumber && Number.isInteger(Number(value));
    case 'double':
      return isNumber;
    case 'Quantity':
      return isNumber || (typeof value === 'string' && canonicalQuantity(value.trim()) !== undefined);
    case 'IntOrString':
      return isNumber || typeof value === 'string';
    case 'bytes':
      return typeof value === 'string' ? isGoBase64(value) : Array.isArray(value);
    case 'Time':
    case 'MicroTime':
      return (
        typeof value === 'string' &&
        parseInstant(value) !== undefined &&
        (field.type === 'Time' || /[.,]\d{6}\D/.test(value))
      );
    default:
      return typeof value === 'string';
  }
}
