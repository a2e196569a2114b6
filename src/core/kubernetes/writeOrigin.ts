/**
 * Finds out from the managed fields of an object who has written it, and when.
 *
 * Determines who wrote an object from its `metadata.managedFields`. What the entries prove, and what they do not, is
 * derived from Kubernetes' apimachinery 0.32 and 0.36 (util/managedfields/internal) and structured-merge-diff v4 and v6
 * (merge/update.go):
 *
 * - An update that adds fields or changes their values sets the time of its manager's entry to the current time. Before
 *   Kubernetes 1.25, it did so only if the set of the manager's fields changed (kubernetes#110058).
 * - An update that only removes fields changes no times, contrary to the documentation of `ManagedFieldsEntry.time`.
 *   The removed fields only disappear from their owner's entry (kubernetes#120201).
 * - An apply that changes the object sets the time of its manager's entry. An apply that changes nothing can still add
 *   an entry for its manager, but without a time (kubernetes#127938).
 * - A manager that loses fields to another one keeps its time. A changed entry does not prove that its manager wrote.
 * - Times are whole seconds, so the second of two writes within one second may leave no trace.
 * - Bindings, deletion times and writes that bypass the API server are not recorded.
 *
 * Therefore, an entry belongs to this write only if it is new or its time is later. A value that was restored from a
 * backup or from history has the entries of earlier writes.
 */

import type { JsonObject, JsonValue } from '../formats/json';
import { childOf, isJsonObject, listAt, objectAt, textAt, timeAt, tryParseJson } from '../formats/json';
import type { DecodedValue } from './decodedValue';
import { findFieldChanges } from './fieldChanges';
import type { ChangePath, PathPart } from './shownValue';
import { shownPathText, shownValue, wholeObject } from './shownValue';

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
  const entries = managedFieldsEntries(object);
  const earlier = wholeObject(before);
  const writer =
    isNew || earlier ? newest(entriesOfWrite(entries, earlier ? managedFieldsEntries(earlier) : [])) : undefined;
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
function isRestored({ metadata }: JsonObject, entry: ManagedFieldsEntry): boolean {
  const created = timeAt(metadata, 'creationTimestamp') ?? Number.NaN;
  return (timeOf(entry) ?? 0) - created > maxRequest;
}

function isKubernetes({ apiVersion, kind, metadata }: JsonObject): boolean {
  return typeof apiVersion === 'string' && typeof kind === 'string' && isJsonObject(metadata);
}

function entriesOfWrite(
  entries: readonly ManagedFieldsEntry[],
  earlier: readonly ManagedFieldsEntry[],
): readonly ManagedFieldsEntry[] {
  const times = new Map(earlier.map(({ identity, time }) => [identity, time]));
  return entries.filter(({ identity, time }) => time > (times.get(identity) ?? '') || !times.has(identity));
}

/** Returns the newest entry. Of several entries with the same time, returns the last one. */
export function newest(entries: readonly ManagedFieldsEntry[]): ManagedFieldsEntry | undefined {
  const [first, ...others] = entries;
  return others.reduce((a, b) => (a && a.time > b.time ? a : b), first);
}

export function timeOf(entry: ManagedFieldsEntry | undefined): number | undefined {
  return timeAt(entry?.time);
}

interface LastManager {
  readonly manager: FieldManager;
  readonly field?: string;
}

function newestManager(entries: readonly ManagedFieldsEntry[]): LastManager | undefined {
  const last = newest(entries);
  // Nothing shows which of two clients was the last within one second.
  const rivals = entries.filter(({ time, manager }) => time === last?.time && manager.subresource !== 'status');
  return last && rivals.length < 2 ? { manager: last.manager } : undefined;
}

/** Returns the owner of the most informative changed field. If the field was removed, returns its previous owner. */
function lastManager(before: JsonObject, after: JsonObject): LastManager | undefined {
  const [first] = findFieldChanges({ before, after, isSecret: true, max: 1 }).places;
  const owner =
    first &&
    newest(
      managedFieldsEntries(first.what === 'removed' ? before : after).filter(entry => ownsField(entry, first.path)),
    );
  return owner && { manager: owner.manager, field: shownPathText(first.path) };
}

/** A client that wrote fields of an object, as named in `metadata.managedFields`. */
export interface FieldManager {
  readonly name: string;
  /** Such as `status` or `scale`; absent for the object itself. */
  readonly subresource?: string;
}

/** An entry of `metadata.managedFields` (metav1.ManagedFieldsEntry), limited to what identifies a write. */
export interface ManagedFieldsEntry {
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
export function managedFieldsEntries({ metadata }: JsonObject): readonly ManagedFieldsEntry[] {
  return listAt(metadata, 'managedFields')
    .slice(0, maxEntries)
    .filter(isJsonObject)
    .map(entryOf)
    .filter(({ manager }) => manager.name !== '' && !gatherers.has(manager.name));
}

function entryOf({ manager, operation, apiVersion, subresource, time, fieldsV1 }: JsonObject): ManagedFieldsEntry {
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
export function ownsField({ fields }: ManagedFieldsEntry, path: ChangePath): boolean {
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
