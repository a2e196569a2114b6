import { maxNesting, ProblemError } from '../base/decodingProblem';
import { type JsonObject, type JsonValue, setProperty } from './json';

/**
 * Parses JSON. Whole numbers beyond 2^53 become a bigint instead of losing their last digits, and the nesting is
 * limited.
 *
 * @throws {ProblemError} `badJson` or `tooDeep`, with the offset of the character in `text`.
 */
export function parseJson(text: string): JsonValue {
  if (text.length > maxUnscanned && isTooDeep(text)) {
    return new JsonReader(text).read();
  }
  try {
    const value = JSON.parse(text) as JsonValue;
    if (isExactAndShallow(value, 0)) {
      return value;
    }
  } catch (error) {
    const position = text.length > maxReadAgain ? positionIn(error) : undefined;
    if (position !== undefined) {
      throw new ProblemError('badJson', Math.min(position, text.length));
    }
    // The text is parsed again below to find the position of the error.
  }
  return new JsonReader(text).read();
}

/**
 * Maximum length in characters of a text that is parsed again. For longer texts, the position from the runtime's error
 * message is used if it has one.
 */
const maxReadAgain = 256 * 1024;

function positionIn(error: unknown): number | undefined {
  const position = error instanceof SyntaxError ? / at position (\d+)/.exec(error.message)?.[1] : undefined;
  return position === undefined ? undefined : Number(position);
}

/** Characters. The runtime builds every level of a text, so the depth of a longer one is checked first. */
const maxUnscanned = 16 * 1024;

function isTooDeep(text: string): boolean {
  let depth = 0;
  let isInString = false;
  for (let at = 0; at < text.length && depth <= maxNesting; at++) {
    const code = text.charCodeAt(at);
    if (code === backslash) {
      at++;
    } else if (code === quote) {
      isInString = !isInString;
    } else if (!isInString) {
      // Brackets and braces differ only in this bit.
      depth += Number((code | 0x20) === 0x7b) - Number((code | 0x20) === closingBrace);
    }
  }
  return depth > maxNesting;
}

/** Returns false if a number can have lost digits, or if the nesting exceeds the limit. */
function isExactAndShallow(value: JsonValue, depth: number): boolean {
  if (typeof value !== 'object' || value === null) {
    return typeof value !== 'number' || Math.abs(value) <= Number.MAX_SAFE_INTEGER;
  }
  for (const child of Array.isArray(value) ? value : Object.values(value)) {
    if (depth >= maxNesting || !isExactAndShallow(child, depth + 1)) {
      return false;
    }
  }
  return true;
}

const words = new Map<string, JsonValue>([
  ['true', true],
  ['false', false],
  ['null', null],
]);

const maxSmallDigits = 15;
const number = /-?(?:0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?/y;

const quote = 0x22;
const comma = 0x2c;
const colon = 0x3a;
const backslash = 0x5c;
const closingBracket = 0x5d;
const closingBrace = 0x7d;

class JsonReader {
  private position = 0;

  constructor(private readonly text: string) {}

  read(): JsonValue {
    const value = this.value(0);
    if (this.next() !== undefined) {
      throw new ProblemError('badJson', this.position);
    }
    return value;
  }

  /** Skips whitespace and returns the next character; undefined at the end. */
  private next(): number | undefined {
    for (; this.position < this.text.length; this.position++) {
      const code = this.text.charCodeAt(this.position);
      if (code !== 0x20 && code !== 0x0a && code !== 0x0d && code !== 0x09) {
        return code;
      }
    }
    return undefined;
  }

  private value(depth: number): JsonValue {
    const code = this.next();
    if (depth > maxNesting) {
      throw new ProblemError('tooDeep', this.position);
    }
    switch (code) {
      case 0x7b:
        return this.object(depth);
      case 0x5b:
        return this.list(depth);
      case quote:
        return this.string();
      default:
        return this.wordOrNumber();
    }
  }

  private object(depth: number): JsonObject {
    const object: Record<string, JsonValue> = {};
    this.position++;
    if (this.next() === closingBrace) {
      this.position++;
      return object;
    }
    do {
      this.next();
      const name = this.string();
      this.expect(colon);
      setProperty(object, name, this.value(depth + 1));
    } while (this.continues(closingBrace));
    return object;
  }

  private list(depth: number): JsonValue[] {
    const list: JsonValue[] = [];
    this.position++;
    if (this.next() === closingBracket) {
      this.position++;
      return list;
    }
    do {
      list.push(this.value(depth + 1));
    } while (this.continues(closingBracket));
    return list;
  }

  /** Skips a comma or the closing bracket. Returns true for a comma. */
  private continues(end: number): boolean {
    if (this.next() === end) {
      this.position++;
      return false;
    }
    this.expect(comma);
    return true;
  }

  private string(): string {
    const start = this.position;
    let isPlain = this.text.charCodeAt(start) === quote;
    if (!isPlain) {
      throw new ProblemError('badJson', start);
    }
    for (let end = start + 1; end < this.text.length; end++) {
      const code = this.text.charCodeAt(end);
      if (code === quote) {
        this.position = end + 1;
        return isPlain ? this.text.slice(start + 1, end) : parseString(this.text.slice(start, end + 1), start);
      }
      if (code === backslash) {
        isPlain = false;
        end++;
      } else if (code < 0x20) {
        isPlain = false;
      }
    }
    throw new ProblemError('badJson', start);
  }

  private wordOrNumber(): JsonValue {
    return this.smallNumber() ?? this.anyNumber();
  }

  /**
   * Reads the most common numbers: a few digits and nothing else. For anything else, returns undefined and reads
   * nothing.
   */
  private smallNumber(): number | undefined {
    const end = Math.min(this.position + maxSmallDigits, this.text.length);
    let value = 0;
    for (let place = this.position; place < end; place++) {
      const code = this.text.charCodeAt(place);
      if (code >= 0x30 && code <= 0x39) {
        value = value * 10 + code - 0x30;
      } else if (place > this.position && (code === comma || code === closingBrace || code === closingBracket)) {
        const hasLeadingZero = this.text.charCodeAt(this.position) === 0x30 && place > this.position + 1;
        if (!hasLeadingZero) {
          this.position = place;
        }
        return hasLeadingZero ? undefined : value;
      } else {
        return undefined;
      }
    }
    return undefined;
  }

  private anyNumber(): JsonValue {
    number.lastIndex = this.position;
    const found = number.exec(this.text);
    if (!found) {
      return this.word();
    }
    this.position += found[0].length;
    const [digits, fraction, exponent] = found;
    const rounded = Number(digits);
    return fraction === undefined && exponent === undefined && !Number.isSafeInteger(rounded)
      ? BigInt(digits)
      : rounded;
  }

  private word(): JsonValue {
    for (const [word, value] of words) {
      if (this.text.startsWith(word, this.position)) {
        this.position += word.length;
        return value;
      }
    }
    throw new ProblemError('badJson', this.position);
  }

  private expect(code: number): void {
    if (this.next() !== code) {
      throw new ProblemError('badJson', this.position);
    }
    this.position++;
  }
}

function parseString(quoted: string, position: number): string {
  try {
    return JSON.parse(quoted) as string;
  } catch {
    throw new ProblemError('badJson', position);
  }
}
