import { lineEndAt } from '#core/base/textLines';

/**
 * Gives an edited text the line endings of the stored one. An editor uses a single kind of line ending for all lines,
 * so if a value mixes them, an edit would change lines that the user did not touch. Lines before the first change and
 * after the last one keep their stored line endings; changed lines keep those of the editor.
 *
 * A stored text without a line ending gets `\n`. With `files.eol`, or on Windows, the editor would write `\r\n`, which
 * programs that read values from etcd rarely expect.
 *
 * If the stored text has a single kind of line ending, the edited text is returned unchanged, so that users can change
 * line endings on purpose.
 */
export function keepLineEndings(stored: string, edited: string): string {
  if (!/[\r\n]/.test(stored)) {
    return edited.replaceAll('\r\n', '\n');
  }
  if (!mixesLineEndings(stored)) {
    return edited;
  }
  const start = firstChange(stored, edited);
  const end = lastChange(stored, edited, start);
  return joinLines([stored.slice(0, start.stored), edited.slice(start.edited, end.edited), stored.slice(end.stored)]);
}

/** The offsets at which a line starts in both texts. */
interface LineStart {
  readonly stored: number;
  readonly edited: number;
}

/**
 * Returns the start of the first lines that differ in more than their endings, or the ends of both texts. Creates no
 * object per line, because a text can have a million lines.
 */
function firstChange(stored: string, edited: string): LineStart {
  let startOfStored = 0;
  let startOfEdited = 0;
  let a = 0;
  let b = 0;
  while (a < stored.length && b < edited.length) {
    if (isSameWithinLine(stored, a, edited, b)) {
      a++;
      b++;
      continue;
    }
    const endOfStored = lineEndAt(stored, a);
    const endOfEdited = lineEndAt(edited, b);
    if (endOfStored === 0 || endOfEdited === 0) {
      return { stored: startOfStored, edited: startOfEdited };
    }
    a += endOfStored;
    b += endOfEdited;
    startOfStored = a;
    startOfEdited = b;
  }
  const isEqual = a === stored.length && b === edited.length;
  return isEqual ? { stored: a, edited: b } : { stored: startOfStored, edited: startOfEdited };
}

/** Returns the start of the lines that are equal up to the ends of both texts, but no position before `start`. */
function lastChange(stored: string, edited: string, start: LineStart): LineStart {
  let endOfSame = stored.length;
  let endOfSameEdited = edited.length;
  let a = endOfSame;
  let b = endOfSameEdited;
  while (a > start.stored && b > start.edited) {
    if (isSameWithinLine(stored, a - 1, edited, b - 1)) {
      a--;
      b--;
      continue;
    }
    const endOfStored = lineEndBefore(stored, a);
    const endOfEdited = lineEndBefore(edited, b);
    if (endOfStored === 0 || endOfEdited === 0) {
      return { stored: endOfSame, edited: endOfSameEdited };
    }
    endOfSame = a;
    endOfSameEdited = b;
    a -= endOfStored;
    b -= endOfEdited;
  }
  const isStart = isLineStart(stored, a, start.stored) && isLineStart(edited, b, start.edited);
  return isStart ? { stored: a, edited: b } : { stored: endOfSame, edited: endOfSameEdited };
}

/**
 * Returns true if the characters are equal and not part of a line ending. This avoids calling `lineEndAt` for most
 * characters.
 */
function isSameWithinLine(stored: string, a: number, edited: string, b: number): boolean {
  const code = stored.charCodeAt(a);
  return code === edited.charCodeAt(b) && code !== 0x0a && code !== 0x0d;
}

function isLineStart(text: string, offset: number, start: number): boolean {
  return offset === start || lineEndBefore(text, offset) > 0;
}

function lineEndBefore(text: string, offset: number): number {
  return lineEndAt(text, offset - 2) === 2 ? 2 : lineEndAt(text, offset - 1);
}

/**
 * Joins parts of a text. A lone `\r` followed by an empty line would become a single `\r\n`, so it gets its own `\n`.
 */
function joinLines(parts: readonly string[]): string {
  return parts.reduce((text, part) => `${text}${text.endsWith('\r') && part.startsWith('\n') ? '\n' : ''}${part}`);
}

function mixesLineEndings(text: string): boolean {
  return /\r(?!\n)/.test(text) || (text.includes('\r\n') && /(?:^|[^\r])\n/.test(text));
}
