import { isMap, isScalar, isSeq, type Node, Scalar } from 'yaml';
import { firstNotBefore } from '../../base/collections';
import { readPlainScalar } from '../encode/plainScalar';
import { equalJson, type FieldPath, type JsonValue, setProperty } from '../json';
import { readYamlDocument } from '../parseStoredYaml';
import { ProblemError } from '../problem';
import type { EtcdPrefixes } from '../registryPath';
import { isExpected, type Reference, referencesOf } from './referencesOf';

/** The references in a text, and the places where the user can point at them. */
export interface LocatedReferences {
  readonly references: readonly Reference[];
  /** In the order of the text. Contains only places for which `referencesAt` may return references. */
  readonly places: readonly FieldPlace[];
  /** The references to objects that should exist, with the positions of their names. */
  readonly expected: readonly (Reference & Pick<FieldPlace, 'start' | 'end'>)[];
}

/** Returns undefined if the text is not an object, or is too long. */
export function findReferences(
  text: string,
  key: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): LocatedReferences | undefined {
  // All Kubernetes objects contain both, and most other texts neither.
  const located = text.includes('apiVersion') && text.includes('kind') ? locateFields(text) : undefined;
  if (!located) {
    return undefined;
  }
  const references = referencesOf(located.object, etcdPrefixes, { key });
  const meant = new Set(
    references.flatMap(({ path, field }) => [path, field, field.slice(0, -1)].map(each => JSON.stringify(each))),
  );
  const isMeant = (path: FieldPath) => meant.has(JSON.stringify(path));
  const places = located.places.filter(
    ({ path }) => isMeant(path) || (sayingFields.includes(path.at(-1)) && isMeant(path.slice(0, -1))),
  );
  const values = new Map(places.filter(place => !place.isFieldName).map(place => [JSON.stringify(place.path), place]));
  const expected = references.flatMap(reference => {
    const place = isExpected(located.object, reference) ? values.get(JSON.stringify(reference.path)) : undefined;
    return place ? [{ ...reference, start: place.start, end: place.end }] : [];
  });
  return { references, places, expected };
}

/** Fields next to the name of a reference that determine its target. Pointing at one of them means the reference. */
const sayingFields: readonly unknown[] = ['apiGroup', 'apiVersion', 'group', 'kind', 'resource', 'uid'];

/** Maximum number of references to return at once. A list may have hundreds of subjects. */
const maxTogether = 20;

export interface PointedAt {
  readonly path: FieldPath;
  /** True for the field's name, false for its value. */
  readonly isFieldName: boolean;
}

/**
 * Returns the references at a field name or value that the user points at. For the name of an object, that is one
 * reference; for the name of a field that contains references, all of them.
 */
export function referencesAt(references: readonly Reference[], { path, isFieldName }: PointedAt): readonly Reference[] {
  const exact = references.filter(reference => equalJson(reference.path, path));
  if (exact.length > 0) {
    return exact;
  }
  if (sayingFields.includes(path.at(-1))) {
    return references.filter(({ field }) => field.length > 0 && equalJson(field, path.slice(0, -1)));
  }
  return isFieldName ? references.filter(({ field }) => isFieldOf(field, path)).slice(0, maxTogether) : [];
}

/** Returns true if the field is the one at the path, or an element of the list at the path. */
function isFieldOf(field: FieldPath, path: FieldPath): boolean {
  return equalJson(field, path) || (typeof field.at(-1) === 'number' && equalJson(field.slice(0, -1), path));
}

/** A field name or a scalar value, and its position in a text. */
export interface FieldPlace extends PointedAt {
  /** In UTF-16 code units from the beginning of the text. */
  readonly start: number;
  readonly end: number;
}

/** The object in a text, and the positions of its fields. */
export interface LocatedObject {
  readonly object: JsonValue;
  /** In the order of the text. */
  readonly places: readonly FieldPlace[];
}

/** Maximum length in UTF-16 code units. Parsing YAML takes up to ten seconds per million, too long for a hover. */
export const maxLocated = 256 * 1024;

/**
 * Reads YAML, which includes JSON, as far as possible: the text may be in the middle of an edit. Returns undefined if
 * the text is too long, or nested deeper than any object.
 */
export function locateFields(text: string): LocatedObject | undefined {
  if (text.length > maxLocated) {
    return undefined;
  }
  try {
    const places: FieldPlace[] = [];
    const { document } = readYamlDocument(text, { schema: 'failsafe' }) ?? {};
    return { object: read(document?.contents, [], places), places };
  } catch (error) {
    if (error instanceof ProblemError) {
      return undefined;
    }
    throw error;
  }
}

/** Returns the field name or value at an offset of the text. Both of its ends are included. */
export function placeAt({ places }: Pick<LocatedObject, 'places'>, offset: number): FieldPlace | undefined {
  const place = places[firstNotBefore(index => (places[index] as FieldPlace).start <= offset, places.length) - 1];
  return place && offset <= place.end ? place : undefined;
}

function read(node: unknown, path: FieldPath, places: FieldPlace[]): JsonValue {
  if (isMap(node)) {
    const object: Record<string, JsonValue> = {};
    for (const { key, value } of node.items) {
      const name = isScalar(key) ? String(key.value) : undefined;
      if (name !== undefined) {
        const at = [...path, name];
        addPlace(key, at, true, places);
        setProperty(object, name, read(value, at, places));
      }
    }
    return object;
  }
  if (isSeq(node)) {
    return node.items.map((item, index) => read(item, [...path, index], places));
  }
  // The value of an alias is elsewhere. Objects of the API server have no aliases.
  if (!isScalar(node) || node.value === null) {
    return null;
  }
  addPlace(node, path, false, places);
  const text = String(node.value);
  return node.type === Scalar.PLAIN ? readPlainScalar(text) : text;
}

function addPlace(node: unknown, path: FieldPath, isFieldName: boolean, places: FieldPlace[]): void {
  const range = (node as Partial<Node>).range;
  if (range) {
    places.push({ path, isFieldName, start: range[0], end: range[1] });
  }
}
