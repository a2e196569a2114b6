/** Reads the wire format of protobuf. */
import { ProblemError } from '../base/decodingProblem';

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
export function readWireFields(
  reader: WireReader,
  start: number,
  end: number,
  visit: (tag: number) => boolean,
): boolean {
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
  return readWireFields(new WireReader(bytes), start, bytes.length, () => false);
}
