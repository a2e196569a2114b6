/** Finds who has set each field of an object, and when. */

import { firstNotBefore, getOrCreate, presentItems } from '../base/collections';
import { concealValue } from './concealValue';
import type { DecodedValue } from './decodedValue';
import { type FieldManager, type FieldsEntry, fieldsEntries, timeOf, writeOrigin } from './describeChange';
import { type TextNode, type TextRange, valueOfNode } from './editError';
import { type FieldChange, nameOfElement } from './fieldChanges';
import { identityOf, matchElements } from './internal/encode/matchElements';
import type { EditLanguage } from './internal/encode/readYamlText';
import {
  childOf,
  equalJson,
  type FieldPath,
  fieldAt,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  listAt,
  objectAt,
  setProperty,
  tryParseJson,
} from './json';
import { withoutMetadataField } from './objectKinds';
import type { EtcdPrefixes } from './registryPath';
import { writeJson, writeYaml } from './renderValue';
import { hidesValues, type PathPart, shownPathText, shownValue } from './shownValue';
import { decodeContent } from './unpackValue';

// Finds the managers of a field in `metadata.managedFields`. In the format FieldsV1 (apimachinery, metav1.FieldsV1), a
// field is `f:<name>`, and a list element is `k:<JSON of its keys>`, `v:<JSON of its value>` or `i:<index>`. `.` means
// the enclosing field itself. A member without children is owned with all its content.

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

const knownEntries = new WeakMap<JsonObject, readonly FieldsEntry[]>();

/**
 * Returns the managers of a field: several if they applied the same value, none if the API server set it or does not
 * track it.
 */
export function fieldOwners(object: JsonValue | undefined, path: FieldPath): readonly FieldOwner[] {
  if (!isJsonObject(object) || path.length === 0) {
    return [];
  }
  const entries = getOrCreate(knownEntries, object, () => fieldsEntries(object));
  const owners = (found: readonly { readonly entry: FieldsEntry }[], isLikely: boolean) =>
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

/** What one revision of a key contains. */
export interface ObjectState {
  readonly decoded: DecodedValue | undefined;
  /**
   * The object without managedFields, which change with every write. Undefined unless the value is an object or a list,
   * and was read completely.
   */
  readonly fields: JsonValue | undefined;
  /** Returns the same fields with each secret replaced; undefined if even their names are secret. */
  readonly concealed: () => JsonValue | undefined;
  /** The newest entry of managedFields. Not every write updates them, so there can be a later write. */
  readonly lastRecorded: { readonly manager: FieldManager; readonly time: number } | undefined;
}

/** The maximum size of a value to decode, in bytes. Larger values would block the event loop. */
const maxDecoded = 256 * 1024;

/**
 * Decodes one revision of a key.
 * @param wasEncrypted True if the value is encrypted at rest. Everything but its metadata is then secret.
 */
export function objectState(
  key: Uint8Array,
  plaintext: Uint8Array,
  wasEncrypted: boolean,
  etcdPrefixes: EtcdPrefixes,
): ObjectState {
  const decoded = plaintext.length > maxDecoded ? undefined : decodeContent(key, plaintext, etcdPrefixes, maxDecoded);
  const fields = decoded?.problem ? undefined : withoutMetadataField(decoded?.object, 'managedFields');
  let concealed: { readonly object: JsonValue | undefined } | undefined;
  const origin = writeOrigin({ after: decoded, isNew: false });
  return {
    decoded,
    fields,
    lastRecorded:
      origin?.kind === 'lastManager' && origin.notBefore !== undefined
        ? { manager: origin.manager, time: origin.notBefore }
        : undefined,
    concealed: () => {
      concealed ??= {
        object:
          fields &&
          decodeContent(
            key,
            concealValue(key, plaintext, etcdPrefixes, {
              replacement: () => '',
              wasEncrypted,
              hidesOpaque: true,
              maxSize: maxDecoded,
            }),
            etcdPrefixes,
          ).object,
      };
      return concealed.object;
    },
  };
}

/**
 * Returns who made a write and when, if the object recorded it.
 * @param before the state that it replaced; undefined if it created the key.
 */
export function recordedWrite(
  before: ObjectState | undefined,
  after: ObjectState,
): { readonly manager: FieldManager; readonly time?: number } | undefined {
  const origin = writeOrigin({ before: before?.decoded, after: after.decoded, isNew: before === undefined });
  const { object } = after.decoded ?? {};
  // One request has one manager. An object that is created with several was restored or copied.
  if (origin?.kind !== 'writer' || (!before && isJsonObject(object) && fieldsEntries(object).length > 1)) {
    return undefined;
  }
  // A time that goes backwards means that old bytes were written again, as by Undo or a restore. Their entries describe
  // earlier writes.
  return (origin.time ?? Number.POSITIVE_INFINITY) < (before?.lastRecorded?.time ?? 0) ? undefined : origin;
}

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
function namedParts(concealed: JsonValue | undefined, path: FieldPath): readonly PathPart[] {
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
export function isCurrentField(inText: JsonValue | undefined, stored: JsonValue | undefined): boolean {
  return inText !== undefined && stored !== undefined && (isLeaf(inText) ? equalJson(inText, stored) : !isLeaf(stored));
}

// Relates the lines of a document to the fields of its object.

export interface FieldLine {
  readonly path: FieldPath;
  /** The offset of its name, or of its value if it is a list element. */
  readonly start: number;
  readonly value: TextRange;
  /** True if it is within braces or brackets. */
  readonly isInFlow: boolean;
}

/**
 * Returns the field that begins in each line, counted from 0. For the line of a list element, that is its first field.
 */
export function fieldLines(text: string, root: TextNode): ReadonlyMap<number, FieldLine> {
  const breaks = Array.from(text.matchAll(/\r\n?|\n/g), ({ index }) => index);
  const lineOf = (offset: number) => firstNotBefore(index => (breaks[index] ?? 0) < offset, breaks.length);
  const lines = new Map<number, FieldLine>();
  const visit = (node: TextNode, path: FieldPath) => {
    const isInFlow = text[node.start] === '{' || text[node.start] === '[';
    if (node.kind === 'scalar' || (isInFlow && lineOf(node.start) === lineOf(node.end))) {
      return;
    }
    const children =
      node.kind === 'map'
        ? node.entries.map(({ name, range, value }) => ({ part: name, start: range.start, value }))
        : node.items.map((value, part) => ({ part, start: value.start, value }));
    for (const { part, start, value } of children) {
      const at = [...path, part];
      lines.set(lineOf(start), { path: at, start, value: { start: value.start, end: value.end }, isInFlow });
      visit(value, at);
    }
  };
  visit(root, []);
  return lines;
}

/** Returns the line of a changed field, counted from 0; undefined if the text does not have it. */
export function lineOfChange(text: string, root: TextNode, change: FieldChange): number | undefined {
  const object = valueOfNode(root);
  for (const [line, { path, value }] of fieldLines(text, root)) {
    const parts = namedParts(object, path);
    // A list element shares its line with its first field.
    if ([parts, parts.slice(0, -1)].some(each => shownPathText(each) === change.path)) {
      return line + (text[value.start] === '|' ? (change.line ?? 0) : 0);
    }
  }
  return undefined;
}

/** Returns the edit that gives a field a value, and leaves the rest of the text as it is. */
export function fieldEdit(
  text: string,
  language: EditLanguage,
  { path, start, value: range, isInFlow }: FieldLine,
  value: JsonValue,
): TextRange & { readonly text: string } {
  const before = text.slice(text.lastIndexOf('\n', start) + 1, start);
  const indented = (written: string, columns: number) =>
    written.replace(/\n$/, '').replaceAll(/\n(?=[^\n])/g, `\n${' '.repeat(Math.max(0, columns))}`);
  // A comment after the old value would become a part of a block scalar, so it is moved to the next line.
  const hasComment = /^[ \t]*#/.test(text.slice(range.end, range.end + 200));
  const name = path.at(-1);
  if (language === 'json' || isInFlow) {
    return { ...range, text: indented(writeJson(value), before.length - before.trimStart().length) };
  }
  const written =
    typeof name === 'string'
      ? indented(writeYaml({ [name]: value }), before.length)
      : indented(writeYaml([value]).slice('- '.length), before.length - '- '.length);
  return { start, end: range.end, text: hasComment && written.includes('\n') ? `${written}\n` : written };
}

// Records a direct edit in `metadata.managedFields`, as the API server records an update (structured-merge-diff v6,
// merge/update.go): the fields that it sets move to its entry, and those that it removes lose their managers. For the
// format, see `fieldBlame.ts`.

const ownManager = 'etcdscope';

/** The API server tracks none of these (managedfields/internal/stripmeta.go). */
const untracked =
  /^(apiVersion|kind|metadata\.(name|namespace|uid|resourceVersion|generation|creationTimestamp|selfLink|managedFields))$/;
/**
 * The keys of the lists in a Pod that are often added. The keys of any other list are known only if a manager owns one
 * of its elements.
 */
const podListKeys = new Map<string, readonly string[]>([
  ...['containers', 'initContainers', 'env', 'volumes', 'imagePullSecrets'].map(name => [name, ['name']] as const),
  ['volumeMounts', ['mountPath']],
]);
/** A deeper field is recorded as a whole. */
const maxDepth = 30;

type Fields = Record<string, JsonValue>;

/** Returns the current time as Kubernetes writes it: RFC 3339 in UTC, with whole seconds. */
export function kubernetesTime(): string {
  return new Date().toISOString().replace(/\.\d+/, '');
}

/**
 * Returns the edited object with an Update entry `etcdscope`, or the object itself if it has no entries or nothing has
 * changed.
 * @param time RFC 3339 in UTC, with whole seconds.
 */
export function withManager(before: JsonObject, after: JsonObject, time: string): JsonObject {
  const entries = listAt(after, 'metadata', 'managedFields');
  // One entry that the API server cannot read makes it discard all of them, so none is touched.
  if (entries.length === 0 || !entries.every(entry => isJsonObject(childOf(entry, 'fieldsV1')))) {
    return after;
  }
  const isOwn = (entry: JsonValue) =>
    equalJson(
      ['manager', 'operation', 'apiVersion', 'subresource'].map(name => childOf(entry, name) ?? ''),
      [ownManager, 'Update', after.apiVersion ?? '', ''],
    );
  const sets = entries.map(entry => structuredClone(objectAt(entry, 'fieldsV1')) as Fields);
  const set = moveFields(before, after, sets, '', 0);
  if (!set && sets.every((fields, index) => equalJson(fields, objectAt(entries[index], 'fieldsV1')))) {
    return after;
  }
  const others = entries.flatMap((entry, index) => {
    const fieldsV1 = sets[index] ?? {};
    return Object.keys(fieldsV1).length === 0 || (set && isOwn(entry)) ? [] : [{ ...objectAt(entry), fieldsV1 }];
  });
  const fieldsV1 = merged(sets[entries.findIndex(isOwn)], set);
  const own = {
    manager: ownManager,
    operation: 'Update',
    apiVersion: after.apiVersion ?? '',
    time,
    fieldsType: 'FieldsV1',
    fieldsV1,
  };
  const managedFields = presentItems([...others, set && own]);
  return { ...after, metadata: { ...objectAt(after, 'metadata'), managedFields } };
}

/**
 * Takes what differs below one field from its managers. Returns what the edit has set; undefined if it has set nothing.
 * @param sets What each manager owns below the field.
 */
function moveFields(
  before: JsonValue | undefined,
  after: JsonValue,
  sets: readonly Fields[],
  path: string,
  depth: number,
): Fields | undefined {
  const [old, current] = [before, after].map(value => membersOf(value, sets, path));
  const taken: Fields = {};
  for (const name of new Set([...(old?.keys() ?? []), ...(current?.keys() ?? [])])) {
    const from = old?.get(name);
    const to = current?.get(name);
    const place = name.startsWith('f:') ? `${path}${path && '.'}${name.slice(2)}` : path;
    if (equalJson(from, to) || untracked.test(place)) {
      continue;
    }
    const set = moveMember({ name, from, to, place }, sets, depth);
    if (set) {
      setProperty(taken, name, set);
    }
  }
  return isEmpty(taken) ? undefined : taken;
}

interface ChangedMember {
  /** Its name in FieldsV1. */
  readonly name: string;
  readonly from: JsonValue | undefined;
  readonly to: JsonValue | undefined;
  readonly place: string;
}

/** Takes one part of a field from its managers. Returns what the edit has set; undefined if it has set nothing. */
function moveMember(member: ChangedMember, sets: readonly Fields[], depth: number): Fields | undefined {
  const { name, from, to, place } = member;
  const owners = sets.filter(fields => isJsonObject(childOf(fields, name)));
  const below = owners.map(fields => fields[name] as Fields);
  const hasParts = depth < maxDepth && isOwnedInParts(member, below);
  const wasLeaf = below.map(isEmpty);
  const inner = to !== undefined && hasParts ? moveFields(from, to, below, place, depth + 1) : undefined;
  for (const [index, fields] of owners.entries()) {
    const rest = below[index] ?? {};
    if (!hasParts || (isEmpty(rest) && !wasLeaf[index])) {
      delete fields[name];
    } else if (Object.keys(rest).join() === '.') {
      setProperty(fields, name, {});
    }
  }
  if (to === undefined) {
    return undefined;
  }
  if (from === undefined) {
    return inner ? { '.': {}, ...inner } : {};
  }
  return hasParts ? inner : {};
}

function isOwnedInParts({ name, from, to, place }: ChangedMember, below: readonly Fields[]): boolean {
  // A manager that owns a filled field without any of its parts shows that the field is atomic, as a selector is.
  const isAtomic = below.length > 0 && below.every(isEmpty) && !isEmpty(from ?? {});
  return !isAtomic && !name.startsWith('v:') && [from ?? to, to].every(value => membersOf(value, below, place));
}

function isEmpty(value: JsonValue): boolean {
  return typeof value === 'object' && value !== null && Object.keys(value).length === 0;
}

/** Returns the parts of a value by their names in FieldsV1; undefined if it is owned only as a whole. */
function membersOf(
  value: JsonValue | undefined,
  sets: readonly Fields[],
  path: string,
): ReadonlyMap<string, JsonValue> | undefined {
  if (isJsonObject(value)) {
    return new Map(Object.entries(value).map(([name, each]) => [`f:${name}`, each]));
  }
  if (!Array.isArray(value)) {
    return undefined;
  }
  const known = sets.flatMap(fields => Object.keys(fields)).filter(name => /^[kv]:/.test(name));
  const keyed = known.find(name => name.startsWith('k:'));
  const names = keyed ? keysIn(keyed) : findPodListKeys(path);
  const isSet = known.length > 0 ? !keyed : path === 'metadata.finalizers';
  const members = new Map<string, JsonValue>();
  for (const element of value as readonly JsonValue[]) {
    // The API server defaults the protocol of a port, which is one of its keys.
    const keys = names?.map(
      name => [name, childOf(element, name) ?? (name === 'protocol' ? 'TCP' : undefined)] as const,
    );
    const isScalar = (each: JsonValue | undefined) =>
      typeof each === 'string' || typeof each === 'number' || typeof each === 'boolean';
    if (keys ? keys.length === 0 || !keys.every(([, each]) => isScalar(each)) : !isSet || !isScalar(element)) {
      return undefined;
    }
    members.set(keys ? `k:${JSON.stringify(Object.fromEntries(keys))}` : `v:${JSON.stringify(element)}`, element);
  }
  return names || isSet ? members : undefined;
}

function findPodListKeys(path: string): readonly string[] | undefined {
  const inPod =
    /^spec\.((jobTemplate\.spec\.)?template\.spec\.)?((initC|c)ontainers\.)?\w+$/.test(path) &&
    /template|ontainers\./.test(path);
  return inPod ? podListKeys.get(path.slice(path.lastIndexOf('.') + 1)) : undefined;
}

function keysIn(member: string): readonly string[] {
  return Object.keys(objectAt(tryParseJson(member.slice(2)))).sort();
}

/** Returns the union of two sets of fields. */
function merged(a: JsonValue | undefined, b: JsonValue | undefined): Fields {
  const union: Fields = {};
  for (const name of [...new Set([a, b].flatMap(each => Object.keys(objectAt(each))))].sort()) {
    const parts = [childOf(a, name), childOf(b, name)];
    const member = merged(...(parts as [JsonValue, JsonValue]));
    // An empty member stands for the field itself, which needs the name `.` beside other members.
    const isOwnedItself = parts.some(part => part !== undefined && isEmpty(part)) && !isEmpty(member);
    setProperty(union, name, isOwnedItself ? { '.': {}, ...member } : member);
  }
  return union;
}
