/**
 * Converts protobuf messages to YAML and back, in protobuf's standard JSON format
 * (protobuf.dev/programming-guides/json).
 */

import { isDeepStrictEqual } from 'node:util';
import {
  type DescField,
  type DescMessage,
  fromBinary,
  fromJson,
  type Registry,
  ScalarType,
  toBinary,
  toJson,
} from '@bufbuild/protobuf';
import { bytesFromText, emptyBytes } from '../base/bytes';
import { childOf, isJsonObject, type JsonValue } from '../formats/json';
import { measureMessageFit } from '../formats/messageFit';
import { findMessageProblems, libraryValue } from '../formats/messageProblems';
import { type MessageType, messageTypeDescriptor, messageTypeRegistry } from '../formats/messageType';
import { ProblemList } from '../formats/problemList';
import { readText } from '../formats/readYamlText';
import { writeYaml } from '../formats/writeYaml';
import { decodeValue } from './decodeValue';
import type { ChangedValue } from './describeChange';
import { decodeContent, isTooLargeToUnpack } from './unpackValue';

interface ReadMessage {
  /** With the names of the `.proto` file, and with the fields of proto3 that have their default value. */
  readonly object: JsonValue;
  /** The first field that saving would lose, see `MessageFit`. Such a message must not be saved. */
  readonly lostField?: string;
  /**
   * True if the bytes are both this message and a packed content. Only their writer knows which, so it must not be
   * saved either.
   */
  readonly mayBePacked?: true;
}

export interface MessageText extends Omit<ReadMessage, 'object'> {
  /** YAML. Its first line is empty, for a comment that names the type. */
  readonly text: string;
}

/** Maximum of `MessageFit.namesLength`: a longer text cannot be saved, and is slow in an editor. */
const maxNamesLength = 8 * 1024 * 1024;
/** The same for a text that takes less than 50 ms. */
const maxNamesAtOnce = 64 * 1024;

/** Returns true if a small value that is not packed has a short text. */
export function hasShortText(value: Uint8Array, type: MessageType): boolean {
  return (
    measureMessageFit(value, messageTypeDescriptor(type), messageTypeRegistry(type.schema)).namesLength <=
    maxNamesAtOnce
  );
}

/**
 * Reads a value, which can be packed, as a message of a type. Returns undefined if it is something else: bytes that
 * contradict the type, a value with a format of its own such as a Kubernetes object, or a text that the type does not
 * describe completely.
 */
function readMessage(
  value: Uint8Array,
  type: MessageType,
  maxUnpacked?: number,
  maxNames = maxNamesLength,
): ReadMessage | undefined {
  const descriptor = messageTypeDescriptor(type);
  const registry = messageTypeRegistry(type.schema);
  const content = decodeContent(emptyBytes, value, undefined, maxUnpacked);
  // Snappy has no signature: the bytes 08 1c are both the number 28 in field 1 and the beginning of eight packed bytes.
  const mayBePacked =
    content.layers?.[0] === 'snappy' && measureMessageFit(value, descriptor, registry).kind === 'whole';
  const decoded = mayBePacked ? decodeValue(emptyBytes, value) : content;
  const { format, value: bytes, text } = decoded;
  if (!['protobuf', 'binary', 'text', 'json', 'yaml'].includes(format) || isTooLargeToUnpack(decoded)) {
    return undefined;
  }
  const { kind, lostField, namesLength } = measureMessageFit(bytes, descriptor, registry);
  // Many words are unknown fields by chance. A line feed is how a string in field 1 begins, and hardly a text.
  const isText = kind === 'partial' && text !== undefined && !text.startsWith('\n');
  if (kind === 'none' || isText || namesLength > maxNames) {
    return undefined;
  }
  try {
    const options = { registry, useProtoFieldName: true, alwaysEmitImplicit: true };
    const json = toJson(descriptor, fromBinary(descriptor, bytes), options) as JsonValue;
    const object = withShortFloats(json, descriptor, registry);
    return { object, ...(lostField !== undefined && { lostField }), ...(mayBePacked && { mayBePacked }) };
  } catch {
    // The format has no text for it: a required field is missing, a time is out of range, or the type of an Any is
    // unknown.
    return undefined;
  }
}

/** Like {@link readMessage}, as the text of a document. */
export function textOfMessage(value: Uint8Array, type: MessageType): MessageText | undefined {
  const { object, ...about } = readMessage(value, type) ?? {};
  return object === undefined ? undefined : { text: `\n${writeYaml(object)}`, ...about };
}

/** Maximum size in bytes of a message whose changes are described, which happens for each row of a watch. */
const maxDescribed = 3 * 1024;

/**
 * Returns a change with its messages as JSON, for `describeChange`; the change itself if that would not show all of it.
 */
export function readableChange(change: ChangedValue, type: MessageType): ChangedValue {
  const [before, after] = [change.before, change.after].map(value => {
    const message =
      value && value.length <= maxDescribed ? readMessage(value, type, maxDescribed, maxNamesAtOnce) : undefined;
    return message && !message.lostField ? JSON.stringify(message.object) : undefined;
  });
  return before && after && before !== after
    ? { key: change.key, before: bytesFromText(before), after: bytesFromText(after) }
    : change;
}

/**
 * Returns the bytes of the message that a YAML or JSON text describes.
 * @param stored the bytes that are replaced, unpacked. They are returned if they are the same message: it can be
 * encoded in many ways.
 * @throws {EditError} with the position of each problem.
 */
export function encodeMessageText(text: string, type: MessageType, stored?: Uint8Array): Uint8Array {
  const descriptor = messageTypeDescriptor(type);
  const registry = messageTypeRegistry(type.schema);
  const problems = new ProblemList(text);
  const node = readText(text, 'yaml', problems, true);
  const before = stored && readMessage(stored, type);
  // Its document is read-only, but a different client can have written it since the text was rendered.
  if (before?.lostField !== undefined) {
    problems.add('lostField', { start: 0, end: 0 }, { declared: before.lostField });
  }
  problems.throwIfAny();
  findMessageProblems(node, descriptor, registry, problems);
  problems.throwIfAny();
  let bytes: Uint8Array;
  try {
    bytes = toBinary(descriptor, fromJson(descriptor, libraryValue(node), { registry }));
  } catch {
    // Such as the key of a map that is not a number.
    return problems.fail('notOfType', node, { declared: type.name });
  }
  return stored && before && isDeepStrictEqual(before.object, readMessage(bytes, type)?.object) ? stored : bytes;
}

/** Nine digits identify every float (IEEE 754, section 5.12.2). */
const maxDigits = 9;
/** The library refuses to save a larger number, even if it rounds to this one. */
const maxFloat = 3.4028234663852886e38;

/**
 * Returns the JSON of a message with its floats as protoc prints them. The library widens them to doubles, which turns
 * 0.1 into 0.10000000149011612. The bytes of both are the same.
 */
function withShortFloats(json: JsonValue, descriptor: DescMessage, registry: Registry): JsonValue {
  if (descriptor.typeName === 'google.protobuf.FloatValue') {
    return shortFloat(json);
  }
  if (!isJsonObject(json)) {
    return json;
  }
  if (descriptor.typeName === 'google.protobuf.Any') {
    const packed = registry.getMessage(String(json['@type']).split('/').at(-1) ?? '');
    return packed && !isWellKnown(packed) ? withShortFloats(json, packed, registry) : json;
  }
  const result = { ...json };
  for (const field of isWellKnown(descriptor) ? [] : descriptor.fields) {
    const value = childOf(json, field.name);
    const { message, scalar, fieldKind } = field;
    if (value !== undefined && (message || scalar === ScalarType.FLOAT)) {
      const convert = (each: JsonValue) => (message ? withShortFloats(each, message, registry) : shortFloat(each));
      result[field.name] = convertElements(value, fieldKind, convert);
    }
  }
  return result;
}

function convertElements(
  value: JsonValue,
  fieldKind: DescField['fieldKind'],
  convert: (element: JsonValue) => JsonValue,
): JsonValue {
  if (fieldKind === 'list' && Array.isArray(value)) {
    return value.map(convert);
  }
  if (fieldKind === 'map' && isJsonObject(value)) {
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, convert(each)]));
  }
  return convert(value);
}

/** Returns true for the types whose JSON does not consist of their fields. */
function isWellKnown({ typeName }: DescMessage): boolean {
  return typeName.startsWith('google.protobuf.');
}

function shortFloat(value: JsonValue): JsonValue {
  for (let digits = 1; typeof value === 'number' && value !== 0 && digits <= maxDigits; digits++) {
    const short = Number(value.toPrecision(digits));
    if (Math.fround(short) === value && Math.abs(short) <= maxFloat) {
      return short;
    }
  }
  return value;
}
