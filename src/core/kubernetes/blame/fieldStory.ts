import { nameOfElement } from '../changes/fieldChanges';
import { hidesValues, type PathPart, pathText, shownValue } from '../changes/shownValue';
import { childOf, equalJson, type FieldPath, fieldAt, type JsonValue } from '../json';
import { type FieldOwner, fieldOwners } from './fieldOwners';
import { isLeaf, samePathIn } from './fieldPaths';
import type { ObjectState } from './objectState';

/** Consecutive states in which a field had one value. */
export interface FieldPeriod<State> {
  /** The oldest of them. */
  readonly first: State;
  /** Where the field is in that state; undefined if it was not set. */
  readonly path: FieldPath | undefined;
  /** The value as text for one line; undefined if it is not set, secret or too long. */
  readonly shown: string | undefined;
  /** Its managers in that state, whose times are the closest ones. */
  readonly owners: readonly FieldOwner[];
}

export interface FieldStory<State> {
  /** Such as `spec.containers[web].image`. */
  readonly name: string;
  readonly isSecret: boolean;
  /** False for an object or a list with content. Its fields have managers, it has none. */
  readonly isLeaf: boolean;
  /** Its managers in the newest state. */
  readonly owners: readonly FieldOwner[];
  /** The current value first. */
  readonly periods: readonly [FieldPeriod<State>, ...FieldPeriod<State>[]];
}

/**
 * Returns the values that a field had, up to the first state that cannot be read. Nothing in the result but `first` has a secret.
 * @param states the newest first.
 * @param path in the newest state. Returns undefined if that has no such field.
 */
export function fieldStory<State extends ObjectState>(
  states: readonly State[],
  path: FieldPath,
): FieldStory<State> | undefined {
  const [newest] = states;
  const current = fieldAt(newest?.fields, path);
  if (newest?.fields === undefined || current === undefined) {
    return undefined;
  }
  const periods: { first: State; path: FieldPath | undefined; value: JsonValue | undefined }[] = [];
  // The last state that had the field: it can have been removed and added again.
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
      name: pathText(parts),
      isSecret: isSecret && isLeaf(current),
      isLeaf: isLeaf(current),
      owners: ownersIn(newest, path),
      periods: [latest, ...earlier],
    }
  );
}

/** Returns {@link FieldStory.name}, which takes much less time than the story. */
export function fieldName(state: ObjectState, path: FieldPath): string {
  return pathText(namedParts(state.concealed(), path));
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

/** Returns where a field of a text, which can have unsaved changes, is in the stored value; undefined if it is not there. */
export function storedPathOf({ fields }: ObjectState, text: JsonValue, path: FieldPath): FieldPath | undefined {
  return fields === undefined ? undefined : samePathIn(fields, text, path);
}

/** Returns true if a field of a text has the value of the stored one. Objects and lists with content always do: their fields differ. */
export function isCurrentField(inText: JsonValue | undefined, stored: JsonValue | undefined): boolean {
  return inText !== undefined && stored !== undefined && (isLeaf(inText) ? equalJson(inText, stored) : !isLeaf(stored));
}
