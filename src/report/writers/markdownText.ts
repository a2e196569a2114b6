/**
 * Converts text to Markdown that displays exactly this text, for reports and exports. Names, versions and errors come
 * from a cluster, so none of them may become a link, a picture, markup or a break in a table. Rules: CommonMark 0.31
 * (backslash escapes, code spans, fenced code), GitHub Flavored Markdown (tables, and bare addresses that become
 * links).
 */
import { visibleText } from '#core/base/visibleText';
import { shortened } from '../messageText';

/**
 * What a preview turns into a link, or GitHub into a mention: with a domain, an at sign, two slashes, or the number of
 * an issue.
 */
const address = /@|\/\/|\.\p{L}|#\d/u;

/**
 * Returns text for a paragraph or a table cell, as readable as possible: reports are also read as plain text. Escapes
 * what can have a meaning, and writes addresses as code, because previews search for them after they have removed the
 * backslashes.
 */
export function markdownText(text: string): string {
  let isFirst = true;
  // Four spaces at the beginning of a line would make it code.
  const parts = visibleText(text)
    .replace(/^ +/, ' ')
    .split(/(\s+)/)
    .map(part => {
      const written = address.test(part) ? addressCode(part) : escaped(part, isFirst);
      isFirst &&= part.trim() === '';
      return written;
    });
  return parts.join('');
}

/** Returns a word as code, without the punctuation around it. */
function addressCode(word: string): string {
  let from = 0;
  let to = word.length;
  while (`"'(`.includes(word.charAt(from)) && from < to) {
    from++;
  }
  while (`"'),.:;`.includes(word.charAt(to - 1)) && to > from) {
    to--;
  }
  return `${escaped(word.slice(0, from))}${markdownCode(word.slice(from, to))}${escaped(word.slice(to))}`;
}

/** @param isFirst True at the beginning of a line, where a list, a quotation or a heading can begin. */
function escaped(text: string, isFirst = false): string {
  const marks = text
    .replaceAll(/[\\`*[\]<|~$#]|&(?=[#\p{L}])/gu, '\\$&')
    // Inside a word, it has no meaning.
    .replaceAll(/(?<![\p{L}\d])_|_(?![\p{L}\d])/gu, '\\_');
  return isFirst
    ? marks.replace(/^([-+=>]|\d+(?=[.)]$))/, (mark: string) => (/\d/.test(mark) ? `${mark}\\` : `\\${mark}`))
    : marks;
}

/**
 * Returns text as inline code, for names, addresses and input. Long text is shortened, because it does not have to be
 * read to its end.
 */
export function markdownCode(text: string): string {
  const shown = visibleText(shortened(text));
  if (shown.trim() === '') {
    return '` `';
  }
  const fence = '`'.repeat(longestRun(shown) + 1);
  const padding = fence.length > 1 || shown.startsWith(' ') ? ' ' : '';
  return `${fence}${padding}${shown}${padding}${fence}`;
}

/**
 * Returns a code block with commands to copy into a shell. A line break inside a command is a line break for the shell
 * as well.
 */
export function markdownCodeBlock(lines: readonly string[]): string {
  const content = lines.flatMap(line => line.split('\n').map(visibleText)).join('\n');
  const fence = '`'.repeat(Math.max(3, longestRun(content) + 1));
  return `${fence}sh\n${content}\n${fence}`;
}

/**
 * Returns the lines of a table whose cells are already Markdown; none if it has no rows.
 * @param numbers the columns that are aligned to the right.
 */
export function markdownTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  numbers: readonly number[] = [],
): readonly string[] {
  // A pipe ends a cell even inside code, where nothing else needs a backslash.
  const line = (cells: readonly string[]) => `| ${cells.map(cell => cell.replaceAll(/\\?\|/g, '\\|')).join(' | ')} |`;
  const rule = head.map((_, column) => (numbers.includes(column) ? '---:' : '---'));
  return rows.length === 0 ? [] : [line(head), line(rule), ...rows.map(line)];
}

function longestRun(text: string): number {
  return [...text.matchAll(/`+/g)].reduce((longest, [run]) => Math.max(longest, run.length), 0);
}
