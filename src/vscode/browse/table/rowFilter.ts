import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import { hasWildcard, isPathPattern, keyPattern, wholePattern } from '#core/keyspace/keyPattern';
import { matchesSelector, parseLabelSelector } from '#core/kubernetes/labelSelectors';
import { hasHiddenMark } from '#core/secrets/secretText';
import { fieldsThatMatch } from '#core/values/matchFields';
import { type FieldQuery, fieldQueryOrProblem, isQuoted } from '#core/values/valueQuery';
import { problemStates } from '#protocol/tableMessages';
import { errorSentence } from '#report/errors/errorSentences';
import type { RowCells } from './rowCells';

export type RowFilter = (row: RowCells) => boolean;

export const leasedFilter = 'is:leased';
export const lockFilter = 'is:lock';

/** These have spaces, but are one term: `tier in (web, db)`, `"a b"`, and `name = "a b"`. */
const termPattern =
  /\S+\s+(?:in|notin)\s*\([^()]*\)\S*|!?"[^"]*"|(?:\["[^"]*"\]|[^\s=!<>~])+ *(?!<\w+>)(?:!=|[=<>]=?|~) *(?:"[^"]*"|'[^']*'|\S*)|\S+/g;
const selectorOption = /(?:^|\s)-l\s/;
/** A label of such a name is rare. As a selector, `spec.replicas!=1` would match every object. */
const fieldOfObject = /^\.?(?:metadata|spec|status|data)[.[]/;

/**
 * Reads the filter of a table. A row must match all of its terms:
 * - `web`, `"a=b"`: a cell or the value of an application's key contains the text, in any case. Ages do not count,
 *   because a row would then match only for a moment.
 * - `web|cart`: either of the texts.
 * - `web-*`, `old/*`: a pattern, as in a search of keys.
 * - `is:unhealthy`: the row has this state.
 * - `is:leased`, `is:lock`: the key has a lease, or holds or waits for a lock.
 * - `!web`, `!is:unhealthy`: the opposite.
 * - `status=0`, `priority > 10`: a condition on a field, as in a search of values.
 * - `app=web`, `tier in (a,b)`: for objects, a label selector instead. So is everything after `-l`, as in `-l !canary`.
 *
 * @param hasLabels False for keys that are no objects.
 * @returns a sentence if a condition or a selector is not valid.
 */
export function parseRowFilter(text: string, hasLabels: boolean): RowFilter | string {
  const [terms = '', selector = ''] = hasLabels ? text.split(selectorOption) : [text];
  const parsed = (terms.match(termPattern) ?? []).map(term => parseTerm(term, hasLabels));
  if (selector.trim() !== '') {
    parsed.push(parseSelector(selector) ?? invalidSelectorText());
  }
  const filters = parsed.filter(each => typeof each !== 'string');
  return parsed.find(each => typeof each === 'string') ?? (row => filters.every(matches => matches(row)));
}

/** Returns false if the keys and their leases decide which rows match. */
export function dependsOnValues(text: string): boolean {
  const words = (text.match(termPattern) ?? []).map(term => term.replace(/^!/, '').toLowerCase());
  return words.some(word => word !== leasedFilter && word !== lockFilter);
}

function invalidSelectorText(): string {
  return l10n.t('The label selector is not valid. Enter one such as app=web,tier!=db.');
}

function parseTerm(term: string, hasLabels: boolean): RowFilter | string {
  // The user is about to type the rest.
  if (term === '!' || (hasLabels && term === '-l')) {
    return () => true;
  }
  const isNegated = term.startsWith('!');
  const positive = isNegated ? term.slice(1) : term;
  const condition = isQuoted(positive) ? 'form' : fieldQueryOrProblem(positive);
  if (hasLabels && condition !== 'form' && fieldOfObject.test(positive)) {
    return l10n.t('In a table of objects, a condition tests a label. To test a field, use Search Values.');
  }
  const byLabels = hasLabels && /[=(]/.test(term) ? parseSelector(term) : undefined;
  if (byLabels) {
    return byLabels;
  }
  if (condition === 'form') {
    const matches = parseWord(positive);
    return row => matches(row) !== isNegated;
  }
  if (hasLabels) {
    return invalidSelectorText();
  }
  if (typeof condition === 'string') {
    return errorSentence(new EtcdscopeError('input.badCondition', { reason: condition }), { all: [] });
  }
  return row => testCondition(row, condition) === !isNegated;
}

/** Returns undefined if that is unknown. Such a row matches neither way, because the user may delete all that match. */
function testCondition({ value }: RowCells, condition: FieldQuery): boolean | undefined {
  if (value?.fields === undefined) {
    return value && !value.gap ? false : undefined;
  }
  const everyValue = { ...condition, operator: '~', value: '' } as const;
  const isHidden = fieldsThatMatch(value.fields, everyValue).some(field => hasHiddenMark(String(field.value)));
  return isHidden ? undefined : fieldsThatMatch(value.fields, condition).length > 0;
}

/** An object with unknown labels matches no selector, because the user may delete all that match. */
function parseSelector(text: string): RowFilter | undefined {
  const selector = parseLabelSelector(text);
  return selector && (({ labels }) => labels !== undefined && matchesSelector(selector, labels));
}

function parseWord(typed: string): RowFilter {
  const word = typed.toLowerCase();
  const state = problemStates.find(each => word === `is:${each}`);
  if (state) {
    return ({ problem }) => problem === state;
  }
  if (word === leasedFilter) {
    return ({ lease }) => lease !== undefined;
  }
  if (word === lockFilter) {
    return ({ lock }) => lock !== undefined;
  }
  // While the user types `web|`, the empty text must not match every row.
  const texts = word === '|' ? [typed] : typed.split('|').filter(each => each !== '');
  const alternatives = isQuoted(typed) ? [createTextFilter(typed.slice(1, -1))] : texts.map(parseAlternative);
  return row => alternatives.some(matches => matches(row));
}

function parseAlternative(text: string): RowFilter {
  if (!hasWildcard(text)) {
    return createTextFilter(text);
  }
  if (isPathPattern(text)) {
    const isWhole = wholePattern(text);
    return ({ name, cells }) => isWhole(name) || cells.some(cell => typeof cell === 'string' && isWhole(cell));
  }
  const matches = keyPattern(text);
  // Each field has its own line.
  return createCellFilter(searched => searched.split('\n').some(matches));
}

function createTextFilter(text: string): RowFilter {
  const wanted = text.toLowerCase();
  return createCellFilter(searched => searched.includes(wanted));
}

/** @param matches Gets texts in lower case. */
function createCellFilter(matches: (text: string) => boolean): RowFilter {
  return ({ cells, value }) =>
    matches(value?.searchText ?? '') || cells.some(cell => typeof cell === 'string' && matches(cell.toLowerCase()));
}
