/**
 * CEL with the most common functions that Kubernetes adds. Source: kubernetes.io, "Common Expression Language in
 * Kubernetes". An expression that calls a different one fails, and is reported as not checked.
 */

import { isIP } from 'node:net';
import { Environment } from '@marcbachmann/cel-js';
import { quantityNumber } from '../../../quantity';
import { stringFormats } from '../../../stringFormats';
import { goPattern } from '../goPattern';
import { chargeResults, spend } from './sizeBudget';

class Quantity {
  constructor(readonly amount: number) {}
}

function fail(): never {
  throw new RangeError('not supported');
}

const patternOf = (source: string) => goPattern(source) ?? fail();
const isQuantity = (text: string) => !Number.isNaN(quantityNumber(text));
const ascending = (list: readonly number[]) => list.toSorted(compareElements);

function compareElements(a: number, b: number): number {
  if (a < b) {
    return -1;
  }
  return a > b ? 1 : 0;
}

/** Fails for lists of maps or lists, which `includes` cannot compare. */
const scalars = (list: readonly unknown[]) => (list.some(item => typeof item === 'object') ? fail() : list);
const containsAll = (list: unknown[], other: unknown[]) => scalars(other).every(item => list.includes(item));

/**
 * The results of `replace` and `join` can be as large as the product of their arguments, so their size is charged
 * before they are built.
 */
function replaced(text: string, from: string, to: string): string {
  return text.replaceAll(from, () => {
    spend(to.length);
    return to;
  });
}

function joined(list: readonly unknown[], separator: string): string {
  for (const item of list) {
    spend(typeof item === 'string' ? item.length + separator.length : fail());
  }
  return list.join(separator);
}

const functions = {
  // This replaces the library's `matches`, which uses the patterns of JavaScript instead of those of Go.
  'string.matchesGo(string): bool': (text: string, source: string) => patternOf(source).test(text),
  'string.find(string): string': (text: string, source: string) => patternOf(source).exec(text)?.[0] ?? '',
  'string.replace(string, string): string': replaced,
  'list.joinCharged(): string': (list: unknown[]) => joined(list, ''),
  'list.joinCharged(string): string': joined,
  'string.charAt(int): string': (text: string, index: bigint) => [...text][Number(index)] ?? '',
  'list.isSorted(): bool': (list: number[]) => ascending(list).every((item, index) => item === list[index]),
  'list.min(): dyn': (list: number[]) => ascending(list)[0] ?? fail(),
  'list.max(): dyn': (list: number[]) => ascending(list).at(-1) ?? fail(),
  'list.sum(): dyn': (list: number[]) => (list.length > 0 ? scalars(list) && list.reduce((a, b) => a + b) : 0n),
  'list.distinct(): list': (list: unknown[]) => [...new Set(scalars(list))],
  'setsContains(list, list): bool': containsAll,
  'setsEquivalent(list, list): bool': (a: unknown[], b: unknown[]) => containsAll(a, b) && containsAll(b, a),
  'setsIntersects(list, list): bool': (a: unknown[], b: unknown[]) => scalars(b).some(item => a.includes(item)),
  'isIP(string): bool': (text: string) => isIP(text) !== 0 && !text.includes('%'),
  'isCIDR(string): bool': stringFormats.cidr,
  'isURL(string): bool': (text: string) => text.startsWith('/') || /^[a-z][a-z0-9+.-]*:/i.test(text),
  'isQuantity(string): bool': isQuantity,
  'quantity(string): Quantity': (text: string) => (isQuantity(text) ? new Quantity(quantityNumber(text)) : fail()),
  'Quantity.isGreaterThan(Quantity): bool': (a: Quantity, b: Quantity) => a.amount > b.amount,
  'Quantity.isLessThan(Quantity): bool': (a: Quantity, b: Quantity) => a.amount < b.amount,
  'Quantity.compareTo(Quantity): int': (a: Quantity, b: Quantity) => BigInt(Math.sign(a.amount - b.amount)),
  'Quantity.isInteger(): bool': ({ amount }: Quantity) => Number.isInteger(amount),
  'Quantity.asInteger(): int': ({ amount }: Quantity) => BigInt(amount),
  'Quantity.asApproximateFloat(): double': ({ amount }: Quantity) => amount,
};

export const environment = new Environment({
  unlistedVariablesAreDyn: true,
  enableOptionalTypes: true,
  homogeneousAggregateLiterals: false,
  limits: { maxAstNodes: 10_000, maxDepth: 100 },
})
  .registerType('Quantity', Quantity)
  .registerOperator('Quantity == Quantity', (a: Quantity, b: Quantity) => a.amount === b.amount);

for (const [signature, handler] of Object.entries(functions)) {
  environment.registerFunction(signature, handler);
}
chargeResults(environment);

/** String literals of all kinds, and comments. */
const literals =
  /(\b[rR](?:""".*?"""|'''.*?'''|"[^"]*"|'[^']*')|""".*?"""|'''.*?'''|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\/\/[^\n]*)/s;

/** Rewrites the parts of an expression that are outside of its strings. */
export function rewritten(expression: string, rewrite: (code: string) => string): string {
  return expression
    .split(literals)
    .map((part, index) => (index % 2 === 0 ? rewrite(part) : part))
    .join('');
}

const escapes: Readonly<Record<string, string>> = { underscores: '__', dot: '.', dash: '-', slash: '/' };

/** Returns the property that a name in an expression selects: `x__dash__y` is `x-y`, and `__if__` is `if`. */
export function propertyOf(name: string): string {
  return name.replaceAll(/__([a-z]+)__/g, (_, word: string) =>
    Object.hasOwn(escapes, word) ? `${escapes[word]}` : word,
  );
}
