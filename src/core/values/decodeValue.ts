/** Decodes a stored value. */

import { startsWithBytes, textFromBytes } from '../base/bytes';
import { problemOf } from '../base/decodingProblem';
import { readCbor, selfDescribedCbor } from '../formats/cborReader';
import type { JsonObject, JsonValue } from '../formats/json';
import { childOf, isJsonObject, objectAt } from '../formats/json';
import { parseJson } from '../formats/parseJson';
import type { DecodedValue } from '../kubernetes/decodedValue';
import { decodeEnveloped } from '../kubernetes/decodeEnveloped';
import { decodeMetadata } from '../kubernetes/decodeMessage';
import type { FieldSelection } from '../kubernetes/fieldSelection';
import { hasEnvelope, readerInsideEnvelope } from '../kubernetes/objectEnvelope';
import { parseStoredYaml, typeMetaOf } from '../kubernetes/parseStoredYaml';
import type { DecodingCheck } from '../kubernetes/schema';
import { readWireStructure } from '../protobuf/wireStructure';
import { isEncryptedAtRest, readAtRestNames } from './atRestLabel';
import { decompressObject, isCompressedObject, readFrame } from './compressedStorage';

/**
 * Maximum size of a value to decode, in bytes. etcd accepts requests of up to 1.5 MiB by default. Values that are far
 * larger are not opened as a document.
 */
const maxDecoded = 32 * 1024 * 1024;
/** Text that is intended as JSON. A bracket alone can begin any text. */
const beginsAnObject = /^\s*\{\s*"/;
/** Characters that text never contains: control characters other than tabs and line breaks. */
const controlCharacters = /[^\P{Cc}\t\n\r\u0085]/u;
/** Those that JSON does not permit either (RFC 8259, section 7). Go writes the others as they are. */
const lowControlCharacters = /[^\P{Cc}\t\n\r\u007f-\u009f]/u;

/**
 * Detects the format of a value and decodes the object in it, also if an API server has compressed it. Never throws:
 * `problem` contains what is wrong with the value.
 *
 * @param key the value's key. The format is detected from the bytes alone; decryption will need the key.
 */
export function decodeValue(key: Uint8Array, value: Uint8Array): DecodedValue {
  if (isCompressedObject(value)) {
    const content = readFrame(value);
    return content instanceof Uint8Array
      ? decodeValue(key, content)
      : { format: 'kubernetes-compressed', value, problem: content };
  }
  if (value.length > maxDecoded) {
    return { format: 'binary', value, problem: { code: 'tooLarge', offset: maxDecoded } };
  }
  if (hasEnvelope(value)) {
    return decodeEnveloped(value);
  }
  if (isEncryptedAtRest(value)) {
    return decodeEncrypted(value);
  }
  if (startsWithBytes(value, selfDescribedCbor)) {
    return decodeCbor(value);
  }
  const text = textFromBytes(value);
  const forbidden = text !== undefined && beginsAnObject.test(text) ? lowControlCharacters : controlCharacters;
  return text === undefined || forbidden.test(text) ? decodeBinary(value) : decodeText(value, text);
}

/**
 * Returns the metadata of a Kubernetes object without its managedFields, much faster than a full decode. Undefined if
 * the value has no readable metadata.
 */
export function decodeValueMetadata(plaintext: Uint8Array): JsonObject | undefined {
  const value = decompressObject(plaintext);
  try {
    if (hasEnvelope(value)) {
      return decodeMetadata(readerInsideEnvelope(value));
    }
  } catch {
    return undefined;
  }
  const metadata = childOf(decodeValue(value, value).object, 'metadata');
  return isJsonObject(metadata) ? metadata : undefined;
}

/**
 * Like {@link decodeValue}, but builds only the selected fields if the value is in protobuf. Never write the result
 * back.
 * @param check Also checks the fields that it skips. A value with a problem is then decoded completely.
 */
export function decodePartly(plaintext: Uint8Array, fields: FieldSelection, check?: DecodingCheck): DecodedValue {
  const value = decompressObject(plaintext);
  return value.length <= maxDecoded && hasEnvelope(value)
    ? decodeEnveloped(value, fields, check)
    : decodeValue(value, value);
}

/**
 * Decodes the fields of a table, and checks all others: one invalid byte in managedFields makes the API server fail to
 * list the resource. Never write the result back.
 */
export function decodeForTable(fields: FieldSelection, value: Uint8Array): DecodedValue {
  return decodePartly(value, fields, 'everything');
}

/** Reads the label `k8s:enc:<provider>:<version>:<key name>:`. */
function decodeEncrypted(value: Uint8Array): DecodedValue {
  const { provider = '', version = '', keyName = '', problem } = readAtRestNames(value) ?? {};
  return problem
    ? { format: 'encrypted', value, problem: { code: 'badEnvelope', offset: problem.offset } }
    : { format: 'encrypted', value, atRest: { provider, version, keyName } };
}

function decodeCbor(value: Uint8Array): DecodedValue {
  const format = 'cbor';
  try {
    return { format, value, ...asObject(readCbor(value)) };
  } catch (error) {
    return { format, value, problem: problemOf(error) };
  }
}

function decodeText(value: Uint8Array, text: string): DecodedValue {
  if (/^\s*[{[]/.test(text)) {
    const marked = text.startsWith(byteOrderMark) ? decodeMarked(value, text) : undefined;
    if (marked) {
      return marked;
    }
    try {
      return { format: 'json', value, text, ...asObject(parseJson(text)) };
    } catch (error) {
      const { code, offset } = problemOf(error);
      return beginsAnObject.test(text)
        ? { format: 'text', value, text, problem: { code, offset: Buffer.byteLength(text.slice(0, offset)) } }
        : { format: 'text', value, text };
    }
  }
  const stored = parseStoredYaml(text);
  return stored === undefined ? { format: 'text', value, text } : { format: 'yaml', value, text, ...stored };
}

/** Windows programs write it at the beginning of files. */
const byteOrderMark = '\ufeff';

/** Returns JSON after a byte order mark. An API server cannot read an object that has one, so there it is an error. */
function decodeMarked(value: Uint8Array, text: string): DecodedValue | undefined {
  try {
    const read = asObject(parseJson(text.slice(byteOrderMark.length)));
    return read.apiVersion === undefined && read.kind === undefined
      ? { format: 'json', value, text, ...read }
      : undefined;
  } catch {
    return undefined;
  }
}

function asObject(object: JsonValue): Partial<DecodedValue> {
  return { object, ...typeMetaOf(objectAt(object)) };
}

function decodeBinary(value: Uint8Array): DecodedValue {
  const { fields, problem } = readWireStructure(value, 0, value.length);
  return problem === undefined ? { format: 'protobuf', value, structure: fields } : { format: 'binary', value };
}
