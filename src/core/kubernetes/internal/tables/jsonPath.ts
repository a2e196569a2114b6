/**
 * The JSONPath of printer columns (k8s.io/client-go, util/jsonpath). The packages for RFC 9535 do not read this
 * dialect, which has no `$`, escapes dots with a backslash, and takes names with hyphens and slashes.
 */

import { childOf, type JsonValue, listAt, tryParseJson } from '../../../formats/json';

type Selector = (value: JsonValue) => readonly JsonValue[];

const maxPathLength = 500;
const step = /\.((?:\\.|[^.[\\])*)|\['([^']*)'\]|\[\?\(\s*@(.*?)\)\]|\[(\*|-?\d+|-?\d*:-?\d*)\]/gy;

/** Returns the function that finds the matches of a path; undefined for unions, for `..` and for what is not valid. */
export function compileJsonPath(path: string): Selector | undefined {
  const matches = path.length <= maxPathLength && !path.includes('..') ? [...path.matchAll(step)] : [];
  const steps = matches.flatMap(match => compileStep(match) ?? []);
  if (steps.length < matches.length || matches.map(([text]) => text).join('') !== path) {
    return undefined;
  }
  return root => steps.reduce<readonly JsonValue[]>((found, select) => found.flatMap(select), [root]);
}

function compileStep([, name, quoted, filter, range = '']: RegExpMatchArray): Selector | undefined {
  if (filter !== undefined) {
    return compileFilter(filter.trim());
  }
  if (name === '*' || range === '*') {
    return value => (typeof value === 'object' && value ? Object.values(value) : []);
  }
  const field = (name ?? quoted)?.replaceAll('\\', '');
  if (field !== undefined) {
    return value => [field === '' ? value : childOf(value, field)].filter(each => each !== undefined);
  }
  const [start, end = Number(start) + 1] = range.split(':');
  return value => listAt(value).slice(Number(start), Number(end) || undefined);
}

type Scalar = string | number | boolean;

const comparisons: Readonly<Record<string, (a: Scalar, b: Scalar) => boolean>> = {
  '==': (a, b) => a === b,
  '!=': (a, b) => a !== b,
  '<=': (a, b) => a <= b,
  '>=': (a, b) => a >= b,
  '<': (a, b) => a < b,
  '>': (a, b) => a > b,
};

/** @param filter Such as `.type=="Ready"`. Without an operator, it asks whether a field exists. */
function compileFilter(filter: string): Selector | undefined {
  const [, path = filter, operator = '', operand = ''] = /^([^=!<>\s]*)\s*([=!<>]=|[<>])\s*(.*)$/.exec(filter) ?? [];
  const select = compileJsonPath(path);
  const compare = comparisons[operator];
  const wanted = /^'(.*)'$/.exec(operand)?.[1] ?? tryParseJson(operand);
  if (!select || (compare && (wanted === undefined || typeof wanted === 'object'))) {
    return undefined;
  }
  const passes = (found: JsonValue) =>
    !compare || (typeof found === typeof wanted && compare(found as Scalar, wanted as Scalar));
  return value => listAt(value).filter(item => select(item).some(passes));
}
