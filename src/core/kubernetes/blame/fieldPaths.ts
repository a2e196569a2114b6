import { getOrCreate } from '../../base/collections';
import { identityOf, matchElements } from '../encode/matchElements';
import { childOf, type FieldPath, isJsonObject, type JsonValue } from '../json';

type List = readonly JsonValue[];

/** Returns true for a scalar, an empty list and an empty object. */
export function isLeaf(value: JsonValue): boolean {
  return typeof value !== 'object' || value === null || Object.keys(value).length === 0;
}

/** The maximum depth of a path. Only the schemas of custom resources come near it. */
const maxDepth = 64;

/** Yields the paths of all leaves. Anything below `maxDepth` counts as one leaf. */
export function* leafPaths(value: JsonValue, path: FieldPath = []): Generator<FieldPath> {
  if (isLeaf(value) || path.length === maxDepth) {
    yield path;
    return;
  }
  const children = isJsonObject(value) ? Object.entries(value) : (value as List).entries();
  for (const [part, child] of children) {
    yield* leafPaths(child, [...path, part]);
  }
}

/**
 * Returns the path of the same field in a different version of a value, in which list elements can have moved;
 * undefined if that version lacks the field.
 */
export function samePathIn(other: JsonValue, value: JsonValue, path: FieldPath): FieldPath | undefined {
  const found: (string | number)[] = [];
  let here: JsonValue | undefined = value;
  let there: JsonValue | undefined = other;
  for (const part of path) {
    const match: string | number | undefined =
      typeof part === 'number' && Array.isArray(here) && Array.isArray(there) ? matchesOf(there, here)[part] : part;
    here = childOf(here, part);
    there = match === undefined ? undefined : childOf(there, match);
    if (match === undefined || there === undefined) {
      return undefined;
    }
    found.push(match);
  }
  return found;
}

/** Longer lists are matched by index. */
const maxMatched = 400;

/** Caches the matches of two lists, because every field of their elements needs them. */
const knownMatches = new WeakMap<List, WeakMap<List, readonly (number | undefined)[]>>();

function matchesOf(other: List, list: List): readonly (number | undefined)[] {
  const known = getOrCreate(knownMatches, list, () => new WeakMap());
  return getOrCreate(known, other, () => {
    const matches = Math.max(other.length, list.length) > maxMatched ? [...list.keys()] : matchElements(other, list);
    // An element that has replaced one with a different name does not inherit its history.
    const nameOf = (element: JsonValue | undefined) => identityOf(element ?? null)?.value;
    return matches.map((match, index) =>
      match !== undefined && nameOf(other[match]) === nameOf(list[index]) ? match : undefined,
    );
  });
}
