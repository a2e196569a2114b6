/** Reads the fields of a value in any format, and takes some of them from a different value. */

import { bytesFromText } from '../base/bytes';
import { throwUnless } from '../base/errors';
import { type ConfigurationFile, readConfigurationFile } from '../formats/configurationFile';
import { type FieldPath, type JsonValue, objectAt } from '../formats/json';
import { takeFileFields, takeJsonFields, withFieldsOf } from '../formats/takeFields';
import type { DecodedValue } from '../kubernetes/decodedValue';
import { describeRegistryKey, type EtcdPrefixes } from '../kubernetes/registryPath';
import { renderJson } from '../kubernetes/renderValue';
import { wholeObject } from '../kubernetes/shownValue';
import { kubernetesTime, withManager } from '../kubernetes/withManager';
import { encodeEditInThread } from './textThread';
import { decodeContent, packLike } from './unpackValue';

/** Returns the fields of an object, or of JSON, YAML, TOML or properties; undefined for any other value. */
export function readValueFields(
  key: Uint8Array,
  plaintext: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): JsonValue | undefined {
  const decoded = decodeContent(key, plaintext, etcdPrefixes);
  if (describeRegistryKey(key, etcdPrefixes)) {
    return wholeObject(decoded);
  }
  return decoded.format === 'json' ? decoded.object : readFile(decoded)?.fields;
}

function readFile({ text }: DecodedValue): ConfigurationFile | undefined {
  return text === undefined ? undefined : readConfigurationFile(text);
}

/**
 * Returns `base` with the fields that `other` has at these paths, in the layout and the packing of `base`. Returns
 * undefined if these fields cannot be separated from the others.
 */
export async function takeValueFields(
  key: Uint8Array,
  { base, other }: { readonly base: Uint8Array; readonly other: Uint8Array },
  paths: readonly FieldPath[],
  etcdPrefixes: EtcdPrefixes,
): Promise<Uint8Array | undefined> {
  const own = decodeContent(key, base, etcdPrefixes);
  const theirs = decodeContent(key, other, etcdPrefixes);
  if (describeRegistryKey(key, etcdPrefixes)) {
    return takeObjectFields(own, theirs, paths);
  }
  const text = await takeTextFields(own, theirs, paths);
  return text === undefined ? undefined : packLike(base, bytesFromText(text));
}

async function takeTextFields(
  base: DecodedValue,
  other: DecodedValue,
  paths: readonly FieldPath[],
): Promise<string | undefined> {
  if (base.format === 'json' && other.format === 'json' && base.text !== undefined && other.text !== undefined) {
    return takeJsonFields(base.text, other.text, paths);
  }
  const own = readFile(base);
  const theirs = readFile(other);
  return own && theirs && takeFileFields(own, theirs, paths);
}

async function takeObjectFields(
  base: DecodedValue,
  other: DecodedValue,
  paths: readonly FieldPath[],
): Promise<Uint8Array | undefined> {
  const own = wholeObject(base);
  const theirs = wholeObject(other);
  if (!own || !theirs || base.apiVersion !== other.apiVersion) {
    return undefined;
  }
  const object = withManager(own, objectAt(withFieldsOf(own, theirs, paths)), kubernetesTime());
  return encodeEditInThread(base, renderJson({ ...base, object }), 'json').catch(
    error => void throwUnless(error, 'edit.invalid'),
  );
}
