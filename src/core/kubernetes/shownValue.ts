/** Returns values and messages without their secrets. */

import { isJsonObject, type JsonObject, type JsonValue } from '../formats/json';
import { isSecretName } from '../secrets/secretNames';
import { containsSecret, hasHiddenMark, hasOpaque, hideCredentials } from '../secrets/secretText';
import { lastApplied } from '../secrets/secretValue';
import type { DecodedValue } from './decodedValue';

/** Maximum length of a value in a one-line summary, in characters. */
const maxShown = 80;

/** Text that is unambiguous without quotes. */
const bareText = /^[\p{L}\p{N}_/.][\w./:@+=-]*$/u;
const ambiguousText = /^(?:true|false|null|\d+(?:\.\d+)?)$/;

/**
 * Characters that can hide, reorder or imitate others: control and format characters, including bidirectional ones, and
 * unusual spaces.
 */
const unseen = /[\p{Cc}\p{Cf}\p{Cn}\p{Co}\p{Cs}\p{Zl}\p{Zp}]|(?! )\p{Zs}/gu;

/**
 * Returns a scalar, or an empty list or object, as text for one line; undefined if it is too long, secret or has
 * content.
 */
export function shownValue(value: JsonValue | undefined): string | undefined {
  switch (typeof value) {
    case 'undefined':
      return undefined;
    case 'string':
      return value.length > maxShown ||
        hasHiddenMark(value) ||
        containsSecret(value, 'field') ||
        containsSecret(value, 'message')
        ? undefined
        : shownText(value);
    case 'object':
      return value === null ? 'null' : shownIfEmpty(value);
    default:
      return String(value);
  }
}

/**
 * Returns both sides of a change if each of them can be shown, otherwise neither. One side alone says less than the
 * fact that the value changed.
 * @param name The name of the field, which can say that a long hexadecimal text is a digest and no token.
 */
export function shownPair(
  before: JsonValue | undefined,
  after: JsonValue | undefined,
  name = '',
): { readonly before?: string; readonly after?: string } {
  const show = (value: JsonValue | undefined) => {
    const text = shownValue(value);
    return text !== undefined && hasOpaque(text, name) ? undefined : text;
  };
  const shown = { before: show(before), after: show(after) };
  const isWhole =
    (before === undefined || shown.before !== undefined) && (after === undefined || shown.after !== undefined);
  return {
    ...(isWhole && shown.before !== undefined && { before: shown.before }),
    ...(isWhole && shown.after !== undefined && { after: shown.after }),
  };
}

const maxMessage = 300;

/**
 * Returns the message of a condition or an Event for one line, without what can be a credential and without known
 * secrets.
 */
export function shownMessage(message: string, secrets: readonly string[]): string {
  const line = hideCredentials(message, { known: secrets }).replace(/\s+/g, ' ').trim();
  return (line.length > maxMessage ? `${line.slice(0, maxMessage)}…` : line).replace(unseen, spelled);
}

function shownText(text: string): string {
  return bareText.test(text) && !ambiguousText.test(text)
    ? text
    : `"${text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replace(unseen, spelled)}"`;
}

const shortSpellings: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

function spelled(character: string): string {
  return shortSpellings[character] ?? `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`;
}

function shownIfEmpty(value: object): string | undefined {
  if (Object.keys(value).length > 0) {
    return undefined;
  }
  return Array.isArray(value) ? '[]' : '{}';
}

/** A field by its name, or a list element by its index or by the value that identifies it. */
export type PathPart = string | number | { readonly element: string };
export type ChangePath = readonly PathPart[];

/** Maximum length of a name in a path, in characters. */
const maxNameLength = 80;

/** Formats a path as people write it, without invisible characters. */
export function shownPathText(path: ChangePath): string {
  return path
    .map((part, index) => {
      if (typeof part === 'number') {
        return `[${part}]`;
      }
      if (typeof part === 'object') {
        return `[${part.element}]`;
      }
      const name = part.length > maxNameLength ? `${part.slice(0, maxNameLength)}…` : part;
      if (/^[\w-]+$/.test(name) && !containsSecret(name, 'name')) {
        return index === 0 ? name : `.${name}`;
      }
      return `[${shownValue(name) ?? '…'}]`;
    })
    .join('');
}

/**
 * Fields of a Secret, and of a SecretList, that contain secret data. Annotations can repeat them: `kubectl apply` keeps
 * a copy there.
 */
const secretMembers = new Set<PathPart | undefined>(['data', 'stringData', 'items']);

/**
 * Returns true if the values of a field must not be shown, only the fact that it changed.
 * @param secretDepth the length of the path to the Secret that the field is in, if any.
 */
export function hidesValues(
  path: ChangePath,
  values: readonly (JsonValue | undefined)[],
  secretDepth: number | undefined,
): boolean {
  if (secretDepth !== undefined) {
    const [member, inner] = path.slice(secretDepth);
    if (secretMembers.has(member) || (member === 'metadata' && inner === 'annotations')) {
      return true;
    }
  }
  // A boolean, such as `automountServiceAccountToken`, reveals no secret.
  const isSwitch = values.every(value => value === undefined || typeof value === 'boolean');
  return path.some(part => {
    const name = typeof part === 'object' ? part.element : String(part);
    return name === lastApplied || (!isSwitch && isSecretName(name));
  });
}

/**
 * Returns the object of a value, or undefined if only part of it could be read: the missing fields would appear to be
 * removed.
 */
export function wholeObject(decoded: DecodedValue | undefined): JsonObject | undefined {
  const object = decoded?.problem ? undefined : decoded?.object;
  return isJsonObject(object) ? object : undefined;
}
