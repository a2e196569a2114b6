/** Values of JSON, and paths into them. */

/** A JSON value. Whole numbers that a double would round are exact. */
export type JsonValue = null | boolean | number | bigint | string | readonly JsonValue[] | JsonObject;

/** A JSON object. It can contain bigint values, which `JSON.stringify` rejects. */
export interface JsonObject {
  readonly [name: string]: JsonValue;
}

/** Returns true for an object that is neither null nor an array. */
export function isJsonObject(value: JsonValue | undefined): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Like `JSON.parse`, but returns undefined for invalid JSON. Large integers are rounded, unlike with `parseJson`. */
export function tryParseJson(text: string): JsonValue | undefined {
  try {
    return JSON.parse(text) as JsonValue;
  } catch {
    return undefined;
  }
}

/** The names of fields and the indexes of list elements, from the top of one value. */
export type FieldPath = readonly (string | number)[];

export function childOf(value: JsonValue | undefined, part: string | number): JsonValue | undefined {
  if (typeof part === 'number') {
    return Array.isArray(value) ? value[part] : undefined;
  }
  return isJsonObject(value) && Object.hasOwn(value, part) ? value[part] : undefined;
}

/**
 * Returns the value at a path; undefined if there is none. Like the functions below, it accepts a value of any shape.
 */
export function fieldAt(value: JsonValue | undefined, path: FieldPath): JsonValue | undefined {
  let found = value;
  for (const part of path) {
    found = childOf(found, part);
  }
  return found;
}

/** Returns the object at a path; an empty one if there is none. */
export function objectAt(value: JsonValue | undefined, ...path: FieldPath): JsonObject {
  const found = fieldAt(value, path);
  return isJsonObject(found) ? found : {};
}

/** Returns the list at a path; an empty one if there is none. */
export function listAt(value: JsonValue | undefined, ...path: FieldPath): readonly JsonValue[] {
  const found = fieldAt(value, path);
  return Array.isArray(found) ? found : [];
}

/** Returns the objects in the list at a path. */
export function objectsAt(value: JsonValue | undefined, ...path: FieldPath): readonly JsonObject[] {
  return listAt(value, ...path).filter(isJsonObject);
}

/** Returns the string at a path; undefined if there is none. */
export function textAt(value: JsonValue | undefined, ...path: FieldPath): string | undefined {
  const found = fieldAt(value, path);
  return typeof found === 'string' ? found : undefined;
}

/** Returns the timestamp at a path, in milliseconds since 1970; undefined if there is none. */
export function timeAt(value: JsonValue | undefined, ...path: FieldPath): number | undefined {
  const time = Date.parse(textAt(value, ...path) ?? '');
  return Number.isNaN(time) ? undefined : time;
}

/** Returns the number at a path; undefined if there is none. A large integer is rounded. */
export function numberAt(value: JsonValue | undefined, ...path: FieldPath): number | undefined {
  const found = fieldAt(value, path);
  return typeof found === 'number' || typeof found === 'bigint' ? Number(found) : undefined;
}

/** Sets a property whose name comes from a cluster. `__proto__` is treated like any other name. */
export function setProperty(object: Record<string, unknown>, name: string, value: unknown): void {
  if (name === '__proto__') {
    Object.defineProperty(object, name, { value, enumerable: true, configurable: true, writable: true });
  } else {
    object[name] = value;
  }
}

/**
 * Pairs that are known to differ. A search for differences compares the outer objects first, then the objects in them,
 * and so on. Without this cache, each level would compare everything below it again.
 */
const different = new WeakMap<object, object>();

/** Returns true if two values are equal. The order of keys does not matter. NaN equals NaN, and 0 equals -0. */
export function equalJson(a: JsonValue | undefined, b: JsonValue | undefined): boolean {
  if (a === b || typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) {
    return a === b || (Number.isNaN(a) && Number.isNaN(b));
  }
  if (different.get(a) === b) {
    return false;
  }
  const isEqual = isJsonObject(a) && isJsonObject(b) ? equalObjects(a, b) : equalLists(a, b);
  if (!isEqual) {
    different.set(a, b);
  }
  return isEqual;
}

function equalObjects(a: JsonObject, b: JsonObject): boolean {
  const names = Object.keys(a);
  return (
    names.length === Object.keys(b).length && names.every(name => Object.hasOwn(b, name) && equalJson(a[name], b[name]))
  );
}

function equalLists(a: JsonValue, b: JsonValue): boolean {
  return (
    Array.isArray(a) &&
    Array.isArray(b) &&
    a.length === b.length &&
    a.every((item: JsonValue, index) => equalJson(item, b[index]))
  );
}

/**
 * Returns a copy with a different value at a path, or without that field for undefined. Missing objects on the path are
 * created.
 */
export function withValueAt(
  value: JsonValue | undefined,
  [name, ...rest]: FieldPath,
  replacement: JsonValue | undefined,
): JsonValue | undefined {
  if (name === undefined) {
    return replacement;
  }
  const child = withValueAt(childOf(value, name), rest, replacement);
  if (Array.isArray(value)) {
    const replacing = child === undefined ? [] : [child];
    return value.flatMap((item, index) => (index === name ? replacing : [item]));
  }
  const { [name]: _, ...others } = objectAt(value);
  return child === undefined ? others : { ...objectAt(value), [name]: child };
}

export function isJsonList(value: JsonValue): value is readonly JsonValue[] {
  return Array.isArray(value);
}

/** Returns true if the deletion of an object was requested. It then waits for its finalizers. */
export function isBeingDeleted(object: JsonValue | undefined): boolean {
  return textAt(object, 'metadata', 'deletionTimestamp') !== undefined;
}

/**
 * Maximum length in characters. Names come from a cluster, and a path is written for each of up to a thousand fields
 * below them.
 */
const maxNameLength = 200;

/** Formats a path as people write it: `spec.containers[0].image`, `metadata.labels["a/b"]`. */
export function pathText(path: readonly (string | number)[]): string {
  return path
    .map((part, index) => {
      if (typeof part === 'number') {
        return `[${part}]`;
      }
      const name = part.length > maxNameLength ? `${part.slice(0, maxNameLength)}…` : part;
      if (!/^[\w-]+$/.test(name)) {
        return `[${JSON.stringify(name)}]`;
      }
      return index === 0 ? name : `.${name}`;
    })
    .join('');
}

/**
 * Returns JSON without spaces. Unlike `JSON.stringify`, it keeps whole numbers of any size.
 * @param maxLength Characters after which the fields and elements that remain are omitted.
 */
export function writeCompactJson(value: JsonValue, maxLength = Number.POSITIVE_INFINITY): string {
  if (typeof value !== 'object' || value === null) {
    return typeof value === 'bigint' ? String(value) : JSON.stringify(value);
  }
  const isList = isJsonList(value);
  let text = '';
  for (const [name, item] of isList ? value.entries() : Object.entries(value)) {
    if (text.length > maxLength) {
      break;
    }
    text += `${text && ','}${isList ? '' : `${JSON.stringify(name)}:`}`;
    text += writeCompactJson(item, maxLength - text.length);
  }
  return isList ? `[${text}]` : `{${text}}`;
}
