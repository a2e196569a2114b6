/**
 * Finds the managers of a field in `metadata.managedFields`. In the format FieldsV1 (apimachinery, metav1.FieldsV1), a
 * field is `f:<name>`, and a list element is `k:<JSON of its keys>`, `v:<JSON of its value>` or `i:<index>`. `.` means
 * the enclosing field itself. A member without children is owned with all its content.
 */
import { getOrCreate } from '../base/collections';
import type { FieldPath, JsonObject, JsonValue } from '../formats/json';
import { childOf, isJsonObject, tryParseJson } from '../formats/json';
import type { FieldManager, ManagedFieldsEntry } from './writeOrigin';
import { managedFieldsEntries, timeOf } from './writeOrigin';

export interface FieldOwner {
  readonly manager: FieldManager;
  /**
   * When the manager last changed ANY of its fields, in milliseconds since 1970. This field was set then or earlier.
   */
  readonly time?: number | undefined;
  /**
   * True if the manager owns an object around the field, without any of its fields. Either the object is atomic, such
   * as a selector, or it was empty and an admission plugin filled it. Only the schema knows which.
   */
  readonly isLikely: boolean;
}

const knownEntries = new WeakMap<JsonObject, readonly ManagedFieldsEntry[]>();

/**
 * Returns the managers of a field: several if they applied the same value, none if the API server set it or does not
 * track it.
 */
export function fieldOwners(object: JsonValue | undefined, path: FieldPath): readonly FieldOwner[] {
  if (!isJsonObject(object) || path.length === 0) {
    return [];
  }
  const entries = getOrCreate(knownEntries, object, () => managedFieldsEntries(object));
  const owners = (found: readonly { readonly entry: ManagedFieldsEntry }[], isLikely: boolean) =>
    found.map(({ entry }) => ({ manager: entry.manager, time: timeOf(entry), isLikely }));
  let found = entries.map(entry => ({ entry, fields: entry.fields }));
  let value: JsonValue | undefined = object;
  for (const [depth, part] of path.entries()) {
    if (depth > 0 && found.every(({ fields }) => sizeOf(fields) === 0)) {
      // A list or an element that is owned without its keys is atomic, so its manager is certain.
      return owners(found, typeof part === 'string' && typeof path[depth - 1] === 'string');
    }
    const child = childOf(value, part);
    found = found.flatMap(({ entry, fields }) => {
      const member = typeof part === 'string' ? childOf(fields, `f:${part}`) : elementOf(fields, child, part);
      return isJsonObject(member) ? [{ entry, fields: member }] : [];
    });
    value = child;
  }
  return owners(
    found.filter(({ fields }) => sizeOf(fields) === 0 || Object.hasOwn(fields, '.')),
    false,
  );
}

const sizes = new WeakMap<JsonObject, number>();

function sizeOf(fields: JsonObject): number {
  return getOrCreate(sizes, fields, () => Object.keys(fields).length);
}

/** The members of FieldsV1 for the elements of a list, by {@link idOf}. */
interface Elements {
  /** The names of the keys, the longest first. They differ only if elements lack a key. */
  readonly keys: readonly (readonly string[])[];
  readonly members: ReadonlyMap<string, JsonValue>;
}

const maxKeySets = 8;
const maxKeys = 16;
const knownElements = new WeakMap<JsonObject, Elements>();

function elementOf(fields: JsonObject, element: JsonValue | undefined, index: number): JsonValue | undefined {
  const elements = getOrCreate(knownElements, fields, () => readElements(fields));
  const ids = isJsonObject(element) ? elements.keys.map(names => idOf(element, names)) : [scalarId(element)];
  return ids.map(id => elements.members.get(id)).find(Boolean) ?? childOf(fields, `i:${index}`);
}

function readElements(fields: JsonObject): Elements {
  const keys = new Map<string, readonly string[]>();
  const members = new Map<string, JsonValue>();
  for (const [name, member] of Object.entries(fields)) {
    // An API server writes only valid JSON here, so any other member is ignored.
    const given = /^[kv]:/.test(name) ? tryParseJson(name.slice(2)) : undefined;
    if (isJsonObject(given)) {
      const names = Object.keys(given).sort().slice(0, maxKeys);
      if (keys.size < maxKeySets) {
        keys.set(names.join(), names);
      }
      members.set(idOf(given, names), member);
    } else if (given !== undefined && typeof given !== 'object') {
      members.set(scalarId(given), member);
    }
  }
  return { keys: [...keys.values()].sort((a, b) => b.length - a.length), members };
}

function idOf(element: JsonObject, names: readonly string[]): string {
  return JSON.stringify(names.map(name => [name, scalarId(childOf(element, name))]));
}

function scalarId(value: JsonValue | undefined): string {
  if (typeof value === 'string') {
    return `"${value}`;
  }
  return typeof value === 'object' ? '' : String(value);
}
