import { getOrCreate } from '../../../base/collections';
import {
  type FieldMap,
  maxFieldDepth,
  NoFieldsError,
  type ParsedText,
  readBareValue,
  type Scalar,
  type TextSpan,
} from '../../fieldTree';

/**
 * One line: a comment, `name=value`, or nothing. A backslash continues a value on the next line. Java also accepts
 * `name value` and `name: value`, but then any text would be valid, and a line with a password would count as a name.
 */
const line =
  /[ \t\ufeff]*(?:([#!][^\r\n]*)|(?:export +)?([\p{L}\p{N}_][\p{L}\p{N}_.[\]-]{0,250})[ \t]*=[ \t]*((?:[^\\\r\n]|\\(?:\r\n|[\s\S]))*))?(?:\r\n?|\n|$)/duy;

/**
 * Reads a properties file of Java, or a file of environment variables. The dots of a name become nested fields, and the
 * values of a name that occurs several times become a list.
 * @throws {NoFieldsError} unless every entry is `name=value`.
 */
export function parseProperties(text: string): ParsedText {
  const entries = new Map<string, Scalar[]>();
  const comments: TextSpan[] = [];
  for (let offset = 0; offset < text.length; offset = line.lastIndex) {
    line.lastIndex = offset;
    const match = line.exec(text);
    if (!match) {
      throw new NoFieldsError();
    }
    const [, comment, name, source = ''] = match;
    const [start = 0, end = 0] = match.indices?.[comment ? 1 : 3] ?? [];
    if (comment) {
      comments.push({ start, end });
    } else if (name) {
      if (mayBeContinuation(name, source)) {
        throw new NoFieldsError();
      }
      getOrCreate(entries, name, () => []).push({ start, end, value: readValue(source.trimEnd()) });
    }
  }
  // A word in base64 can end with "=".
  if ([...entries.values()].flat().every(({ value }) => value === '')) {
    throw new NoFieldsError();
  }
  return { tree: nestEntries(entries), comments, labels: [] };
}

/**
 * Returns true if a line can be the end of a value in base64, or if its author probably meant its value to continue on
 * the next lines. Those would then be read as entries, and a part of a secret would count as a name.
 */
function mayBeContinuation(name: string, source: string): boolean {
  const isPadded = source === '' && name.length % 4 === 3 && /^(?=.*[A-Z])(?=.*[a-z\d])[A-Za-z\d]+$/.test(name);
  const [opening = ''] = /^(?:"""|'''|["'`[{])/.exec(source) ?? [];
  const closing = { '[': ']', '{': '}' }[opening] ?? opening;
  const isOpen = !source.replaceAll('\\"', '').includes(closing, opening.length);
  return isPadded || isOpen || source.startsWith('=') || /\\[ \t]+$/.test(source);
}

function readValue(source: string): Scalar['value'] {
  const [first = ''] = source;
  const isQuoted = first === '"' || first === "'" || first === '`';
  if (isQuoted && source.indexOf(first, 1) === source.length - 1) {
    return source.slice(1, -1);
  }
  return source.includes('\\') ? removeEscapes(source) : readBareValue(source);
}

/** Keeps the backslashes that only Java would remove, such as those of a path on Windows. */
function removeEscapes(source: string): string {
  return source.replace(
    /\\(?:u([\da-fA-F]{4})|([:=#! \\])|(?:\r\n?|\n)[ \t]*)/g,
    (_, hex: string | undefined, character = '') => (hex ? String.fromCharCode(Number.parseInt(hex, 16)) : character),
  );
}

function nestEntries(entries: ReadonlyMap<string, Scalar[]>): FieldMap {
  const root: FieldMap = new Map();
  for (const [name, values] of entries) {
    const parts = name.split('.');
    let parent = root;
    let depth = 0;
    // `log.level` cannot be inside `log` if that has a value of its own. The rest of such a name keeps its dots.
    while (depth < Math.min(parts.length - 1, maxFieldDepth) && !entries.has(parts.slice(0, depth + 1).join('.'))) {
      parent = getOrCreate(parent, parts[depth++] as string, () => new Map()) as FieldMap;
    }
    parent.set(parts.slice(depth).join('.'), values.length === 1 ? (values[0] as Scalar) : values);
  }
  return root;
}
