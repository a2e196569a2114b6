/** Matches keys against the query that a user types. */
import { keyText } from './keyText';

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

/** Returns true if a pattern has a `*` or a `?` that is not escaped. */
export function hasWildcard(pattern: string): boolean {
  return /(?<!\\)[*?]/.test(pattern);
}

/**
 * Returns true if a word is written as a path: `/jobs/a`, `jobs/old/` or `jobs/*.json`. A word such as `shop/web` is
 * not, because it is also how people write a part of a key.
 */
export function isPathPattern(word: string): boolean {
  return word.startsWith('/') || word.endsWith('/') || (word.includes('/') && hasWildcard(word));
}

/**
 * Returns a function that tests whether a pattern matches a whole string, with its case. The wildcards are those of
 * {@link keyPattern}. A pattern that ends with a slash also matches everything below that directory.
 */
export function wholePattern(pattern: string): (text: string) => boolean {
  const [first = [], ...middle] = parse(pattern.endsWith('/') ? `${pattern}*` : pattern);
  const last = middle.pop();
  return text => {
    let end = endOfMatch(text, first, 0);
    if (!last) {
      return end === text.length;
    }
    for (const run of middle) {
      end = end === undefined ? undefined : endOfRun(text, run, end);
    }
    return end !== undefined && endsWithRun(text, last, end);
  };
}

/** Returns true if a text ends with a match of a run that begins at or after `from`. */
function endsWithRun(text: string, run: readonly Piece[], from: number): boolean {
  // A character takes one or two UTF-16 code units.
  for (let start = Math.max(from, text.length - 2 * run.length); start <= text.length - run.length; start++) {
    if (endOfMatch(text, run, start) === text.length) {
      return true;
    }
  }
  return false;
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
export function literalPartsOfPattern(word: string): readonly string[] {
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
