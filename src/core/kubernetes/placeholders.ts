/** The text that stands for a hidden value of a Secret in a document. It must never be stored. */

import { createHmac } from 'node:crypto';
import { type FieldPath, fieldAt, isJsonList, type JsonValue, writeCompactJson } from '../formats/json';
import type { DecodedValue } from './decodedValue';

const words = '(hidden by etcdscope';

/** For a file in git, which must be the same after each export, and must say nothing about its secrets. */
export const plainPlaceholder = `${words})`;

/**
 * Returns the placeholder of one value in one field. A comparison of two documents therefore shows which entries
 * differ, and a placeholder that was moved, or that is from a different version, is recognized as such.
 * @param placeholderKey Random bytes. Without them, nobody can test a guess against a placeholder.
 */
export function createPlaceholder(path: FieldPath, value: JsonValue, placeholderKey: Uint8Array): string {
  const hmac = createHmac('sha256', placeholderKey).update(writeCompactJson([path, value]));
  return `${words} ${hmac.digest('hex').slice(0, 12)})`;
}

/** In base64, the digits of a text depend on its offset within a group of three bytes. */
const spellings: readonly string[] = [
  words,
  ...[0, 1, 2].map(offset => Buffer.from(words.slice(offset, offset + 18)).toString('base64')),
];

/** Returns true if a text has a placeholder, even one that was edited or encoded as base64. */
export function hasPlaceholder(text: string): boolean {
  return spellings.some(spelling => text.includes(spelling));
}

/**
 * Returns the fields with a placeholder in a value that is about to be written, whatever its kind. A text without
 * fields has the empty path.
 * @param stored The value that is replaced. A field that it already has with the same text is no placeholder.
 */
export function findPlaceholders(edited: DecodedValue, stored?: DecodedValue): readonly FieldPath[] {
  if (edited.object === undefined) {
    return hasPlaceholder(edited.text ?? '') && !hasPlaceholder(stored?.text ?? '') ? [[]] : [];
  }
  const found: FieldPath[] = [];
  const path: (string | number)[] = [];
  const visit = (value: JsonValue): void => {
    if (typeof value === 'string' && hasPlaceholder(value) && value !== fieldAt(stored?.object, path)) {
      found.push([...path]);
    } else if (typeof value === 'object' && value !== null) {
      for (const [name, child] of isJsonList(value) ? value.entries() : Object.entries(value)) {
        path.push(name);
        visit(child);
        path.pop();
      }
    }
  };
  visit(edited.object);
  return found;
}
