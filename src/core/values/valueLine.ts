/** Writes fields and values as one line of text, for a cell, a row of the tree or a line of the watch. */

import { visibleText } from '../base/visibleText';
import { isJsonList, isJsonObject, type JsonValue, writeCompactJson } from '../formats/json';
import type { MaskedValue } from './maskValue';
import { findValueLabels } from './valueNames';

/** Characters. A wide table has room for about this many. */
const maxLineLength = 200;
/** The characters that are read for one line. Indentation does not appear in it. */
const maxRead = 4 * maxLineLength;

/**
 * Returns the start of a value: JSON on one line, the fields of a configuration file as `pool.max=50, debug=true`, and
 * any other text with spaces for its line endings. Undefined if nothing of the value can be shown.
 */
export function valueLine(masked: MaskedValue): string | undefined {
  if (masked.kind === 'text') {
    return textLine(masked.text);
  }
  if (masked.kind !== 'fields') {
    return undefined;
  }
  if (masked.format === 'json') {
    return startOfJson(masked.fields);
  }
  let line = '';
  for (const [path, value] of listLeaves(masked.fields)) {
    line += `${line && ', '}${path && `${path}=`}${value}`;
    if (line.length > maxLineLength) {
      break;
    }
  }
  return textLine(line);
}

/** Characters that even a narrow cell shows. */
const minVisibleLength = 80;

/** JSON often begins with ids and times. If it is cut off, its name and its address therefore come first. */
function startOfJson(fields: JsonValue): string {
  const json = writeCompactJson(fields, maxRead);
  const labels = json.length > maxLineLength ? Object.values(findValueLabels(fields)) : [];
  const start = json.slice(0, minVisibleLength);
  return textLine([...labels.filter(label => label && !start.includes(label)), json].join(' · '));
}

/** Returns the text of one field. That of a list of scalars is `GET, POST`. */
export function fieldLine(value: JsonValue): string {
  if (typeof value !== 'object' || value === null) {
    return textLine(String(value));
  }
  const isFlatList = isJsonList(value) && value.every(item => typeof item !== 'object');
  return textLine(isFlatList ? value.slice(0, maxLineLength).join(', ') : writeCompactJson(value, maxRead));
}

/** Returns the start of a text, without line endings and invisible characters. */
export function textLine(text: string): string {
  const start = text.slice(0, maxRead);
  const line = visibleText(start.replace(/\s*[\t\r\n]\s*/g, ' ').trim());
  return line.length > maxLineLength || start.length < text.length
    ? `${line.slice(0, maxLineLength).replace(/[\ud800-\udbff]$/, '')}…`
    : line;
}

/**
 * Yields each scalar, and each empty list or object, as a text with its path. The elements of a list all have the path
 * of the list, so that `methods=POST` finds that method at any position.
 */
export function* listLeaves(value: JsonValue, path = ''): Generator<readonly [path: string, value: string]> {
  if (isJsonList(value) && value.length > 0) {
    for (const item of value) {
      yield* listLeaves(item, path);
    }
  } else if (isJsonObject(value) && Object.keys(value).length > 0) {
    for (const [name, field] of Object.entries(value)) {
      yield* listLeaves(field, path === '' ? name : `${path}.${name}`);
    }
  } else {
    yield [path, typeof value === 'object' ? JSON.stringify(value) : String(value)];
  }
}
