/**
 * Applies the differences between two objects to the message that one of them was decoded from. Everything they have in
 * common, and everything that is not in the schema table, is copied byte for byte. Only the fields that differ are
 * written again, and the lengths of the messages around them.
 */

import { joinBytes } from '../../../base/bytes';
import { getOrCreate } from '../../../base/collections';
import { equalJson, type JsonObject, type JsonValue, listAt, objectAt } from '../../../formats/json';
import { editJsonText } from '../../../formats/jsonText';
import { matchElements } from '../../../formats/matchElements';
import { ByteWriter, readSpans, type WireSpan } from '../../../protobuf/byteWriter';
import { wireType } from '../../../protobuf/wireReader';
import type { FieldType, MessageType } from '../../schema';
import {
  compareBytewise,
  encodeContent,
  encodeElement,
  encodeField,
  encodeMapEntry,
  fieldValue,
  messageFields,
} from './encodeMessage';

/** The new bytes of each occurrence of a field, including new elements that follow it. */
type Replacement = ReadonlyMap<WireSpan, ByteWriter>;

/**
 * @param bytes contains the message, from `start` to `end`.
 * @param before the object that `decodeMessage` returns for it.
 * @returns the new message, or the same bytes if the objects are equal.
 */
export function mergeMessage(
  type: MessageType,
  bytes: Uint8Array,
  start: number,
  end: number,
  before: JsonObject,
  after: JsonObject,
): Uint8Array {
  const changed = type.fields.filter(field => field !== undefined && differs(field, before, after)) as FieldType[];
  if (changed.length === 0) {
    return bytes.subarray(start, end);
  }
  const spans = readSpans(bytes, start, end);
  const replacements = new Map<number, Replacement>();
  const missing: FieldType[] = [];
  for (const field of changed) {
    const own = spans.filter(({ number }) => number === field.number);
    if (own.length === 0) {
      missing.push(field);
    } else {
      replacements.set(field.number, replace(field, bytes, own, fieldValue(field, before), fieldValue(field, after)));
    }
  }
  const writer = new ByteWriter();
  const add = (field: FieldType) => encodeField(field, fieldValue(field, after), writer);
  for (const span of spans) {
    while (missing[0] && missing[0].number < span.number) {
      add(missing.shift() as FieldType);
    }
    const replacement = replacements.get(span.number);
    if (replacement === undefined) {
      writer.copy(bytes, span.start, span.end);
    } else {
      writer.copy(replacement.get(span)?.finish() ?? new Uint8Array());
    }
  }
  missing.forEach(add);
  return writer.finish();
}

function differs(field: FieldType, before: JsonObject, after: JsonObject): boolean {
  if (field.isInline && field.message) {
    return field.message.fields.some(inner => inner !== undefined && differs(inner, before, after));
  }
  return !equalJson(fieldValue(field, before), fieldValue(field, after));
}

function replace(
  field: FieldType,
  bytes: Uint8Array,
  spans: readonly WireSpan[],
  before: JsonValue | undefined,
  after: JsonValue | undefined,
): Replacement {
  const [first] = spans as readonly [WireSpan, ...WireSpan[]];
  if (field.shape === 'list') {
    return replaceList(field, bytes, spans, listAt(before), listAt(after));
  }
  if (field.shape === 'map') {
    return replaceMap(field, bytes, spans, objectAt(before), objectAt(after));
  }
  const writer = new ByteWriter();
  if (after === undefined || after === null || first.wire !== wireType.bytes || !isMessage(field)) {
    encodeField(field, after, writer);
  } else {
    // A message in several pieces is one message: the pieces are concatenated (protobuf's rule for merging).
    const pieces = spans.map(({ content, end }) => bytes.subarray(content, end));
    const content = pieces.length === 1 ? (pieces[0] as Uint8Array) : joinBytes(pieces);
    writer.bytesField(field.number, mergeContent(field, content, before, after));
  }
  return new Map([[first, writer]]);
}

function isMessage({ type }: FieldType): boolean {
  return !['string', 'bytes', 'bool', 'int32', 'int64', 'double'].includes(type);
}

/** Merges the content of one message value. */
function mergeContent(
  field: FieldType,
  content: Uint8Array,
  before: JsonValue | undefined,
  after: JsonValue,
): Uint8Array {
  const { message } = field;
  if (message) {
    const old = messageFields(message, before);
    const now = messageFields(message, after);
    return mergeMessage(message, content, 0, content.length, old, now);
  }
  const spans = readSpans(content, 0, content.length);
  const fresh =
    field.type === 'RawJson' ? editRawJson(field, content, spans, before, after) : encodeContent(field, after);
  // The few known fields of these types are written again. Other fields, from a newer Kubernetes, are kept.
  const known = new Set([1, 2, 3].slice(0, knownNumbers[field.type] ?? 1));
  const unknown = spans
    .filter(({ number }) => !known.has(number))
    .map(({ start, end }) => content.subarray(start, end));
  return joinBytes([fresh, ...unknown]);
}

/** How many field numbers the types with a special JSON form use; 1 for types that are not listed. */
const knownNumbers: Readonly<Partial<Record<FieldType['type'], number>>> = { Time: 2, MicroTime: 2, IntOrString: 3 };

function editRawJson(
  field: FieldType,
  content: Uint8Array,
  spans: readonly WireSpan[],
  before: JsonValue | undefined,
  after: JsonValue,
): Uint8Array {
  const raw = spans.findLast(({ number, wire }) => number === 1 && wire === wireType.bytes);
  const writer = new ByteWriter();
  // Only objects and lists have parts to keep, and only they were certainly parsed from JSON.
  if (raw && typeof before === 'object' && before !== null) {
    const text = Buffer.from(content.subarray(raw.content, raw.end)).toString();
    writer.textField(1, editJsonText(text, after));
    return writer.finish();
  }
  return encodeContent(field, after);
}

function replaceList(
  field: FieldType,
  bytes: Uint8Array,
  spans: readonly WireSpan[],
  before: readonly JsonValue[],
  after: readonly JsonValue[],
): Replacement {
  const [first] = spans as readonly [WireSpan, ...WireSpan[]];
  const inPlace = new Map<WireSpan, ByteWriter>();
  // Elements that a writer packed into one field have no separate positions. They are written one by one, as Kubernetes
  // does.
  const isOneEach = spans.length === before.length;
  const matches = isOneEach ? matchElements(before, after) : after.map(() => undefined);
  const kept = matches.filter(match => match !== undefined);
  const isInOrder = kept.every((match, index) => index === 0 || (kept[index - 1] as number) < match);
  let place = first;
  for (const [index, item] of after.entries()) {
    const match = matches[index];
    const span = match === undefined ? undefined : spans[match];
    place = isInOrder && span ? span : place;
    const writer = getOrCreate(inPlace, place, () => new ByteWriter());
    if (span && equalJson(before[match as number], item)) {
      writer.copy(bytes, span.start, span.end);
    } else if (span && isMessage(field)) {
      const content = bytes.subarray(span.content, span.end);
      writer.bytesField(field.number, mergeContent(field, content, before[match as number], item));
    } else {
      encodeElement(field, field.number, item, writer);
    }
  }
  return inPlace;
}

function replaceMap(
  field: FieldType,
  bytes: Uint8Array,
  spans: readonly WireSpan[],
  before: JsonObject,
  after: JsonObject,
): Replacement {
  const keys = spans.map(span => mapKey(bytes, span));
  const lastOf = new Map(keys.map((key, index) => [key, index]));
  const inPlace = new Map<WireSpan, ByteWriter>();
  const added = Object.keys(after)
    .filter(key => !lastOf.has(key))
    .sort(compareBytewise);
  let next = 0;
  const writeAdded = (writer: ByteWriter, end?: string): void => {
    for (let key = added[next]; key !== undefined; key = added[++next]) {
      if (end !== undefined && compareBytewise(key, end) >= 0) {
        return;
      }
      writer.bytesField(field.number, encodeMapEntry(field, key, after[key] as JsonValue));
    }
  };
  for (const [index, span] of spans.entries()) {
    const key = keys[index] as string;
    const writer = new ByteWriter();
    writeAdded(writer, key);
    if (Object.hasOwn(after, key)) {
      const value = after[key] as JsonValue;
      if (equalJson(before[key], value)) {
        writer.copy(bytes, span.start, span.end);
      } else if (lastOf.get(key) === index) {
        // If two entries have the same key, the last one counts, so that is the one to change.
        const entry = bytes.subarray(span.content, span.end);
        writer.bytesField(field.number, mergeMapEntry(field, entry, before[key], value));
      }
    }
    if (index === spans.length - 1) {
      writeAdded(writer);
    }
    inPlace.set(span, writer);
  }
  return inPlace;
}

function mapKey(bytes: Uint8Array, { content, end }: WireSpan): string {
  const key = readSpans(bytes, content, end).findLast(({ number, wire }) => number === 1 && wire === wireType.bytes);
  return key ? Buffer.from(bytes.subarray(key.content, key.end)).toString() : '';
}

/** Merges a map entry, which is a separate message: field 1 is the key, field 2 the value. */
function mergeMapEntry(
  field: FieldType,
  entry: Uint8Array,
  before: JsonValue | undefined,
  after: JsonValue,
): Uint8Array {
  const spans = readSpans(entry, 0, entry.length);
  const last = spans.findLast(({ number }) => number === 2);
  const writer = new ByteWriter();
  for (const span of spans) {
    if (span.number !== 2) {
      writer.copy(entry, span.start, span.end);
    } else if (span === last && isMessage(field)) {
      writer.bytesField(2, mergeContent(field, entry.subarray(span.content, span.end), before, after));
    } else if (span === last) {
      encodeElement(field, 2, after, writer);
    }
  }
  if (last === undefined) {
    encodeElement(field, 2, after, writer);
  }
  return writer.finish();
}
