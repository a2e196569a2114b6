/**
 * Reads the YAML that programs write: block collections, without comments, anchors, tags or empty lines. The package `yaml` takes many times
 * as long, and reads everything else.
 */

import { textAt, tryParseJson } from '../json';
import type { ScalarNode, TextEntry, TextNode } from './textNode';

/** Returns the value of a scalar without quotes; undefined to leave the text to the package. */
type ReadPlain = (source: string) => ScalarNode['value'] | undefined;

const maxDepth = 50;
const unusualCharacter = /[^\S \n]|[^\P{Cc}\n]/u;
const keyPattern = /(?:([\w./][^\s#]{0,300}?)|"([^"\\\n]{0,300})"):(?=[ \n])/y;

/** Returns the same nodes as the package would; undefined if a text is not such a mapping, or has any error. */
export function readSimpleYaml(text: string, readPlain: ReadPlain): TextNode | undefined {
  const reader = new SimpleReader(text, readPlain);
  const node = text.endsWith('\n') && !unusualCharacter.test(text) ? reader.map(0) : undefined;
  return reader.at === text.length ? node : undefined;
}

/** Each method stops at the first character of the line after its node. */
class SimpleReader {
  at = 0;
  /** The column of `at`; -1 at the end of the text. */
  private column = 0;

  constructor(
    private readonly text: string,
    private readonly readPlain: ReadPlain,
  ) {}

  map(depth: number): TextNode | undefined {
    const { at: start, column } = this;
    const entries = new Map<string, TextEntry>();
    let end = start;
    while (this.column === column) {
      const [written = '', plain, name = plain] = this.key() ?? [];
      if (name === undefined || entries.has(name) || (plain !== undefined && this.readPlain(plain) !== plain)) {
        return undefined;
      }
      const range = { start: this.at, end: this.at + written.length - 1 };
      this.at += written.length;
      const value = this.valueOfKey(column, depth);
      if (!value) {
        return undefined;
      }
      entries.set(name, { name, range, value });
      end = value.end;
    }
    return this.column < column ? { kind: 'map', start, end, entries: [...entries.values()] } : undefined;
  }

  private valueOfKey(column: number, depth: number): TextNode | undefined {
    if (this.text[this.at] === ' ') {
      this.at++;
      return this.scalar(column);
    }
    this.restOfLine();
    if (depth > maxDepth || this.column < column) {
      return undefined;
    }
    return this.isItem() ? this.list(depth + 1) : this.column > column ? this.map(depth + 1) : undefined;
  }

  private list(depth: number): TextNode | undefined {
    const { at: start, column } = this;
    const items: TextNode[] = [];
    while (this.column === column && this.isItem()) {
      this.at += 2;
      this.column += 2;
      const item = this.key() ? this.map(depth + 1) : this.scalar(column);
      if (!item) {
        return undefined;
      }
      items.push(item);
    }
    return { kind: 'list', start, end: items.at(-1)?.end ?? start, items };
  }

  /** @param column That of the collection around it. */
  private scalar(column: number): TextNode | undefined {
    const start = this.at;
    const first = this.restOfLine();
    if (first === '{}' || first === '[]') {
      const end = start + 2;
      return first === '{}' ? { kind: 'map', start, end, entries: [] } : { kind: 'list', start, end, items: [] };
    }
    const value = first === '|' || first === '|-' ? this.literal(column, first === '|') : this.folded(column, first);
    const end = start + this.text.slice(start, this.at).trimEnd().length;
    return value === undefined ? undefined : { kind: 'scalar', start, end, value };
  }

  private literal(column: number, hasLineBreak: boolean): string | undefined {
    const indent = this.column;
    const lines: string[] = [];
    while (indent > column && this.column >= indent && this.text[this.at] !== '\n') {
      lines.push(' '.repeat(this.column - indent) + this.restOfLine());
    }
    return lines.length > 0 ? lines.join('\n') + (hasLineBreak ? '\n' : '') : undefined;
  }

  private folded(column: number, first: string): ReturnType<ReadPlain> {
    const lines = [first];
    while (this.column > column) {
      lines.push(this.restOfLine());
    }
    if (lines.some(line => line === '' || line.endsWith(' '))) {
      return undefined;
    }
    const source = lines.join(' ');
    if (source[0] === '"' || source[0] === "'") {
      return unquoted(source);
    }
    return /^(?:[\w./$(]|-\S)/.test(source) && !/: | #|:$/.test(source) ? this.readPlain(source) : undefined;
  }

  private key(): RegExpExecArray | null {
    keyPattern.lastIndex = this.at;
    return keyPattern.exec(this.text);
  }

  private isItem(): boolean {
    return this.text.startsWith('- ', this.at);
  }

  private restOfLine(): string {
    const { text, at: start } = this;
    const next = text.indexOf('\n', start) + 1;
    this.at = next;
    while (text[this.at] === ' ') {
      this.at++;
    }
    this.column = next < text.length ? this.at - next : -1;
    return text.slice(start, next - 1);
  }
}

function unquoted(source: string): string | undefined {
  if (source[0] === "'") {
    const parts = source.slice(1, -1).split("''");
    return source.length > 1 && source.endsWith("'") && !parts.some(part => part.includes("'"))
      ? parts.join("'")
      : undefined;
  }
  // YAML has all escapes of JSON, and some more.
  return textAt(tryParseJson(source));
}
