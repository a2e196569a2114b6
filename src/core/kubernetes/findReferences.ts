import { isMap, isScalar, isSeq, type Node, Scalar } from 'yaml';
import { ProblemError } from '../base/decodingProblem';
import { readPlainScalar } from '../base/plainScalar';
import { type FieldPath, type JsonValue, setProperty } from '../formats/json';
import { readYamlDocument } from '../formats/yamlDocument';
import { isReferenceRequired, referencesOf } from './references';
import {
  type FieldPlace,
  type LocatedObject,
  type LocatedReferences,
  maxReferenceTextLength,
  sayingFields,
} from './referencesInText';
import type { EtcdPrefixes } from './registryPath';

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
    const place = isReferenceRequired(located.object, reference)
      ? values.get(JSON.stringify(reference.path))
      : undefined;
    return place ? [{ ...reference, start: place.start, end: place.end }] : [];
  });
  return { references, places, expected };
}

/**
 * Reads YAML, which includes JSON, as far as possible: the text may be in the middle of an edit. Returns undefined if
 * the text is too long, or nested deeper than any object.
 */
export function locateFields(text: string): LocatedObject | undefined {
  if (text.length > maxReferenceTextLength) {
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
