/**
 * The building blocks of the tables in `kinds/`. A rule ignores a field that is not set, unless it checks whether the
 * field is set.
 */

import { equalJson, isJsonObject, type JsonValue, pathText } from '../../../formats/json';
import { quantityNumber } from '../../quantity';
import { type StringFormatName, stringFormats } from '../../stringFormats';
import type { Field } from './checkedField';

export interface Rule {
  (field: Field): void;
  /** For completion: the values that the field, or each of its elements, can have. */
  readonly values?: readonly string[] | undefined;
}

export type Rules = Rule | readonly Rule[];

/** Rules by the path of a field. In a path, `*` is every item of a list or a map, and `.` is the message itself. */
export type FieldRules = Readonly<Record<string, Rules>>;

/**
 * Field rules by API group and message, for all versions: `apps.DeploymentSpec`. A key can have several names,
 * separated by spaces.
 */
export type RuleTable = Readonly<Record<string, FieldRules>>;

export function apply(rules: Rules, field: Field): void {
  for (const rule of typeof rules === 'function' ? [rules] : rules) {
    rule(field);
  }
}

export type RuleEntry = readonly [path: string, rules: Rules];

export function applyEntries(entries: readonly RuleEntry[], parent: Field): void {
  for (const [path, rules] of entries) {
    for (const field of parent.all(path)) {
      apply(rules, field);
    }
  }
}

export function fields(rules: FieldRules): Rule {
  const entries = Object.entries(rules);
  return parent => applyEntries(entries, parent);
}

/** Applies rules to the names of the entries of a map. */
export function keys(...rules: readonly Rule[]): Rule {
  return map => {
    for (const entry of map.items) {
      apply(rules, entry.with(entry.name));
    }
  };
}

export function when(applies: (field: Field) => boolean, ...rules: readonly Rule[]): Rule {
  return field => (applies(field) ? apply(rules, field) : undefined);
}

export const ifSet = (rule: Rule): Rule => when(({ isSet }) => isSet, rule);

export const words = (text: string): string[] => text.split(' ');

/** The same rules for several fields. */
export function sameFor(prefix: string, names: string, rules: Rules): FieldRules {
  return Object.fromEntries(words(names).map(name => [prefix + name, rules]));
}

export const required: Rule = field =>
  field.is(undefined, '') || equalJson(field.value, []) ? field.refuse('required', {}) : undefined;

export const forbidden: Rule = field => (field.isSet ? field.refuse('forbidden', {}) : undefined);

export const notEmpty = ifSet(required);

export function allowedIf(isAllowed: (field: Field) => boolean): Rule {
  return field => (field.isSet && !isAllowed(field) ? field.refuse('notAllowed', {}) : undefined);
}

export function oneOf(text: string | readonly string[]): Rule {
  const values = typeof text === 'string' ? words(text) : text;
  const rule = (field: Field) =>
    field.isSet && !field.is(...values) ? field.refuse('notSupported', { values }) : undefined;
  return Object.assign(rule, { values: values.filter(value => value !== '') });
}

export function format(name: StringFormatName, prepare = (text: string) => text): Rule {
  return field =>
    typeof field.value === 'string' && !stringFormats[name](prepare(field.value))
      ? field.refuse('format', { format: name })
      : undefined;
}

/** Returns a rule that a string matches a pattern. With a separator, each part of the string must match. */
export function matches(pattern: RegExp, separator?: RegExp): Rule {
  return field =>
    typeof field.value === 'string' &&
    !(separator ? field.value.split(separator) : [field.value]).every(part => pattern.test(part))
      ? field.refuse('pattern', { pattern: pattern.source })
      : undefined;
}

export const dnsLabel = format('dnsLabel');
export const dnsSubdomain = format('dnsSubdomain');
export const qualifiedName = format('qualifiedName');
export const labelValue = format('labelValue');
export const pathSegment = format('pathSegment');
export const lowerCase = (text: string) => text.toLowerCase();

export function range(min: number, max = Number.POSITIVE_INFINITY): Rule {
  return field => {
    if (field.number < min) {
      field.refuse('tooSmall', { min });
    } else if (field.number > max) {
      field.refuse('tooLarge', { max });
    }
  };
}

export const notNegative = range(0);
export const positive = range(1);
export const port = range(1, 65535);
export const portOrName = [port, format('portName')];

/** The number of a quantity, a percentage or a number; NaN for anything else. */
export function amountOf({ value, number }: Field): number {
  return typeof value === 'string' ? quantityNumber(value.replace(/%$/, '')) : number;
}

export const notNegativeAmount: Rule = field => notNegative(field.with(amountOf(field)));
export const positiveAmount: Rule = field =>
  amountOf(field) <= 0 ? field.refuse('tooSmall', { min: 0, isExclusive: true }) : undefined;

export const countOrPercent = [notNegative, format('percent')];
export const atMost100Percent: Rule = field =>
  field.text.endsWith('%') && amountOf(field) > 100 ? field.refuse('tooLarge', { max: '100%' }) : undefined;

/** Returns a rule that a string has at most `max` bytes. */
export function maxLength(max: number): Rule {
  return field => (Buffer.byteLength(field.text) > max ? field.refuse('tooLong', { max }) : undefined);
}

export function maxItems(max: number): Rule {
  return field => (field.items.length > max ? field.refuse('tooMany', { max }) : undefined);
}

/** Returns a text that is the same for equal values. */
export function identityOf(value: JsonValue | undefined): string {
  if (isJsonObject(value)) {
    const names = Object.keys(value).sort();
    return `{${names.map(name => `${JSON.stringify(name)}:${identityOf(value[name])}`)}}`;
  }
  if (Array.isArray(value)) {
    return `[${value.map(identityOf)}]`;
  }
  return typeof value === 'string' ? JSON.stringify(value) : `${value}`;
}

/** Refuses each field that repeats an earlier one. */
export function refuseRepeated(all: readonly Field[], keyOf = ({ value }: Field) => value): void {
  const seen = new Set<string>();
  for (const field of all.filter(({ isSet }) => isSet)) {
    const key = identityOf(keyOf(field));
    if (seen.has(key)) {
      field.refuse('duplicate', {});
    }
    seen.add(key);
  }
}

/** Refuses each name that is not among the names of a list. */
export function refuseUnlisted(used: readonly Field[], listed: readonly Field[], list: string): void {
  const names = new Set(listed.map(({ value }) => value));
  for (const name of used.filter(({ isSet, value }) => isSet && !names.has(value))) {
    name.refuse('notFound', { field: list });
  }
}

/** Returns a rule that the elements of a list differ: as a whole, or in at least one of the named fields. */
export function unique(...names: readonly string[]): Rule {
  return list =>
    names.length > 1
      ? refuseRepeated(list.items, item => names.map(name => item.at(name).value ?? null))
      : refuseRepeated(list.items.map(item => item.at(names[0] ?? '.')));
}

/** Returns a rule that a list with this entry has no other entries. */
export function alone(entry: string): Rule {
  return list => {
    const { items } = list;
    if (items.length > 1 && items.some(item => item.is(entry))) {
      list.refuse('notAlone', {});
    }
  };
}

export function atLeastOne(text: string): Rule {
  const names = words(text);
  return parent =>
    parent.isSet && !names.some(name => parent.at(name).isSet)
      ? parent.refuse('needsOne', { fields: names })
      : undefined;
}

export function atMostOne(text: string): Rule {
  const names = words(text);
  return parent => {
    const given = names.filter(name => parent.at(name).isSet);
    if (given.length > 1) {
      parent.refuse('onlyOne', { fields: given });
    }
  };
}

export function exactlyOne(text: string): Rule {
  return fields({ '.': [atLeastOne(text), atMostOne(text)] });
}

/** Returns a rule that depends on whether a sibling field has one of the values or, without values, is set. */
function siblingRule(name: string, values: string | undefined, check: (field: Field, holds: boolean) => void): Rule {
  return field => {
    const other = field.sibling(name);
    check(field, values === undefined ? other.isSet && !other.is(false) : words(values).includes(`${other.value}`));
  };
}

const condition = (name: string, values?: string) => ({ when: name, ...(values && { is: words(values).join(' | ') }) });

export function requiredIf(name: string, values?: string): Rule {
  return siblingRule(name, values, (field, holds) =>
    holds && field.is(undefined, '') ? field.refuse('required', condition(name, values)) : undefined,
  );
}

export function forbiddenIf(name: string, values?: string): Rule {
  return siblingRule(name, values, (field, holds) =>
    holds && field.isSet ? field.refuse('forbidden', condition(name, values)) : undefined,
  );
}

export function onlyIf(name: string, values?: string): Rule {
  return siblingRule(name, values, (field, holds) =>
    !holds && field.isSet ? field.refuse('onlyWith', condition(name, values)) : undefined,
  );
}

/** Returns a rule that the field is set if, and only if, a sibling has one of these values. */
export function exactlyIf(name: string, values?: string): Rule {
  return fields({ '.': [requiredIf(name, values), onlyIf(name, values)] });
}

/**
 * Returns the rules of a union, in which the field `name` says which other field is set.
 * @param members The name of that other field, for each value of `name`.
 */
export function union(name: string, members: Readonly<Record<string, string>>): FieldRules {
  return {
    [name]: [required, oneOf(Object.keys(members))],
    ...Object.fromEntries(Object.entries(members).map(([value, member]) => [member, exactlyIf(name, value)])),
  };
}

export function notAbove(name: string): Rule {
  return field =>
    amountOf(field) > amountOf(field.sibling(name)) ? field.refuse('exceeds', { field: name }) : undefined;
}

/** Returns the innermost field that contains all differences from the stored object, or else the first difference. */
function firstChange(field: Field): Field {
  const changed = listComparableChildren(field)
    .map(name => field.child(name))
    .find(({ isChanged }) => isChanged);
  return changed ? firstChange(changed) : field;
}

function listComparableChildren({ value, stored }: Field): readonly (string | number)[] {
  if (isJsonObject(value) && isJsonObject(stored)) {
    return Object.keys({ ...value, ...stored });
  }
  return Array.isArray(value) && Array.isArray(stored) && value.length === stored.length ? [...value.keys()] : [];
}

export const immutable: Rule = field =>
  field.isChanged ? firstChange(field).refuse('immutable', { field: pathText(field.path) }) : undefined;

export const immutableOnceSet = when(({ stored }) => stored !== undefined, immutable);

/** Returns a value without the fields at a path, in which `*` is every element of a list. */
function omit(value: JsonValue | undefined, [name, ...rest]: readonly string[]): JsonValue | undefined {
  if (name === '*' && Array.isArray(value)) {
    return value.map(item => omit(item, rest) ?? null);
  }
  if (name === undefined || !isJsonObject(value)) {
    return name === undefined ? undefined : value;
  }
  const { [name]: inner, ...others } = value;
  const kept = omit(inner, rest);
  return kept === undefined || equalJson(kept, {}) ? others : { ...others, [name]: kept };
}

export function immutableExcept(paths: string): Rule {
  const rest = (value: JsonValue | undefined) =>
    words(paths).reduce((kept, path) => omit(kept, path.split('.')), value);
  return field => immutable(field.with(rest(field.value)).paired(rest(field.stored)));
}
