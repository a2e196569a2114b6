/**
 * Finds the events in the bytes of an audit log without parsing it. An API server writes one event in each line, a
 * webhook receives them in an `EventList`, and tools indent them, put them in a list, or write a prefix before them.
 * So an event is the outermost JSON object that has the field `auditID`, wherever it is.
 */

/** The maximum length of an event in bytes. It can have two objects of 1.5 MiB, in JSON. */
const maxEventBytes = 16 * 1024 * 1024;
/** Objects around an event. */
const maxOuterObjects = 32;

const idField = Buffer.from('auditID');
const newline = 0x0a;
const space = 0x20;
const quote = 0x22;
const comma = 0x2c;
const colon = 0x3a;
const openList = 0x5b;
const backslash = 0x5c;
const openObject = 0x7b;
const closeObject = 0x7d;

export class AuditEvents {
  /** The bytes before the current chunk that can belong to an event. */
  private kept: Buffer[] = [];
  private keptBytes = 0;
  /** The offset of the current chunk. */
  private offset = 0;
  /** The offsets of the open objects, down to the event. */
  private starts: number[] = [];
  /** The number of open objects from the event down; 0 outside of an event. */
  private depthInEvent = 0;
  /** How many bytes of the current string are those of `auditID`; -1 if it differs. Undefined outside of a string. */
  private matched: number | undefined;
  private isEscaped = false;
  /** The last byte outside of strings that is not white space. */
  private previous: number | undefined;
  private isAtLineStart = true;

  /** @param omit Called for an event that is cut off or too long. */
  constructor(private readonly omit: () => void) {}

  /** Returns the events that end in a chunk. They can share its memory. */
  read(chunk: Buffer): readonly Buffer[] {
    const events: Buffer[] = [];
    for (let at = 0; at < chunk.length; at++) {
      if (this.matched !== undefined) {
        at = this.readString(chunk, at);
      } else if (this.starts.length === 0) {
        at = this.skipToObject(chunk, at);
      } else {
        const start = this.readSign(chunk[at] ?? 0, this.offset + at);
        const event = start === undefined ? undefined : this.takeEvent(start, chunk.subarray(0, at + 1));
        if (event) {
          events.push(event);
        }
      }
    }
    this.keep(chunk);
    return events;
  }

  /** Forgets the open objects, at the end of the file or of a line that is cut off. */
  end(): void {
    if (this.depthInEvent > 0) {
      this.omit();
    }
    this.starts = [];
    this.depthInEvent = 0;
    this.matched = undefined;
    this.isEscaped = false;
  }

  /** Returns the position of the last byte that it has read. */
  private skipToObject(chunk: Buffer, from: number): number {
    const at = chunk.indexOf(openObject, from);
    if (at < 0) {
      return chunk.length;
    }
    this.starts.push(this.offset + at);
    this.previous = openObject;
    this.isAtLineStart = false;
    return at;
  }

  /** Returns the position of the last byte that it has read. */
  private readString(chunk: Buffer, from: number): number {
    let { matched = -1, isEscaped } = this;
    for (let at = from; at < chunk.length; at++) {
      const byte = chunk[at];
      if (byte === newline) {
        this.end();
        return at;
      }
      if (byte === quote && !isEscaped) {
        this.depthInEvent += Number(matched === idField.length);
        this.matched = undefined;
        this.isEscaped = false;
        return at;
      }
      isEscaped = byte === backslash && !isEscaped;
      if (matched >= 0) {
        matched = byte === idField[matched] ? matched + 1 : -1;
      }
    }
    this.matched = matched;
    this.isEscaped = isEscaped;
    return chunk.length;
  }

  /** Reads a byte outside of strings. Returns the offset of the event that it ends, if any. */
  private readSign(byte: number, offset: number): number | undefined {
    const { previous, isAtLineStart } = this;
    this.isAtLineStart = byte === newline;
    if (byte <= space) {
      return undefined;
    }
    this.previous = byte;
    if (byte === quote) {
      // A request body can have the same field, which must not make it an event.
      this.matched = this.depthInEvent === 0 && previous !== colon ? 0 : -1;
    } else if (byte === openObject) {
      const isValue = previous === colon || previous === comma || previous === openList;
      if (!isValue || isAtLineStart || this.starts.length > maxOuterObjects) {
        this.end();
      }
      if (this.depthInEvent > 0) {
        this.depthInEvent++;
      } else {
        this.starts.push(offset);
      }
    } else if (byte === closeObject) {
      if (this.depthInEvent === 0) {
        this.starts.pop();
      } else if (--this.depthInEvent === 0) {
        return this.starts.pop();
      }
    }
    return undefined;
  }

  /** @param last The current chunk, up to the end of the event. */
  private takeEvent(start: number, last: Buffer): Buffer | undefined {
    const earlierBytes = this.offset - start;
    if (earlierBytes <= 0) {
      return last.subarray(-earlierBytes);
    }
    if (earlierBytes > this.keptBytes) {
      this.omit();
      return undefined;
    }
    const parts = [last];
    for (let index = this.kept.length - 1, missing = earlierBytes; missing > 0; index--) {
      const part = this.kept[index]?.subarray(-missing) ?? last;
      parts.push(part);
      missing -= part.length;
    }
    return Buffer.concat(parts.reverse());
  }

  private keep(chunk: Buffer): void {
    const start = (this.starts[0] ?? Number.POSITIVE_INFINITY) - this.offset;
    if (start >= 0) {
      this.kept = [];
      this.keptBytes = 0;
    }
    // A copy, because the reader can use the memory of a chunk again.
    const part = Buffer.from(chunk.subarray(Math.max(0, start)));
    this.kept.push(part);
    this.keptBytes += part.length;
    while (this.keptBytes > maxEventBytes) {
      this.keptBytes -= this.kept.shift()?.length ?? 0;
    }
    this.offset += chunk.length;
  }
}
