/**
 * The fields of an object's text with their lines, determined by indentation only. This is fast enough for every
 * keystroke, and works for incomplete text. Supports block style YAML, as this extension writes it, and JSON with one
 * field per line.
 */
import { presentItems } from '../base/collections';
import { nonEmptyLines } from '../base/textLines';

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
export const maxOutlineEntries = 10_000;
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
  for (const filled of nonEmptyLines(text)) {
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
    if (entries > maxOutlineEntries) {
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
    while (item && entries <= maxOutlineEntries) {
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
export function findOutlineEntry(outline: readonly OutlineEntry[], path: readonly string[]): OutlineEntry | undefined {
  const [first, ...rest] = path;
  const found = outline.find(({ name }) => name === first);
  return rest.length === 0 ? found : found && findOutlineEntry(found.children, rest);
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
