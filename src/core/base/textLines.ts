/** Finds the lines of a text. */

const lineFeed = 0x0a;
const carriageReturn = 0x0d;

/**
 * Returns the length of the line ending at an offset, 0 if there is none. As in VS Code, it is a line feed, a carriage
 * return, or both.
 */
export function lineEndAt(text: string, offset: number): number {
  const code = text.charCodeAt(offset);
  if (code === carriageReturn) {
    return text.charCodeAt(offset + 1) === lineFeed ? 2 : 1;
  }
  return code === lineFeed ? 1 : 0;
}

/**
 * Yields the lines that are not empty, with their zero-based number and without their line ending. Empty lines take
 * almost no time: a text can have a million.
 */
export function* nonEmptyLines(text: string): Generator<{ readonly line: number; readonly content: string }> {
  let line = 0;
  let start = 0;
  for (let offset = 0; offset <= text.length; offset++) {
    const length = lineEndAt(text, offset);
    if (length === 0 && offset < text.length) {
      continue;
    }
    if (offset > start) {
      yield { line, content: text.slice(start, offset) };
    }
    offset += Math.max(0, length - 1);
    start = offset + 1;
    line++;
  }
}

/** Returns the offsets at which lines begin. Does not use a regular expression, which takes ten times as long. */
export function startsOfLines(text: string): number[] {
  const starts = [0];
  for (let offset = 0; offset < text.length; offset++) {
    const length = lineEndAt(text, offset);
    if (length > 0) {
      offset += length - 1;
      starts.push(offset + 1);
    }
  }
  return starts;
}

/** Returns true if a text has more than one line. */
export function hasLines(text: string): boolean {
  return text.slice(0, -1).includes('\n');
}

/** Returns the line that an offset is in, counted from 1. */
export function lineAt(text: string, offset: number): number {
  return startsOfLines(text).findLastIndex(start => start <= offset) + 1;
}
