/** Describes the difference between two values. */

import { equalBytes } from '../base/bytes';
import type { AtRestNames } from './atRestLabel';
import type { DecodedValue } from './decodedValue';
import type { FieldChanges } from './fieldChanges';
import { findFieldChanges } from './fieldChanges';
import { changedLines, hasLines, withoutLastBreaks } from './internal/lineChanges';
import type { JsonObject } from './json';
import type { EtcdPrefixes } from './registryPath';
import { describeRegistryKey } from './registryPath';
import { isSecretPath } from './secretNames';
import { isSecretByName, isSecretObject } from './secretObjects';
import type { ChangePath } from './shownValue';
import { shownPair, wholeObject } from './shownValue';
import { decodeContent } from './unpackValue';
import type { WriteOrigin } from './writeOrigin';
import { managedFieldsEntries, newest, ownsField, writeOrigin } from './writeOrigin';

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
  /**
   * The bytes differ, and there are no details: the values are not objects, are secret, or are too large to compare.
   */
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
    const { fields, omitted, places } = findFieldChanges({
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
