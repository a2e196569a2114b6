/** Separates a value into its secrets and the rest, to compare values without keeping their secrets. */

import { latin1FromBytes } from '../base/bytes';
import { equalJson, fieldAt, type JsonValue, textAt } from '../formats/json';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { credentialsIn, hasHiddenMark } from '../secrets/secretText';
import { type ConcealOptions, hasDuplicateNames } from '../secrets/secretValue';
import { concealValue, defaultMaxSize } from './concealValue';
import { leafPaths } from './fieldHistory';
import { decodeContent } from './unpackValue';
import { readValueFields } from './valueFields';

export interface SeparatedValue {
  /** As Latin-1. If they cannot be told from the rest, the whole value is the only secret. */
  readonly secrets: ReadonlySet<string>;
  /** The value with the same text in the place of each secret. It is only good for a comparison. */
  readonly rest: Uint8Array;
}

const secretMark = '(secret)';

/** Returns the secrets of a decrypted value. Bytes that are not text count as a secret. Never throws. */
export function separateSecrets(
  key: Uint8Array,
  plaintext: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
  options: Pick<ConcealOptions, 'wasEncrypted' | 'hidesOpaque'>,
): SeparatedValue {
  const { secrets, rest } = collectSecrets(key, plaintext, etcdPrefixes, { ...options, judgesCopies: true });
  const {
    format,
    text = '',
    object,
    layers,
    unknownFields,
    structure,
    problem,
  } = decodeContent(key, plaintext, etcdPrefixes);
  const hasUnjudgedParts =
    (object !== undefined && (unknownFields ?? structure ?? problem) !== undefined) ||
    (format === 'json' && hasDuplicateNames(text, object ?? null)) ||
    // The packed bytes mix a secret with what surrounds it, and beyond a limit, secrets are hidden without a call.
    (secrets.size > 0 && (layers !== undefined || hasHiddenMark(latin1FromBytes(rest)))) ||
    // What is too deep is hidden without its content.
    secrets.has('');
  return hasUnjudgedParts
    ? { secrets: new Set([latin1FromBytes(plaintext)]), rest: Uint8Array.of() }
    : { secrets, rest };
}

/** Returns the passwords and tokens that can be cut out of a value, as Latin-1. */
export function listSecrets(key: Uint8Array, plaintext: Uint8Array, etcdPrefixes: EtcdPrefixes): ReadonlySet<string> {
  const options = { maxSize: Math.max(plaintext.length, defaultMaxSize), judgesCopies: true };
  const hidden = [...collectSecrets(key, plaintext, etcdPrefixes, options).secrets];
  // A text of several lines is hidden as a whole if it only mentions a secret.
  return new Set(hidden.flatMap(credentialsOf).filter(secret => !secret.trim().includes('\n')));
}

/** A URL with a password is hidden as a whole, but only the password is secret. */
function credentialsOf(hidden: string): readonly string[] {
  const found = credentialsIn(hidden).filter(each => each !== '');
  return found.length > 0 ? found : [hidden];
}

/** Returns true if a value has a secret that would be lost by overwriting it with another. */
export function losesSecret(stored: SeparatedValue, next: SeparatedValue): boolean {
  // A longer text can have more secrets than those that are recognized.
  const partsOf = (hidden: string) => (/\s/.test(hidden) ? [hidden] : credentialsOf(hidden));
  const before = new Set([...stored.secrets].flatMap(partsOf));
  const kept = [...new Set([...next.secrets].flatMap(partsOf))].filter(secret => before.has(secret));
  // In a different order, the same secrets can belong to different fields.
  return [...before].some((secret, index) => kept[index] !== secret);
}

/**
 * Returns true if a field with a secret gets a different one, even if its old secret remains in another field.
 * @param values Decrypted. `rest` is that of the stored value.
 */
export function changesSecretField(
  key: Uint8Array,
  values: Readonly<Record<'stored' | 'next' | 'rest', Uint8Array>>,
  etcdPrefixes: EtcdPrefixes,
): boolean {
  const [stored, next, rest] = [values.stored, values.next, values.rest].map(each =>
    readValueFields(key, each, etcdPrefixes),
  );
  const readSecrets = (value: JsonValue | undefined) => (typeof value === 'string' ? credentialsOf(value) : value);
  return [...leafPaths(rest ?? null)]
    .filter(path => textAt(rest, ...path)?.includes(secretMark))
    .some(path => !equalJson(readSecrets(fieldAt(stored, path)), readSecrets(fieldAt(next, path))));
}

/** Returns true if nothing but secrets is hidden. A URL with a password, for example, is hidden as a whole. */
export function hidesOnlySecrets({ secrets, rest }: SeparatedValue): boolean {
  return rest.length > 0 && [...secrets].every(each => !each.includes('\n') && credentialsIn(each).length === 0);
}

function collectSecrets(
  key: Uint8Array,
  plaintext: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
  options: Omit<ConcealOptions, 'replacement'>,
): SeparatedValue {
  const secrets = new Set<string>();
  const replacement = (secret: Uint8Array) => {
    secrets.add(latin1FromBytes(secret));
    return secretMark;
  };
  return { secrets, rest: concealValue(key, plaintext, etcdPrefixes, { ...options, replacement }) };
}

/** Returns true if the first value has a secret that the second lacks. */
export function hasOtherSecret(one: SeparatedValue, other: SeparatedValue): boolean {
  return [...one.secrets].some(secret => !other.secrets.has(secret));
}
