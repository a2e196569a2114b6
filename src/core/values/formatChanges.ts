/**
 * Finds out how an edit changes the format of a value.
 *
 * Compares a value with the one that it replaces and with its neighbors. They are all that is known of the program that
 * reads it.
 */

import { getOrCreate } from '../base/collections';
import { guessLanguage } from '../formats/guessLanguage';
import type { FieldPath, JsonValue } from '../formats/json';
import { isJsonObject } from '../formats/json';
import type { DecodedValue } from '../kubernetes/decodedValue';
import { isLineWithEnd } from '../kubernetes/decodedValue';
import { readWireStructure, type WireField } from '../protobuf/wireStructure';

/** `boolean` and the other names of JSON Schema. */
export type JsonType = 'object' | 'array' | 'string' | 'number' | 'boolean';

export type FormatChange =
  /**
   * `notJson`: it begins like JSON, and is not. `lineEnd`, `byteOrderMark`: it has gained one. `notMessage`: it
   * replaces a protobuf message whose bytes happen to be text.
   */
  | { readonly code: 'notJson' | 'lineEnd' | 'byteOrderMark' | 'notMessage' }
  /**
   * `fieldType`: of a field in JSON. `scalarType`: of a bare number or boolean, which its program can also read as a
   * string.
   */
  | {
      readonly code: 'fieldType' | 'scalarType';
      readonly path: FieldPath;
      readonly from: JsonType;
      readonly to: JsonType;
    };

const maxFields = 20_000;
const maxDepth = 32;
const maxChanges = 20;

/** Returns true if the neighbors of a key can change the result of {@link formatChanges} for this value. */
export function dependsOnNeighbors(edited: DecodedValue): boolean {
  return beginsLikeJson(edited) || isLineWithEnd(edited);
}

/**
 * Returns how the format of a value differs from what its program has read so far, up to 20 differences.
 * @param stored Undefined for a new key.
 */
export function formatChanges(
  edited: DecodedValue,
  stored: DecodedValue | undefined,
  neighbors: readonly DecodedValue[],
): readonly FormatChange[] {
  const isUsual = (isSo: (value: DecodedValue) => boolean) =>
    stored ? isSo(stored) : neighbors.length > 0 && neighbors.filter(isSo).length * 2 >= neighbors.length;
  const isMarked = ({ text }: DecodedValue) => text?.startsWith('\ufeff') === true;
  if (isMarked(edited) && isUsual(value => !isMarked(value))) {
    return [{ code: 'byteOrderMark' }];
  }
  if (stored && isMessageInText(stored) && !isMessageInText(edited) && edited.format !== 'protobuf') {
    return [{ code: 'notMessage' }];
  }
  if (edited.format === 'json') {
    return typeChanges(edited, stored, neighbors);
  }
  if ((stored || beginsLikeJson(edited)) && isUsual(({ format }) => format === 'json')) {
    return [{ code: 'notJson' }];
  }
  if (isLineWithEnd(edited) && isUsual(({ format, text = '' }) => format === 'text' && /^[^\r\n]+$/.test(text))) {
    return [{ code: 'lineEnd' }];
  }
  const from = scalarTypeOf(stored);
  const to = scalarTypeOf(edited);
  return from !== 'string' && from !== to ? [{ code: 'scalarType', path: [], from, to }] : [];
}

/**
 * Returns true for a text that is exactly a protobuf message. The length of a string of 32 to 126 bytes is a printable
 * character, and the tag of field 1 is a line feed. Many short texts such as `80` are also messages by chance, so a
 * message must begin with field 1, or have only strings.
 */
function isMessageInText({ format, value, text = '' }: DecodedValue): boolean {
  if (format !== 'text' || !/^[\n"*2:BJRZbjrz]/.test(text)) {
    return false;
  }
  const { fields, problem } = readWireStructure(value, 0, value.length);
  if (problem) {
    return false;
  }
  const isLengthDelimited = ({ wire }: WireField) => wire === 'text' || wire === 'message' || wire === 'bytes';
  // A configuration file can begin with an empty line.
  return (text.startsWith('\n') || fields.every(isLengthDelimited)) && guessLanguage(text) === undefined;
}

/** A bracket before a letter begins a section of an INI file, and one before a colon an IPv6 address. */
function beginsLikeJson({ format, text = '' }: DecodedValue): boolean {
  return format === 'json' || /^(?:\{|\[\s*(?:["'{[]|\d+\s*,))/.test(text.trimStart());
}

function scalarTypeOf(value: DecodedValue | undefined): JsonType {
  const text = value?.text?.trim() ?? '';
  if (/^-?\d+(?:\.\d+)?$/.test(text)) {
    return 'number';
  }
  return text === 'true' || text === 'false' ? 'boolean' : 'string';
}

/** All writes to a directory have the same neighbors. */
const typesOfNeighbors = new WeakMap<DecodedValue, FieldTypes>();

function typeChanges(
  edited: DecodedValue,
  stored: DecodedValue | undefined,
  neighbors: readonly DecodedValue[],
): readonly FormatChange[] {
  const own = typesIn(stored);
  const others = neighbors.map(each => getOrCreate(typesOfNeighbors, each, () => typesIn(each)));
  const changes: FormatChange[] = [];
  for (const [field, types] of typesIn(edited)) {
    // One directory can have objects and arrays. Only fields of the same name are comparable.
    const comparable = field === '' ? [] : others;
    const ofOwn = own.get(field);
    const usual = findOnlyType(ofOwn ? [own] : comparable, field);
    for (const [to, path] of types) {
      // An edit that returns to the type of all neighbors is a repair.
      if (usual && usual !== to && findOnlyType(comparable, field) !== to) {
        changes.push({ code: 'fieldType', path, from: usual, to });
      }
    }
  }
  return changes.slice(0, maxChanges);
}

/** Returns the type that a field has in all values that have it; undefined if there are several, or none. */
function findOnlyType(values: readonly FieldTypes[], field: string): JsonType | undefined {
  let only: JsonType | undefined;
  for (const value of values) {
    for (const type of value.get(field)?.keys() ?? []) {
      if (only !== undefined && only !== type) {
        return undefined;
      }
      only = type;
    }
  }
  return only;
}

type FieldTypes = ReadonlyMap<string, ReadonlyMap<JsonType, FieldPath>>;

/**
 * Returns the types of each field, each with its first place. The items of an array are one field, and `null` has no
 * type.
 */
function typesIn(decoded: DecodedValue | undefined): FieldTypes {
  const fields = new Map<string, Map<JsonType, FieldPath>>();
  let left = maxFields;
  const visit = (value: JsonValue, path: FieldPath, field: string) => {
    if (value === null || left-- <= 0 || path.length > maxDepth) {
      return;
    }
    const type = nameJsonType(value);
    const types = fields.get(field) ?? new Map<JsonType, FieldPath>();
    fields.set(field, types.set(type, types.get(type) ?? path));
    for (const [name, child] of listChildren(value)) {
      visit(child, [...path, name], typeof name === 'number' ? `${field}[` : `${field}.${name.length}.${name}`);
    }
  };
  visit((decoded?.format === 'json' && decoded.object) || null, [], '');
  return fields;
}

function nameJsonType(value: NonNullable<JsonValue>): JsonType {
  if (Array.isArray(value)) {
    return 'array';
  }
  return typeof value === 'bigint' ? 'number' : (typeof value as JsonType);
}

function listChildren(value: JsonValue): Iterable<readonly [string | number, JsonValue]> {
  if (Array.isArray(value)) {
    return value.entries();
  }
  return isJsonObject(value) ? Object.entries(value) : [];
}
