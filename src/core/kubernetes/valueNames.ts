/** Finds out what a person would call an application's key or value. */

import { type JsonValue, objectAt } from './json';
import { hasHiddenMark } from './shownValue';
import { fieldLine } from './valueLine';

/** Returns true for a name that says nothing to a reader: a number, a UUID, a hash, or a generated id such as a ULID. */
export function isIdentifier(name: string): boolean {
  return /^(?:\d+|(?=.*\d)[\da-f-]{8,}|(?=(?:.*\d){2})[a-z\d]{16,})$/i.test(name.slice(0, 200));
}

/** What a field says about its value as a whole. Programs of all kinds use the same words for that. */
export type FieldRole = 'name' | 'address' | 'state' | 'other';

const rolePatterns: readonly (readonly [FieldRole, RegExp])[] = [
  ['name', /^(?:(?:display|service|user|host|app|node)?name|title|email)$/],
  ['address', /(?:uris?|urls?|paths?|hosts?|addr|address(?:es)?|endpoints?|^ip|^port)$/],
  ['state', /^(?:status|state|phase|role|enabled?|disabled?|healthy|ready|type|version)$/],
];

export function findFieldRole(name: string): FieldRole {
  const word = name.slice(-100).toLowerCase().replace(/[_-]/g, '');
  return rolePatterns.find(([, pattern]) => pattern.test(word))?.[0] ?? 'other';
}

/**
 * Returns the name that a value gives itself, or else its address, such as the `uri` of a route.
 * @param fields Without secrets.
 */
export function findValueName(fields: JsonValue): string | undefined {
  const texts = [objectAt(fields), objectAt(fields, 'metadata')]
    .flatMap(object => Object.entries(object))
    .filter(([, value]) => [value].flat().every(each => typeof each === 'string'))
    .map(([name, value]) => ({ name, role: findFieldRole(name), text: fieldLine(value) }))
    .filter(({ text }) => text !== '' && !hasHiddenMark(text) && !isIdentifier(text));
  const found =
    texts.find(({ name }) => name.toLowerCase() === 'name') ??
    texts.find(({ role }) => role === 'name') ??
    texts.find(({ role }) => role === 'address');
  return found?.text;
}
