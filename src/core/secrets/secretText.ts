/** Finds and hides the secrets in a text. */

import { hasApplicationSecret } from './internal/applicationForms';
import { hasCredential, isEncodedCredential } from './internal/credentials';
import { hideCredentials } from './internal/hideCredentials';
import { hasOpaque, looksRandom } from './internal/opaqueText';
import { namesSecretKind } from './internal/secretRules';
import { mentionsSecret } from './secretNames';

export { credentialsIn } from './internal/credentials';
export { hideCredentials, withoutUrlCredentials } from './internal/hideCredentials';
export { hasOpaque, replaceOpaque } from './internal/opaqueText';
export { SecretCopies } from './internal/secretCopies';

/** Replaces a secret. With a number or a fingerprint before its bracket, it shows which secrets are equal. */
export const hiddenMark = '(hidden)';
const anyHiddenMark = /\(hidden(?: [\da-f]{1,12})?\)/;

/** Returns true if a part of a text has been replaced because it is secret. */
export function hasHiddenMark(text: string): boolean {
  return anyHiddenMark.test(text);
}

/** The same words can reveal a secret in one kind of text, and be harmless in another. */
const judges = {
  /** The name of a field, which can be a token itself. */
  name: looksRandom,
  /** A short text, such as the value of one field. */
  field: holdsCredential,
  /** The message of an Event or a condition. */
  message: text => /[:={]|\s/.test(text) && hideCredentials(text, { keepsOpaque: true }) !== text,
  /** A configuration file, in which the value of a secret can be on any line after its name. */
  file: namesSecret,
  /** Such a file of an application, whose notes can name a password in a sentence. */
  applicationFile: text => namesSecret(text) || hasApplicationSecret(text),
  /** The whole value of an application's key. */
  applicationValue: isSecretOfApplication,
  /** Manifests, if it is enough that one of them has the kind of a Secret, or of the keys that encrypt them. */
  manifestKinds: namesSecretKind,
  /** Manifests, if a mere reference to a Secret by its kind and its name does not count. */
  manifestValues: text => namesSecretKind(text) && secretField.test(text),
} satisfies Record<string, (text: string) => boolean>;

/** Returns true if a text of the given kind must not be shown as it is. */
export function containsSecret(text: string, kind: keyof typeof judges): boolean {
  return judges[kind](text);
}

/** The name of a field with secret values, in YAML or in JSON, also within a text in JSON. */
const secretField =
  /(?:\b|\\[nrt])(?:data|stringData|secret|additionalSecrets|(?:authorize|refresh)Token|codeChallenge)(?:\\{0,15}["'])?\s{0,80}:/;

function namesSecret(text: string): boolean {
  return mentionsSecret(text) || hasCredential(text);
}

/** Also finds a credential as JSON, as the YAML of a Secret, and in base64. */
function holdsCredential(text: string): boolean {
  return (
    hasCredential(text) ||
    looksRandom(text) ||
    (text.includes('{') && (text.includes('"kty"') || namesSecretKind(text))) ||
    (/\bkind: *["']?Secret\b/.test(text) && /[dD]ata:/.test(text)) ||
    isEncodedCredential(text)
  );
}

function isSecretOfApplication(text: string): boolean {
  return (
    namesSecret(text) ||
    (text.includes('\\u') && namesSecret(withoutEscapes(text))) ||
    holdsCredential(text) ||
    hasApplicationSecret(text) ||
    hasOpaque(text, '')
  );
}

/** JSON can spell any letter of a name as `\u0077`. */
function withoutEscapes(text: string): string {
  return text.replace(/\\u([\da-f]{4})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}
