/** The structure of the text of an object, and the fields at a position in it. */

import { presentItems } from '../base/collections';
import { filledLines } from '../base/regularFile';
import { withDefaults } from './internal/create/apiDefaults';
import { fieldsByName } from './internal/encode/readObject';
import { currentDefinition } from './internal/manifests/currentDefinition';
import { findListKeys } from './internal/schema/listKeys';
import { fieldFacts } from './internal/validation/messageRules';
import { type FieldPath, isJsonObject, type JsonObject, type JsonValue, listAt, objectAt, objectsAt } from './json';
import { without } from './objectKinds';
import { type FieldType, findKind, findMessage, type MessageType } from './schema';

// What the fields of an object can be: from the schema table for built-in kinds, from its definition for a custom
// resource.

export interface FieldShape {
  /** The type as `kubectl explain` prints it, such as `string` or `[]Container`. */
  readonly type: string;
  readonly form: 'scalar' | 'object' | 'list' | 'map';
  readonly isRequired?: boolean;
  readonly default?: JsonValue | undefined;
  /** The values of an enumeration. */
  readonly values?: readonly JsonValue[] | undefined;
  /** The description from a definition. It comes from the cluster, so it is untrusted. */
  readonly description?: string | undefined;
  /** The fields that identify an element of a list. Without them, Kubernetes treats the list as a whole. */
  readonly listKeys?: readonly string[] | undefined;
  /** The names of the fields of an object. */
  readonly names?: readonly string[];
  /**
   * Returns a field of an object, or the element of a list or a map.
   * @param siblings the other fields, on which some defaults depend.
   */
  child?(part: string | number, siblings?: JsonObject): FieldShape | undefined;
}

const text: FieldShape = { type: 'string', form: 'scalar' };

/** Returns the shape of an object. For an unknown kind without a definition, only the metadata is known. */
export function shapeOfKind(apiVersion: string, kind: string, definition?: JsonObject): FieldShape {
  const type = findKind(apiVersion, kind);
  const own = type ? messageShape(type) : schemaShape(schemaOf(definition ?? {}, apiVersion));
  const metadata = findMessage('meta.v1.ObjectMeta');
  const common = new Map<unknown, FieldShape | undefined>([
    ['apiVersion', { ...text, isRequired: true }],
    ['kind', { ...text, isRequired: true }],
    ['metadata', metadata && messageShape(metadata)],
  ]);
  return {
    type: kind,
    form: 'object',
    names: [...new Set(['apiVersion', 'kind', 'metadata', ...(own.names ?? [])])],
    child: (part, siblings) => common.get(part) ?? own.child?.(part, siblings),
  };
}

export function shapeAt(root: FieldShape, path: FieldPath): FieldShape | undefined {
  return path.reduce<FieldShape | undefined>((shape, part) => shape?.child?.(part), root);
}

function collection(form: 'list' | 'map', element: FieldShape): FieldShape {
  return {
    type: `${form === 'list' ? '[]' : 'map[string]'}${element.type}`,
    form,
    values: element.values,
    child: part => ((typeof part === 'number') === (form === 'list') ? element : undefined),
  };
}

function messageShape(type: MessageType): FieldShape {
  const fields = fieldsByName(type);
  return {
    type: type.name.slice(type.name.lastIndexOf('.') + 1),
    form: 'object',
    names: [...fields.keys()],
    child: (part, siblings = {}) => {
      const field = typeof part === 'string' ? fields.get(part) : undefined;
      if (!field) {
        return undefined;
      }
      const { isRequired, values } = fieldFacts(type, field.name);
      const element = { ...elementShape(field), values };
      const given = withDefaults(type, without(siblings, field.name))[field.name];
      // A zero value that Go would omit is not a default.
      const isDefault = typeof given !== 'object' && (field.isPointer || Boolean(given));
      const shape = field.shape === 'single' ? element : collection(field.shape, element);
      const listKeys = field.shape === 'list' ? findListKeys(type, field) : undefined;
      return { ...shape, isRequired, listKeys, default: isDefault ? given : undefined };
    },
  };
}

const typeNames: Partial<Record<FieldType['type'], string>> = {
  bool: 'boolean',
  bytes: 'base64',
  double: 'number',
  int32: 'integer',
  int64: 'integer',
};

function elementShape({ message, type }: FieldType): FieldShape {
  if (!message) {
    return type === 'RawJson' ? { type: 'object', form: 'object' } : { type: typeNames[type] ?? type, form: 'scalar' };
  }
  const only = message.json === 'list' ? message.fields.find(Boolean) : undefined;
  if (only) {
    return collection('list', elementShape(only));
  }
  return message.json === 'object' ? messageShape(message) : { type: 'object', form: 'object' };
}

function schemaOf(definition: JsonObject, apiVersion: string): JsonObject {
  const spec = objectAt(currentDefinition(definition), 'spec');
  const version = objectsAt(spec, 'versions').find(({ name }) => isText(name) && apiVersion.endsWith(`/${name}`));
  return objectAt(version, 'schema', 'openAPIV3Schema');
}

const isText = (value: JsonValue | undefined): value is string => typeof value === 'string';

function schemaShape(schema: JsonObject): FieldShape {
  const { type, description, items, additionalProperties, required } = schema;
  const facts = {
    default: schema.default,
    description: isText(description) ? description : undefined,
    ...(Array.isArray(schema.enum) && { values: schema.enum }),
  };
  if (type === 'array' || isJsonObject(additionalProperties)) {
    const element = type === 'array' ? items : additionalProperties;
    const keys = listAt(schema, 'x-kubernetes-list-map-keys').filter(isText);
    const listKeys = schema['x-kubernetes-list-type'] === 'map' && keys.length > 0 ? keys : undefined;
    return { ...collection(type === 'array' ? 'list' : 'map', schemaShape(objectAt(element))), ...facts, listKeys };
  }
  if (schema['x-kubernetes-int-or-string'] === true) {
    return { type: 'IntOrString', form: 'scalar', ...facts };
  }
  if (isText(type) && type !== 'object') {
    return { type, form: 'scalar', ...facts };
  }
  const properties = objectAt(schema, 'properties');
  const requiredNames = new Set(Array.isArray(required) ? required : []);
  return {
    type: 'object',
    form: 'object',
    ...facts,
    names: Object.keys(properties),
    child: part => {
      if (typeof part !== 'string' || !Object.hasOwn(properties, part)) {
        return undefined;
      }
      const shape = schemaShape(objectAt(properties, part));
      return { ...shape, isRequired: requiredNames.has(part) && shape.default === undefined };
    },
  };
}

// The fields of an object's text with their lines, determined by indentation only. This is fast enough for every
// keystroke, and works for incomplete text. Supports block style YAML, as this extension writes it, and JSON with one
// field per line.

export interface OutlineEntry {
  readonly name: string;
  /** Zero-based. The last line includes everything below the entry. */
  readonly line: number;
  readonly endLine: number;
  /** Position of the name in its line, zero-based. */
  readonly column: number;
  readonly endColumn: number;
  /** `rest` is the part of the text after the maximum number of entries. It has no name. */
  readonly kind: 'object' | 'list' | 'item' | 'scalar' | 'rest';
  /** The text after the name on the same line; empty if the value begins below it. */
  readonly value: string;
  readonly children: readonly OutlineEntry[];
}

interface OpenEntry {
  name: string;
  line: number;
  endLine: number;
  column: number;
  endColumn: number;
  value: string;
  isItem: boolean;
  /**
   * Columns before the entry. An item is half a column deeper than its dash, because a list can have the same
   * indentation as its name.
   */
  depth: number;
  children: OpenEntry[];
}

/**
 * Maximum number of entries. More are not useful: VS Code's own outline for JSON has 5,000 (`json.maxItemsComputed`).
 */
export const maxEntries = 10_000;
/** Maximum number of levels. Kubernetes' own objects have fewer than 100. */
const maxNesting = 200;

const blank = /^\s*(?:#.*|---.*|\.\.\.)?$/;
const dash = /^-(?:\s+|$)/;
const blockScalar = /^(?:![^\s]*\s+)?[|>][-+0-9]*(?:\s+#.*)?$/;
/** Characters that a name without quotes cannot start with. */
const notPlain = /[\s"'[\]{}#&*!|>%@`,?]/;

/**
 * Returns the outline of a text in linear time, whatever the text contains: it comes from a cluster, and VS Code
 * requests its outline automatically.
 */
export function outlineOfText(text: string): readonly OutlineEntry[] {
  const root: OpenEntry = openEntry('', -1, 0, -1);
  const open: OpenEntry[] = [root];
  let block: number | undefined;
  let entries = 0;
  /** The last line that is not empty. Entries that are closed end there. */
  let lastLine = 0;
  let rest: OutlineEntry | undefined;
  for (const filled of filledLines(text)) {
    const line = filled.line;
    const content = filled.content.trimEnd();
    const indent = content.length - content.trimStart().length;
    if (content === '' || (block !== undefined && indent > block)) {
      lastLine = content === '' ? lastLine : line;
      continue;
    }
    block = undefined;
    if (blank.test(content)) {
      continue;
    }
    if (entries > maxEntries) {
      rest = { ...finish(openEntry('', line, 0, 0), 0), kind: 'rest' };
      break;
    }
    const add = (entry: OpenEntry): void => {
      close(open, entry.depth, lastLine);
      if (open.length <= maxNesting) {
        open.at(-1)?.children.push(entry);
        open.push(entry);
      }
      entries++;
      block = blockScalar.test(entry.value) ? entry.column : undefined;
    };
    let column = indent;
    let item = dash.exec(content.slice(column));
    while (item && entries <= maxEntries) {
      const entry = openEntry('', line, column, column + 0.5);
      column += item[0].length;
      add({ ...entry, isItem: true, endColumn: entry.column + 1, value: content.slice(column) });
      item = dash.exec(content.slice(column));
    }
    const field = item ? undefined : readField(content, column);
    if (field) {
      add({ ...openEntry(field.name, line, column, column), ...field });
    }
    lastLine = line;
  }
  close(open, 0, lastLine);
  return presentItems([...root.children.map(finish), rest]);
}

/** Returns the entry at a path of names, such as `['metadata', 'name']`; undefined if there is none. */
export function findEntry(outline: readonly OutlineEntry[], path: readonly string[]): OutlineEntry | undefined {
  const [first, ...rest] = path;
  const found = outline.find(({ name }) => name === first);
  return rest.length === 0 ? found : found && findEntry(found.children, rest);
}

function openEntry(name: string, line: number, column: number, depth: number): OpenEntry {
  return { name, line, endLine: line, column, endColumn: column, value: '', isItem: false, depth, children: [] };
}

/** Closes the entries that are as deep as the next one or deeper. */
function close(open: OpenEntry[], depth: number, lastLine: number): void {
  for (let last = open.at(-1); last && last.depth >= depth; last = open.at(-1)) {
    last.endLine = lastLine;
    open.pop();
  }
}

/** Returns the field whose name starts at a column. Reads the line in a single pass, because it can have a megabyte. */
function readField(line: string, column: number): Pick<OpenEntry, 'name' | 'endColumn' | 'value'> | undefined {
  const quote = line[column];
  const isQuoted = quote === '"' || quote === "'";
  const endOfName = isQuoted ? endOfQuotes(line, column) : column;
  const colon = isQuoted ? endOfName + line.slice(endOfName).search(/\S|$/) : colonAfter(line, column);
  if (colon < 0 || !isColon(line, colon) || (!isQuoted && notPlain.test(quote ?? ' '))) {
    return undefined;
  }
  const name = isQuoted ? line.slice(column + 1, endOfName - 1) : line.slice(column, colon).trimEnd();
  return { name, endColumn: isQuoted ? endOfName : column + name.length, value: line.slice(colon + 1).trimStart() };
}

/** Returns the column after the closing quote, or the end of the line if there is none. */
function endOfQuotes(line: string, column: number): number {
  const quote = line[column];
  for (let index = column + 1; index < line.length; index++) {
    if (quote === '"' && line[index] === '\\') {
      index++;
    } else if (line[index] === quote) {
      if (quote === '"' || line[index + 1] !== quote) {
        return index + 1;
      }
      index++;
    }
  }
  return line.length;
}

/** Returns the column of the first colon that ends a name, or -1. Other colons are part of the name, as in `--a:b`. */
function colonAfter(line: string, column: number): number {
  const colon = line.slice(column).search(/:(?=\s|$)/);
  return colon < 0 ? colon : column + colon;
}

function isColon(line: string, index: number): boolean {
  return line[index] === ':' && /^\s?$/.test(line[index + 1] ?? '');
}

function finish(entry: OpenEntry, index: number): OutlineEntry {
  const { line, endLine, column, endColumn, value, isItem } = entry;
  const children = entry.children.map(finish);
  const kind = isItem ? 'item' : classifyByChildren(children);
  const name = isItem ? itemName(children, value, index) : entry.name;
  return { name, line, endLine, column, endColumn, kind, value, children };
}

function classifyByChildren(children: readonly OutlineEntry[]): OutlineEntry['kind'] {
  if (children.length === 0) {
    return 'scalar';
  }
  return children[0]?.kind === 'item' ? 'list' : 'object';
}

/** Returns the name of an item in a list: the value of a field that identifies it, the item itself, or its index. */
function itemName(children: readonly OutlineEntry[], value: string, index: number): string {
  for (const name of ['name', 'key', 'type', 'kind']) {
    const found = children.find(child => child.name === name);
    if (found?.value) {
      return found.value;
    }
  }
  return children.length === 0 && value !== '' ? value : String(index);
}

// Finds the fields in the text of an object by their indentation, which also works while the text is not valid.

/** A part of one line. All numbers are zero-based. */
export interface LinePart {
  readonly line: number;
  readonly start: number;
  readonly end: number;
}

/** A field or an item, and the entries that contain it. */
export interface TextField {
  readonly path: FieldPath;
  /** One entry for each part of the path, the outermost first. */
  readonly entries: readonly OutlineEntry[];
}

export class ObjectText {
  readonly isJson: boolean;
  readonly lines: readonly string[];
  readonly outline: readonly OutlineEntry[];

  constructor(text: string) {
    this.isJson = /^\s*\{/.test(text);
    this.lines = text.split(/\r\n|\r|\n/);
    // In JSON, a line with only `{` begins a list item. It is replaced with `-`, so that the outline of YAML applies.
    this.outline = outlineOfText(this.isJson ? this.lines.map(asItem).join('\n') : text);
  }

  /** Returns `apiVersion` and `kind`; undefined for a text that is not an object. */
  get typeMeta(): { readonly apiVersion: string; readonly kind: string } | undefined {
    const { apiVersion, kind } = scalarsOf(this.outline);
    return apiVersion && kind ? { apiVersion: String(apiVersion), kind: String(kind) } : undefined;
  }

  /** Returns the innermost entry that contains a line. */
  fieldAt(line: number): TextField {
    return this.descend(level => level.findIndex(entry => entry.line <= line && line <= entry.endLine));
  }

  /** Returns the entry at a path, or the nearest one above it that the text has. */
  nearest(path: FieldPath): TextField {
    return this.descend((level, depth) => {
      const part = path[depth];
      return level.findIndex(({ kind, name }, index) => part === (kind === 'item' ? index : name));
    });
  }

  /** Returns what to mark for a path: the value if it is on the line of its name, otherwise the name. */
  placeOf(path: FieldPath, { prefersName = false } = {}): LinePart {
    const { entries } = this.nearest(path);
    const entry = entries.at(-1);
    if (!entry) {
      return { line: 0, start: 0, end: this.lines[0]?.length ?? 0 };
    }
    const value = this.valueOf(entry);
    const isValue = !prefersName && entries.length === path.length && entry.children.length === 0;
    return isValue && value.end > value.start ? value : { line: entry.line, start: entry.column, end: entry.endColumn };
  }

  /** Returns the place of the value that follows the name of an entry, without a comment or a comma. */
  valueOf({ line, value }: OutlineEntry): LinePart {
    const start = (this.lines[line] ?? '').trimEnd().length - value.length;
    return { line, start, end: start + withoutRest(value).length };
  }

  textOf({ line, start, end }: LinePart): string {
    return (this.lines[line] ?? '').slice(start, end);
  }

  /** Returns the entries on the level of a field, including its own. */
  siblingsOf({ entries }: TextField): readonly OutlineEntry[] {
    return entries.at(-2)?.children ?? this.outline;
  }

  private descend(choose: (level: readonly OutlineEntry[], depth: number) => number): TextField {
    const path: (string | number)[] = [];
    const entries: OutlineEntry[] = [];
    for (let level = this.outline; ; ) {
      const index = choose(level, path.length);
      const entry = level[index];
      if (!entry || entry.kind === 'rest') {
        return { path, entries };
      }
      path.push(entry.kind === 'item' ? index : entry.name);
      entries.push(entry);
      level = entry.children;
    }
  }
}

function asItem(line: string): string {
  return line.startsWith(' ') && line.trim() === '{' ? line.replace('{', '-') : line;
}

function withoutRest(value: string): string {
  const quote = value.startsWith('"') || value.startsWith("'") ? value.lastIndexOf(value.charAt(0)) : 0;
  if (quote > 0) {
    return value.slice(0, quote + 1);
  }
  const comment = ` ${value}`.indexOf(' #');
  return (comment < 0 ? value : value.slice(0, comment)).trimEnd().replace(/,$/, '');
}

/** Returns a value as it is written, without its quotes. */
export function unquoted(value: string): string {
  return withoutRest(value).replace(/^(["'])(.*)\1$/, '$2');
}

/** Returns the fields of a level that have their value on the same line, as strings. */
export function scalarsOf(level: readonly OutlineEntry[]): JsonObject {
  const scalars = level.filter(({ kind, value }) => kind === 'scalar' && value !== '');
  return Object.fromEntries(scalars.map(({ name, value }) => [name, unquoted(value)]));
}
