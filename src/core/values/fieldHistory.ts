/** Finds the values that a field has had. */

import { getOrCreate } from '../base/collections';
import type { FieldPath, JsonValue } from '../formats/json';
import { childOf, equalJson, fieldAt, isJsonObject } from '../formats/json';
import { identityOf, matchElements } from '../formats/matchElements';
import { nameOfElement } from '../kubernetes/fieldChanges';
import type { FieldOwner } from '../kubernetes/fieldOwners';
import { fieldOwners } from '../kubernetes/fieldOwners';
import type { PathPart } from '../kubernetes/shownValue';
import { hidesValues, shownPathText, shownValue } from '../kubernetes/shownValue';
import type { ObjectState } from './objectState';

type List = readonly JsonValue[];

/** Returns true for a scalar, an empty list and an empty object. */
function isLeaf(value: JsonValue): boolean {
  return typeof value !== 'object' || value === null || Object.keys(value).length === 0;
}

/** The maximum depth of a path. Only the schemas of custom resources come near it. */
const maxMatchedDepth = 64;

/** Yields the paths of all leaves. Anything below `maxDepth` counts as one leaf. */
export function* leafPaths(value: JsonValue, path: FieldPath = []): Generator<FieldPath> {
  if (isLeaf(value) || path.length === maxMatchedDepth) {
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
function samePathIn(other: JsonValue, value: JsonValue, path: FieldPath): FieldPath | undefined {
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

/** Consecutive states in which a field had one value. */
export interface FieldPeriod<State> {
  /** The oldest of these states. */
  readonly first: State;
  /** Where the field is in that state; undefined if it was not set. */
  readonly path: FieldPath | undefined;
  /** The value as text for one line; undefined if it is not set, secret or too long. */
  readonly shown: string | undefined;
  /** The managers of the field in that state. Their times are closest to the write. */
  readonly owners: readonly FieldOwner[];
}

export interface FieldHistory<State> {
  /** The path of the field, such as `spec.containers[web].image`. */
  readonly name: string;
  readonly isSecret: boolean;
  /** False for an object or a list with content. Only its fields have managers. */
  readonly isLeaf: boolean;
  /** Its managers in the newest state. */
  readonly owners: readonly FieldOwner[];
  /** The values that the field has had, newest first. */
  readonly periods: readonly [FieldPeriod<State>, ...FieldPeriod<State>[]];
}

/**
 * Returns the values that a field had, up to the first state that cannot be read; undefined if the newest state has no
 * such field. Only `first` of each period can contain secrets.
 * @param states Newest first.
 * @param path The path in the newest state.
 */
export function fieldHistory<State extends ObjectState>(
  states: readonly State[],
  path: FieldPath,
): FieldHistory<State> | undefined {
  const [newest] = states;
  const current = fieldAt(newest?.fields, path);
  if (newest?.fields === undefined || current === undefined) {
    return undefined;
  }
  const periods: { first: State; path: FieldPath | undefined; value: JsonValue | undefined }[] = [];
  // Paths are matched with the last state that had the field, because it can have been removed and added again.
  let known = { fields: newest.fields, path };
  for (const state of states) {
    if (state.fields === undefined) {
      break;
    }
    const here = state === newest ? path : samePathIn(state.fields, known.fields, known.path);
    const value = here && fieldAt(state.fields, here);
    known = here ? { fields: state.fields, path: here } : known;
    if (periods.length > 0 && equalJson(periods.at(-1)?.value, value)) {
      periods.pop();
    }
    periods.push({ first: state, path: here, value });
  }
  const parts = namedParts(newest.concealed(), path);
  const values = periods.map(({ value }) => value);
  const isSecret =
    hidesValues(parts, values, undefined) ||
    // A value can have become secret without changing, such as by encryption.
    !equalJson(fieldAt(newest.concealed(), path), current) ||
    periods.some(({ first, path: at, value }) => at && !equalJson(fieldAt(first.concealed(), at), value));
  const ownersIn = ({ decoded }: State, at: FieldPath | undefined) =>
    at && isLeaf(current) ? fieldOwners(decoded?.object, at) : [];
  const [latest, ...earlier] = periods.map(({ first, path: at, value }) => ({
    first,
    path: at,
    shown: isSecret ? undefined : shownValue(value),
    owners: ownersIn(first, at),
  }));
  return (
    latest && {
      name: shownPathText(parts),
      isSecret: isSecret && isLeaf(current),
      isLeaf: isLeaf(current),
      owners: ownersIn(newest, path),
      periods: [latest, ...earlier],
    }
  );
}

/** Returns only {@link FieldHistory.name}, which is much faster than {@link fieldHistory}. */
export function fieldName(state: ObjectState, path: FieldPath): string {
  return shownPathText(namedParts(state.concealed(), path));
}

/** Names list elements by what identifies them, unless that is secret. */
export function namedParts(concealed: JsonValue | undefined, path: FieldPath): readonly PathPart[] {
  let value = concealed;
  return path.map(part => {
    value = childOf(value, part);
    const named = typeof part === 'number' ? nameOfElement(value ?? null, part) : part;
    return typeof named === 'object' && named.element === '""' ? part : named;
  });
}

/**
 * Returns the path in the stored value for a field of a document, which can have unsaved changes; undefined if it is
 * not stored.
 */
export function storedPathOf({ fields }: ObjectState, text: JsonValue, path: FieldPath): FieldPath | undefined {
  return fields === undefined ? undefined : samePathIn(fields, text, path);
}

/**
 * Returns true if a field of a document still has its stored value. Objects and lists with content count as unchanged,
 * because their fields are compared separately.
 */
export function hasStoredValue(inText: JsonValue | undefined, stored: JsonValue | undefined): boolean {
  return inText !== undefined && stored !== undefined && (isLeaf(inText) ? equalJson(inText, stored) : !isLeaf(stored));
}
