/** Describes the difference between two values. */

import { bytesFromText, equalBytes } from '../base/bytes';
import { hasLines } from '../base/textLines';
import { maxReadAtOnce } from '../formats/configurationFile';
import type { JsonObject } from '../formats/json';
import type { AtRestNames, DecodedValue } from '../kubernetes/decodedValue';
import type { FieldChange } from '../kubernetes/fieldChange';
import type { ComparedObjects, FieldChanges } from '../kubernetes/fieldChanges';
import { findFieldChanges } from '../kubernetes/fieldChanges';
import { changedLines, withoutLastBreaks } from '../kubernetes/lineChanges';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { describeRegistryKey } from '../kubernetes/registryPath';
import { isSecretByName } from '../kubernetes/secretKeys';
import type { ChangePath } from '../kubernetes/shownValue';
import { shownPair, wholeObject } from '../kubernetes/shownValue';
import type { WriteOrigin } from '../kubernetes/writeOrigin';
import { managedFieldsEntries, newest, ownsField, writeOrigin } from '../kubernetes/writeOrigin';
import { isSecretPath } from '../secrets/secretNames';
import { containsSecret } from '../secrets/secretText';
import { isSecretObject } from '../secrets/secretValue';
import { decompressObject } from './compressedStorage';
import { decodeValue } from './decodeValue';
import { findPlainChanges } from './internal/comparePlainValues';
import { maskValue } from './maskValue';
import { differInUnknownFields } from './unnamedFields';
import { decodeContent } from './unpackValue';
import { valueLine } from './valueLine';

/** Returns the name of the manager that owns a field. Of several, the newest. */
function managerOf(object: JsonObject, path: ChangePath): string | undefined {
  return newest(managedFieldsEntries(object).filter(entry => ownsField(entry, path)))?.manager.name;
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
  /** `text` is the start of the new or of the last value, without its secrets: see `DescribeOptions.showsValue`. */
  | { readonly what: 'created' | 'deleted'; readonly text?: string }
  /** Written again with the same bytes. */
  | { readonly what: 'same' }
  /**
   * Both values have fields, or are multi-line texts. Changed lines of a text are fields without a path. There are no
   * fields if only ignored ones changed, such as managedFields. `isPlain` is set unless the value is a Kubernetes
   * object.
   */
  | ({ readonly what: 'fields'; readonly isPlain?: true } & FieldChanges)
  /** Both values are short texts. */
  | { readonly what: 'text'; readonly before: string; readonly after: string }
  /** Encrypted at rest before the write, after it or both, so the content cannot be compared. */
  | { readonly what: 'encrypted'; readonly before?: AtRestNames; readonly after?: AtRestNames }
  /**
   * The bytes differ, and there are no details: the values are not objects, are secret, are too large to compare, or
   * differ only in fields that cannot be named. `text` is the start of the new value.
   */
  | { readonly what: 'bytes'; readonly text?: string };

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
  /** Adds the start of the value of an application's key that was created, deleted or replaced as a whole. */
  readonly showsValue?: boolean;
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
  changed: ChangedValue,
  etcdPrefixes: EtcdPrefixes,
  options: DescribeOptions = {},
): DescribedChange {
  const { key } = changed;
  const before = changed.before && decompressObject(changed.before);
  const after = changed.after && decompressObject(changed.after);
  const decoded = { before: decodeBounded(key, before, etcdPrefixes), after: decodeBounded(key, after, etcdPrefixes) };
  const { apiVersion, kind } = decoded.after ?? decoded.before ?? {};
  const origin = writeOrigin({ ...decoded, isNew: before === undefined });
  const change = findChange({ key, before, after }, decoded, options, etcdPrefixes);
  const isObject = (apiVersion && kind) || describeRegistryKey(key, etcdPrefixes);
  const showsValue = options.showsValue && !options.hidesValues && !isObject;
  return {
    change: showsValue ? addValue(change, { key, before, after }, etcdPrefixes) : change,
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

function addValue(change: ValueChange, { key, before, after }: ChangedValue, etcdPrefixes: EtcdPrefixes): ValueChange {
  const value = after ?? before;
  if (!value || (change.what !== 'created' && change.what !== 'deleted' && change.what !== 'bytes')) {
    return change;
  }
  const text = valueLine(maskValue(key, value, etcdPrefixes));
  return text === undefined ? change : { ...change, text: text || '""' };
}

function findChange(
  { key, before, after }: ChangedValue,
  decoded: DecodedPair,
  options: DescribeOptions,
  etcdPrefixes: EtcdPrefixes,
): ValueChange {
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
  // Even the names of its fields can be secret. The registry's keys only name objects, such as a Pod called
  // "token-7d9f".
  if (!decoded.before || !decoded.after || [before, after].some(value => isSecretByName(key, etcdPrefixes, value))) {
    return { what: 'bytes' };
  }
  const registryKey = describeRegistryKey(key, etcdPrefixes);
  const isSecret =
    options.hidesValues ||
    isSecretPath(key) ||
    registryKey?.what === 'secret' ||
    isSecretObject(decoded.before) ||
    isSecretObject(decoded.after);
  const isPlain = !registryKey && [decoded.before, decoded.after].every(({ apiVersion, kind }) => !apiVersion || !kind);
  const comparison = { ...options, key, before: decoded.before, after: decoded.after, isSecret, isPlain };
  return comparePlainValues(comparison) ?? compareObjects(comparison) ?? compareTexts(comparison);
}

interface Comparison extends DescribeOptions {
  readonly key: Uint8Array;
  readonly before: DecodedValue;
  readonly after: DecodedValue;
  readonly isSecret: boolean;
  /** True unless the values are Kubernetes objects. */
  readonly isPlain: boolean;
}

const defaultMax = 20;

function comparePlainValues({
  key,
  before,
  after,
  isSecret,
  isPlain,
  max = defaultMax,
}: Comparison): ValueChange | undefined {
  // A single line is more likely a note than a file, and so is judged as a text.
  const areSingleLines = [before, after].every(({ object, text = '' }) => object === undefined && !hasLines(text));
  const needsFields = isPlain && !isSecret && !areSingleLines;
  const changes = needsFields ? findPlainChanges(key, before, after, max) : undefined;
  // If only the layout of a file has changed, its lines say more.
  return changes && (changes.fields.length > 0 || after.object !== undefined)
    ? { what: 'fields', ...changes, isPlain: true }
    : undefined;
}

function compareObjects(comparison: Comparison): ValueChange | undefined {
  const { key, isSecret, isPlain, hidesValues = false, namesManagers, max = defaultMax } = comparison;
  const before = wholeObject(comparison.before);
  const after = wholeObject(comparison.after);
  if (!before || !after) {
    return undefined;
  }
  const { fields, omitted, places } = findFieldChanges({
    before,
    after,
    isSecret,
    isPlain,
    hidesAll: hidesValues,
    compareTexts: createFileComparer(key, max),
    max,
  });
  const isUnknownKind = comparison.after.structure !== undefined;
  if (fields.length === 0 && (isUnknownKind || differInUnknownFields(comparison.before, comparison.after))) {
    return { what: 'bytes' };
  }
  const isUnmasked = isPlain && [comparison.before, comparison.after].some(({ value }) => value.length > maxReadAtOnce);
  const named = (isUnmasked ? fields.map(withoutTexts) : fields).map((field, index) => {
    const place = namesManagers && !hidesValues ? places[index] : undefined;
    const manager = place && place.what !== 'removed' ? managerOf(after, place.path) : undefined;
    return manager === undefined ? field : { ...field, manager };
  });
  return { what: 'fields', fields: named, omitted, ...(isPlain && { isPlain }) };
}

/** A value that is too large to be masked can have a secret in any of its strings, such as a header in a snippet. */
function withoutTexts(field: FieldChange): FieldChange {
  const { before, after, ...rest } = field;
  const isHarmless = [before, after].every(
    text => text === undefined || /^(?:-?[\d.]{1,5}|true|false|null)$/.test(text),
  );
  return isHarmless ? field : rest;
}

/** An object can have thousands of changed texts. Those after this many are compared by lines. */
const maxComparedFiles = 8;

/** Returns a function that compares the configuration files within one object. */
function createFileComparer(key: Uint8Array, max: number): ComparedObjects['compareTexts'] {
  let files = 0;
  let characters = 0;
  const decode = (text: string) => decodeValue(key, bytesFromText(text));
  return (before, after) => {
    characters += Math.max(before.length, after.length);
    return ++files <= maxComparedFiles && characters <= maxReadAtOnce
      ? findPlainChanges(key, decode(before), decode(after), max)
      : undefined;
  };
}

function compareTexts({ isSecret, max = defaultMax, ...decoded }: Comparison): ValueChange {
  const before = textOf(decoded.before);
  const after = textOf(decoded.after);
  // The same text can be packed in different bytes.
  return isSecret || before === undefined || after === undefined || before === after
    ? { what: 'bytes' }
    : textChange(before, after, max);
}

function textChange(before: string, after: string, max: number): ValueChange {
  if (hasLines(before) || hasLines(after)) {
    const lines = changedLines(before, after);
    const fields = lines.slice(0, max).map(describe => ({ path: '', ...describe() }));
    return { what: 'fields', fields, omitted: lines.length - fields.length };
  }
  const shown = [before, after].some(text => containsSecret(text, 'applicationFile'))
    ? {}
    : shownPair(...withoutLastBreaks(before, after));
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
