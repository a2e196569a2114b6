/**
 * The forms in which the values of applications contain secrets, beyond those that `findCredentials` knows. In the
 * objects of Kubernetes, the same forms are too often harmless, as in `secret "db" not found`.
 */

import { findMatches } from '../../credentials';
import type { JsonObject, JsonValue } from '../../json';
import { isSecretName } from '../../secretNames';

const secretForms: readonly RegExp[] = [
  // Notes such as "the token for the dashboard is swordfish" and "admin password for Grafana: swordfish".
  /(?:pass(?:word|wd|phrase)|secret|token|api.?key)\b[^.\n]{0,60}?\s(?:is|was)\s+\S/i,
  /pass(?:word|wd|phrase)\s[^.\n]{0,60}?(?::\s*\S|[a-z]\d|\d[a-z])/i,
  // HAProxy and Apache.
  /\bauth [\w.@-]{1,80}:\S|\bhtpasswd -[a-zA-Z]{0,5}b/,
  // The address of a webhook is its credential.
  /:\/\/\S{1,300}?(?:[?&]key=[\w-]{8}|hooks?\/(?:[\w-]{1,60}\/){0,4}(?=[a-z-]{0,40}\d)[\w-]{20})/i,
];

/** A name, and then a quoted value: `X-Api-Key "x"` of nginx, `$token != "x"`, `auth("x")` and `('DB_PASS', 'x')`. */
const nameBeforeQuote = /(?<![\w-])([\w-]{2,80})(?:["'`] ?,| ?\(| ?[!=]?[=~]| ) {0,8}(?=["'`][^\s"'`])/g;

/** A list on one line, with a name before a value: `[Authorization, x]` and `[run, --password, x]`. */
const nameInList = /(?:\[ ?["']?|[\s,]["']?--)([\w-]{2,80})["']?(?=, ?[^\s\]])/g;

/** Returns true if a string of an application contains a secret. */
export function hasApplicationSecret(text: string): boolean {
  return (
    secretForms.some(form => form.test(text)) ||
    [nameBeforeQuote, nameInList].some(form => [...findMatches(text, form)].some(([, name = '']) => isSecretName(name)))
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
