/**
 * Writes a new value as references to the stored one, and the words that the stored one lacks. So nothing that the
 * stored value contains, such as a password, is repeated.
 */

import { latin1FromBytes } from '../base/bytes';

/** New bytes as Latin-1, or the bytes from `start` up to `end` of the stored value. */
export type ValuePart = string | readonly [start: number, end: number];

/** A word, or any other byte. */
const token = /[\w\x80-\xff]+|./gs;

export function splitIntoParts(stored: Uint8Array, value: Uint8Array): readonly ValuePart[] {
  const old = latin1FromBytes(stored);
  const starts = new Map<string, number>();
  for (const { 0: word, index } of old.matchAll(token)) {
    if (!starts.has(word)) {
      starts.set(word, index);
    }
  }
  const parts: ValuePart[] = [];
  for (const [word] of latin1FromBytes(value).matchAll(token)) {
    const last = parts.at(-1);
    const start = starts.get(word);
    if (typeof last === 'object' && old.startsWith(word, last[1])) {
      parts[parts.length - 1] = [last[0], last[1] + word.length];
    } else if (start !== undefined) {
      parts.push([start, start + word.length]);
    } else if (typeof last === 'string') {
      parts[parts.length - 1] = last + word;
    } else {
      parts.push(word);
    }
  }
  return parts;
}

/** Returns undefined if a part is not in the stored value, or if the result would have more than `maxBytes`. */
export function joinParts(stored: Uint8Array, parts: readonly ValuePart[], maxBytes: number): Uint8Array | undefined {
  const pieces: Uint8Array[] = [];
  let size = 0;
  for (const part of parts) {
    const piece = typeof part === 'string' ? Buffer.from(part, 'latin1') : stored.subarray(...part);
    size += piece.length;
    if (size > maxBytes || (typeof part === 'object' && part[1] > stored.length)) {
      return undefined;
    }
    pieces.push(piece);
  }
  return Buffer.concat(pieces);
}
