/** Finds credentials in a text by their formats and by the names before them. Each pattern takes time in proportion to the text. */
import { isSecretName } from './secretNames';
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
  /\b(?:Bearer|Basic) ([\w+/=.-]{8,})/g,
  // A bootstrap token of Kubernetes, which differs from the name of an Event by not being hexadecimal. A line of .netrc.
  /(?<![\w./-])([a-z\d]{6}\.(?=[a-z]*\d)(?![\da-f]{16})[a-z\d]{16})(?![\w./-])/g,
  /\blogin \S{1,200} password (\S+)/g,
];

/** `NAME=`, `NAME: `, `<NAME>` and `"NAME":`, also with the escapes of JSON in JSON. `secret-operator:v1` is an image. */
const assignment =
  /(?<![\w.-])([\w.-]+)(?:\\{0,8}["']\]?[ \t]{0,8}(?::|=>?)|[ \t]{0,40}(?:=>?|:(?!\S))|>)[ \t]{0,40}(?:\\{0,8}["'])?(?=([^\s"'<&;,\\]{0,300}))/g;

/** `--NAME VALUE` in a command, and a line `NAME VALUE` as in redis.conf. */
const separated = [/(?<!\S)--?([\w-]+)[ \t]+(?=([^\s-]\S{0,300}))/g, /^[ \t]{0,40}([\w.-]+)[ \t]+(\S+)[ \t]{0,40}$/gm];

/** What stands for no secret, or refers to one. */
const noValue = /^(?:true|false|null|none|yes|no|on|off|\$[({]\w+[)}])$/i;

/** Returns the credentials in a text, as far as they can be cut out of it. An entry is empty if only its name was found. */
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

function* eachCredential(text: string): Generator<string, void, undefined> {
  if (privateKey.test(text)) {
    yield text;
  }
  let isSecretPair = false;
  for (const [, name = '', value = ''] of text.matchAll(assignment)) {
    const isSecret = (isSecretName(name) && name !== 'secretName') || (isSecretPair && name === 'value');
    if (isSecret && !noValue.test(value)) {
      yield value;
    }
    // An environment variable of a container has its name and its value in separate fields.
    isSecretPair = (name === 'name' || name === 'key') && isSecretName(value);
  }
  for (const pattern of separated) {
    for (const [, name = '', value = ''] of text.matchAll(pattern)) {
      // `proxy_pass` of nginx is followed by a URL.
      if (isSecretName(name) && !noValue.test(value) && !value.includes('://')) {
        yield value;
      }
    }
  }
  for (const format of formats) {
    for (const [, credential = ''] of text.matchAll(format)) {
      yield credential;
    }
  }
  for (const [word] of text.matchAll(/[^\s"'<>]{8,}/g)) {
    const password = passwordInAddress(word);
    if (password !== undefined || isVendorToken(word)) {
      yield password ?? word;
    }
  }
}

/** Returns the password in a URL or in a data source name of Go or Oracle. People put `@` and `/` into both names and passwords. */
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
  // Otherwise the colon begins a port, and the `@` is in the path.
  return colon < 0 || /^\d{1,5}\//.test(user.slice(colon + 1, colon + 8)) ? undefined : user.slice(colon + 1);
}
