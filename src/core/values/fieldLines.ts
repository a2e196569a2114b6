/** Relates the lines of a document to the fields of its object. */
import { firstNotBefore } from '../base/collections';
import type { FieldPath, JsonValue } from '../formats/json';
import type { EditLanguage } from '../formats/readYamlText';
import type { TextNode, TextRange } from '../formats/textNode';
import { valueOfTextNode } from '../formats/textNode';
import { writeJson } from '../formats/writeJson';
import { writeYaml } from '../formats/writeYaml';
import type { FieldChange } from '../kubernetes/fieldChange';
import { shownPathText } from '../kubernetes/shownValue';
import { namedParts } from './fieldHistory';

export interface FieldLine {
  readonly path: FieldPath;
  /** The offset of its name, or of its value if it is a list element. */
  readonly start: number;
  readonly value: TextRange;
  /** True if it is within braces or brackets. */
  readonly isInFlow: boolean;
}

/**
 * Returns the field that begins in each line, counted from 0. For the line of a list element, that is its first field.
 */
export function fieldLines(text: string, root: TextNode): ReadonlyMap<number, FieldLine> {
  const breaks = Array.from(text.matchAll(/\r\n?|\n/g), ({ index }) => index);
  const lineOf = (offset: number) => firstNotBefore(index => (breaks[index] ?? 0) < offset, breaks.length);
  const lines = new Map<number, FieldLine>();
  const visit = (node: TextNode, path: FieldPath) => {
    const isInFlow = text[node.start] === '{' || text[node.start] === '[';
    if (node.kind === 'scalar' || (isInFlow && lineOf(node.start) === lineOf(node.end))) {
      return;
    }
    const children =
      node.kind === 'map'
        ? node.entries.map(({ name, range, value }) => ({ part: name, start: range.start, value }))
        : node.items.map((value, part) => ({ part, start: value.start, value }));
    for (const { part, start, value } of children) {
      const at = [...path, part];
      lines.set(lineOf(start), { path: at, start, value: { start: value.start, end: value.end }, isInFlow });
      visit(value, at);
    }
  };
  visit(root, []);
  return lines;
}

/** Returns the line of a changed field, counted from 0; undefined if the text does not have it. */
export function lineOfChange(text: string, root: TextNode, change: FieldChange): number | undefined {
  const object = valueOfTextNode(root);
  for (const [line, { path, value }] of fieldLines(text, root)) {
    const parts = namedParts(object, path);
    // A list element shares its line with its first field.
    if ([parts, parts.slice(0, -1)].some(each => shownPathText(each) === change.path)) {
      return line + (text[value.start] === '|' ? (change.line ?? 0) : 0);
    }
    // The field is within a configuration file that this string contains.
    if (text[value.start] === '|' && change.path.startsWith(`${shownPathText(parts)}.`)) {
      return line;
    }
  }
  return undefined;
}

/** Returns the edit that gives a field a value, and leaves the rest of the text as it is. */
export function fieldEdit(
  text: string,
  language: EditLanguage,
  { path, start, value: range, isInFlow }: FieldLine,
  value: JsonValue,
): TextRange & { readonly text: string } {
  const before = text.slice(text.lastIndexOf('\n', start) + 1, start);
  const indented = (written: string, columns: number) =>
    written.replace(/\n$/, '').replaceAll(/\n(?=[^\n])/g, `\n${' '.repeat(Math.max(0, columns))}`);
  // A comment after the old value would become a part of a block scalar, so it is moved to the next line.
  const hasComment = /^[ \t]*#/.test(text.slice(range.end, range.end + 200));
  const name = path.at(-1);
  if (language === 'json' || isInFlow) {
    return { ...range, text: indented(writeJson(value), before.length - before.trimStart().length) };
  }
  const written =
    typeof name === 'string'
      ? indented(writeYaml({ [name]: value }), before.length)
      : indented(writeYaml([value]).slice('- '.length), before.length - '- '.length);
  return { start, end: range.end, text: hasComment && written.includes('\n') ? `${written}\n` : written };
}
