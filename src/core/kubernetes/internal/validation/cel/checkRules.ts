/** Evaluates `x-kubernetes-validations`. */

import { EvaluationError, Optional, type ParseResult } from '@marcbachmann/cel-js';
import { getOrCreate } from '../../../../base/collections';
import { childOf, isJsonObject, type JsonObject, type JsonValue } from '../../../../formats/json';
import type { Field } from '../checkedField';
import { innerSchema } from '../customResource';
import { identityOf } from '../rules';
import { environment, propertyOf, rewritten } from './celEnvironment';
import { withinBudget } from './sizeBudget';

const escapes: Readonly<Record<string, string>> = { __: 'underscores', '.': 'dot', '-': 'dash', '/': 'slash' };

function typedString(text: string, format: JsonValue | undefined): unknown {
  switch (format) {
    case 'date':
    case 'date-time':
      return new Date(text);
    case 'duration':
      return environment.evaluate('duration(text)', { text });
    case 'byte':
      return new Uint8Array(Buffer.from(text, 'base64'));
    default:
      return text;
  }
}

/**
 * Converts JSON to the values of the CEL library.
 * @param sorts True to sort the lists whose order is ignored in comparisons.
 */
function celValue(value: JsonValue, schema: JsonObject | undefined, sorts: boolean): unknown {
  const inner = (item: JsonValue, name: string | number) => celValue(item, schema && innerSchema(schema, name), sorts);
  if (Array.isArray(value)) {
    const isSorted = sorts && /^(?:set|map)$/.test(String(schema?.['x-kubernetes-list-type']));
    return (isSorted ? value.toSorted((a, b) => (identityOf(a) < identityOf(b) ? -1 : 1)) : value).map(inner);
  }
  if (isJsonObject(value)) {
    const keyOf = (name: string) =>
      childOf(schema?.properties, name) ? name.replaceAll(/__|[-./]/g, part => `__${escapes[part]}__`) : name;
    return new Map(Object.entries(value).map(([name, item]) => [keyOf(name), inner(item, name)]));
  }
  if (typeof value === 'number' || typeof value === 'bigint') {
    return schema?.type !== 'number' && Number.isInteger(Number(value)) ? BigInt(value) : Number(value);
  }
  return typeof value === 'string' ? typedString(value, schema?.format) : value;
}

/**
 * Adapts an expression to the library: renames functions as in celEnvironment.ts, unescapes reserved words, and
 * replaces `has` after an index, which the library refuses, with `in`.
 */
function adapted(code: string): string {
  return code
    .replaceAll(/\.\s*matches\s*\(/g, '.matchesGo(')
    .replaceAll(/\bjoin\s*\(/g, 'joinCharged(')
    .replaceAll(/(?<![\w.])sets\.([cei])(?=\w+\()/g, (_, first: string) => `sets${first.toUpperCase()}`)
    .replaceAll(/\b__[a-z]+__\b/g, name => (/^\w+$/.test(propertyOf(name)) ? propertyOf(name) : name))
    .replaceAll(/\bhas\(([\w.]+\[[\w.[\]]*)\.(\w+)\)/g, "('$2' in $1)");
}

/** Caches parsed rules, because the rules of a list run for each element. */
const parsedRules = new WeakMap<JsonObject, ParseResult>();

/** Returns whether a rule holds; undefined if it cannot be evaluated here. */
function holds(rule: JsonObject, variables: () => Record<string, unknown>): boolean | undefined {
  try {
    const parsed = getOrCreate(parsedRules, rule, () => environment.parse(rewritten(String(rule.rule), adapted)));
    const result = withinBudget(parsed, variables());
    return typeof result === 'boolean' ? result : undefined;
  } catch (error) {
    // The API server also refuses an object if a rule reads a field that is not set.
    return error instanceof EvaluationError && error.code === 'no_such_key' ? false : undefined;
  }
}

export function checkRules(rules: readonly JsonObject[], schema: JsonObject, field: Field): void {
  const { value = null, stored = null } = field;
  const converted = new Map<boolean, readonly unknown[]>();
  const variablesOf = (rule: JsonObject, sorts: boolean) => () => {
    const [self, oldSelf] = getOrCreate(converted, sorts, () =>
      [value, stored].map(each => celValue(each, schema, sorts)),
    );
    if (!rule.optionalOldSelf) {
      return { self, oldSelf };
    }
    return { self, oldSelf: stored === null ? Optional.none() : Optional.of(oldSelf) };
  };
  for (const rule of rules) {
    if (stored === null && !rule.optionalOldSelf && /\boldSelf\b/.test(String(rule.rule))) {
      continue;
    }
    const result = holds(rule, variablesOf(rule, false));
    if (result === undefined) {
      field.skip('expression');
    } else if (!result && !(String(rule.rule).includes('==') && holds(rule, variablesOf(rule, true)))) {
      const place =
        typeof rule.fieldPath === 'string' && /^(?:\.[\w-]+)+$/.test(rule.fieldPath) ? rule.fieldPath.slice(1) : '.';
      // `messageExpression` is not used, because its result can contain values.
      field.at(place).refuse('rule', { message: String(rule.message || rule.rule) });
    }
  }
}
