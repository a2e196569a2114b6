/** Decodes a stored value. */

import { startsWithBytes, textFromBytes } from '../base/bytes';
import { isEncryptedAtRest, readAtRestNames } from './atRestLabel';
import { decompressObject, isCompressedObject, readFrame } from './compressedStorage';
import type { DecodedValue } from './decodedValue';
import { problemOf } from './decodingProblem';
import { FieldSelection } from './fieldSelection';
import { readCbor, selfDescribedCbor } from './internal/cbor/cborReader';
import { parseJson } from './internal/parseJson';
import { parseStoredYaml, typeMetaOf } from './internal/parseStoredYaml';
import { decodeMessage, decodeMetadata } from './internal/protobuf/decodeMessage';
import { isIntact } from './internal/protobuf/isIntact';
import type { JsonObject, JsonValue } from './json';
import { childOf, isJsonObject, objectAt } from './json';
import type { Envelope } from './objectEnvelope';
import { hasEnvelope, readEnvelope, readerInsideEnvelope } from './objectEnvelope';
import type { DecodingCheck } from './schema';
import { findKind } from './schema';
import { WireReader } from './wireReader';
import { readWireStructure } from './wireStructure';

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

function decodeEnveloped(value: Uint8Array, fields = FieldSelection.all, check?: DecodingCheck): DecodedValue {
  const format = 'kubernetes-protobuf';
  let envelope: Envelope | undefined;
  try {
    envelope = readEnvelope(value);
    const { apiVersion, kind, start, end } = envelope;
    const type = findKind(apiVersion, kind);
    if (type === undefined) {
      return { format, value, envelope, apiVersion, kind, ...decodeUnknownKind(value, envelope) };
    }
    const decodedType = check && !isIntact(type, value, start, end, check) ? type : fields.narrow(type);
    const { object, unknownFields, problem = envelope.problem } = decodeMessage(decodedType, value, start, end);
    return {
      format,
      value,
      envelope,
      apiVersion,
      kind,
      object: { apiVersion, kind, ...object },
      ...(unknownFields.length > 0 && { unknownFields }),
      ...(problem && { problem }),
    };
  } catch (error) {
    const known = envelope && { envelope, apiVersion: envelope.apiVersion, kind: envelope.kind };
    return { format, value, ...known, problem: problemOf(error) };
  }
}

/**
 * Decodes an object of an unknown kind. `metadata` is field 1 of every kind (a convention of the Kubernetes API). The
 * other fields are shown by their numbers.
 */
function decodeUnknownKind(
  value: Uint8Array,
  { apiVersion, kind, start, end, problem: cut }: Envelope,
): Partial<DecodedValue> {
  const { fields, problem } = readWireStructure(value, start, end);
  const metadata = metadataWithin(value, start, end);
  return {
    object: { apiVersion, kind, ...(metadata && { metadata }) },
    structure: metadata ? fields.filter(field => field.number !== 1) : fields,
    ...((problem ?? cut) && { problem: problem ?? cut }),
  };
}

function metadataWithin(value: Uint8Array, start: number, end: number): JsonObject | undefined {
  try {
    return decodeMetadata(new WireReader(value, start, end), { managedFields: true });
  } catch {
    // An unknown kind may have a different layout. In that case, field 1 is shown like the other fields.
    return undefined;
  }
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
