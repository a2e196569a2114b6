/** Finds out what a person would call an application's key or value. */

import { isIdentifier } from '../formats/isIdentifier';
import { type JsonValue, objectAt } from '../formats/json';
import { hasHiddenMark } from '../secrets/secretText';

/** What a field says about its value as a whole. Programs of all kinds use the same words for that. */
export type FieldRole = 'name' | 'address' | 'state' | 'other';

const rolePatterns: readonly (readonly [FieldRole, RegExp])[] = [
  ['name', /^(?:(?:display|service|user|host|app|node)?name|title|email)$/],
  ['address', /(?:uris?|urls?|paths?|hosts?|addr|address(?:es)?|endpoints?|^nodes|^servers|^ip|^port)$/],
  ['state', /^(?:status|state|phase|role|enabled?|disabled?|healthy|ready|type|version)$/],
];

export function findFieldRole(name: string): FieldRole {
  const word = name.slice(-100).toLowerCase().replace(/[_-]/g, '');
  return rolePatterns.find(([, pattern]) => pattern.test(word))?.[0] ?? 'other';
}

/** What identifies a value to a person. Each is a text of the value. */
export interface ValueLabels {
  readonly name: string | undefined;
  /** Such as the `uri` of a route, or the `address` of the first node of a service. */
  readonly address: string | undefined;
}

/** The fields that are searched for labels: the outer ones first. */
const maxSearched = 300;
const maxDepth = 3;

/** @param fields Without secrets. */
export function findValueLabels(fields: JsonValue): ValueLabels {
  const texts: { readonly name: string; readonly text: string; readonly isOuter: boolean }[] = [];
  let objects = [objectAt(fields), objectAt(fields, 'metadata')];
  for (let depth = 0; depth < maxDepth; depth++) {
    const entries = objects.flatMap(object => Object.entries(object)).slice(0, maxSearched);
    objects = [];
    for (const [name, value] of entries) {
      const first = Array.isArray(value) ? value[0] : value;
      if (typeof first !== 'string') {
        objects.push(objectAt(first));
      } else if (first !== '' && !hasHiddenMark(first) && !isIdentifier(first)) {
        texts.push({ name, text: first, isOuter: depth === 0 });
      }
    }
  }
  // The name of a part, such as that of a plugin, is not the name of the value.
  const names = texts.filter(({ name, isOuter }) => isOuter && findFieldRole(name) === 'name');
  return {
    name: (names.find(({ name }) => name.toLowerCase() === 'name') ?? names[0])?.text,
    address: texts.find(({ name, text }) => findFieldRole(name) === 'address' && /[./:]/.test(text))?.text,
  };
}
