/**
 * Checks a message without building its object. It accepts only what an API server writes. For anything else, the decoder decides, so the two
 * need to agree only about what is intact.
 */
import { maxNesting, problemOf } from '../problem';
import type { FieldType, MessageType } from '../schema/schema';
import { maxMessages } from './decodeMessage';
import { canonicalQuantity } from './quantity';
import { WireReader, wireType } from './wireReader';

/** Well below the limit of the decoder. */
const maxDepth = maxNesting / 2;

/** `structure` omits embedded JSON, whose errors affect no other field. */
export type Check = 'structure' | 'everything';

/** Returns true if `decodeMessage` certainly finds no problem in a range of bytes. */
export function isIntact(type: MessageType, bytes: Uint8Array, start: number, end: number, check: Check): boolean {
  try {
    return new Walk(new WireReader(bytes, start, end), check).message(type, end, 0);
  } catch (error) {
    problemOf(error);
    return false;
  }
}

/** Each method reads up to `end`, and returns false if a field crosses it. */
class Walk {
  private messages = 0;

  constructor(
    private readonly reader: WireReader,
    private readonly check: Check,
  ) {}

  /** The wire types are numbers here, for the reason given at {@link isFieldSet}. */
  message({ fields }: MessageType, end: number, depth: number): boolean {
    const { reader } = this;
    const { bytes } = reader;
    let at = reader.position;
    let isGood = depth < maxDepth && ++this.messages < maxMessages;
    while (isGood && at + 1 < end) {
      let tag = bytes[at++] as number;
      if (tag >= 0x80) {
        tag += ((bytes[at++] as number) - 1) << 7;
      }
      const field = fields[tag >>> 3];
      const length = bytes[at] as number;
      // Most fields are short strings.
      if ((tag & 7) === 2 && length < 0x80 && field !== undefined && field.type === 'string' && field.shape !== 'map') {
        at += 1 + length;
      } else {
        reader.position = at;
        isGood = this.field(field, tag, depth);
        at = reader.position;
      }
    }
    reader.position = at;
    return isGood && at === end;
  }

  private field(field: FieldType | undefined, tag: number, depth: number): boolean {
    if (field === undefined) {
      this.reader.skip(tag);
      // No field has the number 0, and only tags of up to two bytes were read completely.
      return tag >= 8 && tag < 1 << 14;
    }
    return field.shape === 'map' ? this.entry(field, tag & 7, depth) : this.value(field, tag & 7, depth);
  }

  private entry(field: FieldType, wire: number, depth: number): boolean {
    const { reader } = this;
    const end = reader.uint32() + reader.position;
    if (wire !== wireType.bytes || reader.tag() !== (1 << 3) + wireType.bytes) {
      return false;
    }
    reader.lengthDelimited();
    const tag = reader.tag();
    return tag >>> 3 === 2 && this.value(field, tag & 7, depth) && reader.position === end;
  }

  private value({ type, message }: FieldType, wire: number, depth: number): boolean {
    const { reader } = this;
    if (wire !== wireType.bytes) {
      reader.uint32();
      return wire === wireType.varint && (type === 'bool' || type === 'int32' || type === 'int64');
    }
    const start = reader.lengthDelimited();
    if (type === 'string' || type === 'bytes') {
      return true;
    }
    const end = reader.position;
    reader.position = start;
    return message ? this.message(message, end, depth + 1) : this.special(type, end);
  }

  private special(type: FieldType['type'], end: number): boolean {
    const { reader } = this;
    if (type === 'RawJson' || type === 'Quantity') {
      const isText = reader.tag() === (1 << 3) + wireType.bytes;
      const start = reader.lengthDelimited();
      return (
        isText &&
        reader.position === end &&
        (type === 'RawJson'
          ? this.check === 'structure' || isFieldSet(reader.bytes, start, end)
          : canonicalQuantity(shortText(reader.bytes, start, end)) !== undefined)
      );
    }
    const isTime = type === 'Time' || type === 'MicroTime';
    while (reader.position < end) {
      const start = reader.position;
      reader.skip(reader.tag());
      // A tag and five bytes reach until the year 3058.
      if (isTime && reader.position - start > 6) {
        return false;
      }
    }
    return reader.position === end && (isTime || type === 'Duration' || type === 'IntOrString');
  }
}

/** Returns a few bytes as text; empty for more. The reader would convert the whole message for this. */
function shortText(bytes: Uint8Array, start: number, end: number): string {
  let text = '';
  for (let at = start; at < end && end - start < 20; at++) {
    text += String.fromCharCode(bytes[at] as number);
  }
  return text;
}

/**
 * Returns true for JSON of only nested objects, as in managedFields (metav1.FieldsV1), whose names escape nothing but quotes. This loop reads
 * half of a cluster's bytes. Its characters are numbers, because constants of a module become variables in the bundle.
 */
function isFieldSet(bytes: Uint8Array, start: number, end: number): boolean {
  let at = start;
  let depth = 0;
  while (bytes[at++] === 0x7b /* { */ && ++depth < maxDepth) {
    const opened = depth;
    for (; depth > 0 && bytes[at] === 0x7d /* } */; at++) {
      depth--;
    }
    if (depth === 0) {
      return at === end;
    }
    if ((depth < opened && bytes[at++] !== 0x2c) /* , */ || bytes[at++] !== 0x22 /* " */) {
      return false;
    }
    at = endOfName(bytes, at, end);
    if (at >= end || bytes[at++] !== 0x3a /* : */) {
      return false;
    }
  }
  return false;
}

/** Returns the offset after the closing quote; `end` if there is none. */
function endOfName(bytes: Uint8Array, start: number, end: number): number {
  for (let at = start; at < end; at++) {
    const byte = bytes[at] as number;
    if (byte === 0x22) {
      return at + 1;
    }
    if (byte < 0x20 || (byte === 0x5c /* \ */ && bytes[++at] !== 0x22)) {
      break;
    }
  }
  return end;
}
