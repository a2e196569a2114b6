/** Gives the ignored fields of a new value what they have in the value that it replaces. */

import { equalBytes, latin1FromBytes } from '../base/bytes';
import { presentItems } from '../base/collections';
import { childOf, equalJson, type FieldPath, isJsonObject, type JsonValue, objectAt } from '../formats/json';
import { matchElements } from '../formats/matchElements';
import { withFieldsOf } from '../formats/takeFields';
import { wholePattern } from '../keyspace/keyPattern';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { isEncryptedAtRest } from '../values/atRestLabel';
import { decodeContent } from '../values/unpackValue';
import { readValueFields, takeValueFields } from '../values/valueFields';

/** Returns a path as a rule names it. A rule is about all elements of a list. */
export function ruleNameOf(path: FieldPath): string {
  return path.filter(part => typeof part === 'string').join('.');
}

/**
 * Returns the new value with the ignored fields of the target: the same array if none of them differs. Returns undefined
 * if the fields cannot be kept, because a value cannot be read, or the elements of a list have moved.
 * @param values Decrypted.
 */
export async function keepIgnoredFields(
  key: Uint8Array,
  { value, target }: Readonly<Record<'value' | 'target', Uint8Array>>,
  patterns: readonly string[],
  etcdPrefixes: EtcdPrefixes,
): Promise<Uint8Array | undefined> {
  if (patterns.length === 0 || equalBytes(value, target)) {
    return value;
  }
  const own = readValueFields(key, value, etcdPrefixes);
  const theirs = readValueFields(key, target, etcdPrefixes);
  const tests = patterns.map(wholePattern);
  const isIgnored = (path: FieldPath) => path.length > 0 && tests.some(matches => matches(ruleNameOf(path)));
  if (theirs === undefined) {
    return mayHaveField(decodeContent(key, target, etcdPrefixes).value, patterns) ? undefined : value;
  }
  const found = findIgnoredPaths(own, theirs, [], isIgnored);
  if (found.length === 0) {
    return value;
  }
  const paths = presentItems(found);
  if (own === undefined || paths.length < found.length) {
    return undefined;
  }
  // A field that returns to JSON does so at the end, which is no difference. Other formats can differ in their comments.
  const hasNoComments = decodeContent(key, target, etcdPrefixes).object !== undefined;
  if (hasNoComments && equalJson(withFieldsOf(own, theirs, paths), theirs)) {
    return target;
  }
  return takeValueFields(key, { base: value, other: target }, paths, etcdPrefixes);
}

function mayHaveField(content: Uint8Array, patterns: readonly string[]): boolean {
  const text = latin1FromBytes(content);
  const lastWords = patterns.map(pattern => pattern.match(/[\w-]+/g)?.at(-1) ?? '');
  return isEncryptedAtRest(content) || lastWords.some(word => new RegExp(`${word}["']?\\s?[:=]`).test(text));
}

/** Returns the ignored fields that differ, and undefined for each one whose element of a list has moved. */
function findIgnoredPaths(
  value: JsonValue | undefined,
  target: JsonValue | undefined,
  path: FieldPath,
  isIgnored: (path: FieldPath) => boolean,
): readonly (FieldPath | undefined)[] {
  if (equalJson(value, target)) {
    return [];
  }
  if (isIgnored(path)) {
    return [path];
  }
  if (Array.isArray(value) && Array.isArray(target)) {
    return matchElements(target, value).flatMap((match, index) => {
      const found =
        match === undefined ? [] : findIgnoredPaths(value[index], target[match], [...path, index], isIgnored);
      return match === index ? found : found.map(() => undefined);
    });
  }
  const names = isJsonObject(target) ? new Set([...Object.keys(target), ...Object.keys(objectAt(value))]) : [];
  return [...names].flatMap(name =>
    findIgnoredPaths(childOf(value, name), childOf(target, name), [...path, name], isIgnored),
  );
}
