/**
 * Returns what lists and one-line summaries may show of an application's value: its fields or its text, without its
 * secrets.
 */

import { getOrCreate } from '../base/collections';
import { hasLines, startsOfLines } from '../base/textLines';
import { type FileFormat, maxReadAtOnce, readConfigurationFile } from '../formats/configurationFile';
import type { JsonValue } from '../formats/json';
import type { DecodedValue } from '../kubernetes/decodedValue';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { isSecretByName, isSecretText } from '../kubernetes/secretKeys';
import { containsSecret, hiddenMark } from '../secrets/secretText';
import { hasLostKind, isSecretObject, Judge } from '../secrets/secretValue';
import { declaredSize } from './compressedStorage';
import { decodeValue } from './decodeValue';
import { decodeContent, isTooLargeToUnpack, unpackValue } from './unpackValue';

export interface MaskedComment {
  /** Counted from 1. */
  readonly line: number;
  readonly text: string;
}

/** JSON, YAML, TOML or properties. */
export interface MaskedFields {
  readonly kind: 'fields';
  readonly format: FileFormat | 'json';
  /** An object or a list. Each secret in it is replaced by `(hidden)`. All of it is hostile text. */
  readonly fields: JsonValue;
  readonly comments: readonly MaskedComment[];
  readonly hasHiddenParts: boolean;
}

export type MaskedValue =
  | MaskedFields
  /** A text without fields, in which nothing suggests a secret. */
  | { readonly kind: 'text'; readonly text: string }
  /** `secret`: nothing of it may be shown. `tooLarge`: its content has more than 64 KiB. */
  | { readonly kind: 'secret' | 'binary' | 'tooLarge' };

/**
 * Reads a stored value, unpacked if it is compressed or in base64. Never throws. Kubernetes Secrets, encrypted values
 * and the values of keys with a secret name are secret as a whole.
 */
export function maskValue(key: Uint8Array, value: Uint8Array, etcdPrefixes: EtcdPrefixes): MaskedValue {
  if (isSecretByName(key, etcdPrefixes, value)) {
    return { kind: 'secret' };
  }
  const decoded =
    declaredSize(value) > maxReadAtOnce ? undefined : decodeContent(key, value, etcdPrefixes, maxReadAtOnce);
  if (!decoded || isTooLargeToUnpack(decoded)) {
    return { kind: 'tooLarge' };
  }
  const { format, object, text } = decoded;
  if (format === 'encrypted' || isSecretObject(decoded)) {
    return { kind: 'secret' };
  }
  // A single line is short enough to be shown as it is, and `host=a port=1` would be misread as one field.
  const hasFields = object !== undefined || hasLines(text ?? '');
  const masked = hasFields ? new FieldMasker(key, () => hiddenMark).mask(decoded) : undefined;
  if (masked) {
    return masked === 'secret' ? { kind: 'secret' } : masked;
  }
  if (text === undefined) {
    return { kind: 'binary' };
  }
  return isSecretText(key, text, etcdPrefixes) || containsSecret(text, 'message')
    ? { kind: 'secret' }
    : { kind: 'text', text };
}

/**
 * Returns the fields of two values, in which equal secrets have equal replacements. A comparison therefore finds the
 * secret fields that have changed, and cannot show them. Undefined unless the fields of both can be shown.
 */
export function maskPair(
  key: Uint8Array,
  before: DecodedValue,
  after: DecodedValue,
): { readonly before: MaskedFields; readonly after: MaskedFields } | undefined {
  const numbers = new Map<string, number>();
  const masker = new FieldMasker(key, secret => {
    const number = getOrCreate(numbers, Buffer.from(secret).toString('latin1'), () => numbers.size);
    return `(hidden ${number})`;
  });
  const first = masker.mask(before);
  const current = typeof first === 'object' ? masker.mask(after) : undefined;
  if (typeof current !== 'object') {
    return undefined;
  }
  // The earlier value can have a copy of a secret that only the later one marks as such.
  const old = current.hasHiddenParts ? masker.mask(before) : first;
  return typeof old === 'object' ? { before: old, after: current } : undefined;
}

/** Masks values of one key. What is secret in one of them is also hidden in those that follow. */
class FieldMasker {
  private readonly judge: Judge;
  private hasHiddenParts = false;

  constructor(key: Uint8Array, replace: (secret: Uint8Array) => string) {
    const replacement = (secret: Uint8Array) => {
      this.hasHiddenParts = true;
      return replace(secret);
    };
    const options = { replacement, hidesOpaque: true, maxSize: 2 * maxReadAtOnce };
    this.judge = new Judge(Buffer.from(key).toString(), options, { unpackValue, decodeValue });
  }

  /** Returns undefined for a value without fields, and `secret` if not even its names can be shown. */
  mask({ object, text, kind, problem, value }: DecodedValue): MaskedFields | 'secret' | undefined {
    this.hasHiddenParts = false;
    if (problem || value.length > maxReadAtOnce) {
      return undefined;
    }
    if (object === undefined) {
      return text === undefined ? undefined : this.maskFile(text);
    }
    if (text !== undefined && hasLostKind(text, object)) {
      return 'secret';
    }
    const fields = this.judge.concealFields(object, { isKubernetes: kind !== undefined });
    return { kind: 'fields', format: 'json', fields, comments: [], hasHiddenParts: this.hasHiddenParts };
  }

  private maskFile(text: string): MaskedFields | 'secret' | undefined {
    const file = this.judge.readFile(text);
    if (!file) {
      return undefined;
    }
    const shown = this.judge.concealFile(file);
    const masked = shown === text ? file : readConfigurationFile(shown ?? '');
    if (!masked) {
      return 'secret';
    }
    // A replacement can have fewer lines than its secret, so the numbers come from the stored text.
    const starts = startsOfLines(text);
    let line = 0;
    const comments = masked.comments.map(({ start, end }, index) => {
      while ((starts[line] ?? Number.POSITIVE_INFINITY) <= (file.comments[index]?.start ?? 0)) {
        line++;
      }
      return { line, text: masked.text.slice(start, end) };
    });
    return { kind: 'fields', format: file.format, fields: masked.fields, comments, hasHiddenParts: shown !== text };
  }
}
