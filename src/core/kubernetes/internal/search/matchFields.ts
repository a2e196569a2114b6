/** Finds the fields of an object that fulfil the condition of a query. */
import type { FieldPath, JsonValue } from '../../json';
import { childOf, isJsonObject } from '../../json';
import { quantityNumber } from '../../quantity';
import type { FieldOperator, FieldQuery, FoundField } from '../../valueQuery';
import { isQuoted, scales } from '../../valueQuery';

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
