/**
 * Displays keys as text: readable characters are unchanged, every other byte is escaped, and no two keys have the same
 * text.
 */
import { byteFromHex, bytesFromText, latin1FromBytes } from '../base/bytes';

/**
 * Characters that are well-formed UTF-8 but would hide, reorder or imitate others on a screen: controls, white space
 * other than U+0020, Unicode's Default_Ignorable_Code_Point (zero-width, bidirectional, variation selectors, tags) and
 * noncharacters. Listed as the first and last code point of each range instead of as Unicode properties, because those
 * grow: the text of a key must not depend on the Unicode version of the runtime.
 */
const unseenCharacters: readonly (readonly [number, number])[] = [
  [0x00, 0x1f],
  [0x7f, 0xa0],
  [0xad, 0xad],
  [0x34f, 0x34f],
  [0x61c, 0x61c],
  [0x115f, 0x1160],
  [0x1680, 0x1680],
  [0x17b4, 0x17b5],
  [0x180b, 0x180f],
  [0x2000, 0x200f],
  [0x2028, 0x202f],
  [0x205f, 0x206f],
  [0x3000, 0x3000],
  [0x3164, 0x3164],
  [0xfdd0, 0xfdef],
  [0xfe00, 0xfe0f],
  [0xfeff, 0xfeff],
  [0xffa0, 0xffa0],
  [0xfff0, 0xfffb],
  [0xfffe, 0xffff],
  [0x1bca0, 0x1bca3],
  [0x1d173, 0x1d17a],
  [0xe0000, 0xe0fff],
];

const plainText = /^[\x20-\x7e]*$/;

/** The escape sequence of each byte value: ASCII, at most four characters. */
export type ByteSpellings = readonly Uint8Array[];

export function spellBytes(spell: (byte: number) => string): ByteSpellings {
  return Array.from({ length: 256 }, (_, byte) => bytesFromText(spell(byte)));
}

/**
 * Returns `bytes` as text. Escapes each byte that is not part of a readable UTF-8 character, and the character
 * `escaped`: a single ASCII character, the one that the escape sequences begin with.
 */
export function escapedText(bytes: Uint8Array, escaped: string, spellings: ByteSpellings): string {
  const simple = latin1FromBytes(bytes);
  if (plainText.test(simple) && !simple.includes(escaped)) {
    return simple;
  }
  const escapedByte = escaped.charCodeAt(0);
  // Work on bytes and create the string at the end: a key can have a megabyte to escape.
  const text = Buffer.allocUnsafe(4 * bytes.length);
  let length = 0;
  for (let at = 0; at < bytes.length; ) {
    const characterBytes = characterLength(bytes, at);
    const isShown =
      characterBytes > 0 && bytes[at] !== escapedByte && !isUnseen(codePointOf(bytes, at, characterBytes));
    for (const end = at + Math.max(characterBytes, 1); at < end; at++) {
      const byte = bytes[at] as number;
      if (isShown) {
        text[length++] = byte;
      } else {
        const spelling = spellings[byte] as Uint8Array;
        for (let index = 0; index < spelling.length; index++) {
          text[length++] = spelling[index] as number;
        }
      }
    }
  }
  return text.toString('utf8', 0, length);
}

const spelledBytes = spellBytes(byte => (byte === 0x5c ? '\\\\' : `\\x${byte.toString(16).padStart(2, '0')}`));

/**
 * Returns a key, or a part of one, for display: readable UTF-8 unchanged, other bytes and invisible characters as
 * `\xff`, and backslashes doubled. Different bytes always give different texts.
 */
export function keyText(key: Uint8Array): string {
  return escapedText(key, '\\', spelledBytes);
}

const backslash = 0x5c;
const letterX = 0x78;

/** The reverse of {@link keyText}. Returns undefined if a backslash begins no escape sequence. */
export function bytesFromKeyText(text: string): Uint8Array | undefined {
  const typed = bytesFromText(text);
  const key = new Uint8Array(typed.length);
  let length = 0;
  for (let at = 0; at < typed.length; at++) {
    let byte = typed[at] as number;
    if (byte === backslash) {
      const next = typed[++at];
      const spelled = readEscapedByte(typed, at);
      if (spelled === undefined) {
        return undefined;
      }
      byte = spelled;
      at += next === letterX ? 2 : 0;
    }
    key[length++] = byte;
  }
  return key.slice(0, length);
}

/** Returns undefined for an invalid escape. @param at The position after the backslash. */
function readEscapedByte(typed: Uint8Array, at: number): number | undefined {
  if (typed[at] === letterX) {
    return byteFromHex(typed, at + 1);
  }
  return typed[at] === backslash ? backslash : undefined;
}

function isUnseen(codePoint: number): boolean {
  for (const [first, last] of unseenCharacters) {
    if (codePoint <= last) {
      return codePoint >= first;
    }
  }
  return false;
}

/** Returns the code point of a well-formed character of `length` bytes. */
function codePointOf(bytes: Uint8Array, at: number, length: number): number {
  const lead = bytes[at] as number;
  // The bits of the lead byte after those that encode the length.
  let codePoint = length === 1 ? lead : lead & (0x7f >> length);
  for (let next = at + 1; next < at + length; next++) {
    codePoint = (codePoint << 6) | ((bytes[next] as number) & 0x3f);
  }
  return codePoint;
}

/**
 * Returns the length in bytes of the well-formed UTF-8 character at `at`, or 0 if there is none (The Unicode Standard,
 * table 3-7).
 */
function characterLength(bytes: Uint8Array, at: number): number {
  const lead = bytes[at] as number;
  if (lead < 0x80) {
    return 1;
  }
  const length = decodeSequenceLength(lead);
  if (at + length > bytes.length) {
    return 0;
  }
  for (let next = at + 1; next < at + length; next++) {
    const byte = bytes[next] as number;
    if (byte < 0x80 || byte > 0xbf) {
      return 0;
    }
  }
  // The second byte reveals overlong forms, surrogates, and code points above U+10FFFF.
  const second = bytes[at + 1] as number;
  const wrong =
    (lead === 0xe0 && second < 0xa0) ||
    (lead === 0xed && second > 0x9f) ||
    (lead === 0xf0 && second < 0x90) ||
    (lead === 0xf4 && second > 0x8f);
  return wrong ? 0 : length;
}

/** Returns the length of the multibyte character that a byte begins; 0 if it cannot begin one. */
function decodeSequenceLength(lead: number): number {
  if (lead >= 0xc2 && lead <= 0xdf) {
    return 2;
  }
  if (lead >= 0xe0 && lead <= 0xef) {
    return 3;
  }
  return lead >= 0xf0 && lead <= 0xf4 ? 4 : 0;
}
