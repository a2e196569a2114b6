/** Finds the secrets in the values of applications, beyond those that `findCredentials` knows. */

import type { JsonObject, JsonValue } from '../../formats/json';
import { isSecretName } from '../secretNames';
import { findMatches, joinPatterns, matchesAny, patterns } from './secretRules';

const beginnings = joinPatterns([...patterns.formsOfApplications, ...patterns.namesOfApplications]);

/** Returns true if a string of an application contains a secret. */
export function hasApplicationSecret(text: string): boolean {
  if (!matchesAny(text, beginnings)) {
    return false;
  }
  return (
    matchesAny(text, patterns.formsOfApplications) ||
    [...findMatches(text, patterns.namesOfApplications)].some(([, name = '']) => isSecretName(name))
  );
}

/** Returns true for a header or a condition whose last element is secret: `["http_x_api_key", "==", "x"]`. */
export function endsWithSecret(list: readonly JsonValue[]): boolean {
  const [name] = list;
  const isPair = list.length >= 2 && list.length <= 4 && typeof name === 'string';
  return isPair && /^[\w$-]{2,80}$/.test(name) && isSecretName(name) && !isSecretName(String(list.at(-1)));
}

/** Returns true if only the parent or a neighbor of a field says that it is secret. */
export function isSecretByContext(parent: string, object: JsonObject, name: string): boolean {
  if (name === 'value') {
    return ['sensitive', 'secret', 'secure', 'masked'].some(flag => object[flag] === true);
  }
  if (!/^(?:key|code)s?$/i.test(name)) {
    return false;
  }
  // Below `api`, a key is a credential. Below `limit`, it is the name of a variable, such as `remote_addr`.
  const field = object[name];
  const isVariable = typeof field === 'string' && /^\$?[a-z_]{1,24}$/.test(field);
  return isSecretName(`${parent}${isVariable ? '-' : '.'}${name}`);
}

/** Returns true for a field that only describes how a section such as `auth` or `jwt` works. */
export function isSettingOfSection(name: string, field: JsonValue | undefined): boolean {
  const settings =
    /^(?:type|provider|issuer|audience|realm|scope|algorithm|method|mode|ttl|timeout|[a-z_]{0,20}expir[a-z_]{1,12}|(?:min|max)_?length)$/i;
  return typeof field !== 'object' && settings.test(name);
}
