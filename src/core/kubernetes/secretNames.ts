/** Judges by a name whether its value is secret: the name of a field, a variable, an option or a key. */
import { latin1FromBytes } from '../base/bytes';

/** Words that mean a secret wherever they are in a name. */
const strongWords =
  /pass(?:wor[dt]|wd|phrase|code)|secret|token(?!iz)|credential|mnemonic|密码|密钥|私钥|口令|令牌|(?:private|api|access).?key|requirepass|masterauth|basic.?auth|htpasswd|hmac|sshpass|pgpass|secureJson/i;

/** Words that mean a secret at the end of a name: `DB_PASS`, but not `passCount`. */
const lastWords =
  /^(?:(?!(?:by|com|over|under|proxy|multi|low|high)pass)[a-z]*(?:pass|pwd)|(?:db|root|bind|admin|user)?pw|auth|authorization|cookie|dsn|creds?|psk|salt|jwt|bearer|totp|keytab|keystore|pin|sk)$/;

/** Words that can follow without changing the meaning, as in `client-key-data` or `db_pass_prod`. */
const forms =
  /^(?:prod|production|staging|dev|test|old|new|current|data|b|base|hash|hashed|value|pem|json|txt|hex|string|plain|encoded)$/;

/** What makes a key, a code or a header a secret. Alone, Kubernetes uses these words for labels, taints and entries. */
const qualifiers: Readonly<Record<string, RegExp>> = {
  key: /^(?:en(?:c|crypt(?:ion|ed)?)|decrypt(?:ion)?|crypto|cipher|sign(?:ing)?|master|client|session|licen[cs]e|account|auth|app|ssh|tls|ssl|unseal|root|(?:pre)?shared|aes|rsa|jwt|storage|deploy|admin|service|server|consumer|subscription|webhook|recovery|gossip|write|secure|security|static|priv|routing|integration|activation|certificate)$/,
  header: /^(?:auth|authorization)$/,
  code: /^(?:auth|authorization|device|recovery|backup|access|verification)$/,
};

/** Variables such as `STRIPE_KEY` and files such as `ca.key` are secret with any other word, except these. */
const publicKeys = /^(?:pub|public|topology|label|sort|partition|cache|primary|annotation|taint|header)$/;

/** Only the end of a longer name is split into words. */
const maxName = 200;

/** Returns true if the value of a field, a variable or an option with this name is secret. */
export function isSecretName(name: string): boolean {
  if (strongWords.test(name)) {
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
  if (lastWords.test(last) || /(?:^|_)(?:PASS|PWD)_|_(?:PAT|PIN|SK)$/.test(name)) {
    return true;
  }
  const singular = last.replace(/s$/, '');
  if (before === undefined || !Object.hasOwn(qualifiers, singular)) {
    return false;
  }
  return qualifiers[singular]?.test(before) === true || (/_KEYS?$|\.key$/.test(name) && !publicKeys.test(before));
}

/** Returns true if a text has a word that means a secret. In a file, the value can be on any line after it. */
export function mentionsSecret(text: string): boolean {
  return strongWords.test(text.replace(/(?:password|token|secret|credentials|key)[_-]?file\b/gi, ''));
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
    strongWords.test(path) ||
    isSecretName(last) ||
    parents.some(name => /[_.-](?:key|code)s?$/i.test(name) && isSecretName(name))
  );
}
