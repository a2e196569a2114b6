/** The delimiters that divide keys into directories. */

import { bytesFromText, concatBytes, emptyBytes, indexOfBytes, startsWithBytes } from '../base/bytes';
import { bytesFromKeyText } from './keyText';

/** The strings that separate the segments of keys. Empty for a flat list, in which every key is one segment. */
export type Delimiters = readonly Uint8Array[];

/**
 * Returns the delimiters in a text, which are separated by spaces: `/`, or `/ :` for keys such as `/app:web`. `\x00` is
 * a byte.
 */
export function delimitersFrom(text: string): Delimiters {
  const several = text.split(' ').filter(part => part !== '');
  return (several.length > 0 || text === '' ? several : [text]).map(
    part => bytesFromKeyText(part) ?? bytesFromText(part),
  );
}

/** Returns where the next delimiter of a key begins and ends; undefined after the last one. */
export function nextDelimiter(
  key: Uint8Array,
  delimiters: Delimiters,
  from: number,
): { readonly start: number; readonly end: number } | undefined {
  let found: { readonly start: number; readonly end: number } | undefined;
  for (const delimiter of delimiters) {
    const start = indexOfBytes(key, delimiter, from);
    if (
      start >= 0 &&
      (!found || start < found.start || (start === found.start && start + delimiter.length > found.end))
    ) {
      found = { start, end: start + delimiter.length };
    }
  }
  return found;
}

/** Returns a prefix without the delimiter at its end. */
export function withoutDelimiter(prefix: Uint8Array, delimiters: Delimiters): Uint8Array {
  return prefix.subarray(0, prefix.length - (delimiterAtEnd(prefix, delimiters)?.length ?? 0));
}

/** Returns the delimiter with which a prefix ends. */
export function delimiterAtEnd(prefix: Uint8Array, delimiters: Delimiters): Uint8Array | undefined {
  return delimiters.find(
    delimiter =>
      prefix.length >= delimiter.length && Buffer.compare(prefix.subarray(-delimiter.length), delimiter) === 0,
  );
}

/**
 * Returns a prefix with a delimiter at its end if the one that it replaces has one. Without it, `/qa` in place of
 * `/staging/` would be joined to the names of the keys.
 */
export function withDelimiterLike(prefix: Uint8Array, replaced: Uint8Array, delimiters: Delimiters): Uint8Array {
  const ending = delimiterAtEnd(replaced, delimiters);
  return ending && !delimiterAtEnd(prefix, delimiters) ? concatBytes(prefix, ending) : prefix;
}

/**
 * Returns the prefix that a key is under: up to and including the last delimiter that is not at its end. Empty if there
 * is none.
 */
export function parentByDelimiter(key: Uint8Array, delimiters: Delimiters): Uint8Array {
  let end = 0;
  for (let next = nextDelimiter(key, delimiters, 0); next; next = nextDelimiter(key, delimiters, next.start + 1)) {
    if (next.end < key.length) {
      end = next.end;
    }
  }
  return key.subarray(0, end);
}

/** Returns the longest prefix of some keys that ends with a delimiter. Empty if there is none. */
export function commonDirectory(keys: readonly Uint8Array[], delimiters: Delimiters): Uint8Array {
  const [first = emptyBytes, ...others] = keys;
  let end = 0;
  for (let next = nextDelimiter(first, delimiters, 0); next; next = nextDelimiter(first, delimiters, next.end)) {
    const directory = first.subarray(0, next.end);
    if (!others.every(key => startsWithBytes(key, directory))) {
      break;
    }
    end = next.end;
  }
  return first.subarray(0, end);
}
