import { childOf, type FieldPath, isJsonObject, type JsonValue } from '../json';
import { quantityNumber } from '../protobuf/quantity';

/** What to search for in the text of values. */
export interface TextQuery {
  readonly kind: 'text' | 'regularExpression';
  readonly text: string;
  readonly isCaseSensitive?: boolean;
}

export const fieldOperators = ['=', '!=', '>', '>=', '<', '<=', '~'] as const;
export type FieldOperator = (typeof fieldOperators)[number];

/** A condition for a field: `spec.replicas > 3`. `~` means that the field contains the text. */
export interface FieldQuery {
  readonly kind: 'field';
  /** Its names from the outside in. Lists are searched as a whole: `spec.containers.image` is that of any container. */
  readonly path: readonly string[];
  readonly operator: FieldOperator;
  readonly value: string;
}

export type ValueQuery = TextQuery | FieldQuery;

/** Why a text is not a condition. With `form`, it does not even resemble one. */
export type ConditionProblem = 'form' | 'path' | 'combined' | 'pattern' | 'unit' | 'order';

/** Returns the condition in a text; undefined if it is none. Names can be in brackets: `data["a b"] = 1`. */
export function parseFieldQuery(text: string): FieldQuery | undefined {
  const query = fieldQueryOrProblem(text);
  return typeof query === 'string' ? undefined : query;
}

/** Returns the condition in a text, or why it is none. */
export function fieldQueryOrProblem(text: string): FieldQuery | ConditionProblem {
  const [, typed, operator = '', value = ''] =
    /^\.?((?:\["[^"]+"\]|\[(?!")[^\]]*\]|[^\s=!<>~[])+) *(!=|>=|<=|==?|>|<|~) *(.*)$/su.exec(text.trim()) ?? [];
  if (typed === undefined) {
    return 'form';
  }
  // kubectl and jq write `[*]` and `[]` for all items, and our reports put a name with dots in brackets without quotes.
  const written = typed.replaceAll(/\[("[^"]+"|[^\]]*)\]/g, (part, name: string) => {
    if (name === '' || name === '*') {
      return '';
    }
    return /^('.+'|[\w-]*[./][\w./-]*)$/.test(name) ? `["${name.replace(/^'|'$/g, '')}"]` : part;
  });
  if (!/^([^.[\]"{\\*]+|\["[^"]+"\])(\.[^.[\]"{\\*]+|\["[^"]+"\])*$/.test(written)) {
    return 'path';
  }
  const path = [...written.matchAll(/\["([^"]+)"\]|([^.[\]"]+)/g)].map(([, quoted, plain]) => quoted ?? plain ?? '');
  const problem = isQuoted(value) ? undefined : doubtfulValues.find(([pattern]) => pattern.test(value))?.[1];
  // Other inputs take `30m` as minutes ago. Here it would be the quantity 0.03.
  const isAge = /(Time|Timestamp|At)$/.test(written) && /^\d+m$/.test(value);
  if (!problem && /[<>]/.test(operator) && (isAge || scales.every(scale => Number.isNaN(scale(value))))) {
    return 'order';
  }
  return (
    problem ?? { kind: 'field', path, operator: operator.replace('==', '=') as FieldOperator, value: value.trim() }
  );
}

/**
 * Values that are rarely meant literally. They require quotes, because "nothing was found" would be taken for the
 * answer.
 */
const doubtfulValues: readonly (readonly [RegExp, ConditionProblem])[] = [
  [/\s(and|or)\s|&&|\|\||, ?[\w./-]+ ?[=!<>~]/i, 'combined'],
  // A single `*` is a usual value in the rules of a Role.
  [/^[=~<>^]|.\*|\*.|\|/, 'pattern'],
  [/^[\d.]+([kmgt]i|[kmgtKMGT]i?[bB])$/, 'unit'],
];

/** The ways to put values in order: as numbers or quantities, and as times. Each returns NaN for other strings. */
const scales = [quantityNumber, (text: string) => (/^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : Number.NaN)];

function isQuoted(value: string): boolean {
  return /^("[^"]*"|'[^']*')$/.test(value);
}

export interface FoundField {
  readonly path: FieldPath;
  readonly value: JsonValue;
}

/**
 * Returns the fields at the path of a query that fulfil its condition. A field that does not exist fulfils none, not
 * even `!=`.
 */
export function fieldsThatMatch(object: JsonValue, { path, operator, value }: FieldQuery): readonly FoundField[] {
  return fieldsAt(object, path, []).filter(field => matches(field.value, operator, value));
}

function fieldsAt(value: JsonValue, names: readonly string[], path: FieldPath): readonly FoundField[] {
  if (Array.isArray(value)) {
    return value.flatMap((item, index) => fieldsAt(item, names, [...path, index]));
  }
  if (names.length === 0) {
    return [{ path, value }];
  }
  if (!isJsonObject(value)) {
    return [];
  }
  // Names can contain dots, such as the label `app.kubernetes.io/name`.
  let found: readonly FoundField[] = [];
  let name = '';
  for (const [index, part] of names.entries()) {
    name = index === 0 ? part : `${name}.${part}`;
    const next = childOf(value, name);
    found = next === undefined ? found : found.concat(fieldsAt(next, names.slice(index + 1), [...path, name]));
  }
  return found;
}

function matches(field: JsonValue, operator: FieldOperator, value: string): boolean {
  if (isJsonObject(field)) {
    // As in jq, this asks whether the field is set.
    return operator === '!=' && value === 'null';
  }
  const text = String(field);
  const meant = isQuoted(value) ? value.slice(1, -1) : value;
  if (operator === '~') {
    return text.toLowerCase().includes(meant.toLowerCase());
  }
  // A date is equal to every time of that day.
  if (operator.endsWith('=') && /^\d{4}-\d\d-\d\d$/.test(value) && text.split(/[T ]\d\d:/, 1)[0] === value) {
    return operator !== '!=';
  }
  if (operator === '=' || operator === '!=') {
    // The version "1.10" is not 1.1, but the quantity 1024Mi is 1Gi.
    const isAmount = typeof field === 'number' || [text, value].some(each => /\d[a-z]i?$/i.test(each));

    const isEqual = text === value || text === meant || (isAmount && quantityNumber(text) === quantityNumber(value));
    return isEqual === (operator === '=');
  }
  return scales.some(scale => {
    const difference = scale(text) - scale(value);
    if (difference === 0) {
      return operator.endsWith('=');
    }
    return operator.startsWith('>') ? difference > 0 : difference < 0;
  });
}
