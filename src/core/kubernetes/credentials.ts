/**
 * Finds credentials in a text by their formats and by the names before them. Each pattern takes time in proportion to
 * the text.
 */
import { textFromBytes } from '../base/bytes';
import { isVendorToken } from './internal/secrets/vendorTokens';
import { isSecretName, refersToSecret } from './secretNames';

/** The maximum number of credentials that are returned for a text. One is enough to hide it. */
const maxFound = 100;

const privateKey = /PRIVATE KEY(?: BLOCK)?-----|PuTTY-User-Key-File|AGE-SECRET-KEY-/;

/** Credentials whose format says where they end. The first group of each is the credential. */
const tokenFormats: readonly RegExp[] = [
  // Password hashes of crypt(5) and htpasswd, of OpenLDAP, and of PostgreSQL and Django.
  /(\$(?:[1567y]|2[abxy]?|gy|apr1|argon2(?:id|i|d)|scrypt|pbkdf2[\w-]{0,8})\$[^\s"']{8,})/dg,
  /((?:\{S?(?:SHA\d{0,3}|MD5)\}|\bSCRAM-SHA-\d{1,3}\$|\bpbkdf2_sha\d{1,3}\$)[^\s"']{8,})/dg,
  // A JSON Web Token (RFC 7519), and the header Authorization.
  /(?<![\w-])(eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]*)/dg,
  /\b(?:Bearer|(?:Basic|bearer)(?! [a-z]+\b(?![+/=.-]\w))) ([\w+/=.-]{8,})/dg,
  // A bootstrap token of Kubernetes, which differs from the name of an Event by not being hexadecimal.
  /(?<![\w./-])([a-z\d]{6}\.(?=[a-z]*\d)(?![\da-f]{16})[a-z\d]{16})(?![\w./-])/dg,
  // The token of k3s and RKE2.
  /\bK10[\da-f]{0,64}::(\S{1,300})/dg,
  // The signature of a shared access URL.
  /[?&](?:sig|signature|X-Amz-Signature)=([^\s&"']{8,300})/dgi,
];

/** Passwords, which can contain any character. The first group of each is the beginning of the password. */
const passwordFormats: readonly RegExp[] = [
  // A line of .netrc.
  /\blogin \S{1,200} password (\S+)/dg,
  // Commands and statements that take a password without a word that says so.
  /\b(?:mysql|mariadb)[\w-]{0,10} (?:[^\n]{0,200}? )?-p["']?([^\s"']{3,300})/dg,
  /\b(?:(?:redis|valkey)-cli (?:[^\n]{0,200}? )?-a|sshpass {1,20}-p|sqlcmd (?:[^\n]{0,200}? )?-P) {0,20}["']?([^\s"']{3,300})/dg,
  /\b(?:mongo[a-z]{0,8}|login) (?:[^\n]{0,200}? )?-p {1,20}["']?([^\s"']{3,300})/dg,
  /(?<!\S)(?:-[A-Za-z]{0,5}u|--(?:proxy-|discovery-)?user)[ =]{1,20}["']?[A-Za-z][\w.@-]{0,80}:([^\s"']{4,300})/dg,
  /\b(?:ldap[a-z]{3,8} (?:[^\n]{0,200}? )?-w|rabbitmqctl {1,20}(?:add_user|change_password) {1,20}\S{1,80}) {1,20}["']?([^\s"']{3,300})/dg,
  /\b(?:smbclient (?:[^\n]{0,200}? )?-U {0,20}[\w.\\-]{1,80}%|sqlplus (?:[^\n]{0,200}? )?\w{1,80}\/)([^\s"']{3,300})/dg,
  /\becho {1,20}(?:-n {1,20})?["']?([^\s"'$|]{3,300})[^|\n]{0,300}\|[^|\n]{0,300}--password-stdin/dg,
  /\.password {1,20}(?:-v|--value)[ =]{1,20}["']?([^\s"']{1,300})/dg,
  /\bSET PASSWORD (?:FOR [^=\n]{1,200})?= ?(?:PASSWORD\()?["']([^"']{1,300})/dgi,
  /\buser (?:add|passwd) {1,20}["']?[\w.@-]{1,80}:([^\s"']{1,300})/dg,
  // A command as a list, and a password with spaces.
  /["']--user["'], ?["'][A-Za-z][\w.@-]{0,80}:([^"'\n]{1,300})/dg,
  /--password(?:["'], ?|[ =])["']([^"'\n$][^"'\n]{0,300})["']/dg,
  /\bETCDCTL_USER=["']?[\w.@-]{1,80}:([^\s"']{1,300})/dg,
  // The address of a proxy, without a scheme.
  /(?<![\w:/.-])[\w.-]{1,80}:([^\s"':/@]{4,300})@[\w.-]{1,253}:\d{2,5}\b/dg,
  /:([^\s"':]{3,300})["']? ?\| ?chpasswd/dg,
  /\bIDENTIFIED (?:WITH \w{1,40} )?BY ["']([^"']{1,300})/dgi,
  /\bmc (?:alias set|config host add) \S{1,80} \S{1,300} \S{1,80} ["']?([^\s"']{3,300})/dg,
  // A line of PgBouncer's userlist.txt.
  /^"[\w.@-]{1,80}" "([^"\n]{3,300})"$/dgm,
  // The access control list of Redis, and the users of JAAS.
  /\buser \S{1,80} (?:[^\n]{0,200}? )?>(\S{3,300})/dg,
  /\buser_\w{1,80}="([^"]{1,300})"/dg,
];

/**
 * `NAME=`, `NAME: `, `NAME:"`, `<NAME>` and `"NAME":`, also with the escapes of JSON in JSON. `secret-operator:v1` is
 * an image.
 */
const assignment =
  /(?<![\w.-])([\w.-]+)(?:(?:\\{0,8}["'`]\]?|\])[ \t]{0,8}(?::|=>?)|[ \t]{0,40}(?:=>?|:=|->|:(?!\S)|:(?=\\{0,8}["'`]))|>)[ \t]{0,40}(\\{0,8}["'`])?(?=([^\s"'`<&;,\\]{0,300}))/g;

/** The value of each begins where the match ends. */
const separated = [
  // `--NAME VALUE` in a command, also as a list, and a line `NAME VALUE` as in redis.conf.
  /(?<![^\s"'[(])--?([\w-]+)(?:[ \t]+|\\{0,8}["'],? ?\\{0,8}["'])(?=([^\s-]\S{0,300}))/g,
  /^[ \t]{0,40}([\w.-]+)[ \t]+(?=(\S+)[ \t]{0,40}$)/gm,
  // `NAME:VALUE`, as in a header. An image has a version there, and a host a port.
  /(?<![\w./:-])([\w-]{0,60}(?:pass|word|pwd|secret|token|key|auth|authorization)):(?!v?\d{1,5}(?![\w-])|latest)(?=([^\s"',;]{4,300}))/gi,
];

/** What stands for no secret, or refers to one. */
const noValue = /^(?:true|false|null|none|yes|no|on|off|\$[({]\w+[)}])$/i;

/**
 * Returns the credentials in a text, as far as they can be cut out of it. An entry is empty if only its name was found.
 */
export function credentialsIn(text: string): readonly string[] {
  const found: string[] = [];
  for (const credential of eachCredential(text)) {
    if (found.push(credential) === maxFound) {
      break;
    }
  }
  return found;
}

export function hasCredential(text: string): boolean {
  return eachCredential(text).next().done !== true;
}

/** Returns true for base64 of a credential, also if it is too short to be recognized as base64 otherwise. */
export function isEncodedCredential(text: string): boolean {
  return /^[\w+/-]{8,300}={0,2}$/.test(text) && hasCredential(textFromBytes(Buffer.from(text, 'base64')) ?? '');
}

function* eachCredential(text: string): Generator<string, void, undefined> {
  for (const { value } of findCredentials(text)) {
    yield value;
  }
  if (/%[2-7][\dA-F]/i.test(text)) {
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
  if (privateKey.test(text)) {
    yield { value: given, start: 0, end: given.length };
  }
  yield* findAssignedSecrets(text);
  yield* findSeparatedSecrets(text);
  yield* findFormats(text, tokenFormats);
  yield* findCommandPasswords(text);
  yield* followingSecretWords(text);
  yield* findAddressPasswords(text);
  let tokenChecks = 0;
  for (const { 0: word, index } of text.matchAll(/[^\s"'<>]{8,}/g)) {
    if (/[A-Za-z\d]{16}/.test(word) && (++tokenChecks > maxTokenChecks || isVendorToken(word))) {
      yield { value: word, start: index, end: index + word.length };
    }
  }
}

/** Yields the passwords of commands and statements. Nothing says where they end. */
export function* findCommandPasswords(text: string): Generator<FoundCredential, void, undefined> {
  for (const { value, start } of findFormats(text, passwordFormats)) {
    yield { value, start };
  }
}

/** Yields the first group of each match. The patterns must have the flags `d` and `g`. */
export function* findFormats(text: string, formats: readonly RegExp[]): Generator<FoundCredential, void, undefined> {
  for (const format of formats) {
    for (const { 1: value = '', indices } of findMatches(text, format)) {
      const [start, end] = indices?.[1] ?? [0, text.length];
      yield { value, start, end };
    }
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

/** `matchAll` copies its pattern, which takes much longer than searching a short text. Most texts have no match. */
export function findMatches(text: string, pattern: RegExp): Iterable<RegExpExecArray> {
  return text.search(pattern) < 0 ? [] : text.matchAll(pattern);
}

function* findAssignedSecrets(text: string): Generator<FoundCredential, void, undefined> {
  let isSecretPair = false;
  let valueBefore: FoundCredential | undefined;
  for (const { 0: all, 1: name = '', 2: quote, 3: value = '', index } of findMatches(text, assignment)) {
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
const errorStart =
  /^(?:not found|(?:Get|Post|Put) \\*"http|(?:invalid|failed|cannot|unable|missing|timed|context|authentication) [a-z ,:]*$|permission denied$|(?:open|read|stat) \/\S|[45]\d\d (?:Bad|Unauthorized|Forbidden|Not|Too|Internal|Service|Gateway)\b|LDAP Result Code \d)/;

/**
 * Returns true for an error such as "failed to fetch token: timed out" or "secret: not found".
 * @param nameStart The index of the name before the value.
 */
function isProse(text: string, nameStart: number, { value, start }: FoundCredential): boolean {
  const label = text.slice(nameStart, start);
  if (label.endsWith(': ') && errorStart.test(text.slice(start, start + 60))) {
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
  for (const pattern of separated) {
    for (const { 0: all, 1: name = '', 2: value = '', index } of findMatches(text, pattern)) {
      // In a list, a quote and a comma or a bracket follow the value.
      const bare = value.replace(/\\{0,8}["'](?:[,\]].*)?$/, '');
      // `proxy_pass` of nginx is followed by a URL.
      const isValue = !noValue.test(bare) && !wordOfSentence.test(value) && !/^["']?[a-z]+:\/\//.test(value);
      if (isSecretName(name) && isValue && !refersToSecret(name, bare)) {
        yield { value, start: index + all.length };
      }
    }
  }
}

/** Further words that can be tokens count as tokens, because each check takes up to 0.1 ms. */
const maxTokenChecks = 2000;

const secretWord =
  /(?<![\w.-])[\w-]{0,40}?(?:(pass(?:word|wd)?|psk)|auth|authorization|secret|token)(?=[ \t]{1,40}(\S{1,300})(?:[ \t]{1,8}(\S{1,300}))?)/gi;

/**
 * Yields what looks like a password among the two words after a secret word: `PASSWORD 'x'`, `auth-pass mymaster x`,
 * `stats auth admin:x`.
 */
function* followingSecretWords(text: string): Generator<FoundCredential, void, undefined> {
  for (const { 0: all, 1: passwordWord, 2: first = '', 3: second = '', index } of findMatches(text, secretWord)) {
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
