/** Shortens lists, and says how many items were omitted. */
import * as l10n from '@vscode/l10n';
import { numberText } from './numberText';

/** Returns the last line of a list, or none if nothing was omitted. */
export function andMore(omitted: number): string[] {
  return omitted > 0 ? [l10n.t('and {0} more', numberText(omitted))] : [];
}

/**
 * Returns the texts of the first items, and a line that says how many more there are.
 * @param total The number of all items, if only some are known.
 */
export function firstTexts<T>(
  items: readonly T[],
  max: number,
  textOf: (item: T) => string = String,
  total = items.length,
): string[] {
  const texts = items.slice(0, max).map(item => textOf(item));
  return [...texts, ...andMore(total - texts.length)];
}

/** Like {@link firstTexts}, for a sentence: `a, b, c and 4 more`. */
export function firstNames<T>(
  items: readonly T[],
  max: number,
  textOf: (item: T) => string = String,
  total = items.length,
): string {
  const texts = items.slice(0, max).map(item => textOf(item));
  return [texts.join(', '), ...andMore(total - texts.length)].join(' ');
}
