/** Byte strings, compared as in etcd: lexicographically by unsigned bytes, independent of any encoding. */

import { isUtf8 } from 'node:buffer';

const textEncoder = new TextEncoder();
const textDecoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** Up to this many bytes, a loop is faster than a view of them and a call to the runtime. */
const maxLooped = 100;

export const emptyBytes = new Uint8Array(0);

/** Encodes a string as UTF-8. */
export function bytesFromText(text: string): Uint8Array {
  return textEncoder.encode(text);
}

/** Decodes UTF-8, or returns undefined if the bytes are not well-formed. A byte order mark is kept as a character. */
export function textFromBytes(bytes: Uint8Array): string | undefined {
  // A decoder that throws would take longer for its error than for the text.
  return isUtf8(bytes) ? textDecoder.decode(bytes) : undefined;
}

/** Returns one character for each byte, for the keys of a Map and for regular expressions. */
export function latin1FromBytes(bytes: Uint8Array): string {
  // V8 keeps up to 64 bytes inside their array, and has to move them out for its `buffer`.
  return bytes.length <= 64
    ? Reflect.apply(String.fromCharCode, undefined, bytes)
    : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
}

/** Pairs bytes with a view of the same memory. */
export function bytesWithView(bytes: Uint8Array): { readonly bytes: Uint8Array; readonly view: DataView } {
  return { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length) };
}

export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  return Buffer.compare(a, b);
}

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && Buffer.compare(a, b) === 0;
}

export function startsWithBytes(bytes: Uint8Array, prefix: Uint8Array): boolean {
  if (prefix.length > maxLooped) {
    return equalBytes(bytes.subarray(0, prefix.length), prefix);
  }
  // Keys that are compared are often neighbors, which differ at their ends.
  let at = prefix.length - 1;
  while (at >= 0 && bytes[at] === prefix[at]) {
    at--;
  }
  return at < 0;
}

export function concatBytes(...parts: readonly Uint8Array[]): Uint8Array {
  return joinBytes(parts);
}

/**
 * Like {@link concatBytes}, for any number of parts: more than about 100,000 arguments of a call overflow the stack.
 */
export function joinBytes(parts: readonly Uint8Array[]): Uint8Array {
  const result = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
  let offset = 0;
  for (const part of parts) {
    result.set(part, offset);
    offset += part.length;
  }
  return result;
}

/** Returns the index of the first occurrence of `wanted` at or after `from`, or -1. */
export function indexOfBytes(bytes: Uint8Array, wanted: Uint8Array, from = 0): number {
  // Keys are short and most delimiters are one byte, so that these are found faster than a view is made.
  if (wanted.length === 0 || (wanted.length > 1 && bytes.length > maxLooped)) {
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).indexOf(wanted, from);
  }
  let at = bytes.indexOf(wanted[0] as number, from);
  for (let matched = 1; at >= 0 && matched < wanted.length; matched++) {
    if (bytes[at + matched] !== wanted[matched]) {
      at = bytes.indexOf(wanted[0] as number, at + 1);
      matched = 0;
    }
  }
  return at;
}

/** Returns lowercase hexadecimal digits, two per byte, without separators. */
export function hexFromBytes(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('hex');
}

/** Decodes two ASCII hexadecimal digits at an offset. Returns undefined if they are not such digits. */
export function byteFromHex(text: Uint8Array, offset: number): number | undefined {
  const high = hexDigit(text[offset]);
  const low = hexDigit(text[offset + 1]);
  return high === undefined || low === undefined ? undefined : high * 16 + low;
}

/** Returns the value of the hexadecimal digit with a character code; undefined for any other character. */
export function hexDigit(code = 0): number | undefined {
  if (code >= 0x30 && code <= 0x39) {
    return code - 0x30;
  }
  // Convert to lowercase: uppercase letters differ only in this bit.
  const letter = (code | 0x20) - 0x61 + 10;
  return letter >= 10 && letter <= 15 ? letter : undefined;
}
