import { withTimeLimit } from '../../../base/textPattern';
import type { FoundLine, TextQuery } from '../../valueQuery';
import { followPositions } from '../plainJson/formatJson';
import { type TextMatch, textMatches } from './textMatches';

/** The lines of one text, up to a maximum number. */
export interface FoundLines {
  readonly lines: readonly FoundLine[];
  /** All matches, at most {@link maxMatches}. */
  readonly count: number;
  /** True if there is no match, but the value cannot be read as text, so that it can have one. */
  readonly isNotText?: true;
}

/** The text of a document. */
export interface SearchedText {
  readonly text: string;
  /** The stored line, if the text is JSON that was formatted. A query can be copied from either. */
  readonly storedJson?: string | undefined;
}

/** The maximum number of lines of a value. */
export const maxLines = 20;
const maxMatches = 1000;
/** Characters before and after a match in a long line. */
const before = 40;
const after = 200;
/**
 * Finds the lines that match a query. The letters of a text query match in upper and lower case, unless it says
 * otherwise.
 */
export class LineMatcher {
  private readonly matchesIn: ReturnType<typeof textMatches>;

  /** @throws EtcdscopeError `search.badPattern` with the fact `reason`. */
  constructor(private readonly query: TextQuery) {
    this.matchesIn = textMatches(query);
  }

  /**
   * Returns the lines of each text; undefined if a regular expression takes too long.
   * @param maxMilliseconds the time for a regular expression.
   */
  match(texts: readonly SearchedText[], maxMilliseconds: number): readonly FoundLines[] | undefined {
    const matchAll = () => texts.map(text => this.linesIn(text));
    return this.query.kind === 'regularExpression' ? withTimeLimit(matchAll, maxMilliseconds) : matchAll();
  }

  /** Yields the matches of the stored JSON where the text shows them. If there are none, yields those of the text. */
  private *locateMatches({ text, storedJson = '' }: SearchedText): Iterable<Pick<TextMatch, 'start' | 'end'>> {
    const positionInText = followPositions(storedJson, text);
    let isFound = false;
    for (const { start, end } of this.matchesIn(storedJson)) {
      isFound = true;
      // The text can have whitespace before the first character.
      yield { start: Math.max(0, positionInText(start + 1) - 1), end: positionInText(end) };
    }
    if (!isFound) {
      yield* this.matchesIn(text);
    }
  }

  private linesIn(searched: SearchedText): FoundLines {
    const { text } = searched;
    const lines: FoundLine[] = [];
    let count = 0;
    let line = 0;
    let lineStart = 0;
    for (const { start: index, end: matchEnd } of this.locateMatches(searched)) {
      count++;
      if (count === maxMatches) {
        break;
      }
      for (let next = text.indexOf('\n', lineStart); next >= 0 && next < index; next = text.indexOf('\n', lineStart)) {
        line++;
        lineStart = next + 1;
      }
      if (lines.length < maxLines && lines.at(-1)?.line !== line) {
        const end = text.indexOf('\n', index);
        const lineEnd = end < 0 ? text.length : end;
        const from = index - lineStart > before + after ? index - before : lineStart;
        const shown = text.slice(from, Math.min(lineEnd, index + after));
        const start = index - from;
        lines.push({
          line,
          column: index - lineStart,
          text: shown,
          start,
          end: Math.min(shown.length, start + matchEnd - index),
        });
      }
    }
    return { lines, count };
  }
}
