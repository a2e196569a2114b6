import {
  childOf,
  equalJson,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  objectAt,
  setProperty,
  textAt,
} from '../formats/json';
import { findFieldChanges, nameOfElement } from './fieldChanges';
import { type FieldShape, shapeOfKind } from './fieldShapes';
import { type ChangePath, shownPathText } from './shownValue';

/** The changes that a user and a different client made to the same object. Fields are named as in `spec.replicas`. */
export interface MergedFields {
  /** The fields that both changed, to different values. */
  readonly conflicts: readonly string[];
  /** The paths of the conflicts that the other client removed. They return as a whole. */
  readonly removed: readonly string[];
  readonly mine: readonly string[];
}

export interface MergedChanges extends MergedFields {
  /** Has the changes of both, and the values of `mine` for the conflicts. */
  readonly object: JsonObject;
}

interface Conflict {
  readonly field: string;
  readonly isRemoved: boolean;
}

type Value = JsonValue | undefined;

/** Maximum number of changed fields to name. */
export const maxNamed = 100;

/** A field of the object, with what its schema says about it. */
interface Place {
  readonly path: ChangePath;
  readonly shape: FieldShape | undefined;
  readonly options: MergeOptions;
}

export interface MergeOptions {
  /**
   * True if `mine` takes back a write. A map or a list that it lacks then only means that the write has added the first
   * entries, so the entries that others have added stay.
   */
  readonly keepsLaterEntries?: boolean;
  /** True if a conflict keeps the value of `theirs`. */
  readonly keepsTheirs?: boolean;
}

/**
 * Applies the changes from `before` to `mine` to `theirs`.
 * @param definition Of a custom resource. Without it, each of its own lists is a whole.
 */
export function mergeChanges(
  before: JsonObject,
  mine: JsonObject,
  theirs: JsonObject,
  definition?: JsonObject,
  options: MergeOptions = {},
): MergedChanges {
  const conflicts: Conflict[] = [];
  const shape = shapeOfKind(textAt(theirs, 'apiVersion') ?? '', textAt(theirs, 'kind') ?? '', definition);
  const object = mergeMembers(conflicts, { path: [], shape, options }, before, mine, theirs);
  return {
    object,
    conflicts: conflicts.map(({ field }) => field),
    removed: conflicts.filter(({ isRemoved }) => isRemoved).map(({ field }) => field),
    mine: changedFields(before, mine),
  };
}

function changedFields(before: JsonObject, after: JsonObject): readonly string[] {
  const { fields } = findFieldChanges({ before, after, isSecret: true, max: maxNamed });
  return [...new Set(fields.map(({ path }) => path))];
}

function merge(conflicts: Conflict[], place: Place, before: Value, mine: Value, theirs: Value): Value {
  const { path } = place;
  if (equalJson(mine, before) || equalJson(mine, theirs)) {
    return theirs;
  }
  if (equalJson(theirs, before)) {
    return mine;
  }
  if (isJsonObject(mine) && isJsonObject(theirs)) {
    return mergeMembers(conflicts, place, objectAt(before), mine, theirs);
  }
  const { keepsLaterEntries = false } = place.options;
  const isMap = isMapOfEntries(path) || (keepsLaterEntries && mapsOfSettings.has(path.at(-1)));
  if (isMap && [mine, theirs].every(map => map === undefined || isJsonObject(map))) {
    const entries = mergeMembers(conflicts, place, objectAt(before), objectAt(mine), objectAt(theirs));
    return Object.keys(entries).length > 0 ? entries : undefined;
  }
  const [old, own, other] = [before, mine, theirs].map(list => (keepsLaterEntries ? (list ?? []) : list));
  const merged = mergeElements(conflicts, place, old, own, other);
  if (merged === undefined) {
    conflicts.push({ field: shownPathText(path), isRemoved: theirs === undefined });
  }
  return merged ?? (place.options.keepsTheirs ? theirs : mine);
}

const mapsOfEntries: ReadonlySet<unknown> = new Set(['labels', 'annotations', 'data', 'binaryData']);

/**
 * Such a map disappears with its last entry, so its absence does not contradict an entry that the other side has added.
 */
function isMapOfEntries(path: ChangePath): boolean {
  return mapsOfEntries.has(path.at(-1));
}

/** Further maps whose entries do not depend on each other, unlike the fields of a probe. */
const mapsOfSettings: ReadonlySet<unknown> = new Set(['nodeSelector', 'limits', 'requests', 'hard', 'parameters']);

function mergeMembers(
  conflicts: Conflict[],
  { path, shape, options }: Place,
  before: JsonObject,
  mine: JsonObject,
  theirs: JsonObject,
): JsonObject {
  const merged: Record<string, JsonValue> = {};
  for (const name of new Set([...Object.keys(theirs), ...Object.keys(mine)])) {
    const [old, own, other] = [before, mine, theirs].map(object => childOf(object, name));
    const value = merge(conflicts, { path: [...path, name], shape: shape?.child?.(name), options }, old, own, other);
    if (value !== undefined) {
      setProperty(merged, name, value);
    }
  }
  return merged;
}

/**
 * Merges lists for which Kubernetes declares keys, such as containers and conditions. Returns undefined for other
 * lists, and if the user moved elements: in lists of environment variables and init containers, the order has a
 * meaning.
 */
function mergeElements(
  conflicts: Conflict[],
  { path, shape, options }: Place,
  before: Value,
  mine: Value,
  theirs: Value,
): JsonValue | undefined {
  const [old, own, other] = [before, mine, theirs].map(list => elementsOf(list, shape?.listKeys));
  if (!old || !own || !other || !isSameOrder(old, own) || isRenamedByBoth(old, own, other)) {
    return undefined;
  }
  return namesInOrder([...own.keys()], other)
    .map((name, index) => {
      const element = other.get(name) ?? own.get(name) ?? null;
      const place = { path: [...path, nameOfElement(element, index)], shape: shape?.child?.(index), options };
      return merge(conflicts, place, old.get(name), own.get(name), other.get(name));
    })
    .filter(element => element !== undefined);
}

type Elements = ReadonlyMap<string, JsonValue>;

/**
 * Returns true if both sides removed an element, and one has a new one in its place. A changed port or name looks like
 * that.
 */
function isRenamedByBoth(old: Elements, own: Elements, other: Elements): boolean {
  const isRemovedByBoth = [...old.keys()].some(name => !own.has(name) && !other.has(name));
  const isAddedByOne = (name: string) => !old.has(name) && own.has(name) !== other.has(name);
  return isRemovedByBoth && [...own.keys(), ...other.keys()].some(isAddedByOne);
}

/** Returns the elements by their identity; undefined if one has none, or the same as a different one. */
function elementsOf(list: Value, keys: readonly string[] | undefined): Elements | undefined {
  if (!keys || !Array.isArray(list)) {
    return undefined;
  }
  const elements = new Map<string, JsonValue>();
  for (const element of list as readonly JsonValue[]) {
    const values = keys.map(key => childOf(element, key));
    // Some keys have a default, such as the protocol of a port.
    if (values.some(value => value !== undefined) && values.every(value => typeof value !== 'object')) {
      elements.set(JSON.stringify(values.map(String)), element);
    }
  }
  return elements.size === list.length ? elements : undefined;
}

/** Returns the names of both lists. Those that only `own` has follow the name that precedes them there. */
export function namesInOrder(own: readonly string[], other: ReadonlyMap<string, unknown>): readonly string[] {
  const first: string[] = [];
  const following = new Map([...other.keys()].map(name => [name, [name]]));
  let names = first;
  for (const name of own) {
    const found = following.get(name);
    if (found) {
      names = found;
    } else {
      names.push(name);
    }
  }
  return [first, ...following.values()].flat();
}

/** Returns true if the names that both have are in the same order. */
export function isSameOrder(before: ReadonlyMap<string, unknown>, after: ReadonlyMap<string, unknown>): boolean {
  const kept = [...after.keys()].filter(name => before.has(name));
  return [...before.keys()].filter(name => after.has(name)).every((name, index) => name === kept[index]);
}
