/**
 * Finds credentials in a text by their formats and by the names before them. Each pattern takes time in proportion to
 * the text.
 */
import { isSecretName, refersToSecret } from './secretNames';
import { isVendorToken } from './vendorTokens';

/** The maximum number of credentials that are returned for a text. One is enough to hide it. */
const maxFound = 100;

const privateKey = /PRIVATE KEY(?: BLOCK)?-----|PuTTY-User-Key-File|AGE-SECRET-KEY-/;

/** The first group of each is the credential. */
const formats: readonly RegExp[] = [
  // Password hashes of crypt(5) and htpasswd, of OpenLDAP, and of PostgreSQL and Django.
  /(\$(?:[1567y]|2[abxy]?|gy|apr1|argon2(?:id|i|d)|scrypt|pbkdf2[\w-]{0,8})\$[^\s"']{8,})/g,
  /((?:\{S?(?:SHA\d{0,3}|MD5)\}|\bSCRAM-SHA-\d{1,3}\$|\bpbkdf2_sha\d{1,3}\$)[^\s"']{8,})/g,
  // A JSON Web Token (RFC 7519), and the header Authorization.
  /(?<![\w-])(eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]*)/g,
  /\b(?:Bearer|(?:Basic|bearer)(?! [a-z]+\b(?![+/=.-]\w))) ([\w+/=.-]{8,})/g,
  // A bootstrap token of Kubernetes, which differs from the name of an Event by not being hexadecimal. A line of
  // .netrc.
  /(?<![\w./-])([a-z\d]{6}\.(?=[a-z]*\d)(?![\da-f]{16})[a-z\d]{16})(?![\w./-])/g,
  /\blogin \S{1,200} password (\S+)/g,
  // The token of k3s and RKE2.
  /\bK10[\da-f]{0,64}::(\S{1,300})/g,
  // Commands and statements that take a password without a word that says so.
  /\b(?:mysql|mariadb)[\w-]{0,10} (?:[^\n]{0,200}? )?-p["']?([^\s"']{3,300})/g,
  /\b(?:(?:redis|valkey)-cli (?:[^\n]{0,200}? )?-a|sshpass -p|sqlcmd (?:[^\n]{0,200}? )?-P) ?["']?([^\s"']{3,300})/g,
  /\b(?:mongo[a-z]{0,8}|login) (?:[^\n]{0,200}? )?-p ["']?([^\s"']{3,300})/g,
  /(?<!\S)(?:-[A-Za-z]{0,5}u|--(?:proxy-|discovery-)?user)[ =]["']?[A-Za-z][\w.@-]{0,80}:([^\s"']{4,300})/g,
  // A command as a list, and a password with spaces.
  /["']--user["'], ?["'][A-Za-z][\w.@-]{0,80}:([^"'\n]{1,300})/g,
  /--password(?:["'], ?|[ =])["']([^"'\n$][^"'\n]{0,300})["']/g,
  /\bETCDCTL_USER=["']?[\w.@-]{1,80}:([^\s"']{1,300})/g,
  // The address of a proxy, without a scheme.
  /(?<![\w:/.-])[\w.-]{1,80}:([^\s"':/@]{4,300})@[\w.-]{1,253}:\d{2,5}\b/g,
  /:([^\s"':]{3,300})["']? ?\| ?chpasswd/g,
  /\bIDENTIFIED (?:WITH \w{1,40} )?BY ["']([^"']{1,300})/gi,
  /\bmc (?:alias set|config host add) \S{1,80} \S{1,300} \S{1,80} ["']?([^\s"']{3,300})/g,
  // A line of PgBouncer's userlist.txt.
  /^"[\w.@-]{1,80}" "([^"\n]{3,300})"$/gm,
  // The access control list of Redis, the users of JAAS, and the signature of a shared access URL.
  /\buser \S{1,80} (?:[^\n]{0,200}? )?>(\S{3,300})/g,
  /\buser_\w{1,80}="([^"]{1,300})"/g,
  /[?&](?:sig|signature|X-Amz-Signature)=([^\s&"']{8,300})/gi,
];

/**
 * `NAME=`, `NAME: `, `<NAME>` and `"NAME":`, also with the escapes of JSON in JSON. `secret-operator:v1` is an image.
 */
const assignment =
  /(?<![\w.-])([\w.-]+)(?:\\{0,8}["']\]?[ \t]{0,8}(?::|=>?)|[ \t]{0,40}(?:=>?|:(?!\S))|>)[ \t]{0,40}(?:\\{0,8}["'])?(?=([^\s"'<&;,\\]{0,300}))/g;

const separated = [
  // `--NAME VALUE` in a command, and a line `NAME VALUE` as in redis.conf.
  /(?<!\S)--?([\w-]+)[ \t]+(?=([^\s-]\S{0,300}))/g,
  /^[ \t]{0,40}([\w.-]+)[ \t]+(\S+)[ \t]{0,40}$/gm,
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

function* eachCredential(given: string, isDecoded = false): Generator<string, void, undefined> {
  // A command continues after a backslash.
  const text = given.replaceAll('\\\n', ' ');
  if (privateKey.test(text)) {
    yield given;
  }
  yield* findAssignedSecrets(text);
  yield* findSeparatedSecrets(text);
  for (const format of formats) {
    for (const [, credential = ''] of findMatches(text, format)) {
      yield credential;
    }
  }
  yield* followingSecretWords(text);
  // One word can have several URLs: a list, or a URL in the query of another.
  for (const [word] of text.includes('@') ? text.matchAll(/[^\s"<>]{8,}/g) : []) {
    yield* word.split(/(?<![a-z\d+])(?=[a-z][a-z\d+]{1,30}:\/\/)/).flatMap(address => passwordInAddress(address) ?? []);
  }
  let tokenChecks = 0;
  for (const [word] of text.matchAll(/[^\s"'<>]{8,}/g)) {
    if (/[A-Za-z\d]{16}/.test(word) && (++tokenChecks > maxTokenChecks || isVendorToken(word))) {
      yield word;
    }
  }
  if (!isDecoded && /%[2-7][\dA-F]/i.test(text)) {
    // Ignition and OpenTelemetry store whole files and headers in this encoding.
    const decoded = text.replace(/%([0-7][\dA-F])/gi, (_, hex: string) =>
      String.fromCharCode(Number.parseInt(hex, 16)),
    );
    yield* eachCredential(decoded, true);
  }
}

/** `matchAll` copies its pattern, which takes much longer than searching a short text. Most texts have no match. */
function findMatches(text: string, pattern: RegExp): Iterable<RegExpExecArray> {
  return text.search(pattern) < 0 ? [] : text.matchAll(pattern);
}

function* findAssignedSecrets(text: string): Generator<string, void, undefined> {
  let isSecretPair = false;
  let valueBefore: string | undefined;
  for (const { 0: all, 1: name = '', 2: value = '', index } of findMatches(text, assignment)) {
    const isSecret = (isSecretName(name) && name !== 'secretName') || (isSecretPair && name === 'value');
    // An error such as "failed to fetch token: timed out" or "secret: not found".
    const isProse = () =>
      text.startsWith('not found', index + all.length) ||
      /^[a-z] [a-z]+: [a-z]+:? $/.test(text.slice(Math.max(0, index - 2), index + all.length + value.length + 1));
    if (isSecret && !noValue.test(value) && !refersToSecret(name, value) && !isProse()) {
      yield value;
    }
    // An environment variable of a container has its name and its value in separate fields.
    isSecretPair = (name === 'name' || name === 'key') && isSecretName(value);
    if (isSecretPair && valueBefore !== undefined && !refersToSecret(value, valueBefore)) {
      yield valueBefore;
    }
    valueBefore = name === 'value' ? value : undefined;
  }
}

/** A sentence continues like this after a flag: "--client-cert-auth is enabled". */
const wordOfSentence = /^(?:is|are|was|and|or|must|requires)$/;

function* findSeparatedSecrets(text: string): Generator<string, void, undefined> {
  for (const pattern of separated) {
    for (const [, name = '', value = ''] of findMatches(text, pattern)) {
      // `proxy_pass` of nginx is followed by a URL.
      const isValue = !noValue.test(value) && !wordOfSentence.test(value) && !value.includes('://');
      if (isSecretName(name) && isValue && !refersToSecret(name, value)) {
        yield value;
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
function* followingSecretWords(text: string): Generator<string, void, undefined> {
  for (const [, passwordWord, first = '', second = ''] of findMatches(text, secretWord)) {
    for (const word of [first, second].filter(each => !each.includes('://') && !each.startsWith('-'))) {
      const value = word.replace(/^["']|["';,]{1,2}$/g, '');
      // Names of Kubernetes have no capitals, and words have no digits.
      const isMixed = /[A-Z]/.test(value) && /[a-z]/.test(value) && /\d/.test(value);
      const isUuid = word === second && /^[\da-f-]{36}$/.test(value);
      const isPassword = passwordWord !== undefined && (/^["']/.test(word) || /[a-z]\d|\d[a-z]/i.test(value));
      if (value.length >= 4 && (isMixed || isUuid || isPassword) && !noValue.test(value) && !value.startsWith('/')) {
        yield value;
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
