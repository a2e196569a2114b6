/** Finds the fields in the text of an object by their indentation, which also works while the text is not valid. */
import type { FieldPath, JsonObject } from './json';
import type { OutlineEntry } from './textOutline';
import { outlineOfText } from './textOutline';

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
