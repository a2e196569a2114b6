import { getOrCreate } from '../../../base/collections';
import { patternOfQuery, type TextQuery } from '../../valueQuery';

/** A match in a text. Positions in UTF-16 code units. */
export interface TextMatch {
  readonly start: number;
  readonly end: number;
  /** The match and its groups, with the characters that escapes of JSON represent. */
  readonly groups: RegExpExecArray;
  /** Writes characters like the match: with the same escapes of JSON. Absent if the match has none. */
  readonly escaped?: (text: string) => string;
}

/** Texts that are meant as JSON. Backslashes mean something else in most other texts. */
const beginsJson = /^\s*(?:\{\s*"|\[\s*[{"])/;
/**
 * Escapes of characters that can be in a line. Pairs of backslashes are included, so that the second one does not begin
 * an escape.
 */
const escapes = /\\(?:(["\\/])|u([0-9a-f]{4}))/gi;

/** A replacement uses one query for each of its values. */
const patterns = new WeakMap<TextQuery, RegExp>();

/**
 * Returns all matches of a query that are not empty, in order. In JSON, a query finds the text as it is written, and
 * also the characters that it represents: many programs write `/` as `\/`, and letters beyond ASCII as `\u6771`.
 * @throws EtcdscopeError `search.badPattern`.
 */
export function textMatches(query: TextQuery): (text: string) => Iterable<TextMatch> {
  const pattern = getOrCreate(patterns, query, () => patternOfQuery(query));
  return text => {
    const written = matchesOf(text, pattern);
    const unescaped = beginsJson.test(text) ? withoutEscapes(text) : undefined;
    return unescaped ? merged(represented(text, unescaped, pattern), written) : written;
  };
}

function* matchesOf(text: string, pattern: RegExp): Generator<TextMatch, undefined> {
  for (const groups of text.matchAll(pattern)) {
    if (groups[0] !== '') {
      yield { start: groups.index, end: groups.index + groups[0].length, groups };
    }
  }
}

interface Unescaped {
  readonly text: string;
  /** The position of each of its escaped characters in this text, and how much longer the written text is after it. */
  readonly places: readonly { readonly at: number; readonly added: number }[];
}

/** Returns undefined for a text without escapes. */
function withoutEscapes(written: string): Unescaped | undefined {
  const places: { at: number; added: number }[] = [];
  let added = 0;
  const text = written.replaceAll(
    escapes,
    (sequence: string, plain: string | undefined, code: string, offset: number) => {
      const character = plain ?? String.fromCharCode(Number.parseInt(code, 16));
      if (character < ' ') {
        return sequence;
      }
      places.push({ at: offset - added, added: added + sequence.length - 1 });
      added += sequence.length - 1;
      return character;
    },
  );
  return places.length > 0 ? { text, places } : undefined;
}

/** Returns the matches in the characters that a text represents, where it is written. */
function* represented(written: string, { text, places }: Unescaped, pattern: RegExp): Generator<TextMatch, undefined> {
  let next = 0;
  let added = 0;
  const writtenAt = (position: number) => {
    for (let place = places[next]; place && place.at < position; place = places[++next]) {
      added = place.added;
    }
    return position + added;
  };
  for (const { start, end, groups } of matchesOf(text, pattern)) {
    const range = { start: writtenAt(start), end: writtenAt(end) };
    const part = written.slice(range.start, range.end);
    yield { ...range, groups, ...(part !== groups[0] && { escaped: (added: string) => escapedLike(part, added) }) };
  }
}

/** Yields the matches of both, in order, without those that overlap an earlier one. */
function* merged(
  first: Iterator<TextMatch, undefined>,
  second: Iterator<TextMatch, undefined>,
): Generator<TextMatch, undefined> {
  let a = first.next().value;
  let b = second.next().value;
  let end = 0;
  while (a || b) {
    const isFirst = a !== undefined && (b === undefined || a.start <= b.start);
    const match = (isFirst ? a : b) as TextMatch;
    if (isFirst) {
      a = first.next().value;
    } else {
      b = second.next().value;
    }
    if (match.start >= end) {
      end = match.end;
      yield match;
    }
  }
}

function escapedLike(written: string, text: string): string {
  const inJson = JSON.stringify(text).slice(1, -1);
  const withSlashes = written.includes('\\/') ? inJson.replaceAll('/', '\\/') : inJson;
  return /\\u/i.test(written)
    ? withSlashes.replaceAll(/[^\0-\x7e]/g, letter => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`)
    : withSlashes;
}
