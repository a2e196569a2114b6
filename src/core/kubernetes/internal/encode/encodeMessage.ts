/**
 * Writes messages as the generated code of Kubernetes does: fields in the order of their numbers, fields that are not
 * pointers even if they are zero, maps sorted by key, and the numbers of a list one by one.
 */

import { childOf, isJsonObject, type JsonObject, type JsonValue, objectAt } from '../../../formats/json';
import { writeCompactJson } from '../../../formats/jsonText';
import { ByteWriter } from '../../../protobuf/byteWriter';
import { wireType } from '../../../protobuf/wireReader';
import { parseDuration } from '../../parseDuration';
import type { FieldType, MessageType } from '../../schema';
import { parseInstant } from './readTime';

/** @param object in the form that `decodeMessage` returns. Fields that are absent or null have their zero value. */
export function encodeMessage(type: MessageType, object: JsonObject): Uint8Array {
  const writer = new ByteWriter();
  for (const field of type.fields) {
    if (field) {
      encodeField(field, fieldValue(field, object), writer);
    }
  }
  return writer.finish();
}

/** Returns the value of a field. The fields of an inline message are directly in the object. */
export function fieldValue(field: FieldType, object: JsonObject): JsonValue | undefined {
  return field.isInline ? object : childOf(object, field.name);
}

/** Writes all values of a field with their tags, or nothing if the field is omitted. */
export function encodeField(field: FieldType, value: JsonValue | undefined, writer: ByteWriter): void {
  if (field.shape === 'list') {
    for (const item of Array.isArray(value) ? (value as readonly JsonValue[]) : []) {
      encodeElement(field, field.number, item, writer);
    }
  } else if (field.shape === 'map') {
    const map = objectAt(value);
    for (const key of Object.keys(map).sort(compareBytewise)) {
      writer.bytesField(field.number, encodeMapEntry(field, key, map[key] as JsonValue));
    }
  } else if (isWritten(field, value)) {
    encodeElement(field, field.number, value ?? null, writer);
  }
}

/**
 * Returns false for absent pointers and bytes, which distinguish absent from zero. All other fields are always written.
 */
function isWritten(field: FieldType, value: JsonValue | undefined): boolean {
  return (value !== undefined && value !== null) || (!field.isPointer && field.type !== 'bytes');
}

export function encodeMapEntry(field: FieldType, key: string, value: JsonValue): Uint8Array {
  const entry = new ByteWriter();
  entry.textField(1, key);
  encodeElement(field, 2, value, entry);
  return entry.finish();
}

/** Writes one value of a field's type with the given field number. */
export function encodeElement(field: FieldType, number: number, value: JsonValue, writer: ByteWriter): void {
  switch (field.type) {
    case 'string':
      writer.textField(number, typeof value === 'string' ? value : '');
      return;
    case 'bytes':
      writer.bytesField(number, Buffer.from(typeof value === 'string' ? value : '', 'base64'));
      return;
    case 'bool':
      writer.varintField(number, value === true ? 1 : 0);
      return;
    case 'int32':
    case 'int64':
      writer.varintField(number, wholeNumber(value));
      return;
    case 'double':
      writer.tag(number, wireType.fixed64);
      writer.double(typeof value === 'number' ? value : 0);
      return;
    default:
      writer.bytesField(number, encodeContent(field, value));
  }
}

/** Returns the content of a message field: a message of the schema table, or a type with a special JSON form. */
export function encodeContent(field: FieldType, value: JsonValue): Uint8Array {
  if (field.message) {
    return encodeMessage(field.message, messageFields(field.message, value));
  }
  const writer = new ByteWriter();
  const text = typeof value === 'string' ? value : '';
  switch (field.type) {
    case 'Time':
    case 'MicroTime': {
      // The zero time is an empty message. Kubernetes stores whole seconds, or microseconds for MicroTime.
      const instant = parseInstant(text);
      if (instant) {
        writer.varintField(1, instant.seconds);
        writer.varintField(2, field.type === 'Time' ? 0 : instant.nanoseconds);
      }
      break;
    }
    case 'Duration':
      writer.varintField(1, parseDuration(text) ?? 0);
      break;
    case 'Quantity':
      writer.textField(1, text === '' ? '0' : text);
      break;
    case 'IntOrString':
      writer.varintField(1, typeof value === 'string' ? 1 : 0);
      writer.varintField(2, wholeNumber(value));
      writer.textField(3, text);
      break;
    default:
      if (value !== null) {
        writer.textField(1, writeCompactJson(value));
      }
  }
  return writer.finish();
}

/**
 * Returns the fields of a message by name. If the JSON of the message is the value of one of its fields, returns that
 * field.
 */
export function messageFields(type: MessageType, value: JsonValue | undefined): JsonObject {
  if (type.json === 'object') {
    return objectAt(value);
  }
  const fields: Record<string, JsonValue> = {};
  for (const field of type.fields) {
    const shape =
      field?.shape === 'list'
        ? Array.isArray(value)
        : (field?.message || field?.shape === 'map') && isJsonObject(value);
    if (field && shape && value !== undefined) {
      fields[field.name] = value;
    } else if (field?.type === 'bool') {
      // JSONSchemaPropsOrBool: a schema also means `true`.
      fields[field.name] = value === true || isJsonObject(value);
    }
  }
  return fields;
}

function wholeNumber(value: JsonValue): number | bigint {
  return typeof value === 'number' || typeof value === 'bigint' ? value : 0;
}

/** Compares strings in the order of Go's sort.Strings. */
export function compareBytewise(a: string, b: string): number {
  return Buffer.compare(Buffer.from(a), Buffer.from(b));
}
