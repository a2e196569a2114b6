/**
 * Reads CBOR (RFC 8949) as Kubernetes stores it. What its API server accepts and rejects is defined in
 * k8s.io/apimachinery, pkg/runtime/serializer/cbor/internal/modes/decode.go.
 *
 * The tokens come from cborg: no native add-on, 22 KB in a bundle, and a tokenizer that reports its position, never
 * recurses and allocates nothing for a length that exceeds the data. cbor-x (38 KB, loads a native add-on) rejects
 * names that are byte strings, which is how Kubernetes writes them, and accepts duplicate names, invalid UTF-8 and a
 * lone break.
 */

import { type Token, Tokenizer, Type } from 'cborg';
import { textFromBytes } from '../base/bytes';
import { maxNesting, ProblemError } from '../base/decodingProblem';
import { type JsonObject, type JsonValue, setProperty } from './json';

/** The range of an item, as offsets in the whole value. */
export interface CborSpan {
  readonly start: number;
  readonly end: number;
}

export interface CborEntry {
  readonly name: string;
  readonly key: CborSpan;
  readonly value: CborSpan;
}

/** The major types (RFC 8949, table 1): the first three bits of an item. */
const major = { unsigned: 0, negative: 1, bytes: 2, text: 3, list: 4, map: 5, tag: 6 } as const;
const breakByte = 0xff;
/** Maximum length of strings that are decoded here instead of by the runtime, in bytes. */
const maxShort = 12;
/**
 * Minimum average size of an item. Items, including names, cost memory and time by their number, and one can be as
 * small as a byte. In the objects of Kubernetes' API test data and of a real cluster, an item takes at least 5.9 bytes
 * on average; the median is 9.6.
 */
const minItemBytes = 5.5;
/** Number of items that a small value may contain, whatever its size. */
const maxSmallItems = 50_000;

/**
 * "Expected later encoding" (RFC 8949, 3.4.5.2): how byte strings inside the tag are converted to text. Go's []byte
 * uses base64.
 */
const laterEncodings = new Map<number | bigint, BufferEncoding>([
  [21, 'base64url'],
  [22, 'base64'],
  [23, 'hex'],
]);
/** Seconds since 1970, which would be shown as a time, and numbers of arbitrary size. Kubernetes writes neither. */
const refusedTags = new Set<number | bigint>([1, 2, 3]);

export class CborReader {
  private readonly tokens: Tokenizer;
  private readonly buffer: Buffer;
  private itemsLeft: number;

  /** @param start offset of the first item in `bytes`. */
  constructor(
    bytes: Uint8Array,
    private readonly start: number,
  ) {
    this.tokens = new Tokenizer(bytes.subarray(start), { retainStringBytes: true, allowBigInt: true });
    this.buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.itemsLeft = Math.max(maxSmallItems, bytes.length / minItemBytes);
  }

  /** The offset of the next item. */
  get position(): number {
    return this.start + this.tokens.pos();
  }

  /** @throws {ProblemError} if the bytes are not valid CBOR, or if the API server would reject them. */
  value(depth = 0, later?: BufferEncoding): JsonValue {
    const at = this.position;
    if (depth > maxNesting) {
      throw new ProblemError('tooDeep', at);
    }
    const token = this.next();
    switch (token.type.major) {
      case major.unsigned:
      case major.negative:
        return token.value as number | bigint;
      case major.bytes:
        return later === undefined ? this.text(token) : Buffer.from(token.value as Uint8Array).toString(later);
      case major.text:
        return this.text(token);
      case major.list: {
        const list: JsonValue[] = [];
        const count = this.count(token, 1);
        while (!this.isEnd(list.length, count)) {
          list.push(this.value(depth + 1, later));
        }
        return list;
      }
      case major.map:
        return this.map(this.count(token, 2), depth + 1, later);
      case major.tag:
        return this.tagged(token.value as number | bigint, at, depth + 1, later);
      default:
        return simpleValue(token, at);
    }
  }

  /** Returns the entries of the next item if it is a map, otherwise undefined. */
  entries(): CborEntry[] | undefined {
    const token = this.next();
    if (token.type.major !== major.map) {
      return undefined;
    }
    const entries: CborEntry[] = [];
    const count = this.count(token, 2);
    while (!this.isEnd(entries.length, count)) {
      const start = this.position;
      const name = this.name();
      entries.push({ name, key: { start, end: this.position }, value: this.span() });
    }
    return entries;
  }

  /** Returns the items of the next item if it is a list, otherwise undefined. */
  items(): CborSpan[] | undefined {
    const token = this.next();
    if (token.type.major !== major.list) {
      return undefined;
    }
    const items: CborSpan[] = [];
    const count = this.count(token, 1);
    while (!this.isEnd(items.length, count)) {
      items.push(this.span());
    }
    return items;
  }

  private span(): CborSpan {
    const start = this.position;
    this.value();
    return { start, end: this.position };
  }

  private map(count: number, depth: number, later: BufferEncoding | undefined): JsonObject {
    const object: Record<string, JsonValue> = {};
    for (let index = 0; !this.isEnd(index, count); index++) {
      const at = this.position;
      const name = this.name();
      if (Object.hasOwn(object, name)) {
        throw new ProblemError('badCbor', at);
      }
      setProperty(object, name, this.value(depth, later));
    }
    return object;
  }

  /**
   * Reads a key of a map. Kubernetes writes byte strings but also reads text strings; the same name in both forms is
   * the same key.
   */
  private name(): string {
    const at = this.position;
    const token = this.next();
    if (token.type.major !== major.bytes && token.type.major !== major.text) {
      throw new ProblemError('badCbor', at);
    }
    return this.text(token);
  }

  /** Reads the content of a tag. For unknown tags, the API server shows the content alone. */
  private tagged(tag: number | bigint, at: number, depth: number, later: BufferEncoding | undefined): JsonValue {
    if (refusedTags.has(tag)) {
      throw new ProblemError('badCbor', at);
    }
    return this.value(depth, laterEncodings.get(tag) ?? later);
  }

  /**
   * Returns the text of the string that was read last. Text strings must be valid UTF-8. Byte strings hold Go strings,
   * in which encoding/json prints invalid UTF-8 as U+FFFD.
   */
  private text({ type, value, byteValue }: Token): string {
    const length = type.major === major.bytes ? (value as Uint8Array).length : (byteValue?.length ?? 0);
    const end = this.position;
    const text = this.shortAscii(end - length, end) ?? this.buffer.toString('utf8', end - length, end);
    if (type.major === major.text && text.includes('\ufffd') && textFromBytes(byteValue ?? this.buffer) === undefined) {
      throw new ProblemError('badCbor', end - length);
    }
    return text;
  }

  /** Decodes short ASCII strings. Most strings are that short, and passing them to the runtime takes longer. */
  private shortAscii(start: number, end: number): string | undefined {
    if (end - start > maxShort) {
      return undefined;
    }
    let text = '';
    for (let index = start; index < end; index++) {
      const byte = this.buffer[index] as number;
      if (byte > 0x7f) {
        return undefined;
      }
      text += String.fromCharCode(byte);
    }
    return text;
  }

  /**
   * Returns the number of items that a head announces, or Infinity if a break ends them. Each item takes at least
   * `smallest` bytes.
   */
  private count(head: Token, smallest: number): number {
    const count = head.value as number;
    const at = this.position;
    if (count !== Number.POSITIVE_INFINITY && count * smallest > this.buffer.length - at) {
      throw new ProblemError('truncated', at);
    }
    return count;
  }

  private isEnd(index: number, count: number): boolean {
    if (count === Number.POSITIVE_INFINITY && this.buffer[this.position] === breakByte) {
      this.next();
      return true;
    }
    return index >= count;
  }

  private next(): Token {
    const at = this.position;
    if (this.tokens.done()) {
      throw new ProblemError('truncated', at);
    }
    if (this.itemsLeft-- <= 0) {
      throw new ProblemError('tooLarge', at);
    }
    try {
      return this.tokens.next();
    } catch (error) {
      // cborg throws plain errors that differ only in their message.
      const isCut = error instanceof Error && error.message.includes('not enough data');
      throw new ProblemError(isCut ? 'truncated' : 'badCbor', at);
    }
  }
}

/** Returns the value if JSON can represent it. */
function simpleValue(token: Token, at: number): JsonValue {
  const value: unknown = token.value;
  if (typeof value === 'boolean' || value === null) {
    return value;
  }
  if (typeof value !== 'number' || !Type.equals(token.type, Type.float)) {
    throw new ProblemError('badCbor', at);
  }
  if (!Number.isFinite(value)) {
    throw new ProblemError('outOfRange', at);
  }
  return value;
}

/** The head of tag 55799 (RFC 8949, 3.4.6). All CBOR that Kubernetes stores begins with it. */
export const selfDescribedCbor = new Uint8Array([0xd9, 0xd9, 0xf7]);

/**
 * Returns the object of a self-described CBOR value as the API server would print it in JSON: byte strings become text,
 * or base64 if they contain raw bytes, and whole numbers are exact.
 *
 * @param value begins with {@link selfDescribedCbor}.
 * @throws {ProblemError} with the offset of the invalid byte.
 */
export function readCbor(value: Uint8Array): JsonValue {
  const reader = new CborReader(value, selfDescribedCbor.length);
  const object = reader.value();
  if (reader.position < value.length) {
    throw new ProblemError('badCbor', reader.position);
  }
  return object;
}
