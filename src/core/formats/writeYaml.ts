/**
 * Writes YAML in kubectl's layout: two spaces, lists not indented below their key, multi-line strings as blocks.
 *
 * This is a separate writer because the `yaml` package, which builds a node for every value, writes about 1,000 objects
 * of 2 KB a second, while listing and comparing need 10,000. The tests read the output of this writer with that
 * package.
 */
import { sortedKeys, topLevelKeys } from './fieldOrder';
import type { JsonObject, JsonValue } from './json';
import { isJsonList, isJsonObject } from './json';
import { doubleQuoted, fitsBlock, yamlBlock, yamlText } from './yamlScalar';

/** libyaml's maximum length of a key on the same line as its colon. */
const maxSimpleKey = 128;
/**
 * Maximum indentation in spaces. Deeper levels, which no real object has, are written on one line. Otherwise, a small
 * value with many levels would grow by hundreds of spaces per line.
 */
const maxIndent = 128;

/** Returns a document that ends with a line feed. */
export function writeYaml(
  value: JsonValue,
  keysOfTop: (object: JsonObject) => readonly string[] = topLevelKeys,
): string {
  beginDocument();
  if (isJsonObject(value)) {
    const keys = keysOfTop(value);
    return keys.length === 0 ? '{}\n' : mapping(value, keys, 0, '');
  }
  return Array.isArray(value) && value.length > 0 ? sequence(value, 0, '') : inline(value, 0);
}

/**
 * Writes an object. `first` replaces the indentation of the first line: it is empty if the line already begins with a
 * dash.
 */
function mapping(object: JsonObject, keys: readonly string[], indent: number, first: string): string {
  const padding = ' '.repeat(indent);
  let text = '';
  let before = first;
  for (const key of keys) {
    const value = object[key] as JsonValue;
    const written = yamlText(key);
    if (written.length > maxSimpleKey) {
      text += `${before}? ${written}\n${padding}: ${behindIndicator(value, indent)}`;
    } else {
      text += `${before}${written}:${behindKey(value, indent)}`;
    }
    before = padding;
  }
  return text;
}

function behindKey(value: JsonValue, indent: number): string {
  if (typeof value === 'object' && value !== null) {
    if (!fitsIndented(value, indent)) {
      return ` ${flow(value)}\n`;
    }
    if (isJsonList(value)) {
      return value.length === 0 ? ' []\n' : `\n${sequence(value, indent, ' '.repeat(indent))}`;
    }
    const keys = sortedKeys(value);
    return keys.length === 0 ? ' {}\n' : `\n${mapping(value, keys, indent + 2, ' '.repeat(indent + 2))}`;
  }
  return ` ${inline(value, indent + 2)}`;
}

function sequence(list: readonly JsonValue[], indent: number, first: string): string {
  const padding = ' '.repeat(indent);
  let text = '';
  let before = first;
  for (const item of list) {
    text += `${before}- ${behindIndicator(item, indent)}`;
    before = padding;
  }
  return text;
}

/** Returns what follows `- `, `? ` or `: ` on the same line. */
function behindIndicator(value: JsonValue, indent: number): string {
  if (typeof value === 'object' && value !== null) {
    if (!fitsIndented(value, indent)) {
      return `${flow(value)}\n`;
    }
    if (isJsonList(value)) {
      return value.length === 0 ? '[]\n' : sequence(value, indent + 2, '');
    }
    const keys = sortedKeys(value);
    return keys.length === 0 ? '{}\n' : mapping(value, keys, indent + 2, '');
  }
  return inline(value, indent + 2);
}

function inline(value: JsonValue, blockIndent: number): string {
  switch (typeof value) {
    case 'string':
      return fitsBlock(value) && takeIndentation(value.split('\n').length, blockIndent)
        ? yamlBlock(value, Math.max(2, blockIndent))
        : `${yamlText(value)}\n`;
    case 'number':
      return `${numberText(value)}\n`;
    case 'object':
      if (value === null) {
        return 'null\n';
      }
      return isJsonList(value) ? '[]\n' : '{}\n';
    default:
      return `${value}\n`;
  }
}

/**
 * Without a point or an exponent, -0 would be read as 0, and a large floating-point number as an integer with different
 * digits.
 */
function numberText(value: number): string {
  if (Number.isNaN(value)) {
    return '.nan';
  }
  if (!Number.isFinite(value)) {
    return value > 0 ? '.inf' : '-.inf';
  }
  if (Object.is(value, -0)) {
    return '-0.0';
  }
  return Math.abs(value) > Number.MAX_SAFE_INTEGER ? value.toExponential() : String(value);
}

function fitsIndented(value: JsonObject | readonly JsonValue[], indent: number): boolean {
  const lines = isJsonList(value) ? value.length : Object.keys(value).length;
  return indent < maxIndent && takeIndentation(lines, indent);
}

/** Writes a value on one line, in brackets and braces. */
function flow(value: JsonValue): string {
  if (typeof value === 'string') {
    return doubleQuoted(value);
  }
  if (isJsonObject(value)) {
    const items = sortedKeys(value).map(key => {
      const written = doubleQuoted(key);
      return `${written.length > maxSimpleKey ? '? ' : ''}${written} : ${flow(value[key] as JsonValue)}`;
    });
    return `{${items.join(', ')}}`;
  }
  return isJsonList(value) ? `[${value.map(flow).join(', ')}]` : inline(value, 0).trimEnd();
}

/**
 * Maximum number of characters by which all lines of a document together are indented. Real objects need a tenth of it.
 * Without a limit, a value of 1.5 MB that is nested 60 levels deep becomes a document of 100 MB.
 */
const maxIndentation = 8 * 1024 * 1024;

/**
 * The indentation that remains for the current document. Documents are written one after the other, never interleaved.
 */
let left = maxIndentation;

export function beginDocument(): void {
  left = maxIndentation;
}

/**
 * Reserves the indentation of a number of lines. Returns false if it exceeds the limit: the content is then written on
 * one line.
 */
export function takeIndentation(lines: number, indent: number): boolean {
  const isWithin = lines * indent <= left;
  left -= isWithin ? lines * indent : 0;
  return isWithin;
}
