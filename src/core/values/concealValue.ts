/**
 * Removes what is secret from values, for readers who must never see it, such as agents. What cannot be read counts as
 * secret.
 */

import { bytesFromText, concatBytes } from '../base/bytes';
import { writeCompactJson } from '../formats/json';
import { writeJson } from '../formats/writeJson';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { describeRegistryKey } from '../kubernetes/registryPath';
import { isSecretByName } from '../kubernetes/secretKeys';
import { hiddenMark } from '../secrets/secretText';
import { type ConcealOptions, hasDuplicateNames, hasLostKind, Judge } from '../secrets/secretValue';
import { compressedPrefix, readAtRestNames } from './atRestLabel';
import { decompressObject, isCompressedObject } from './compressedStorage';
import { decodeValue } from './decodeValue';
import { decodeContent, unpackValue } from './unpackValue';

/** The default limit of etcd for a value. */
export const defaultMaxSize = 1.5 * 1024 * 1024;

/**
 * Returns a value in which each secret is replaced: the data and annotations of Secrets, `last-applied-configuration`,
 * fields, variables and keys whose names indicate a secret, texts that contain one (also in base64, compressed or as
 * JSON), their copies, and all bytes that are not text. Objects come back as JSON, unless nothing in them is hidden.
 * YAML, TOML and properties keep their layout. An encrypted value keeps only its label, and a compressed object that
 * cannot be unpacked only its prefix. Never throws.
 */
export function concealValue(
  key: Uint8Array,
  plaintext: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
  options: ConcealOptions,
): Uint8Array {
  const { maxSize = defaultMaxSize } = options;
  const value = decompressObject(plaintext);
  const hidden = () => bytesFromText(options.replacement(value));
  const label = readAtRestNames(value);
  if (label) {
    return label.problem ? hidden() : concatBytes(value.subarray(0, label.bodyStart), hidden());
  }
  if (isCompressedObject(value)) {
    return concatBytes(compressedPrefix, hidden());
  }
  if (value.length > maxSize) {
    return hidden();
  }
  const { object, text, format, kind, problem, unknownFields, structure } = decodeContent(
    key,
    value,
    etcdPrefixes,
    maxSize,
  );
  const isSecret = options.wasEncrypted === true || describeRegistryKey(key, etcdPrefixes)?.what === 'secret';
  const judge = new Judge(Buffer.from(key).toString(), { ...options, maxSize }, { unpackValue, decodeValue });
  if (isSecretByName(key, etcdPrefixes, value) || (object === undefined && isSecret)) {
    judge.concealFields(object ?? text ?? null, { secrecy: 'all' });
    return hidden();
  }
  if (object === undefined) {
    const shown = text === undefined ? undefined : judge.concealText(text);
    return shown === undefined ? hidden() : bytesFromText(shown);
  }
  if (text !== undefined && hasLostKind(text, object)) {
    return hidden();
  }
  const concealed = judge.concealFields(object, {
    isKubernetes: kind !== undefined,
    secrecy: isSecret ? 'object' : 'none',
  });
  const isWhole = format === 'kubernetes-protobuf' && !problem && !unknownFields && !structure;
  return isWhole && judge.hidden === 0 ? value : bytesFromText(writeJson(concealed));
}

/**
 * Returns true if a text or an object has something that {@link concealValue} would hide for what it is or how it is
 * named.
 */
export function hasSecret(key: Uint8Array, value: Uint8Array, etcdPrefixes: EtcdPrefixes, maxSize?: number): boolean {
  let isFound = false;
  const replacement = () => {
    isFound = true;
    return '';
  };
  concealValue(key, value, etcdPrefixes, { replacement, judgesCopies: true, maxSize });
  return isFound;
}

/** A whole value as text. */
export interface ValueText {
  readonly text: string;
  /** True if a secret, or all of the value, is replaced by `(hidden)`. */
  readonly hasHiddenParts: boolean;
}

/**
 * Returns a whole value without its secrets, for output that is copied to logs. A text without secrets is returned as
 * it is stored, or as it is after unpacking. A Kubernetes object in a binary format becomes JSON.
 */
export function concealAsText(
  key: Uint8Array,
  value: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
  wasEncrypted: boolean,
): ValueText {
  let hasHiddenParts = false;
  const replacement = () => {
    hasHiddenParts = true;
    return hiddenMark;
  };
  const concealed = decodeValue(
    key,
    concealValue(key, value, etcdPrefixes, { replacement, wasEncrypted, hidesOpaque: true }),
  );
  const { object, text = hiddenMark } = concealed;
  if (object === undefined) {
    return { text, hasHiddenParts };
  }
  const stored = hasHiddenParts ? undefined : decodeContent(key, value, etcdPrefixes, defaultMaxSize);
  const json = stored?.format === 'json' ? stored.text : undefined;
  return { text: json && !hasDuplicateNames(json, object) ? json : writeCompactJson(object), hasHiddenParts };
}

/** How to hide the secrets of a value from an agent. Unlike `ConcealOptions`, it can be sent to a thread. */
export interface Fingerprinting {
  /** Random bytes that are never stored, so that nobody can test a guess against a fingerprint. */
  readonly fingerprintKey: Uint8Array;
  readonly wasEncrypted: boolean;
  readonly maxSize?: number;
}

export interface ConcealedValue {
  readonly value: Uint8Array;
  /** What was hidden, to hide its copies in the rest of an answer. */
  readonly secrets: readonly string[];
  /** True if `value` lacks any content of the original. */
  readonly hasHiddenParts: boolean;
}
