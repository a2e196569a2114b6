/** Finds the fields of an object that fulfil the condition of a query. */
import type { FieldPath, JsonValue } from '../formats/json';
import { childOf, isJsonObject } from '../formats/json';
import { quantityNumber } from '../kubernetes/quantity';
import type { FieldOperator, FieldQuery, FoundField } from './valueQuery';
import { isQuoted, scales } from './valueQuery';

/** The names in these maps of Kubernetes contain dots, so the rest of a path is one name. */
const flatMaps: ReadonlySet<unknown> = new Set(['labels', 'annotations', 'matchLabels', 'nodeSelector']);

/**
 * Returns the fields at the path of a query that fulfil its condition. A missing field fulfils only `!=`, and only if
 * its parent exists: otherwise, a condition for Deployments would match every other value too.
 */
export function fieldsThatMatch(object: JsonValue, query: FieldQuery): readonly FoundField[] {
  const { path, operator, value } = query;
  return fieldsAt(object, path, []).filter(field =>
    field.value === undefined ? matchesMissingField(query) : matches(field.value, operator, value),
  );
}

/** `!= null` asks whether the field is set. */
export function matchesMissingField({ operator, value }: FieldQuery): boolean {
  return operator === '!=' && value !== 'null';
}

function fieldsAt(value: JsonValue, names: readonly string[], path: FieldPath): readonly FoundField[] {
  if (Array.isArray(value)) {
    // Protobuf does not distinguish an empty list from a missing one.
    const isEmptyField = value.length === 0 && names.length === 0;
    return isEmptyField ? [{ path }] : value.flatMap((item, index) => fieldsAt(item, names, [...path, index]));
  }
  if (names.length === 0) {
    return [{ path, value }];
  }
  if (!isJsonObject(value)) {
    return [];
  }
  // Names can contain dots, such as the label `app.kubernetes.io/name`.
  const readings: (readonly FoundField[])[] = [];
  let name = '';
  for (const [index, part] of names.entries()) {
    name = index === 0 ? part : `${name}.${part}`;
    const next = childOf(value, name);
    if (next !== undefined) {
      readings.push(fieldsAt(next, names.slice(index + 1), [...path, name]));
    }
  }
  const withValues = readings.filter(fields => fields.some(field => field.value !== undefined));
  const found = (withValues.length > 0 ? withValues : readings).flat();
  const isParent = names.length === 1 || flatMaps.has(path.at(-1));
  return found.length === 0 && isParent ? [{ path: [...path, name] }] : found;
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
