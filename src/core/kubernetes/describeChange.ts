/** Describes the difference of two values, and who has written it. */

import { equalBytes } from '../base/bytes';
import type { AtRestNames } from './atRestLabel';
import { type DecodedValue, isLineWithEnd } from './decodedValue';
import { changedLines, compareObjects, type FieldChanges, hasLines, withoutLastBreaks } from './fieldChanges';
import { readSpans } from './internal/encode/byteWriter';
import {
  childOf,
  type FieldPath,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  listAt,
  objectAt,
  ProblemError,
  pathText,
  textAt,
  timeAt,
  tryParseJson,
} from './json';
import { describeRegistryKey, type EtcdPrefixes } from './registryPath';
import { isSecretByName, isSecretObject, isSecretPath } from './secretNames';
import { type ChangePath, type PathPart, shownPair, shownPathText, shownValue, wholeObject } from './shownValue';
import { decodeContent } from './unpackValue';
import { hasEnvelope, readEnvelope, WireReader, wireType } from './wireFormat';

// Determines who wrote an object from its `metadata.managedFields`. What the entries prove, and what they do not, is
// derived from Kubernetes' apimachinery 0.32 and 0.36 (util/managedfields/internal) and structured-merge-diff v4 and v6
// (merge/update.go):
//
// - An update that adds fields or changes their values sets the time of its manager's entry to the current time. Before
//   Kubernetes 1.25, it did so only if the set of the manager's fields changed (kubernetes#110058).
// - An update that only removes fields changes no times, contrary to the documentation of `ManagedFieldsEntry.time`.
//   The removed fields only disappear from their owner's entry (kubernetes#120201).
// - An apply that changes the object sets the time of its manager's entry. An apply that changes nothing can still add
//   an entry for its manager, but without a time (kubernetes#127938).
// - A manager that loses fields to another one keeps its time. A changed entry does not prove that its manager wrote.
// - Times are whole seconds, so the second of two writes within one second may leave no trace.
// - Bindings, deletion times and writes that bypass the API server are not recorded.
//
// Therefore, an entry belongs to this write only if it is new or its time is later. A value that was restored from a
// backup or from history has the entries of earlier writes.

/**
 * What an object reveals about the write that produced it. Times are in milliseconds since 1970, by the API server's
 * clock.
 */
export type WriteOrigin =
  /** The write recorded its manager, and usually its time. */
  | { readonly kind: 'writer'; readonly manager: FieldManager; readonly time?: number }
  /**
   * The write recorded no manager. This is the manager that already owned the changed field, or the last known manager
   * of the object if the changed field is unknown.
   */
  | {
      readonly kind: 'lastManager';
      readonly manager: FieldManager;
      /** The most informative of the changed fields, such as `spec.replicas`. */
      readonly field?: string;
      readonly notBefore?: number;
    }
  /** This window wrote directly to etcd. Only the UI layer knows that: the object does not record such writes. */
  | { readonly kind: 'thisWindow' }
  /** The write recorded no manager, and the owner of the changed fields is unknown. */
  | { readonly kind: 'unknown'; readonly notBefore?: number };

/** The value of a key before and after one write. */
export interface WrittenValue {
  /** Absent if there was no value, or if it is no longer known. */
  readonly before?: DecodedValue | undefined;
  readonly after: DecodedValue | undefined;
  /** True if the key did not exist before. */
  readonly isNew: boolean;
}

/** Returns undefined if the value is not a Kubernetes object, or cannot be read as one. */
export function writeOrigin({ before, after, isNew }: WrittenValue): WriteOrigin | undefined {
  const object = wholeObject(after);
  if (!object || !isKubernetes(object)) {
    return undefined;
  }
  const entries = fieldsEntries(object);
  const earlier = wholeObject(before);
  const writer = isNew || earlier ? newest(entriesOfWrite(entries, earlier ? fieldsEntries(earlier) : [])) : undefined;
  if (writer && !(isNew && (isRestored(object, writer) || entries.some(({ manager }) => manager.subresource)))) {
    const time = timeOf(writer);
    return { kind: 'writer', manager: writer.manager, ...(time !== undefined && { time }) };
  }
  const bound = timeOf(newest(entries));
  const notBefore = bound === undefined ? {} : { notBefore: bound };
  const last = earlier ? lastManager(earlier, object) : newestManager(entries);
  return last ? { kind: 'lastManager', ...last, ...notBefore } : { kind: 'unknown', ...notBefore };
}

/**
 * Maximum milliseconds between the creation of an object and the entry of its creator: the longest request of an API
 * server.
 */
const maxRequest = 60_000;

/** An object that records a creation this many milliseconds before its key was written counts as restored or copied. */
export const maxCreationDelay = 30_000;

/** Returns true if an object that did not exist before was changed since its creation, and so was restored. */
function isRestored({ metadata }: JsonObject, entry: FieldsEntry): boolean {
  const created = timeAt(metadata, 'creationTimestamp') ?? Number.NaN;
  return (timeOf(entry) ?? 0) - created > maxRequest;
}

function isKubernetes({ apiVersion, kind, metadata }: JsonObject): boolean {
  return typeof apiVersion === 'string' && typeof kind === 'string' && isJsonObject(metadata);
}

function entriesOfWrite(entries: readonly FieldsEntry[], earlier: readonly FieldsEntry[]): readonly FieldsEntry[] {
  const times = new Map(earlier.map(({ identity, time }) => [identity, time]));
  return entries.filter(({ identity, time }) => time > (times.get(identity) ?? '') || !times.has(identity));
}

/** Returns the newest entry. Of several entries with the same time, returns the last one. */
function newest(entries: readonly FieldsEntry[]): FieldsEntry | undefined {
  const [first, ...others] = entries;
  return others.reduce((a, b) => (a && a.time > b.time ? a : b), first);
}

export function timeOf(entry: FieldsEntry | undefined): number | undefined {
  return timeAt(entry?.time);
}

interface LastManager {
  readonly manager: FieldManager;
  readonly field?: string;
}

function newestManager(entries: readonly FieldsEntry[]): LastManager | undefined {
  const last = newest(entries);
  // Nothing shows which of two clients was the last within one second.
  const rivals = entries.filter(({ time, manager }) => time === last?.time && manager.subresource !== 'status');
  return last && rivals.length < 2 ? { manager: last.manager } : undefined;
}

/** Returns the owner of the most informative changed field. If the field was removed, returns its previous owner. */
function lastManager(before: JsonObject, after: JsonObject): LastManager | undefined {
  const [first] = compareObjects({ before, after, isSecret: true, max: 1 }).places;
  const owner =
    first &&
    newest(fieldsEntries(first.what === 'removed' ? before : after).filter(entry => ownsField(entry, first.path)));
  return owner && { manager: owner.manager, field: shownPathText(first.path) };
}

/** Returns the name of the manager that owns a field. Of several, the newest. */
function managerOf(object: JsonObject, path: ChangePath): string | undefined {
  return newest(fieldsEntries(object).filter(entry => ownsField(entry, path)))?.manager.name;
}

/** A client that wrote fields of an object, as named in `metadata.managedFields`. */
export interface FieldManager {
  readonly name: string;
  /** Such as `status` or `scale`; absent for the object itself. */
  readonly subresource?: string;
}

/** An entry of `metadata.managedFields` (metav1.ManagedFieldsEntry), limited to what identifies a write. */
export interface FieldsEntry {
  readonly manager: FieldManager;
  /**
   * RFC 3339 in UTC with whole seconds, so that strings can be compared. Empty in entries of an apply that changed
   * nothing.
   */
  readonly time: string;
  /** The properties by which the API server identifies entries (managedfields/internal, `BuildManagerIdentifier`). */
  readonly identity: string;
  /** In the format FieldsV1: the field `spec` is `f:spec`. */
  readonly fields: JsonObject;
}

/** Maximum number of entries to check. An API server keeps 10 for updates, and one for each manager that applies. */
const maxEntries = 200;

/**
 * Manager names under which the API server collects changes of other managers: the oldest updates if there are too many
 * (capmanagers.go), and everything written before the first apply (skipnonapplied.go).
 */
const gatherers = new Set(['ancient-changes', 'before-first-apply']);

/** Returns the entries of an object that name an actual manager. */
export function fieldsEntries({ metadata }: JsonObject): readonly FieldsEntry[] {
  return listAt(metadata, 'managedFields')
    .slice(0, maxEntries)
    .filter(isJsonObject)
    .map(entryOf)
    .filter(({ manager }) => manager.name !== '' && !gatherers.has(manager.name));
}

function entryOf({ manager, operation, apiVersion, subresource, time, fieldsV1 }: JsonObject): FieldsEntry {
  const name = textAt(manager) ?? '';
  const part = textAt(subresource) ?? '';
  return {
    manager: part === '' ? { name } : { name, subresource: part },
    time: textAt(time) ?? '',
    // The entry of an apply stays the same across API versions.
    identity: [name, textAt(operation), part, operation === 'Apply' ? '' : textAt(apiVersion)].join('\n'),
    fields: objectAt(fieldsV1),
  };
}

/** Returns true if a manager owns a field, either directly or as part of a field that it owns as a whole. */
function ownsField({ fields }: FieldsEntry, path: ChangePath): boolean {
  let owned: JsonValue | undefined = fields;
  for (const [depth, part] of path.entries()) {
    const below: JsonValue | undefined = isJsonObject(owned) ? memberOf(owned, part) : undefined;
    if (below === undefined) {
      return depth > 0 && isJsonObject(owned) && Object.keys(owned).length === 0;
    }
    owned = below;
  }
  return path.length > 0;
}

/**
 * Returns the entry of a field or list element. FieldsV1 names a field `f:<name>`, and a list element `k:` followed by
 * the JSON of the fields that identify it.
 */
function memberOf(fields: JsonObject, part: PathPart): JsonValue | undefined {
  if (typeof part === 'string') {
    return childOf(fields, `f:${part}`);
  }
  const name =
    typeof part === 'object' ? Object.keys(fields).find(member => isElement(member, part.element)) : undefined;
  return name === undefined ? undefined : fields[name];
}

function isElement(member: string, element: string): boolean {
  const keys = member.startsWith('k:') ? objectAt(tryParseJson(member.slice(2))) : {};
  return Object.values(keys).some(value => shownValue(String(value)) === element);
}

/**
 * A key's value before and after a write. `before` is absent if the write created the key, `after` if it deleted the
 * key.
 */
export interface ChangedValue {
  readonly key: Uint8Array;
  readonly before?: Uint8Array;
  readonly after?: Uint8Array;
}

/** What a write did. The UI layer puts it into words. */
export type ValueChange =
  | { readonly what: 'created'; readonly text?: string }
  | { readonly what: 'deleted' }
  /** Written again with the same bytes. */
  | { readonly what: 'same' }
  /**
   * Both values are objects or multi-line texts. Changed lines of a text are fields without a path. There are no fields
   * if only ignored ones changed, such as managedFields.
   */
  | ({ readonly what: 'fields' } & FieldChanges)
  /** Both values are short texts. */
  | { readonly what: 'text'; readonly before: string; readonly after: string }
  /** Encrypted at rest before the write, after it or both, so the content cannot be compared. */
  | { readonly what: 'encrypted'; readonly before?: AtRestNames; readonly after?: AtRestNames }
  /** The bytes differ, and there are no details: the values are not objects, are secret, or are too large to compare. */
  | { readonly what: 'bytes' };

/** What one write changed in a value, and who wrote it. */
export interface DescribedChange {
  readonly change: ValueChange;
  /** The kind of the object after the write, or before it if it was deleted. */
  readonly kind?: string;
  /** Absent for deletions, and for values that are not Kubernetes objects. */
  readonly origin?: WriteOrigin;
}

/** How much detail {@link describeChange} returns. */
export interface DescribeOptions {
  /** Maximum number of changed fields to list, 20 by default. The others are only counted. */
  readonly max?: number;
  /** Shows only which fields changed, without any values. Used for values that were encrypted. */
  readonly hidesValues?: boolean;
  /**
   * Sets `FieldChange.manager`. Used between two states that are many writes apart, where the last writer says nothing.
   */
  readonly namesManagers?: boolean;
  /** Adds the value of a new key, if it is a short text. */
  readonly showsNewText?: boolean;
}

/**
 * Maximum size in bytes of a value that is decoded for a one-line summary. Comparing larger values would block
 * everything else.
 */
const maxCompared = 256 * 1024;

/**
 * Describes what a write changed, in a short and bounded form. Never throws. The result contains no values of a Secret,
 * and no values of keys and fields whose names indicate a secret.
 */
export function describeChange(
  { key, before, after }: ChangedValue,
  etcdPrefixes: EtcdPrefixes,
  options: DescribeOptions = {},
): DescribedChange {
  const decoded = { before: decodeBounded(key, before, etcdPrefixes), after: decodeBounded(key, after, etcdPrefixes) };
  const { kind } = decoded.after ?? decoded.before ?? {};
  const origin = writeOrigin({ ...decoded, isNew: before === undefined });
  return {
    change: changeOf({ key, before, after }, decoded, options, etcdPrefixes),
    ...(kind !== undefined && { kind }),
    ...(origin && { origin }),
  };
}

/**
 * Describes a change whose values were encrypted at rest. Only the names of the changed fields are included, because
 * the user considers these objects worth encrypting.
 * @param stored The change of the stored bytes, from {@link describeChange}.
 * @param value The decrypted values; those that cannot be decrypted as they are stored.
 */
export function describeDecryptedChange(
  stored: DescribedChange,
  value: ChangedValue,
  max: number,
  etcdPrefixes: EtcdPrefixes,
): DescribedChange {
  const decrypted = describeChange(value, etcdPrefixes, { max, hidesValues: true });
  const { what } = decrypted.change;
  // One of the values cannot be decrypted, or the same value was encrypted with a different key, for example during a
  // rotation: then how both are stored is the change.
  return what === 'encrypted' || (what === 'same' && isUnderAnotherKey(stored))
    ? { ...decrypted, change: stored.change }
    : decrypted;
}

function isUnderAnotherKey({ change }: DescribedChange): boolean {
  const names = (prefix: AtRestNames | undefined) => [prefix?.provider, prefix?.version, prefix?.keyName].join(' ');
  return change.what === 'encrypted' && names(change.before) !== names(change.after);
}

interface DecodedPair {
  readonly before: DecodedValue | undefined;
  readonly after: DecodedValue | undefined;
}

function changeOf(
  { key, before, after }: ChangedValue,
  decoded: DecodedPair,
  { max = 20, hidesValues = false, namesManagers, showsNewText }: DescribeOptions,
  etcdPrefixes: EtcdPrefixes,
): ValueChange {
  if (showsNewText && !hidesValues && before === undefined && after !== undefined) {
    const isSecret =
      isSecretPath(key) || isSecretByName(key, etcdPrefixes, after) || describeRegistryKey(key, etcdPrefixes);
    const { after: text } = isSecret ? {} : shownPair(undefined, textOf(decoded.after)?.replace(/\r?\n$/, ''));
    return { what: 'created', ...(text !== undefined && { text }) };
  }
  if (before === undefined || after === undefined) {
    return { what: after === undefined ? 'deleted' : 'created' };
  }
  if (equalBytes(before, after)) {
    return { what: 'same' };
  }
  if (decoded.before?.format === 'encrypted' || decoded.after?.format === 'encrypted') {
    return {
      what: 'encrypted',
      ...(decoded.before?.atRest && { before: decoded.before.atRest }),
      ...(decoded.after?.atRest && { after: decoded.after.atRest }),
    };
  }
  const registryKey = describeRegistryKey(key, etcdPrefixes);
  const hasTellingKey = isSecretPath(key);
  const isSecret =
    hidesValues ||
    hasTellingKey ||
    registryKey?.what === 'secret' ||
    isSecretObject(decoded.before ?? {}) ||
    isSecretObject(decoded.after ?? {});
  // Even the names of its fields can be secret. The registry's keys only name objects, such as a Pod called
  // "token-7d9f".
  if ([before, after].some(value => isSecretByName(key, etcdPrefixes, value))) {
    return { what: 'bytes' };
  }
  const objects = { before: wholeObject(decoded.before), after: wholeObject(decoded.after) };
  if (objects.before && objects.after) {
    const { fields, omitted, places } = compareObjects({
      before: objects.before,
      after: objects.after,
      isSecret,
      hidesAll: hidesValues,
      max,
    });
    const current = objects.after;
    const named = fields.map((field, index) => {
      const place = namesManagers && !hidesValues ? places[index] : undefined;
      const manager = place && place.what !== 'removed' ? managerOf(current, place.path) : undefined;
      return manager === undefined ? field : { ...field, manager };
    });
    return { what: 'fields', fields: named, omitted };
  }
  const texts = { before: textOf(decoded.before), after: textOf(decoded.after) };
  // The same text can be packed in different bytes.
  return isSecret || texts.before === undefined || texts.after === undefined || texts.before === texts.after
    ? { what: 'bytes' }
    : textChange(texts.before, texts.after, max);
}

function textChange(before: string, after: string, max: number): ValueChange {
  if (hasLines(before) || hasLines(after)) {
    const lines = changedLines(before, after);
    const fields = lines.slice(0, max).map(describe => ({ path: '', ...describe() }));
    return { what: 'fields', fields, omitted: lines.length - fields.length };
  }
  const shown = shownPair(...withoutLastBreaks(before, after));
  return shown.before === undefined || shown.after === undefined
    ? { what: 'bytes' }
    : { what: 'text', before: shown.before, after: shown.after };
}

function textOf(decoded: DecodedValue | undefined): string | undefined {
  return decoded?.format === 'text' ? decoded.text : undefined;
}

function decodeBounded(
  key: Uint8Array,
  value: Uint8Array | undefined,
  etcdPrefixes: EtcdPrefixes,
): DecodedValue | undefined {
  return value === undefined || value.length > maxCompared
    ? undefined
    : decodeContent(key, value, etcdPrefixes, maxCompared);
}

/** The fields by number whose changes do not count, below each field of an object. */
type Ignored = Readonly<Record<number, readonly number[]>>;

/**
 * `generation` and `managedFields`, which change with every write (k8s.io/apimachinery, meta/v1/generated.proto,
 * ObjectMeta).
 */
const bookkeeping = [7, 17];

const ignoredOf = new Map<string, Ignored>([
  // `renewTime` (k8s.io/api, coordination/v1/generated.proto, LeaseSpec).
  ['Lease', { 1: bookkeeping, 2: [4] }],
  // API servers renew theirs, in `masterleases`, by a new generation.
  ['Endpoints', { 1: bookkeeping }],
]);

/**
 * Returns true if a write only extends a Lease, as each node and each controller does every few seconds. Any other
 * change, such as of its holder or duration, is none. False for values that are no Leases in protobuf.
 */
export function isLeaseRenewal(before: Uint8Array, after: Uint8Array): boolean {
  try {
    const earlier = lastingPart(before);
    const later = lastingPart(after);
    return earlier !== undefined && later !== undefined && equalBytes(earlier, later);
  } catch (error) {
    if (error instanceof ProblemError) {
      return false;
    }
    throw error;
  }
}

/** Returns the encoded object without what a renewal changes. Undefined if it is no Lease. */
function lastingPart(value: Uint8Array): Uint8Array | undefined {
  if (!hasEnvelope(value)) {
    return undefined;
  }
  const { kind, start, end, problem } = readEnvelope(value);
  const ignored = ignoredOf.get(kind);
  return ignored && !problem ? Buffer.concat(lastingFields(value, start, end, ignored)) : undefined;
}

function lastingFields(value: Uint8Array, start: number, end: number, ignored: Ignored): Uint8Array[] {
  const parts: Uint8Array[] = [];
  const reader = new WireReader(value, start, end);
  while (reader.hasMore) {
    const from = reader.position;
    const tag = reader.tag();
    const below = ignored[tag >>> 3];
    if (below && (tag & 7) === wireType.bytes) {
      // Without its length, which the ignored fields change.
      parts.push(value.subarray(from, reader.position));
      const content = reader.lengthDelimited();
      parts.push(...fieldsExcept(value, content, reader.position, below));
    } else {
      reader.skip(tag);
      parts.push(value.subarray(from, reader.position));
    }
  }
  return parts;
}

function fieldsExcept(value: Uint8Array, start: number, end: number, ignored: readonly number[]): Uint8Array[] {
  return readSpans(value, start, end)
    .filter(({ number }) => !ignored.includes(number))
    .map(span => value.subarray(span.start, span.end));
}

// Compares a value with the one that it replaces and with its neighbors. They are all that is known of the program that
// reads it.

/** `boolean` and the other names of JSON Schema. */
export type JsonType = 'object' | 'array' | 'string' | 'number' | 'boolean';

export type FormatChange =
  /** `notJson`: it begins like JSON, and is not. `lineEnd`, `byteOrderMark`: it has gained one. */
  | { readonly code: 'notJson' | 'lineEnd' | 'byteOrderMark' }
  /** `fieldType`: of a field in JSON. `scalarType`: of a bare number or boolean, which its program can also read as a string. */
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

function typeChanges(
  edited: DecodedValue,
  stored: DecodedValue | undefined,
  neighbors: readonly DecodedValue[],
): readonly FormatChange[] {
  const own = typesIn(stored);
  const others = neighbors.map(typesIn);
  const changes = [...typesIn(edited)].flatMap(([field, types]) => {
    const ofOwn = [...(own.get(field)?.keys() ?? [])];
    // One directory can have objects and arrays. Only fields of the same name are comparable.
    const ofOthers = field === '' ? [] : others.flatMap(each => [...(each.get(field)?.keys() ?? [])]);
    const [from, ...more] = new Set(ofOwn.length > 0 ? ofOwn : ofOthers);
    // An edit that returns to the type of all neighbors is a repair.
    const isRepair = (to: JsonType) => ofOthers.length > 0 && ofOthers.every(type => type === to);
    return [...types].flatMap(([to, path]): FormatChange[] =>
      from && more.length === 0 && from !== to && !isRepair(to) ? [{ code: 'fieldType', path, from, to }] : [],
    );
  });
  return changes.slice(0, maxChanges);
}

/**
 * Returns the types of each field, each with its first place. The items of an array are one field, and `null` has no
 * type.
 */
function typesIn(decoded: DecodedValue | undefined): ReadonlyMap<string, ReadonlyMap<JsonType, FieldPath>> {
  const fields = new Map<string, Map<JsonType, FieldPath>>();
  let left = maxFields;
  const visit = (value: JsonValue, path: FieldPath) => {
    if (value === null || left-- <= 0 || path.length > maxDepth) {
      return;
    }
    const type = nameJsonType(value);
    const field = pathText(path.map(part => (typeof part === 'number' ? 0 : part)));
    const types = fields.get(field) ?? new Map<JsonType, FieldPath>();
    fields.set(field, types.set(type, types.get(type) ?? path));
    for (const [name, child] of listChildren(value)) {
      visit(child, [...path, name]);
    }
  };
  visit((decoded?.format === 'json' && decoded.object) || null, []);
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
