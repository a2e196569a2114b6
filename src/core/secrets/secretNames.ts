/** Judges by a name whether its value is secret: the name of a field, a variable, an option or a key. */

import { latin1FromBytes } from '../base/bytes';
import { copiedText } from '../base/memory';
import { matchesAny, patterns } from './internal/secretRules';

/** Words that can follow without changing the meaning, as in `client-key-data` or `db_pass_prod`. */
const forms =
  /^(?:prod|production|staging|dev|test|old|new|current|data|b|base|hash|hashed|value|pem|json|txt|hex|string|plain|encoded)$/;

const qualifiers: ReadonlyMap<string, readonly RegExp[]> = new Map([
  ['key', patterns.beforeKey],
  ['header', patterns.beforeHeader],
  ['code', patterns.beforeCode],
]);

/** Variables such as `STRIPE_KEY` and files such as `ca.key` are secret with any other word, except these. */
const publicKeys = /^(?:pub|public|topology|label|sort|partition|cache|primary|annotation|taint|header)$/;

/** Only the end of a longer name is split into words. */
const maxName = 200;

/** Returns true if the value of a field, a variable or an option with this name is secret. */
export function isSecretName(name: string): boolean {
  if (name.length > maxRememberedName) {
    return judgeName(name);
  }
  let isSecret = judgedNames.get(name);
  if (isSecret === undefined) {
    if (judgedNames.size === maxRememberedNames) {
      judgedNames.clear();
    }
    isSecret = judgeName(name);
    // Without a copy, a name would keep the whole text from which it was cut in memory.
    judgedNames.set(copiedText(name), isSecret);
  }
  return isSecret;
}

/** The values of a prefix have the same few names again and again. */
const judgedNames = new Map<string, boolean>();
const maxRememberedNames = 2000;
const maxRememberedName = 64;

function judgeName(name: string): boolean {
  if (matchesAny(name, patterns.nameWords)) {
    return true;
  }
  const words =
    name
      .slice(-maxName)
      .replace(/(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])/g, ' ')
      .toLowerCase()
      .replace(/(?<=[a-z]{3})keys?(?![a-z])/, ' $&')
      .match(/[a-z]+/g) ?? [];
  const end = words.findLastIndex(word => !forms.test(word));
  const last = words[end] ?? '';
  const before = words[end - 1];
  // In the name of a variable, the environment can follow: `DB_PASS_PROD`.
  if (matchesAny(last, patterns.lastWords) || /(?:^|_)(?:PASS|PWD)_|_(?:PAT|PIN|SK)$/.test(name)) {
    return true;
  }
  const qualifier = qualifiers.get(last.replace(/s$/, ''));
  if (before === undefined || !qualifier) {
    return false;
  }
  return matchesAny(before, qualifier) || (/_KEYS?$|\.key$/.test(name) && !publicKeys.test(before));
}

/** Returns true if a text has a word that means a secret. In a file, the value can be on any line after it. */
export function mentionsSecret(text: string): boolean {
  return matchesAny(text.replace(/(?:password|token|secret|credentials|key)[_-]?file\b/gi, ''), patterns.nameWords);
}

/** What a value looks like if the end of its name says that it only refers to a secret, or describes it. */
const descriptions: readonly (readonly [name: RegExp, value: RegExp])[] = [
  [/(?:file|path|dir)$/i, /^\.{0,2}\/[\w./-]{1,250}$/],
  [/(?:url|uri|endpoint)$/i, /^https?:\/\/[\w.:/-]{1,250}$/],
  [/(?:name|namespace|class|mode|existingSecret)$/i, /^[a-z][a-z\d.-]{0,252}$/],
  [/(?:ttl|seconds|timeout|size|length|limit|count|expiration|lifetime|max_?tokens)$/i, /^\d{1,10}[smhd]?$/],
];

/** Returns true for a value such as that of `POSTGRES_PASSWORD_FILE`, `secretProviderClass` or `TOKEN_TTL`. */
export function refersToSecret(name: string, value: string): boolean {
  return descriptions.some(([end, form]) => end.test(name.slice(-20)) && form.test(value));
}

/**
 * Returns true if the name of a key says that its value is secret: `/shop/db/pass`, `/dex/auth_code/ID`, but not
 * `/auth/replicas`.
 */
export function isSecretPath(key: Uint8Array): boolean {
  const path = latin1FromBytes(key);
  const [last = '', ...parents] = path
    .slice(-maxName)
    .split('/')
    .filter(segment => !/^\d*$/.test(segment) && !forms.test(segment))
    .reverse();
  // A directory with one such word is usually the name of a service.
  return (
    matchesAny(path, patterns.nameWords) ||
    isSecretName(last) ||
    parents.some(name => /[_.-](?:key|code)s?$/i.test(name) && isSecretName(name))
  );
}
