/** Reads protobuf without a schema, and the envelope around an object. */

import { startsWithBytes, textFromBytes } from '../base/bytes';
import { type Problem, ProblemError, problemOf } from './json';

/** Wire types of the protobuf encoding. */
export const wireType = { varint: 0, fixed64: 1, bytes: 2, startGroup: 3, endGroup: 4, fixed32: 5 } as const;

/** Maximum length in bytes of strings that are checked byte by byte, which is faster than a call to the runtime. */
const shortText = 64;
/**
 * The bytes that are converted to text together. Each short string is a part of such a text, and keeps it in memory.
 */
const textWindow = 512;
const maxGroupNesting = 100;

/**
 * Reads the protobuf wire format from a range of bytes. Every error has its offset, and every length is compared with
 * the remaining bytes before it is used.
 *
 * `BinaryReader` of @bufbuild/protobuf has no offsets in its errors, allocates a bigint for each 64-bit number and
 * calls TextDecoder for each of the many short strings of an object.
 */
export class WireReader {
  position: number;
  /** The end of the message that is being read. */
  end: number;
  private view: Buffer | undefined;
  private limit: number;
  /** A part of the bytes as text, and its offset. */
  private latin1 = '';
  private latin1Start = 0;

  constructor(
    readonly bytes: Uint8Array,
    start = 0,
    end = bytes.length,
  ) {
    this.position = start;
    this.end = end;
    this.limit = end;
  }

  /** Is created on first use, because many readers only skip. */
  private get buffer(): Buffer {
    this.view ??= Buffer.from(this.bytes.buffer, this.bytes.byteOffset, this.bytes.length);
    return this.view;
  }

  /** Restricts the reader to a smaller range permanently. */
  narrow(start: number, end: number): void {
    this.position = start;
    this.end = end;
    this.limit = end;
  }

  get hasMore(): boolean {
    return this.position < this.end;
  }

  /** Reads a tag: field number × 8 + wire type. */
  tag(): number {
    const start = this.position;
    const tag = this.uint32();
    if (tag >>> 3 === 0 || (tag & 7) > 5) {
      throw new ProblemError('badTag', start);
    }
    return tag;
  }

  /** Reads the lower 32 bits of a varint, unsigned. */
  uint32(): number {
    const first = this.byte();
    if (first < 0x80) {
      return first;
    }
    let result = first & 0x7f;
    for (let shift = 7; shift < 70; shift += 7) {
      const byte = this.byte();
      if (shift < 32) {
        result |= (byte & 0x7f) << shift;
      }
      if (byte < 0x80) {
        return result >>> 0;
      }
    }
    throw new ProblemError('badVarint', this.position);
  }

  /** Reads a signed 64-bit varint. Returns a number if it is exact, otherwise a bigint. */
  int64(): number | bigint {
    const first = this.byte();
    if (first < 0x80) {
      return first;
    }
    // In pieces of 28 bits, which numbers hold exactly.
    let low = first & 0x7f;
    let middle = 0;
    let high = 0;
    for (let shift = 7; shift < 70; shift += 7) {
      const byte = this.byte();
      const bits = byte & 0x7f;
      if (shift < 28) {
        low |= bits << shift;
      } else if (shift < 56) {
        middle |= bits << (shift - 28);
      } else {
        high |= bits << (shift - 56);
      }
      if (byte < 0x80) {
        if (high === 0 && middle < 0x2000000) {
          return middle * 0x10000000 + low;
        }
        const exact = BigInt.asIntN(64, (BigInt(high) << 56n) | (BigInt(middle) << 28n) | BigInt(low));
        const rounded = Number(exact);
        return Number.isSafeInteger(rounded) ? rounded : exact;
      }
    }
    throw new ProblemError('badVarint', this.position);
  }

  double(): number {
    const start = this.skipBytes(8);
    return this.buffer.readDoubleLE(start);
  }

  /** Reads a length and skips the content. Returns the start of the content; its end is the new position. */
  lengthDelimited(): number {
    return this.skipBytes(Number(this.int64()));
  }

  /** Reads a length, and returns that many bytes as a view. */
  content(): Uint8Array {
    const start = this.lengthDelimited();
    return this.bytes.subarray(start, this.position);
  }

  text(): string {
    const start = this.lengthDelimited();
    return start === this.position ? '' : this.textBetween(start, this.position);
  }

  /** Returns UTF-8 text. Malformed sequences become U+FFFD, as in Go's encoding/json. */
  textBetween(start: number, end: number): string {
    if (end - start > shortText) {
      return this.buffer.toString('utf8', start, end);
    }
    for (let position = start; position < end; position++) {
      if ((this.bytes[position] as number) >= 0x80) {
        return this.buffer.toString('utf8', start, end);
      }
    }
    if (start < this.latin1Start || end > this.latin1Start + this.latin1.length) {
      this.latin1Start = start;
      this.latin1 = this.buffer.toString('latin1', start, Math.min(this.limit, start + textWindow));
    }
    return this.latin1.substring(start - this.latin1Start, end - this.latin1Start);
  }

  base64Between(start: number, end: number): string {
    return this.buffer.toString('base64', start, end);
  }

  /** Skips a field whose tag was just read. */
  skip(tag: number): void {
    const start = this.position;
    switch (tag & 7) {
      case wireType.varint:
        this.int64();
        return;
      case wireType.fixed64:
        this.skipBytes(8);
        return;
      case wireType.bytes:
        this.lengthDelimited();
        return;
      case wireType.fixed32:
        this.skipBytes(4);
        return;
      case wireType.startGroup:
        this.skipGroup(start);
        return;
      default:
        throw new ProblemError('badTag', start);
    }
  }

  private skipGroup(start: number): void {
    for (let depth = 1; depth > 0; ) {
      const tag = this.tag();
      if ((tag & 7) === wireType.startGroup) {
        depth++;
        if (depth > maxGroupNesting) {
          throw new ProblemError('tooDeep', start);
        }
      } else if ((tag & 7) === wireType.endGroup) {
        depth--;
      } else {
        this.skip(tag);
      }
    }
  }

  private byte(): number {
    if (this.position >= this.end) {
      throw new ProblemError('truncated', this.position);
    }
    return this.bytes[this.position++] as number;
  }

  private skipBytes(length: number): number {
    const start = this.position;
    if (length < 0 || length > this.end - start) {
      throw new ProblemError('truncated', start);
    }
    this.position = start + length;
    return start;
  }
}

/**
 * Calls `visit` for each field, and skips those for which it returns false. Returns false if the message is malformed.
 */
export function readFields(reader: WireReader, start: number, end: number, visit: (tag: number) => boolean): boolean {
  reader.narrow(start, end);
  try {
    while (reader.hasMore) {
      const tag = reader.tag();
      if (!visit(tag)) {
        reader.skip(tag);
      }
    }
    return true;
  } catch (error) {
    if (error instanceof ProblemError) {
      return false;
    }
    throw error;
  }
}

/** Returns true if the bytes from `start` on are complete fields of a message. It does not examine their content. */
export function hasWholeFields(bytes: Uint8Array, start = 0): boolean {
  return readFields(new WireReader(bytes), start, bytes.length, () => false);
}

/**
 * `k8s\0`. Every protobuf value of the API server begins with it (k8s.io/apimachinery, runtime/serializer/protobuf).
 */
const magic = Uint8Array.of(0x6b, 0x38, 0x73, 0x00);

/** The envelope that the API server writes around each object: runtime.Unknown. */
export interface Envelope {
  readonly apiVersion: string;
  readonly kind: string;
  /** The position of the object's message, in bytes from the beginning of the value. */
  readonly start: number;
  readonly end: number;
  /** Set if the value is truncated. */
  readonly problem?: Problem;
}

export function hasEnvelope(value: Uint8Array): boolean {
  return startsWithBytes(value, magic);
}

/**
 * Reads the envelope. If the value is truncated, returns the kind and the position of the object together with the
 * problem.
 * @throws {ProblemError} if the bytes after the prefix are not an envelope.
 */
export function readEnvelope(value: Uint8Array): Envelope {
  const reader = new WireReader(value, magic.length);
  const envelope = { apiVersion: '', kind: '', start: value.length, end: value.length };
  try {
    while (reader.hasMore) {
      readField(reader, envelope);
    }
  } catch (error) {
    if (envelope.kind === '' || !(error instanceof ProblemError) || error.code !== 'truncated') {
      throw error;
    }
    const { code, offset } = error;
    return { ...envelope, problem: { code, offset } };
  }
  if (envelope.kind === '') {
    throw new ProblemError('badEnvelope', magic.length);
  }
  return envelope;
}

function readField(reader: WireReader, envelope: { -readonly [Name in keyof Envelope]: Envelope[Name] }): void {
  const offset = reader.position;
  const tag = reader.tag();
  if ((tag & 7) !== wireType.bytes) {
    reader.skip(tag);
    return;
  }
  const number = tag >>> 3;
  if (number === 2) {
    // The beginning of the object is known even if its end is missing.
    const before = reader.position;
    const length = reader.uint32();
    envelope.start = reader.position;
    envelope.end = Math.min(reader.end, reader.position + length);
    reader.position = before;
    reader.lengthDelimited();
    return;
  }
  const start = reader.lengthDelimited();
  if (number === 1) {
    const { apiVersion = envelope.apiVersion, kind = envelope.kind } = typeMetaAt(reader.bytes, start, reader.position);
    envelope.apiVersion = apiVersion;
    envelope.kind = kind;
  } else if (number === 3 && reader.position > start) {
    // contentEncoding: nothing writes one, and its meaning is not specified.
    throw new ProblemError('badEnvelope', offset);
  }
}

/**
 * Returns a reader of the object's message, without reading the kind.
 *
 * @throws {ProblemError} if the bytes after the prefix are not an envelope.
 */
export function readerOfMessage(value: Uint8Array): WireReader {
  const reader = new WireReader(value, magic.length);
  let start = value.length;
  let end = value.length;
  while (reader.hasMore) {
    const tag = reader.tag();
    if (tag === (2 << 3) + wireType.bytes) {
      start = reader.lengthDelimited();
      end = reader.position;
    } else {
      reader.skip(tag);
    }
  }
  reader.narrow(start, end);
  return reader;
}

type TypeMeta = Partial<Pick<Envelope, 'apiVersion' | 'kind'>>;

/**
 * The last types, by their length in bytes. A cluster has few of them, and comparing one is faster than making its
 * strings.
 */
const recentTypes: ({ readonly bytes: Uint8Array; readonly type: TypeMeta } | undefined)[] = Array.from({
  length: 100,
});

function typeMetaAt(value: Uint8Array, start: number, end: number): TypeMeta {
  const bytes = value.subarray(start, end);
  const recent = recentTypes[bytes.length];
  if (recent && startsWithBytes(bytes, recent.bytes)) {
    return recent.type;
  }
  const type = readTypeMeta(new WireReader(value, start, end));
  if (bytes.length < recentTypes.length) {
    recentTypes[bytes.length] = { bytes: new Uint8Array(bytes), type };
  }
  return type;
}

function readTypeMeta(reader: WireReader): TypeMeta {
  let apiVersion: string | undefined;
  let kind: string | undefined;
  while (reader.hasMore) {
    const tag = reader.tag();
    if (tag === (1 << 3) + wireType.bytes) {
      apiVersion = reader.text();
    } else if (tag === (2 << 3) + wireType.bytes) {
      kind = reader.text();
    } else {
      reader.skip(tag);
    }
  }
  return { apiVersion, kind };
}

/** A protobuf field that was read without a schema. `text`, `message` and `bytes` are guessed from its content. */
export type WireField = {
  readonly number: number;
  /** In bytes from the beginning of the value, starting with the field's tag. */
  readonly start: number;
  /** In bytes from the beginning of the value, exclusive. */
  readonly end: number;
} & (
  | { readonly wire: 'varint'; readonly value: number | bigint }
  | { readonly wire: 'fixed32' | 'fixed64' | 'group'; readonly bytes: Uint8Array }
  | { readonly wire: 'text'; readonly text: string }
  | { readonly wire: 'message'; readonly fields: readonly WireField[] }
  | { readonly wire: 'bytes'; readonly bytes: Uint8Array }
);

/** Maximum depth of messages. Deeper ones are shown as bytes. */
const maxDepth = 16;
/** Maximum number of fields in one view. */
const maxFields = 5000;

export interface Structure {
  readonly fields: readonly WireField[];
  /** Where reading stopped, if that was before the end; `tooLarge` if there are more fields than a view holds. */
  readonly problem?: Problem;
}

/** Returns the fields within a range, up to the first one that cannot be read. Never throws. */
export function readStructure(bytes: Uint8Array, start: number, end: number): Structure {
  const fields: WireField[] = [];
  try {
    readWireFields(new WireReader(bytes, start, end), fields, 0, { left: maxFields });
    return { fields };
  } catch (error) {
    return { fields, problem: problemOf(error) };
  }
}

function readWireFields(reader: WireReader, fields: WireField[], depth: number, budget: { left: number }): void {
  while (reader.hasMore) {
    // A failed attempt also uses up the budget, so that nesting cannot multiply the work.
    budget.left--;
    if (budget.left < 0) {
      throw new ProblemError('tooLarge', reader.position);
    }
    fields.push(readWireField(reader, depth, budget));
  }
}

function readWireField(reader: WireReader, depth: number, budget: { left: number }): WireField {
  const start = reader.position;
  const tag = reader.tag();
  const number = tag >>> 3;
  const content = reader.position;
  switch (tag & 7) {
    case wireType.varint: {
      const value = reader.int64();
      return { number, start, end: reader.position, wire: 'varint', value };
    }
    case wireType.bytes: {
      const from = reader.lengthDelimited();
      const end = reader.position;
      return { number, start, end, ...lookAt(reader.bytes, from, end, depth, budget) };
    }
    default: {
      reader.skip(tag);
      const wire = nameSkippedWireType(tag & 7);
      return { number, start, end: reader.position, wire, bytes: reader.bytes.subarray(content, reader.position) };
    }
  }
}

function nameSkippedWireType(wire: number): 'fixed32' | 'fixed64' | 'group' {
  switch (wire) {
    case wireType.fixed32:
      return 'fixed32';
    case wireType.fixed64:
      return 'fixed64';
    default:
      return 'group';
  }
}

function lookAt(bytes: Uint8Array, start: number, end: number, depth: number, budget: { left: number }) {
  const content = bytes.subarray(start, end);
  const text = content.some(isControl) ? undefined : textFromBytes(content);
  if (text !== undefined) {
    return { wire: 'text', text } as const;
  }
  if (depth < maxDepth) {
    const fields: WireField[] = [];
    try {
      readWireFields(new WireReader(bytes, start, end), fields, depth + 1, budget);
      return { wire: 'message', fields } as const;
    } catch {
      // This is not a message, so it is shown as bytes.
    }
  }
  return { wire: 'bytes', bytes: content } as const;
}

/**
 * Returns true for bytes that text never contains: control characters other than tab, line feed and carriage return.
 */
function isControl(byte: number): boolean {
  return byte < 0x20 ? byte !== 0x09 && byte !== 0x0a && byte !== 0x0d : byte === 0x7f;
}
