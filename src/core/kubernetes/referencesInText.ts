/** Finds the reference at a position in the text of an object. */

import { firstNotBefore } from '../base/collections';
import type { FieldPath, JsonValue } from '../formats/json';
import { equalJson } from '../formats/json';
import type { Reference } from './references';

/** The references in a text, and the places where the user can point at them. */
export interface LocatedReferences {
  readonly references: readonly Reference[];
  /** In the order of the text. Contains only places for which `referencesAt` may return references. */
  readonly places: readonly FieldPlace[];
  /** The references to objects that should exist, with the positions of their names. */
  readonly expected: readonly (Reference & Pick<FieldPlace, 'start' | 'end'>)[];
}

/** Fields next to the name of a reference that determine its target. Pointing at one of them means the reference. */
export const sayingFields: readonly unknown[] = ['apiGroup', 'apiVersion', 'group', 'kind', 'resource', 'uid'];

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
export const maxReferenceTextLength = 256 * 1024;

/** Returns the field name or value at an offset of the text. Both of its ends are included. */
export function placeAt({ places }: Pick<LocatedObject, 'places'>, offset: number): FieldPlace | undefined {
  const place = places[firstNotBefore(index => (places[index] as FieldPlace).start <= offset, places.length) - 1];
  return place && offset <= place.end ? place : undefined;
}
