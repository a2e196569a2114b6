import { parse, TomlError } from 'smol-toml';
import {
  type FieldMap,
  type FieldTree,
  maxFieldDepth,
  NoFieldsError,
  type ParsedText,
  readBareValue,
  type TextSpan,
} from '../../fieldTree';

/**
 * Reads TOML. The parser reports no positions, so it also gets a copy of the text in which each value is replaced by
 * its number.
 * @throws {NoFieldsError} if the text is not valid.
 */
export function parseToml(text: string): ParsedText {
  const values = parseValid(text);
  const { spans, comments } = locateTokens(text);
  const numbered = spans.map(({ start }, index) => `${text.slice(spans[index - 1]?.end ?? 0, start)}${index}`);
  const numbers = parseValid(numbered.join('') + text.slice(spans.at(-1)?.end ?? 0));
  const toTree = (number: unknown, value: unknown, depth: number): FieldTree => {
    if (depth > maxFieldDepth) {
      throw new NoFieldsError();
    }
    if (typeof number === 'number') {
      const span = spans[number] as TextSpan;
      return { ...span, value: typeof value === 'string' ? value : readBareValue(text.slice(span.start, span.end)) };
    }
    const children = value as Readonly<Record<string, unknown>>;
    if (Array.isArray(number)) {
      return number.map((item, index) => toTree(item, children[index], depth + 1));
    }
    return new Map(
      Object.entries(number as object).map(([name, item]) => [name, toTree(item, children[name], depth + 1)]),
    );
  };
  return { tree: toTree(numbers, values, 0) as FieldMap, comments, labels: [] };
}

function parseValid(text: string): unknown {
  try {
    return parse(text, { maxDepth: maxFieldDepth, integersAsBigInt: 'asNeeded' });
  } catch (error) {
    throw error instanceof TomlError ? new NoFieldsError() : error;
  }
}

/** A comment, the four kinds of string, a word or a date with a time, and punctuation (toml.io, version 1.1). */
const token =
  /#[^\r\n]*|"""(?:[^\\]|\\[\s\S])*?"{3,5}|'''[\s\S]*?'{3,5}|"(?:[^"\\]|\\.)*"|'[^']*'|(?:\d{4}-\d\d-\d\d (?=\d))?[^\s#"'=,[\]{}]+|\S/g;

/** Returns where the values and the comments of a valid text are. */
function locateTokens(text: string): { readonly spans: readonly TextSpan[]; readonly comments: readonly TextSpan[] } {
  const spans: TextSpan[] = [];
  const comments: TextSpan[] = [];
  const open: ('array' | 'table')[] = [];
  let followsEquals = false;
  for (const { 0: word, index: start } of text.matchAll(token)) {
    const span = { start, end: start + word.length };
    const isValue = followsEquals || open.at(-1) === 'array';
    followsEquals = word === '=';
    if (word.startsWith('#')) {
      comments.push(span);
    } else if (word === '[' || word === '{') {
      open.push(word === '[' && isValue ? 'array' : 'table');
    } else if (word === ']' || word === '}') {
      open.pop();
    } else if (isValue && word !== ',') {
      spans.push(span);
    }
  }
  return { spans, comments };
}
