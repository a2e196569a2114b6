/**
 * The encoding that all messages share: protobuf, with 64-bit numbers as bigint and fields that can outlive their
 * message.
 */

import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { EtcdscopeError } from '../../base/errors';

export { BinaryReader, BinaryWriter, WireType };

/** A remote procedure: its path, and how its request and response are encoded and decoded. */
export interface Method<Request, Response> {
  /** The gRPC path, for example /etcdserverpb.KV/Range. */
  readonly path: string;
  /** True if sending the request twice could change the store twice. */
  readonly isWrite: boolean;
  /**
   * Returns the first key of a request whose response a quorum agrees on. Undefined if the member responds on its own.
   */
  agreedKey?(request: Request): Uint8Array | undefined;
  /**
   * Returns the maximum size of a response, in bytes. Defaults to {@link defaultMaxResponseBytes}. The limit of the
   * connection applies as well.
   */
  maxResponseBytes?(request: Request): number;
  encode(request: Request): Uint8Array;
  /**
   * Decodes a response, up to what the request can have asked for.
   * @throws {EtcdscopeError} `message.notAskedFor` for a response that has more; any other error for an invalid
   * message.
   */
  decode(bytes: Uint8Array, request: Request): Response;
}

/** Calls a method, on a connection that the sender selects. */
export type Send = <Request, Response>(method: Method<Request, Response>, request: Request) => Promise<Response>;

/** Enough for every response without keys and values. */
export const defaultMaxResponseBytes = 1024 * 1024;

/** An encoded request, and the maximum size of its response. */
export interface EncodedRequest {
  /** The gRPC path. */
  readonly path: string;
  readonly message: Uint8Array;
  readonly maxResponseBytes: number;
}

export function encodeRequest<Request>(method: Method<Request, unknown>, request: Request): EncodedRequest {
  return {
    path: method.path,
    message: method.encode(request),
    maxResponseBytes: method.maxResponseBytes?.(request) ?? defaultMaxResponseBytes,
  };
}

/**
 * The maximum number of fields of a message, without list items. etcd's largest message has 13, and newer versions can
 * add some. An empty field takes two bytes, so without a limit a small message could keep the process busy for seconds.
 */
const maxSingleFields = 40;

/** Reads a field and returns true, or returns false to skip it. */
type FieldReader = (fieldNumber: number, wireType: WireType, reader: BinaryReader) => boolean;

/**
 * Reads the fields of a message. Skips those that `read` does not handle, such as those of a newer server.
 * @throws {EtcdscopeError} `message.notAskedFor` with fact `maxItems` for more fields than such a message can have.
 */
export function readFields(bytes: Uint8Array, read: FieldReader): void {
  readFieldsAndItems(bytes, 0, read);
}

/**
 * Like {@link readFields}, for a message with lists.
 * @param maxItems The maximum number of items of all its lists together.
 */
export function readFieldsAndItems(bytes: Uint8Array, maxItems: number, read: FieldReader): void {
  const reader = new BinaryReader(bytes);
  for (let fields = 0; reader.pos < reader.len; fields++) {
    checkFieldCount(fields, maxItems);
    const [fieldNumber, wireType] = reader.tag();
    if (!read(fieldNumber, wireType, reader)) {
      skipField(reader, fieldNumber, wireType);
    }
  }
  if (reader.pos > reader.len) {
    throw new RangeError('A field ends beyond its message');
  }
}

/** One field of a message, for {@link decoderOf}. */
interface Field<T> {
  readonly number: number;
  /** Returns the value for a message that omits the field. */
  initial(): T;
  /** @param before The value so far: a field can occur several times. */
  read(reader: BinaryReader, before: T): T;
}

/**
 * A field of which the last occurrence counts. If `initial` is undefined, a message without the field has no such
 * property.
 */
export function field<T>(number: number, read: (reader: BinaryReader) => T, initial: T): Field<T> {
  return { number, initial: () => initial, read: reader => read(reader) };
}

/** A repeated field. */
export function listField<T>(number: number, read: (reader: BinaryReader) => T): Field<T[]> {
  return {
    number,
    initial: () => [],
    read: (reader, items) => {
      items.push(read(reader));
      return items;
    },
  };
}

/** Returns a function that reads a message with these fields, as {@link readFieldsAndItems} does. */
export function decoderOf<Message>(
  fields: { readonly [Name in keyof Message]: Field<Message[Name]> },
  maxItems = 0,
): (bytes: Uint8Array) => Message {
  const named = Object.entries<Field<unknown>>(fields).map(([name, each]) => ({ name, ...each }));
  const byNumber = new Map(named.map(each => [each.number, each]));
  return bytes => {
    const message: Record<string, unknown> = {};
    for (const { name, initial } of named) {
      const value = initial();
      if (value !== undefined) {
        message[name] = value;
      }
    }
    readFieldsAndItems(bytes, maxItems, (fieldNumber, _wireType, reader) => {
      const known = byNumber.get(fieldNumber);
      if (known) {
        message[known.name] = known.read(reader, message[known.name]);
      }
      return known !== undefined;
    });
    return message as Message;
  };
}

/** Call this before reading another field of a message. */
export function checkFieldCount(fields: number, maxItems = 0): void {
  if (fields >= maxSingleFields + maxItems) {
    throw new EtcdscopeError('message.notAskedFor', { maxItems });
  }
}

/** Skips a field in one step. The caller must check that the field ends within its message. */
export function skipField(reader: BinaryReader, fieldNumber: number, wireType: WireType): void {
  switch (wireType) {
    case WireType.LengthDelimited: {
      const length = reader.uint32();
      // The reader's own method creates a view of the skipped bytes, which takes ten times as long.
      reader.pos += length;
      return;
    }
    case WireType.StartGroup:
      // Groups would be read field by field, and proto3 has none.
      throw new RangeError('A message has a group');
    default:
      reader.skip(wireType, fieldNumber);
  }
}

export function readInt64(reader: BinaryReader): bigint {
  return BigInt(reader.int64());
}

export function readUint64(reader: BinaryReader): bigint {
  return BigInt(reader.uint64());
}

/** Reads a count that the server sends as int64. Throws if it is negative or not a safe integer. */
export function readCount(reader: BinaryReader): number {
  const count = Number(reader.int64());
  if (!Number.isSafeInteger(count) || count < 0) {
    throw new RangeError('A count is out of range');
  }
  return count;
}

/**
 * Reads the bytes of a field that the caller keeps. They are copied unless they make up more than half of the message,
 * so that keeping a key does not keep a page of values in memory, while a large value is not held twice.
 */
export function readBytesToKeep(reader: BinaryReader): Uint8Array {
  const view = reader.bytes();
  return view.length * 2 > view.buffer.byteLength ? view : view.slice();
}

/**
 * The maximum size of a name, an address or a sentence, in bytes. The longest valid ones are addresses with a DNS name
 * of 253.
 */
const maxTextBytes = 500;

/** Reads text from a server that is displayed to users. Truncates it if it is longer than any valid text. */
export function readText(reader: BinaryReader, maxBytes = maxTextBytes): string {
  const bytes = reader.bytes();
  // In stream mode, the decoder omits a character that is cut in the middle.
  const isCut = bytes.length > maxBytes;
  const text = new TextDecoder().decode(bytes.subarray(0, maxBytes), { stream: isCut });
  return isCut ? `${text}…` : text;
}

export function writeBytes(writer: BinaryWriter, fieldNumber: number, bytes: Uint8Array | undefined): void {
  if (bytes !== undefined && bytes.length > 0) {
    writer.tag(fieldNumber, WireType.LengthDelimited).bytes(bytes);
  }
}

export function writeText(writer: BinaryWriter, fieldNumber: number, text: string): void {
  if (text !== '') {
    writer.tag(fieldNumber, WireType.LengthDelimited).string(text);
  }
}

export function writeInt64(writer: BinaryWriter, fieldNumber: number, value: bigint | number | undefined): void {
  if (value !== undefined && BigInt(value) !== 0n) {
    writer.tag(fieldNumber, WireType.Varint).int64(BigInt(value));
  }
}

export function writeFlag(writer: BinaryWriter, fieldNumber: number, flag: boolean | undefined): void {
  if (flag) {
    writer.tag(fieldNumber, WireType.Varint).bool(true);
  }
}

/** Writes a 32-bit number or an enum value. */
export function writeNumber(writer: BinaryWriter, fieldNumber: number, value: number): void {
  if (value !== 0) {
    writer.tag(fieldNumber, WireType.Varint).int32(value);
  }
}

/** Writes a nested message. */
export function writeMessage(writer: BinaryWriter, fieldNumber: number, write: (writer: BinaryWriter) => void): void {
  writer.tag(fieldNumber, WireType.LengthDelimited).fork();
  write(writer);
  writer.join();
}

/** Returns the message that `write` writes. */
export function encoded(write: (writer: BinaryWriter) => void): Uint8Array {
  const writer = new BinaryWriter();
  write(writer);
  return writer.finish();
}
