/** The completions that an editor offers at a position in the text of an object. */
import { textFromBytes } from '../base/bytes';
import type { JsonObject, JsonValue } from '../formats/json';
import type { LinePart, TextField } from '../formats/objectText';
import { ObjectText, scalarsOf, unquoted } from '../formats/objectText';
import { yamlText } from '../formats/yamlScalar';
import type { FieldShape } from './fieldShapes';
import { shapeAt } from './fieldShapes';
import { referencesOf } from './references';
import type { EtcdPrefixes } from './registryPath';

export interface ProposalCursor extends TextField {
  readonly text: ObjectText;
  /** True at the name of a field, or where one can begin. */
  readonly isAtName: boolean;
  /** True if the line has no colon yet. The last part of the path is then only a placeholder. */
  readonly isNew: boolean;
  /** What a proposal replaces. */
  readonly place: LinePart;
}

export interface Proposal {
  readonly label: string;
  /** The text to insert. Its further lines are indented relative to the line of the cursor. */
  readonly insertion: string;
  /** Present for a field, absent for a value. */
  readonly field?: FieldShape;
}

/** Maximum number of characters in the line of a cursor. Longer lines are data. */
const maxLine = 1000;
export const maxProposals = 500;
const placeholder = 'placeholder';

/** Returns undefined outside of fields, such as in comments and in strings of several lines. */
export function cursorAt(source: string, line: number, column: number): ProposalCursor | undefined {
  const lines = source.split(/\r\n|\r|\n/);
  const content = lines[line] ?? '';
  if (content.length > maxLine) {
    return undefined;
  }
  const [lead = ''] = /^ *(?:- +)*/.exec(content) ?? [];
  const word = content.slice(lead.length).trimEnd();
  const isNew = /^"?[\w./-]*"?$/.test(word);
  if (column < lead.length && word !== '') {
    return undefined;
  }
  const start = Math.min(lead.length, column);
  const text = new ObjectText(isNew ? lines.with(line, `${lead.slice(0, start)}${placeholder}:`).join('\n') : source);
  const field = text.fieldAt(line);
  const entry = field.entries.at(-1);
  if (entry?.line !== line || entry.kind === 'item') {
    return undefined;
  }
  const found = { ...field, text, isNew };
  if (isNew || column <= entry.endColumn) {
    return {
      ...found,
      isAtName: true,
      place: { line, start, end: isNew ? Math.max(column, start + word.length) : entry.endColumn },
    };
  }
  const value = entry.value === '' ? { line, start: column, end: column } : text.valueOf(entry);
  const isInValue = content[value.start - 1] === ' ' && value.start <= column && column <= value.end;
  return isInValue ? { ...found, isAtName: false, place: value } : undefined;
}

/** Returns the field on the line of the cursor. */
export function shapeAtCursor(root: FieldShape, cursor: ProposalCursor): FieldShape | undefined {
  const { path, text } = cursor;
  return shapeAt(root, path.slice(0, -1))?.child?.(path.at(-1) ?? '', scalarsOf(text.siblingsOf(cursor)));
}

/** Returns the fields that the object at the cursor does not have yet, or the values of the field at the cursor. */
export function proposalsAt(root: FieldShape, cursor: ProposalCursor): readonly Proposal[] {
  const { text, path, entries, isAtName, isNew, place } = cursor;
  if (!isAtName) {
    return valueProposals(shapeAtCursor(root, cursor), text);
  }
  const outer = shapeAt(root, path.slice(0, -1));
  const lacksDash = outer?.form === 'list' && !text.isJson;
  const parent = outer?.form === 'list' ? outer.child?.(0) : outer;
  const dash = lacksDash ? '- ' : '';
  if (parent?.form === 'scalar') {
    return isNew ? valueProposals(parent, text).map(each => ({ ...each, insertion: dash + each.insertion })) : [];
  }
  const others = text.siblingsOf(cursor).filter(entry => entry !== entries.at(-1));
  const present = new Set(others.map(({ name }) => name));
  const siblings = scalarsOf(others);
  const dashes = place.start - (text.lines[place.line] ?? '').search(/\S/) + dash.length;
  const names = (parent?.names ?? []).filter(name => !present.has(name)).slice(0, maxProposals);
  return names.flatMap(label => {
    const field = parent?.child?.(label, siblings);
    const name = scalarText(label, text);
    const insertion = isNew && field ? `${dash}${name}:${afterColon(field, text, dashes)}` : name;
    return field ? [{ label, insertion, field }] : [];
  });
}

/**
 * Returns what follows the colon of a new field.
 * @param indent The number of columns between the indentation of the line and the name.
 */
function afterColon({ form }: FieldShape, { isJson }: ObjectText, indent: number): string {
  return isJson || form === 'scalar' ? ' ' : `\n${' '.repeat(indent)}${form === 'list' ? '- ' : '  '}`;
}

function valueProposals(shape: FieldShape | undefined, text: ObjectText): readonly Proposal[] {
  if (shape?.form !== 'scalar') {
    return [];
  }
  const values = shape.values ?? (shape.type === 'boolean' ? [true, false] : [shape.default ?? null]);
  return values
    .slice(0, maxProposals)
    .filter(value => typeof value !== 'object' && value !== '')
    .map(value => ({ label: String(value), insertion: scalarText(value, text) }));
}

export function scalarText(value: JsonValue, { isJson }: ObjectText): string {
  if (typeof value !== 'string') {
    return String(value);
  }
  return isJson ? JSON.stringify(value) : yamlText(value);
}

/** Where the objects are that a field can refer to. */
export interface NamedObjects {
  readonly kind: string;
  /** Prefixes of keys, each followed by a name. */
  readonly prefixes: readonly string[];
  /** The beginning of a name that is before the cursor. */
  readonly typed: string;
}

/** Returns undefined unless the value at the cursor is the name of a different object. */
export function namedObjectsAt(
  cursor: ProposalCursor,
  key: Uint8Array,
  column: number,
  etcdPrefixes: EtcdPrefixes,
): NamedObjects | undefined {
  const { text, path, isAtName, place } = cursor;
  const metadata = scalarsOf(text.nearest(['metadata']).entries[0]?.children ?? []);
  if (isAtName || (path.length === 2 && path[0] === 'metadata')) {
    return undefined;
  }
  // This builds a minimal object with a placeholder in the field, so that the rules for references can be reused.
  const innermost = { ...scalarsOf(text.siblingsOf(cursor)), [String(path.at(-1))]: placeholder };
  const nested = path
    .slice(0, -1)
    .reduceRight<JsonValue>((inner, part) => (typeof part === 'number' ? [inner] : { [part]: inner }), innermost);
  const own = nested as JsonObject;
  const object = { ...text.typeMeta, ...own, metadata: { ...metadata, ...(own.metadata as JsonObject) } };
  const reference = referencesOf(object, etcdPrefixes, { key }).find(({ name }) => name === placeholder);
  const prefixes = reference?.keys.map(each => (textFromBytes(each) ?? '').slice(0, -placeholder.length)) ?? [];
  const typed = unquoted(text.textOf({ ...place, end: column })).replace(/^["']/, '');
  return reference && { kind: reference.kind, prefixes, typed };
}
