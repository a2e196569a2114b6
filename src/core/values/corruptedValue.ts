/** Finds out whether a value is corrupted, and where. */

import { corruptionProblems } from '../base/decodingProblem';
import type { DecodedValue } from '../kubernetes/decodedValue';
import { hasWrongFieldType } from '../kubernetes/fieldTypes';
import { isResourceName } from '../kubernetes/registryObjects';
import type { RegistryKey } from '../kubernetes/registryPath';
import { resourceNameOf } from '../kubernetes/registryPath';
import { hasWholeFields } from '../protobuf/wireReader';
import { isReadableAtRest } from './atRestLabel';
import { decompressObject, isCompressedObject } from './compressedStorage';

/**
 * Returns the offset at which a value cannot be decoded as an object; undefined if it can, or if the value is
 * encrypted. A value with the label of an encrypted value but readable content is corrupted as well. Only
 * an API server proves whether it can read a value, so texts about such values name the command that shows it before
 * they recommend any change.
 *
 * Values of keys that belong to no API server can have any content: see {@link corruptedObjectAt}.
 */
export function corruptedAt({ format, apiVersion, kind, problem, value }: DecodedValue): number | undefined {
  if (format === 'encrypted') {
    return isReadableAtRest(value) ? 0 : undefined;
  }
  if (problem) {
    return corruptionProblems.has(problem.code) ? problem.offset : undefined;
  }
  return apiVersion === undefined || kind === undefined ? 0 : undefined;
}

/**
 * As {@link corruptedAt}, for a key below the prefix of an API server. Other programs also have keys there, such as
 * `/registry/health` of kine: a value without an object is only corrupted below the directory of a known resource.
 */
export function corruptedObjectAt(described: RegistryKey | undefined, decoded: DecodedValue): number | undefined {
  if (described?.name === undefined) {
    return undefined;
  }
  return isNonKubernetesValue(decoded) && !isResourceName(resourceNameOf(described)) ? undefined : corruptedAt(decoded);
}

/** Returns true for a value that is no object, and does not look like a damaged one. */
export function isNonKubernetesValue({ kind, problem, format }: DecodedValue): boolean {
  return kind === undefined && !problem && format !== 'encrypted';
}

const openingBrace = 0x7b;
const closingBrace = 0x7d;
const lineFeed = 0x0a;
/** `k8s\0` is followed by runtime.Unknown, whose second field is the object. */
const magicBytes = 4;

/**
 * Returns true if a plaintext value is truncated or is not an object. This is a quick check without decoding, for the
 * many values of an audit. It misses corruption in the middle of an object.
 */
export function looksCutOff(plaintext: Uint8Array): boolean {
  const value = decompressObject(plaintext);
  if (isCompressedObject(value)) {
    return true;
  }
  if (value[0] === openingBrace) {
    return value.at(value.at(-1) === lineFeed ? -2 : -1) !== closingBrace;
  }
  return value[0] === 0x6b && value[3] === 0 && !endsWithMessage(value);
}

/** Skips the fields of the envelope, and returns true if the last one ends exactly at the end of the value. */
function endsWithMessage(value: Uint8Array): boolean {
  return value.length > magicBytes && hasWholeFields(value, magicBytes);
}

/**
 * Returns the position in the text at which a value that is meant as JSON is invalid, in UTF-16 code units. Undefined
 * for valid JSON and any other text, and for what only resembles JSON: several documents, comments, and templates.
 */
export function invalidJsonAt({ format, text = '', value, problem }: DecodedValue): number | undefined {
  if (format !== 'text' || problem?.code !== 'badJson') {
    return undefined;
  }
  const at = Buffer.from(value.subarray(0, problem.offset)).toString().length;
  return /^[/#%]/.test(text.slice(at, at + 1)) || /[{}\]]\s*[{[]$/.test(text.slice(0, at + 1)) ? undefined : at;
}

/** Returns true if the API server can probably not decode a value. Tables, the tree and Find Leftovers all ask this. */
export function isUndecodable(decoded: DecodedValue): boolean {
  return corruptedAt(decoded) !== undefined || hasWrongFieldType(decoded);
}
