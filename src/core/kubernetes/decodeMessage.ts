/**
 * Decodes a Kubernetes message directly into the object that `kubectl get -o json` prints, based on the table of
 * schema.ts. It omits what Go omits, and includes what Go prints even if it is empty: the result is that of
 * encoding/json for the struct that gogo's generated code would fill.
 *
 * This is a separate decoder because `fromBinary` of @bufbuild/protobuf returns messages that would still have to be
 * converted, keeps neither offsets for its errors nor the positions of unknown fields, and needs a descriptor of every
 * message. Measured over the 636 protobuf values of kubernetes-a, in processor time on Node 20: this decoder reads
 * 46,000 objects a second, including the parsed JSON in managedFields; `fromBinary` alone reads 48,000 and leaves that
 * JSON as bytes.
 *
 * The decoder keeps nothing in addition to the object. An edit compares two objects and reads the bytes again with the
 * same table, so everything that it does not change, including unknown fields, stays in place.
 */

import type { Problem } from '../base/decodingProblem';
import { corruptionProblems, maxNesting, ProblemError } from '../base/decodingProblem';
import type { JsonValue } from '../formats/json';
import { isJsonObject, pathText, setProperty } from '../formats/json';
import { parseJson } from '../formats/parseJson';
import { WireReader, wireType } from '../protobuf/wireReader';
import type { UnknownField } from './decodedValue';
import { skippedField } from './fieldSelection';
import {
  emptyList,
  formatDuration,
  formatMicroTime,
  formatTime,
  isZero,
  onlyField,
  printAbsent,
  zeroOf,
} from './internal/protobuf/goTime';
import { canonicalQuantity } from './quantity';
import type { FieldType, MessageType } from './schema';
import { findMessage } from './schema';

type MutableObject = Record<string, JsonValue>;

/**
 * Maximum number of messages in one object. Two bytes can encode a message that prints many fields, so the result could
 * grow without limit.
 */
export const maxMessages = 0x10000;

/**
 * Maximum number of malformed JSON texts in one object. A failed parse takes ten times as long as a successful one, so
 * further texts are not parsed at all.
 */
const maxBadTexts = 100;

/** Maximum number of unknown fields to list. The bytes themselves are all kept. */
const maxUnknownFields = 1000;

export interface DecodedMessage {
  readonly object: MutableObject;
  readonly unknownFields: readonly UnknownField[];
  /**
   * The first part that was kept as it is because it is malformed, such as a quantity or JSON text; or the position at
   * which the bytes are corrupted. In that case, the object contains the fields before that position.
   */
  readonly problem: Problem | undefined;
}

/**
 * @param type See `FieldSelection.narrow` to decode only some fields.
 * @param bytes the whole value; offsets count from its beginning.
 * @throws {ProblemError} if the message is too large or nested too deep.
 */
export function decodeMessage(type: MessageType, bytes: Uint8Array, start: number, end: number): DecodedMessage {
  const decoder = new Decoder(new WireReader(bytes, start, end));
  const object = decoder.readableObject(type);
  return { object, unknownFields: decoder.unknownFields, problem: decoder.problem };
}

/**
 * Reads only `metadata`, which is field 1 of every kind, including unknown ones. Omits its managedFields, which are
 * most of its bytes, unless requested.
 *
 * @param reader at the beginning of the object's message.
 * @throws {ProblemError} if the bytes are not a message.
 */
export function decodeMetadata(reader: WireReader, { managedFields = false } = {}): MutableObject | undefined {
  objectMeta ??= findMessage('meta.v1.ObjectMeta');
  while (objectMeta && reader.hasMore) {
    const tag = reader.tag();
    if (tag === (1 << 3) + wireType.bytes) {
      const start = reader.lengthDelimited();
      const end = reader.position;
      reader.narrow(start, managedFields ? end : startOfManagedFields(reader, start, end));
      const metadata = new Decoder(reader).object(objectMeta);
      if (!managedFields && metadata.managedFields !== undefined) {
        delete metadata.managedFields;
      }
      return metadata;
    }
    reader.skip(tag);
  }
  return undefined;
}

let objectMeta: MessageType | undefined;

/**
 * The number of the field `managedFields` in metav1.ObjectMeta. It is the highest number, so Kubernetes writes the
 * field last.
 */
const managedFieldsNumber = 17;

/** Returns the offset after which only managed fields follow, or the end. */
export function startOfManagedFields(reader: WireReader, start: number, end: number): number {
  reader.position = start;
  const outerEnd = reader.end;
  reader.end = end;
  let last = end;
  while (reader.hasMore) {
    const place = reader.position;
    const tag = reader.tag();
    reader.skip(tag);
    if (tag >>> 3 !== managedFieldsNumber) {
      last = end;
    } else if (last === end) {
      last = place;
    }
  }
  reader.end = outerEnd;
  return last;
}

class Decoder {
  readonly unknownFields: UnknownField[] = [];
  problem: Problem | undefined;
  private readonly path: (string | number)[] = [];
  private depth = 0;
  private messages = 0;
  private badTexts = 0;
  private keepsReadable = false;

  constructor(private readonly reader: WireReader) {}

  readableObject(type: MessageType): MutableObject {
    this.keepsReadable = true;
    return this.object(type);
  }

  object(type: MessageType): MutableObject {
    const object: MutableObject = {};
    this.readMessage(type, object);
    printAbsent(type, object);
    return object;
  }

  /** Reads a message. Nothing after corrupted bytes can be trusted, but the fields before them are kept. */
  private readMessage(type: MessageType, object: MutableObject): void {
    try {
      this.readFields(type, object);
    } catch (error) {
      if (!this.keepsReadable || !(error instanceof ProblemError) || !corruptionProblems.has(error.code)) {
        throw error;
      }
      this.problem = { code: error.code, offset: error.offset };
      // Ends the loops of all messages around this one.
      this.reader.position = Number.MAX_SAFE_INTEGER;
    }
  }

  /**
   * Reads the message that fills the reader's range. If a writer split the message, continues with the fields that were
   * read before.
   */
  private message(type: MessageType, before: JsonValue | undefined): JsonValue {
    const object = type.json === 'object' && isJsonObject(before) ? (before as MutableObject) : {};
    this.readMessage(type, object);
    printAbsent(type, object);
    return type.json === 'object' ? object : onlyField(type, object);
  }

  private readFields(type: MessageType, object: MutableObject): void {
    if (++this.depth > maxNesting) {
      throw new ProblemError('tooDeep', this.reader.position);
    }
    if (++this.messages > maxMessages) {
      throw new ProblemError('tooLarge', this.reader.position);
    }
    const reader = this.reader;
    while (reader.position < reader.end) {
      const start = reader.position;
      const tag = reader.tag();
      const field = type.fields[tag >>> 3];
      if (field === undefined) {
        reader.skip(tag);
        this.addUnknown(tag >>> 3, start);
      } else if (field === skippedField) {
        reader.skip(tag);
      } else {
        this.readField(field, tag & 7, object);
      }
    }
    this.depth--;
  }

  private readField(field: FieldType, wire: number, object: MutableObject): void {
    const { name } = field;
    if (field.type === 'string' && field.shape === 'single' && wire === wireType.bytes) {
      // The most common fields by far, and most of them are empty. They cannot contain unknown fields, so no path is
      // kept.
      const text = this.reader.text();
      if (text !== '' || !field.omitsZero) {
        object[name] = text;
      } else if (object[name] !== undefined) {
        delete object[name];
      }
    } else if (field.shape === 'map') {
      this.path.push(name);
      object[name] ??= {};
      this.readMapEntry(field, wire, object[name] as MutableObject);
      this.path.pop();
    } else if (field.shape === 'list') {
      object[name] ??= [];
      const list = object[name] as JsonValue[];
      this.path.push(name, list.length);
      this.readElements(field, wire, list);
      this.path.pop();
      this.path.pop();
    } else if (field.isInline && field.message) {
      const outerEnd = this.enter(wire);
      this.readFields(field.message, object);
      this.reader.end = outerEnd;
    } else {
      this.path.push(name);
      const value = this.readValue(field, wire, object[name]) ?? emptyList(field) ?? null;
      this.path.pop();
      if (!field.omitsZero || !isZero(value)) {
        object[name] = value;
      } else if (object[name] !== undefined) {
        delete object[name];
      }
    }
  }

  /** Reads one element, or all of them if a writer packed the numbers. */
  private readElements(field: FieldType, wire: number, list: JsonValue[]): void {
    if (wire === wireType.bytes && isNumeric(field.type)) {
      const outerEnd = this.enter(wire);
      while (this.reader.hasMore) {
        list.push(this.readValue(field, field.type === 'double' ? wireType.fixed64 : wireType.varint, undefined));
      }
      this.reader.end = outerEnd;
    } else {
      list.push(this.readValue(field, wire, undefined));
    }
  }

  /** Reads a map entry, which is a separate message: field 1 is the key, field 2 the value. */
  private readMapEntry(field: FieldType, wire: number, map: MutableObject): void {
    const outerEnd = this.enter(wire);
    const reader = this.reader;
    let key = '';
    let value: JsonValue | undefined;
    while (reader.hasMore) {
      const tag = reader.tag();
      if (tag >>> 3 === 1) {
        expectWireType(tag & 7, wireType.bytes, reader);
        key = reader.text();
      } else if (tag >>> 3 === 2) {
        this.path.push(key);
        value = this.readValue(field, tag & 7, undefined);
        this.path.pop();
      } else {
        reader.skip(tag);
      }
    }
    setProperty(map, key, value ?? zeroOf(field));
    reader.end = outerEnd;
  }

  private readValue(field: FieldType, wire: number, before: JsonValue | undefined): JsonValue {
    const reader = this.reader;
    switch (field.type) {
      case 'string':
        expectWireType(wire, wireType.bytes, reader);
        return reader.text();
      case 'bytes': {
        expectWireType(wire, wireType.bytes, reader);
        const start = reader.lengthDelimited();
        return reader.base64Between(start, reader.position);
      }
      case 'bool':
        expectWireType(wire, wireType.varint, reader);
        return reader.int64() !== 0;
      case 'int32':
        expectWireType(wire, wireType.varint, reader);
        return reader.uint32() | 0;
      case 'int64':
        expectWireType(wire, wireType.varint, reader);
        return reader.int64();
      case 'double':
        expectWireType(wire, wireType.fixed64, reader);
        return reader.double();
      default: {
        const outerEnd = this.enter(wire);
        const value = field.message ? this.message(field.message, before) : this.readSpecial(field.type);
        reader.end = outerEnd;
        return value;
      }
    }
  }

  private readSpecial(type: FieldType['type']): JsonValue {
    const reader = this.reader;
    const start = reader.position;
    switch (type) {
      case 'Time':
        return start === reader.end ? null : formatTime(this.numbers().first, start);
      case 'MicroTime': {
        const { first, second } = this.numbers();
        return start === reader.end ? null : formatMicroTime(first, Number(second) | 0, start);
      }
      case 'Duration':
        return formatDuration(this.numbers().first);
      case 'IntOrString': {
        const { first, second, text } = this.numbers();
        return first === 0 ? Number(second) : text;
      }
      case 'Quantity': {
        const text = this.numbers().text;
        return start === reader.end ? '0' : this.quantity(text, start);
      }
      default:
        return this.rawJson();
    }
  }

  /** Reads the small messages of special types: numbers in fields 1 and 2, a string in field 1 or 3. */
  private numbers(): { first: number | bigint; second: number | bigint; text: string } {
    const reader = this.reader;
    const found = { first: 0 as number | bigint, second: 0 as number | bigint, text: '' };
    while (reader.hasMore) {
      const start = reader.position;
      const tag = reader.tag();
      const number = tag >>> 3;
      if ((tag & 7) === wireType.varint && number === 1) {
        found.first = reader.int64();
      } else if ((tag & 7) === wireType.varint && number === 2) {
        found.second = reader.uint32() | 0;
      } else if ((tag & 7) === wireType.bytes && (number === 1 || number === 3)) {
        found.text = reader.text();
      } else {
        reader.skip(tag);
        this.addUnknown(number, start);
      }
    }
    return found;
  }

  private quantity(text: string, offset: number): string {
    const canonical = canonicalQuantity(text);
    if (canonical === undefined) {
      this.problem ??= { code: 'badQuantity', offset };
    }
    return canonical ?? text;
  }

  /** Reads JSON text in field 1. Invalid JSON is returned as a string. */
  private rawJson(): JsonValue {
    const reader = this.reader;
    const start = reader.position;
    const { text } = this.numbers();
    if (text === '') {
      return null;
    }
    if (this.badTexts < maxBadTexts) {
      try {
        return parseJson(text);
      } catch {
        this.badTexts++;
        this.problem ??= { code: 'badJson', offset: start };
      }
    }
    return text;
  }

  /**
   * Narrows the reader to the length-delimited content that follows. Returns the previous end, which the caller must
   * restore.
   */
  private enter(wire: number): number {
    const reader = this.reader;
    expectWireType(wire, wireType.bytes, reader);
    const outerEnd = reader.end;
    const length = reader.uint32();
    const isCutOff = length > outerEnd - reader.position;
    if (isCutOff && !this.keepsReadable) {
      throw new ProblemError('truncated', reader.position);
    }
    if (isCutOff) {
      this.problem = { code: 'truncated', offset: outerEnd };
    } else {
      reader.end = reader.position + length;
    }
    return outerEnd;
  }

  private addUnknown(number: number, start: number): void {
    if (this.unknownFields.length < maxUnknownFields) {
      this.unknownFields.push({ path: pathText(this.path), number, start, end: this.reader.position });
    }
  }
}

function expectWireType(wire: number, expected: number, reader: WireReader): void {
  if (wire !== expected) {
    throw new ProblemError('wrongWireType', reader.position);
  }
}

function isNumeric(type: FieldType['type']): boolean {
  return type === 'int32' || type === 'int64' || type === 'bool' || type === 'double';
}
