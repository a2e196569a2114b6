/** The delimiters of keys, and patterns that match keys. */

import { bytesFromText, concatBytes, emptyBytes, indexOfBytes, startsWithBytes } from '../base/bytes';
import { bytesFromKeyText, keyText } from './keyText';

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
export function endingLike(prefix: Uint8Array, replaced: Uint8Array, delimiters: Delimiters): Uint8Array {
  const ending = delimiterAtEnd(replaced, delimiters);
  return ending && !delimiterAtEnd(prefix, delimiters) ? concatBytes(prefix, ending) : prefix;
}

/**
 * Returns the prefix that a key is under: up to and including the last delimiter that is not at its end. Empty if there
 * is none.
 */
export function parentOf(key: Uint8Array, delimiters: Delimiters): Uint8Array {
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

// Matches keys against the query that a user types.

/** A character's code point, or `anyCharacter`. */
type Piece = number;
const anyCharacter = -1;

/**
 * Returns a function that tests whether a string contains all words of the query, in any order and ignoring case. `*`
 * matches any number of characters, including delimiters. `?` matches exactly one. `\*` and `\?` match the characters
 * themselves.
 *
 * This does not use a regular expression: the time is at most proportional to the length of the string times that of
 * the query, for any query.
 */
export function keyPattern(query: string): (text: string) => boolean {
  const words = query.toLowerCase().split(' ').map(parse);
  return text => {
    const searched = text.toLowerCase();
    return words.every(runs => contains(searched, runs));
  };
}

/**
 * Returns the texts under which a search finds a key. Some programs separate a directory from a name by a zero byte,
 * where users type a slash.
 */
export function spellingsOf(key: Uint8Array): readonly string[] {
  const text = keyText(key);
  return key.includes(0) ? [text, text.replaceAll('\\x00', '/')] : [text];
}

/**
 * Returns parts of a word that every text which matches it contains as they are, ignoring case. They have slashes only
 * at their ends.
 */
export function literalParts(word: string): readonly string[] {
  return word.toLowerCase().match(/\/?[^*?\\/]{1,64}\/?/g) ?? [];
}

function contains(text: string, runs: readonly Piece[][]): boolean {
  // The leftmost match of a run is the best one, since the next run can match anywhere after it.
  let end: number | undefined = 0;
  for (let index = 0; index < runs.length && end !== undefined; index++) {
    end = endOfRun(text, runs[index] as Piece[], end);
  }
  return end !== undefined;
}

/** Splits a word at each `*` into runs of single characters. */
function parse(word: string): Piece[][] {
  const runs: Piece[][] = [[]];
  for (const [character, escaped] of word.matchAll(/\\([*?])|./gsu)) {
    if (character === '*') {
      runs.push([]);
    } else {
      runs.at(-1)?.push(character === '?' ? anyCharacter : ((escaped ?? character).codePointAt(0) as Piece));
    }
  }
  return runs;
}

/** Returns the offset after the first match of a run that begins at or after `from`. */
function endOfRun(text: string, run: readonly Piece[], from: number): number | undefined {
  for (let start = from; start <= text.length; start++) {
    const end = endOfMatch(text, run, start);
    if (end !== undefined) {
      return end;
    }
  }
  return undefined;
}

function endOfMatch(text: string, run: readonly Piece[], start: number): number | undefined {
  let at = start;
  for (const piece of run) {
    const code = text.codePointAt(at);
    if (code === undefined || (piece !== anyCharacter && piece !== code)) {
      return undefined;
    }
    // A character can take two UTF-16 code units.
    at += code > 0xffff ? 2 : 1;
  }
  return at;
}
