/** Applies an edit to a value that another client has changed since the edit began. */

import { bytesFromText, emptyBytes } from '#core/base/bytes';
import type { JsonObject } from '#core/formats/json';
import { dataEntriesOf, withDataEntry } from '#core/kubernetes/dataEntries';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { type MergedFields, mergeChanges } from '#core/kubernetes/mergeChanges';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { renderJson } from '#core/kubernetes/renderValue';
import { wholeObject } from '#core/kubernetes/shownValue';
import { decodeValue } from '#core/values/decodeValue';
import type { LineConflicts, MergeObstacle } from '#core/values/mergeText';
import { findPlainJson } from '#core/values/plainJson';
import { encodeEditInThread, mergeJsonInThread, mergeTextInThread } from '#core/values/textThread';
import { packValue, unpackValue } from '#core/values/unpackValue';
import { isSameExceptStatus } from '#core/writes/concurrentChanges';
import { findLifecycleChange, type LifecycleChange } from '#core/writes/lifecycleChange';
import { chooseEditMode } from './documentFormat';
import type { DocumentText } from './encodeDocument';

/** An edit as two decrypted values. */
export interface ValueEdit {
  readonly base: Uint8Array;
  readonly edited: Uint8Array;
}

export interface MergedDocument extends MergedFields {
  /** The current value with the changes of the user, also in the fields that both have changed. */
  readonly value: Uint8Array;
  readonly lineConflicts?: LineConflicts;
  readonly lifecycle: LifecycleChange | undefined;
  /** True if other clients have changed nothing but the status. */
  readonly isStatusUpdate: boolean;
}

/** The value that an edit is applied to. */
export interface CurrentValue {
  readonly plaintext: Uint8Array;
  /** True if the key was deleted and created again since the base of the edit. */
  readonly isRecreated: boolean;
  /** Of a custom resource, for the keys of its lists. */
  readonly definition?: JsonObject | undefined;
}

/** The contents of an edit's base, of its result, and of the current value. */
type MergedContents = readonly [before: DecodedValue, mine: DecodedValue, theirs: DecodedValue];

/**
 * Applies an edit to the current value: field by field for plain JSON and for Kubernetes objects of the same version
 * and kind, and line by line for other text. Returns undefined for any other values.
 * @throws EditError if the result cannot be stored.
 */
export async function mergeDocument(
  { layers, entry, target: { key } }: Pick<DocumentText, 'layers' | 'target' | 'entry'>,
  { base, edited }: ValueEdit,
  { plaintext, isRecreated, definition }: CurrentValue,
  etcdPrefixes: EtcdPrefixes,
): Promise<MergedDocument | MergeObstacle | undefined> {
  const decode = (value: Uint8Array) => decodeValue(key, layers ? unpackValue(value).content : value);
  const contents: MergedContents = [decode(base), decode(edited), decode(plaintext)];
  const mergeFields = (objects: MergedContents) => mergeObjects(key, objects, definition, etcdPrefixes);
  const merged =
    (entry && (await mergeEntryLines(contents, entry.name, mergeFields))) ??
    (await mergeFields(contents)) ??
    (await mergePlainJson(contents, isRecreated)) ??
    (await mergePlainText(key, contents, isRecreated, etcdPrefixes));
  if (!merged || 'reason' in merged || !layers) {
    return merged;
  }
  return { ...merged, value: await packValue(merged.value, layers, plaintext) };
}

/**
 * Merges a file that both have changed within a ConfigMap or a Secret. Returns undefined if the entry is no such file.
 */
async function mergeEntryLines(
  contents: MergedContents,
  name: string,
  mergeFields: (objects: MergedContents) => Promise<MergedDocument | undefined>,
): Promise<MergedDocument | MergeObstacle | undefined> {
  const [before, mine, theirs] = contents;
  const entries = contents.map(({ object }) => dataEntriesOf(object).get(name));
  const [old, own, other] = entries.map(bytes => bytes && findLines(decodeValue(emptyBytes, bytes)));
  const lines =
    hasSeveralLines(old) && own && other && old !== other ? await mergeTextInThread(old, own, other) : undefined;
  if (!lines || 'reason' in lines) {
    return lines;
  }
  const { text, ...conflicts } = lines;
  // For the other fields, it is as if the edit had begun with the current file.
  const merged = await mergeFields([
    { ...before, object: withDataEntry(before.object, name, bytesFromText(other ?? '')) },
    { ...mine, object: withDataEntry(mine.object, name, bytesFromText(text)) },
    theirs,
  ]);
  return merged && { ...merged, ...conflicts };
}

async function mergeObjects(
  key: Uint8Array,
  contents: MergedContents,
  definition: JsonObject | undefined,
  etcdPrefixes: EtcdPrefixes,
): Promise<MergedDocument | undefined> {
  const [, , stored] = contents;
  const isSameType = ({ apiVersion, kind }: DecodedValue) => apiVersion === stored.apiVersion && kind === stored.kind;
  const [before, mine, theirs] = contents.map(decoded =>
    chooseEditMode(key, decoded, etcdPrefixes) === 'object' && isSameType(decoded) ? wholeObject(decoded) : undefined,
  );
  if (!before || !mine || !theirs) {
    return undefined;
  }
  const { object, ...changes } = mergeChanges(before, mine, theirs, definition);
  return {
    ...changes,
    value: await encodeEditInThread(stored, renderJson({ ...stored, object }), 'json', { key, etcdPrefixes }),
    lifecycle: findLifecycleChange(before, theirs),
    isStatusUpdate: isSameExceptStatus(before, theirs),
  };
}

/**
 * Plain JSON has no uid, so only its key shows that it was replaced, such as the record of a lock by that of the next
 * holder.
 */
async function mergePlainJson(contents: MergedContents, isRecreated: boolean): Promise<MergedDocument | undefined> {
  const [before, mine, theirs] = contents.map(findPlainJson);
  const merged = before && mine && theirs && (await mergeJsonInThread(before, mine, theirs));
  if (!merged) {
    return undefined;
  }
  const { text, ...changes } = merged;
  return {
    ...changes,
    value: bytesFromText(text),
    lifecycle: isRecreated ? 'replaced' : undefined,
    isStatusUpdate: false,
  };
}

async function mergePlainText(
  key: Uint8Array,
  contents: MergedContents,
  isRecreated: boolean,
  etcdPrefixes: EtcdPrefixes,
): Promise<MergedDocument | MergeObstacle | undefined> {
  const texts = contents.map(decoded =>
    chooseEditMode(key, decoded, etcdPrefixes) === 'text' ? findLines(decoded) : undefined,
  );
  const [before, mine, theirs] = texts;
  // A key that was created again has a different text, not an edited one.
  if (!hasSeveralLines(before) || !mine || !theirs || isRecreated) {
    return undefined;
  }
  const merged = await mergeTextInThread(before, mine, theirs);
  if (!merged || 'reason' in merged) {
    return merged;
  }
  const { text, ...conflicts } = merged;
  return {
    ...conflicts,
    value: bytesFromText(text),
    removed: [],
    mine: [],
    lifecycle: undefined,
    isStatusUpdate: false,
  };
}

/** Returns the text of a value that is merged by lines. Valid lines of JSON can add up to invalid JSON. */
function findLines({ format, text }: DecodedValue): string | undefined {
  return format === 'text' || format === 'yaml' ? text : undefined;
}

/** Two edits of a single line always conflict. */
function hasSeveralLines(text: string | undefined): text is string {
  return text?.trimEnd().includes('\n') === true;
}
