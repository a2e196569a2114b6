/** Copies an object with some fields changed or removed. */
import type { JsonObject, JsonValue } from '../formats/json';
import { isJsonObject } from '../formats/json';

/** Returns a copy without some fields. */
export function withoutFields(object: JsonObject, ...names: readonly string[]): JsonObject {
  return filterFields(object, name => !names.includes(name));
}

/** Returns a copy without a field of its metadata; the value itself if it has no metadata. */
export function withoutMetadataField<Value extends JsonValue | undefined>(
  value: Value,
  name: string,
): Value | JsonObject {
  if (!isJsonObject(value) || !isJsonObject(value.metadata)) {
    return value;
  }
  const { [name]: _, ...metadata } = value.metadata;
  return { ...(value as JsonObject), metadata };
}

/** Returns a copy with the fields whose name and value pass a test. */
export function filterFields(object: JsonObject, passes: (name: string, value: JsonValue) => boolean): JsonObject {
  return Object.fromEntries(Object.entries(object).filter(([name, value]) => passes(name, value)));
}

/** Returns a copy in which a field has a new value. An empty object removes the field. */
export function withField(object: JsonObject, name: string, value: JsonValue): JsonObject {
  const isEmpty = isJsonObject(value) && Object.keys(value).length === 0;
  return isEmpty ? withoutFields(object, name) : { ...object, [name]: value };
}
