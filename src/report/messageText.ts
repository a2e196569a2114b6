/**
 * The variable parts of our sentences: text from a cluster, a file or a server, numbers, shortened lists and durations.
 * The sentences themselves are translated with `l10n.t` of `@vscode/l10n`.
 */
import * as l10n from '@vscode/l10n';
import { getOrCreate } from '#core/base/collections';
import { quantityText } from './quantityText';

/** Maximum length in characters. A key can have a megabyte, but a notification should not. */
const maxShown = 200;

/**
 * Returns text for one line: its beginning, with an ellipsis if something was omitted, and with a replacement for
 * control characters and for those that change the writing direction, which could reorder the text around it.
 */
export function shortened(text: string): string {
  const characters = [...withoutControls(text.slice(0, 2 * maxShown))];
  return characters.length > maxShown || text.length > 2 * maxShown
    ? `${characters.slice(0, maxShown).join('')}…`
    : characters.join('');
}

/** Replaces what could break a line or reorder it. */
export function withoutControls(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, '\uFFFD');
}

/**
 * Returns a name from a cluster, such as a kind or the name of an encryption key, for use in a sentence or a list of
 * facts. Anything that does not look like a name is quoted and escaped, so that it cannot pass for our own words.
 */
export function nameText(name: string): string {
  return /^[\w.:/@+-]+$/.test(name) ? shortened(name) : quotedText(name);
}

/** Returns text from a cluster in quotes, so that it cannot pass for our own words. */
export function quotedText(text: string): string {
  return `"${shortened(text).replaceAll('"', '\\"')}"`;
}

/**
 * The language of our texts, as a BCP 47 tag: English if there is no translation for that of the user. Numbers and
 * dates follow it, because `1.469` in an English sentence is a fraction.
 */
export let textLanguage = 'en';

/** Translates all texts from now on. A front end calls this once, before it makes a text. */
export function setLanguage(language: string, translations: Readonly<Record<string, string>>): void {
  textLanguage = language;
  l10n.config({ contents: translations });
}

/** Formats a size: `1.9 GiB`. */
export function bytesText(bytes: number): string {
  return quantityText(bytes, 'bytes', textLanguage);
}

/** Formats a whole number, such as a count or a revision, with separators: `1,469`. */
export function numberText(value: number | bigint): string {
  // The first call of `toLocaleString` loads the data of the locale, which takes a tenth of a short command.
  const digits = String(value);
  return textLanguage === 'en' && /^\d{1,20}$/.test(digits)
    ? digits.replace(/\B(?=(\d{3})+$)/g, ',')
    : value.toLocaleString(textLanguage);
}

/** Like {@link numberText}, for all values of a text. */
export function numberTexts<Name extends string>(values: Readonly<Record<Name, number>>): Record<Name, string> {
  const entries = Object.entries<number>(values).map(([name, value]) => [name, numberText(value)]);
  return Object.fromEntries(entries);
}

/** Returns a title such as `web @ 1,469`. */
export function atRevision(name: string, revision: bigint): string {
  return `${name} @ ${numberText(revision)}`;
}

/** Returns a text such as "1 key" or "1,234 keys". */
export function keysText(count: number): string {
  return count === 1 ? l10n.t('1 key') : l10n.t('{0} keys', numberText(count));
}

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

const minute = 60_000;
const hour = 3_600_000;
const day = 86_400_000;

/**
 * The units, largest first. One is used only for two or more of it, which limits the rounding error: 119 minutes, then
 * 2 hours.
 */
const units = [
  ['year', 365 * day],
  ['day', day],
  ['hour', hour],
  ['minute', minute],
] as const;

/** Returns a text such as "5 minutes" or "5m", without smaller units. Clocks can differ, so a negative age is 0. */
export function durationText(milliseconds: number, unitDisplay: 'narrow' | 'long' = 'long'): string {
  const [unit, length] = units.find(([, size]) => milliseconds >= 2 * size) ?? ['second', 1000];
  const count = Math.max(0, Math.floor(milliseconds / length));
  // As in `numberText`, English does not wait for the data of the locale.
  if (textLanguage === 'en') {
    const name = count === 1 ? unit : `${unit}s`;
    return unitDisplay === 'narrow' ? `${numberText(count)}${unit.charAt(0)}` : `${numberText(count)} ${name}`;
  }
  const create = () => new Intl.NumberFormat(textLanguage, { style: 'unit', unit, unitDisplay });
  return getOrCreate(durationFormats, `${textLanguage} ${unit} ${unitDisplay}`, create).format(count);
}

/** A format is slow to create, and the tree checks the age of every expanded row. */
const durationFormats = new Map<string, Intl.NumberFormat>();

/** Returns a measured time, such as `12.4 ms` or `1.23 s`. */
export function millisecondsText(milliseconds: number): string {
  return quantityText(milliseconds, 'milliseconds', textLanguage);
}

/**
 * Returns how long ago something was, such as "5 min. ago", in the largest unit that fits. Both arguments are in
 * milliseconds since 1970.
 */
export function ageText(time: number, now = Date.now()): string {
  const [unit, length] = units.find(([, size]) => now - time >= size) ?? [];
  return unit === undefined || length === undefined
    ? l10n.t('just now')
    : new Intl.RelativeTimeFormat(textLanguage, { style: 'short' }).format(-Math.floor((now - time) / length), unit);
}

/** Adds the key that the user has probably meant to a sentence, if there is one. */
export function withSuggestion(sentence: string, meant: unknown): string {
  return typeof meant === 'string' ? `${sentence} ${l10n.t('Did you mean {0}?', nameText(meant))}` : sentence;
}

/** Escapes text for an attribute in double quotes or for the content of an element. */
export function escapedHtml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('"', '&quot;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

/** Returns the mark on the page of a feature that has not been used on production clusters yet. */
export function experimentalText(): string {
  return l10n.t('experimental');
}
