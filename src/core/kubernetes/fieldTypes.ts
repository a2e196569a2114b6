import type { DecodedValue } from './decodedValue';
import { fieldsByName } from './encode/readObject';
import { isJsonObject, type JsonValue } from './json';
import { type FieldType, findKind, type MessageType } from './schema/schema';

/**
 * Returns true for an object of a built-in kind, stored as text, with a field that Go cannot read into its struct: `"replicas": "3"`. The
 * API server then fails to list its resource. Unknown fields and null are no such fields.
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
    case 'int64':
      return isNumber && Number.isInteger(Number(value));
    case 'double':
      return isNumber;
    case 'Quantity':
    case 'IntOrString':
      return isNumber || typeof value === 'string';
    default:
      return typeof value === 'string' || (field.type === 'bytes' && Array.isArray(value));
  }
}
