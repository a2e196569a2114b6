/**
 * The templates of `kubectl get`: `-o jsonpath`, `-o custom-columns` and `--sort-by` (k8s.io/client-go, util/jsonpath;
 * k8s.io/kubectl, pkg/cmd/get).
 */
import { EtcdscopeError } from '../base/errors';
import { isJsonList, isJsonObject, type JsonValue, tryParseJson, writeCompactJson } from '../formats/json';
import { compileJsonPath } from './internal/tables/jsonPath';
import { quantityNumber } from './quantity';

type Printer = (value: JsonValue) => string;
type Selector = (value: JsonValue) => readonly JsonValue[];

/** Text, or an action in braces. A brace inside quotes does not end the action. */
const templatePart = /([^{]+)|\{((?:"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[^{}"'])*)\}/gy;

function createPathError(name: string): EtcdscopeError {
  return new EtcdscopeError('input.badOption', { reason: 'jsonPath', name });
}

/**
 * Returns the function that fills in a template such as `{range .items[*]}{.metadata.name}{"\n"}{end}`. As in kubectl,
 * a missing field prints nothing.
 * @throws EtcdscopeError `input.badOption`.
 */
export function compileTemplate(template: string): Printer {
  const parts = [...template.matchAll(templatePart)];
  if (template === '' || parts.map(([text]) => text).join('') !== template) {
    throw createPathError(template);
  }
  return takeBlock(parts, false);
}

/** Removes parts from the front of the list, up to the `end` of a range, and returns what prints them. */
function takeBlock(parts: RegExpMatchArray[], isInRange: boolean): Printer {
  const printers: Printer[] = [];
  for (let part = parts.shift(); part; part = parts.shift()) {
    const [, text, untrimmed = ''] = part;
    const action = untrimmed.trim();
    if (text !== undefined) {
      printers.push(() => text);
    } else if (action === 'end' && isInRange) {
      break;
    } else if (action.startsWith('range ')) {
      const select = compilePath(action.slice('range '.length).trim());
      const body = takeBlock(parts, true);
      printers.push(value => select(value).map(body).join(''));
    } else {
      printers.push(compileAction(action));
    }
  }
  return value => printers.map(print => print(value)).join('');
}

function compileAction(action: string): Printer {
  const literal = tryParseJson(action.replace(/^'(.*)'$/s, (_, inner: string) => `"${inner.replaceAll('"', '\\"')}"`));
  if (typeof literal === 'string') {
    return () => literal;
  }
  const select = compilePath(action);
  return value => select(value).map(formatAsJson).join(' ');
}

function compilePath(path: string): Selector {
  const select = compileJsonPath(path.replace(/^[$@]/, ''));
  if (!select) {
    throw createPathError(path);
  }
  return select;
}

/** Go sorts the fields of a map. */
function sortFields(value: JsonValue): JsonValue {
  if (isJsonList(value)) {
    return value.map(sortFields);
  }
  if (!isJsonObject(value)) {
    return value;
  }
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(fields.map(([name, field]) => [name, sortFields(field)]));
}

function formatAsJson(value: JsonValue): string {
  return typeof value === 'string' ? value : writeCompactJson(sortFields(value));
}

/** Columns have the notation of Go's `fmt.Sprint`, such as `map[app:web]`. */
function formatAsGo(value: JsonValue): string {
  if (isJsonList(value)) {
    return `[${value.map(formatAsGo).join(' ')}]`;
  }
  if (isJsonObject(value)) {
    const fields = Object.entries(value).map(([name, field]) => `${name}:${formatAsGo(field)}`);
    return `map[${fields.join(' ')}]`;
  }
  return String(value ?? '<nil>');
}

/**
 * Returns the function that finds the matches of one path, whose braces and first dot are optional.
 * @throws EtcdscopeError `input.badOption`.
 */
export function compileRelaxedPath(path: string): Selector {
  return compilePath(path.replace(/^\{(.*)\}$/s, '$1').replace(/^\.?/, '.'));
}

export interface CustomColumn {
  readonly title: string;
  /** Returns the cell of an object. It can contain control characters. */
  readonly format: Printer;
}

/**
 * Returns the columns of a text such as `NAME:.metadata.name,NODE:.spec.nodeName`.
 * @throws EtcdscopeError `input.badOption`.
 */
export function compileColumns(text: string): readonly CustomColumn[] {
  return text.split(',').map(column => {
    const [, title, path] = /^([^:]*):(.+)$/s.exec(column) ?? [];
    if (title === undefined || path === undefined) {
      throw new EtcdscopeError('input.badOption', { reason: 'columns', name: column });
    }
    const select = compileRelaxedPath(path);
    const format: Printer = object => {
      const cells = select(object).map(value => formatAsGo(sortFields(value)));
      return cells.length === 0 ? '<none>' : cells.join(',');
    };
    return { title, format };
  });
}

/** What an object is sorted by. Numbers and quantities, such as `2Gi`, also have a `number`. */
export interface SortValue {
  readonly text: string;
  readonly number: number;
}

export function toSortValue(value: JsonValue): SortValue {
  const text = formatAsJson(value);
  return { text, number: quantityNumber(text) };
}

/** An object without the field comes first. */
export function compareSortValues(a: SortValue | undefined, b: SortValue | undefined): number {
  if (!a || !b) {
    return Number(a !== undefined) - Number(b !== undefined);
  }
  const difference = a.number - b.number;
  return Number.isNaN(difference) ? Number(a.text > b.text) - Number(a.text < b.text) : difference;
}
