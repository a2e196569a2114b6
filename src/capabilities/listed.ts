/** Pages of long lists. A report always says what it omits, because readers assume that a list is complete. */

import * as l10n from '@vscode/l10n';
import { count, type Shape } from '#core/base/shape';
import { frontEnd } from '#report/frontEnd';
import { numberTexts } from '#report/messageText';
import { field } from './capability';

export const defaultLimit = 100;
export const maxLimit = 10_000;
const limit: Shape<number> = (value): value is number => count(value) && value >= 1 && value <= maxLimit;

export const limitField = (
  description = l10n.t(
    'The maximum number of entries, up to {max}. Default: {usual}.',
    numberTexts({ max: maxLimit, usual: defaultLimit }),
  ),
) => field.count(description, limit);

/** For a command that can also print names, of which a pipe must get all. */
export const streamLimitField = () =>
  limitField(
    l10n.t(
      'The maximum number of entries, up to {max}. Default: {usual} in a report, and all in a plain list.',
      numberTexts({ max: maxLimit, usual: defaultLimit }),
    ),
  );

export const pageFields = () => ({
  limit: limitField(),
  skip: field.count(l10n.t('The number of entries to skip, for the next page.')),
});

export interface Listed<T> {
  readonly items: T[];
  readonly skip: number;
  /** The length of the whole list. */
  total: number;
}

export interface Page {
  readonly limit?: number | undefined;
  readonly skip?: number | undefined;
}

/** Returns true if the item at an index is on a page. */
export function isOnPage(index: number, { limit = defaultLimit, skip = 0 }: Page): boolean {
  return index >= skip && index < skip + limit;
}

/** Counts all items, and keeps those of a page. */
export async function collectPage<T>(all: AsyncIterable<T> | Iterable<T>, page: Page): Promise<Listed<T>> {
  const listed: Listed<T> = { items: [], skip: page.skip ?? 0, total: 0 };
  for await (const item of all) {
    if (isOnPage(listed.total++, page)) {
      listed.items.push(item);
    }
  }
  return listed;
}

/** Yields the items of a page for a stream, which has no default limit. It reads no item after the last one. */
export async function* streamPage<T>(
  all: AsyncIterable<T>,
  { limit = Number.POSITIVE_INFINITY, skip = 0 }: Page,
): AsyncGenerator<T> {
  let count = 0;
  for await (const item of all) {
    count++;
    if (count > skip) {
      yield item;
    }
    if (count === skip + limit) {
      return;
    }
  }
}

export function firstOfPage<T>(page: Listed<T>, count: number): Listed<T> {
  return { ...page, items: page.items.slice(0, count) };
}

/** The size and the place of a page. */
type ListedCounts = Omit<Listed<unknown>, 'items'> & { readonly items: { readonly length: number } };

/**
 * Returns a headline that also says how much of its list is shown, if that is not all.
 * @param unit `rows` if the headline counts something else than the list has, such as keys of which several share a
 * row.
 */
export function headlineWithPage(
  sentence: string,
  { items, total }: Pick<ListedCounts, 'items' | 'total'>,
  unit?: 'rows',
): string {
  if (items.length >= total) {
    return sentence;
  }
  const words = { ...numberTexts({ shown: items.length, total }), sentence: sentence.replace(/\.$/, '') };
  return unit === 'rows'
    ? l10n.t('{sentence} ({shown} of {total} rows are listed)', words)
    : l10n.t('{sentence} ({shown} of {total} are listed)', words);
}

export function nextPageText({ items, skip }: Pick<ListedCounts, 'items' | 'skip'>): string {
  const next = String(skip + items.length);
  return frontEnd.isTerminal
    ? l10n.t('For the next ones, add --skip {0}.', next)
    : l10n.t('For the next ones, skip {0}.', next);
}

/** Returns a sentence that says which part of a list is shown; nothing if the list is complete. */
export function pageText({ items: { length }, skip, total }: ListedCounts): readonly string[] {
  const numbers = numberTexts({ shown: length, total });
  if (length === 0 && total > 0) {
    return [l10n.t('Nothing is listed, because all {total} were skipped.', numbers)];
  }
  if (skip + length < total) {
    return [`${l10n.t('{shown} of {total} are listed.', numbers)} ${nextPageText({ items: { length }, skip })}`];
  }
  return length < total ? [l10n.t('The last {shown} of {total} are listed.', numbers)] : [];
}
