/** Finds credentials in a text by their formats and by the names before them. */

import { textFromBytes } from '../../base/bytes';
import { isSecretName, refersToSecret } from '../secretNames';
import { findMatches, joinPatterns, matchesAny, patterns } from './secretRules';
import { isVendorToken } from './vendorTokens';

/** The maximum number of credentials that are returned for a text. One is enough to hide it. */
const maxFound = 100;

/** What stands for no secret, or refers to one. */
const noValue = /^(?:true|false|null|none|yes|no|on|off|\$[({]\w+[)}])$/i;

/**
 * Returns the credentials in a text, as far as they can be cut out of it. An entry is empty if only its name was found.
 */
export function credentialsIn(text: string): readonly string[] {
  const found: string[] = [];
  for (const credential of mayHaveCredential(text) ? eachCredential(text) : []) {
    if (found.push(credential) === maxFound) {
      break;
    }
  }
  return found;
}

export function hasCredential(text: string): boolean {
  return mayHaveCredential(text) && eachCredential(text).next().done !== true;
}

/** A word that can be the token of a vendor. */
const longWord = /[A-Za-z\d]{16}/;
const percentEscape = /%[2-7][\dA-F]/i;

/** Everything with which a search of `eachCredential` begins. A test checks that it has the example of each rule. */
const beginnings = joinPatterns([
  ...patterns.privateKeys,
  ...patterns.assignments,
  ...patterns.separatedValues,
  ...patterns.tokens,
  ...patterns.commandPasswords,
  ...patterns.leadingWords,
  longWord,
  percentEscape,
  /@|\\\n/,
]);

function mayHaveCredential(text: string): boolean {
  return matchesAny(text, beginnings);
}

/** Returns true for base64 of a credential, also if it is too short to be recognized as base64 otherwise. */
export function isEncodedCredential(text: string): boolean {
  return /^[\w+/-]{8,300}={0,2}$/.test(text) && hasCredential(textFromBytes(Buffer.from(text, 'base64')) ?? '');
}

function* eachCredential(text: string): Generator<string, void, undefined> {
  for (const { value } of findCredentials(text)) {
    yield value;
  }
  if (percentEscape.test(text)) {
    // Ignition and OpenTelemetry store whole files and headers in this encoding.
    const decoded = text.replace(/%([0-7][\dA-F])/gi, (_, hex: string) =>
      String.fromCharCode(Number.parseInt(hex, 16)),
    );
    for (const { value } of findCredentials(decoded)) {
      yield value;
    }
  }
}

/** A credential in a text. Positions are indexes into that text. */
export interface FoundCredential {
  /** The credential, or its beginning if `end` is absent. */
  readonly value: string;
  readonly start: number;
  /** Absent if nothing says where the credential ends. */
  readonly end?: number;
}

/** Yields the credentials in a text, in no particular order. They can overlap. Escapes are not decoded. */
export function* findCredentials(given: string): Generator<FoundCredential, void, undefined> {
  // A command continues after a backslash. Two spaces keep the positions.
  const text = given.replaceAll('\\\n', '  ');
  if (matchesAny(text, patterns.privateKeys)) {
    yield { value: given, start: 0, end: given.length };
  }
  yield* findAssignedSecrets(text);
  yield* findSeparatedSecrets(text);
  yield* findFormats(text, patterns.tokens);
  yield* findCommandPasswords(text);
  yield* followingSecretWords(text);
  yield* findAddressPasswords(text);
  let tokenChecks = 0;
  for (const { 0: word, index } of text.matchAll(/[^\s"'<>]{8,}/g)) {
    if (longWord.test(word) && (++tokenChecks > maxTokenChecks || isVendorToken(word))) {
      yield { value: word, start: index, end: index + word.length };
    }
  }
}

/** Yields the passwords of commands and statements. Nothing says where they end. */
export function* findCommandPasswords(text: string): Generator<FoundCredential, void, undefined> {
  for (const { value, start } of findFormats(text, patterns.commandPasswords)) {
    yield { value, start };
  }
}

/** Yields the first group of each match. The patterns must have the flags `d` and `g`. */
export function* findFormats(text: string, formats: readonly RegExp[]): Generator<FoundCredential, void, undefined> {
  for (const { 1: value = '', indices } of findMatches(text, formats)) {
    const [start, end] = indices?.[1] ?? [0, text.length];
    yield { value, start, end };
  }
}

function* findAddressPasswords(text: string): Generator<FoundCredential, void, undefined> {
  for (const { 0: word, index } of text.includes('@') ? text.matchAll(/[^\s"<>]{8,}/g) : []) {
    let offset = index;
    // One word can have several URLs: a list, or a URL in the query of another.
    for (const address of word.split(/(?<![a-z\d+])(?=[a-z][a-z\d+]{1,30}:\/\/)/)) {
      const value = passwordInAddress(address);
      if (value !== undefined) {
        const end = offset + address.lastIndexOf('@');
        yield { value, start: end - value.length, end };
      }
      offset += address.length;
    }
  }
}

function* findAssignedSecrets(text: string): Generator<FoundCredential, void, undefined> {
  let isSecretPair = false;
  let valueBefore: FoundCredential | undefined;
  for (const { 0: all, 1: name = '', 2: quote, 3: value = '', index } of findMatches(text, patterns.assignments)) {
    const found = { value, start: index + all.length };
    const isSecret = (isSecretName(name) && name !== 'secretName') || (isSecretPair && name === 'value');
    if (isSecret && !isHarmless(text, name, found, quote) && !isProse(text, index, found)) {
      yield found;
    }
    // An environment variable of a container has its name and its value in separate fields.
    isSecretPair = (name === 'name' || name === 'key') && isSecretName(value);
    if (isSecretPair && valueBefore !== undefined && !refersToSecret(value, valueBefore.value)) {
      yield valueBefore;
    }
    valueBefore = name === 'value' ? found : undefined;
  }
}

/** Returns true if a whole value is a switch or a reference. `no&x` and `"no more"` only begin like one. */
function isHarmless(text: string, name: string, { value, start }: FoundCredential, quote: string | undefined): boolean {
  const after = text.slice(start + value.length, start + value.length + 80);
  const isWhole =
    quote === undefined
      ? /^(?:$|\s|<\/|\\+[nr]|\\*["'`](?![\w"'`])|[&;,](?:$|[\s"'\\]|[\w.-]+[=:]))/.test(after)
      : after.startsWith(quote) && /^(?:$|[\s,;)\]}/>]|\\+n)/.test(after.slice(quote.length));
  // MySQL ends an error with "(using password: YES)".
  const word = value.replace(/^(\w+)[)\]}]+$/, '$1');
  return isWhole && (noValue.test(word) || refersToSecret(name, value));
}

/** How the cause of an error begins, if it is too short or too unusual to be recognized as a sentence. */
const errorStarts: readonly RegExp[] = [
  /^(?:not found|permission denied$|LDAP Result Code \d)/,
  /^(?:invalid|failed|cannot|unable|missing|timed|context|authentication) [a-z ,:]*$/,
  // Go's packages for files and for HTTP, and the status of a response.
  /^(?:(?:open|read|stat) \/\S|(?:Get|Post|Put) \\*"http)/,
  /^[45]\d\d (?:Bad|Unauthorized|Forbidden|Not|Too|Internal|Service|Gateway)\b/,
];

/**
 * Returns true for an error such as "failed to fetch token: timed out" or "secret: not found".
 * @param nameStart The index of the name before the value.
 */
function isProse(text: string, nameStart: number, { value, start }: FoundCredential): boolean {
  const label = text.slice(nameStart, start);
  if (label.endsWith(': ') && matchesAny(text.slice(start, start + 60), errorStarts)) {
    return true;
  }
  // The kubelet puts the name of a volume before each error of a mount: for volume "creds" : secret "db" not found
  if (/" : $/.test(label) && /\bfor volume \\*"$/.test(text.slice(Math.max(0, nameStart - 24), nameStart))) {
    return true;
  }
  // Go's HTTP client puts the URL before each error: Post "https://host/token": EOF
  if (
    /": $/.test(label) &&
    /[A-Za-z] \\*"https?:\/\/[^\s"]*\/$/.test(text.slice(Math.max(0, nameStart - 300), nameStart))
  ) {
    return true;
  }
  // A password can be a plain word. `auth: ` begins the messages of a package of etcd.
  const isInSentence = /^[a-z] $/.test(text.slice(Math.max(0, nameStart - 2), nameStart)) || label === 'auth: ';
  const words = label + text.slice(start, start + value.length + 1);
  return isInSentence && !/pass|pwd/.test(label) && /^[a-z]+: [a-z]+:? $/.test(words);
}

/** A sentence continues like this after a flag: "--client-cert-auth is enabled". */
const wordOfSentence = /^(?:is|are|was|and|or|must|requires)$/;

function* findSeparatedSecrets(text: string): Generator<FoundCredential, void, undefined> {
  for (const { 0: all, 1: name = '', 2: value = '', index } of findMatches(text, patterns.separatedValues)) {
    // In a list, a quote and a comma or a bracket follow the value.
    const bare = value.replace(/\\{0,8}["'](?:[,\]].*)?$/, '');
    // `proxy_pass` of nginx is followed by a URL.
    const isValue = !noValue.test(bare) && !wordOfSentence.test(value) && !/^["']?[a-z]+:\/\//.test(value);
    if (isSecretName(name) && isValue && !refersToSecret(name, bare)) {
      yield { value, start: index + all.length };
    }
  }
}

/** Further words that can be tokens count as tokens, because each check takes up to 0.1 ms. */
const maxTokenChecks = 2000;

/**
 * Yields what looks like a password among the two words after a secret word: `PASSWORD 'x'`, `auth-pass mymaster x`,
 * `stats auth admin:x`.
 */
function* followingSecretWords(text: string): Generator<FoundCredential, void, undefined> {
  for (const { 0: all, 1: passwordWord, 2: first = '', 3: second = '', index } of findMatches(
    text,
    patterns.leadingWords,
  )) {
    for (const word of [first, second].filter(each => !each.includes('://') && !each.startsWith('-'))) {
      const value = word.replace(/^["']|["';,]{1,2}$/g, '');
      // Names of Kubernetes have no capitals, and words have no digits.
      const isMixed = /[A-Z]/.test(value) && /[a-z]/.test(value) && /\d/.test(value);
      const isUuid = word === second && /^[\da-f-]{36}$/.test(value);
      const isPassword = passwordWord !== undefined && (/^["']/.test(word) || /[a-z]\d|\d[a-z]/i.test(value));
      if (value.length >= 4 && (isMixed || isUuid || isPassword) && !noValue.test(value) && !value.startsWith('/')) {
        yield { value, start: text.indexOf(word, index + all.length) };
      }
    }
  }
}

/**
 * Returns the password in a URL or in a data source name of Go or Oracle. People put `@` and `/` into both names and
 * passwords.
 */
function passwordInAddress(word: string): string | undefined {
  const end = word.lastIndexOf('@');
  const after = word.slice(end + 1, end + 10);
  const scheme = word.indexOf('://');
  if (end < 0 || /^sha\d+:/.test(after)) {
    return undefined;
  }
  if (scheme < 0 || scheme > end) {
    return /^(?:tcp|unix)\(/.test(after) || word.includes(':thin:')
      ? word.slice(0, end).split(/[:/]/).at(-1)
      : undefined;
  }
  const user = word.slice(scheme + 3, end);
  const colon = user.indexOf(':');
  if (colon < 0) {
    // NATS and Sentry take a token instead of a user.
    return /^[\w-]{8,}$/.test(user) && /\d/.test(user) && /[A-Z]|^[\da-f]{20,}$/.test(user) ? user : undefined;
  }
  // In a web address, the colon can begin a port, and the `@` be in the path.
  const isPort = /^https?:/.test(word) && /^\d{1,5}\//.test(user.slice(colon + 1, colon + 8));
  return isPort ? undefined : user.slice(colon + 1);
}
