/** Undoes what a terminal, a mail program or a ticket system has done to pasted lines. */

import { parseLogLine } from './logLine';

/** Characters. */
const minWidth = 50;
const maxWidth = 320;
const maxPaddedLine = 4000;
const terminalWidths = [80, 100, 120, 132, 160, 200];

/** The starts of lines that have no known format, but continue no other line either. */
const ownStart =
  /^\s*(?:[$#>] |panic: |fatal error: |goroutine \d|[Ee]rror(?::| execution)|==>|\[[\w /-]{3,40}\] |\d{4}[-/]\d\d[-/]\d\d \d\d:|\S+@\S+[:$#]|```|\.\.\.$)/;

/** Removes the carriage return of Windows, and the spaces with which a copy from a terminal fills each row. */
export function withoutPadding(line: string): string {
  let end = line.endsWith('\r') ? line.length - 1 : line.length;
  // A long line keeps its spaces, because its length shows that it was split. `trimEnd` would also remove the byte
  // 0xa0, which can be the end of a character in UTF-8.
  while (line.length <= maxPaddedLine && line[end - 1] === ' ') {
    end--;
  }
  return line.slice(0, end);
}

/**
 * Joins the lines that were wrapped at one width. Empty lines take the place of their parts, so that all keep their
 * numbers.
 */
export function joinWrappedLines(text: string): string {
  const lines = text.split('\n').map(withoutPadding);
  const width = lines.reduce((longest, { length }) => Math.max(longest, length), 0);
  if (width < minWidth || width > maxWidth) {
    return text;
  }
  const firstLines = findFirstLines(lines, width);
  const broken = lines.filter((_, index) => (firstLines[index + 1] ?? index + 1) <= index);
  // A terminal breaks inside of words, and a copy can drop the space at the end of a row.
  const isFilled = broken.every(({ length }) => length >= width - 1);
  const breaksWords = isFilled && (broken.length > 1 || terminalWidths.includes(width));
  const joined = lines.map(() => '');
  for (const [index, first] of firstLines.entries()) {
    const line = lines[index] ?? '';
    const needsSpace = first < index && !(breaksWords && lines[index - 1]?.length === width);
    joined[first] = needsSpace ? `${joined[first]?.trimEnd()} ${line.trimStart()}` : joined[first] + line;
  }
  return joined.join('\n');
}

/** Returns for each line the index of the line at which its entry of a log begins. */
function findFirstLines(lines: readonly string[], width: number): readonly number[] {
  let first: number | undefined;
  return lines.map((line, index) => {
    const before = lines[index - 1] ?? '';
    const { format, program, message } = parseLogLine(line);
    const isOnlyPrefix = /\]: ?$/.test(before);
    const isStart = (format !== 'raw' && !isOnlyPrefix) || program !== '' || ownStart.test(message);
    const word = /\S+/.exec(line)?.[0];
    const hadNoRoom = word !== undefined && before.length + 1 + word.length > width;
    if (first !== undefined && !isStart && hadNoRoom && !before.endsWith('}')) {
      return first;
    }
    first = isStart && !/^\s*[$#]/.test(line) ? index : undefined;
    return index;
  });
}
