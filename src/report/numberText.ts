/** The language of all texts, and of the numbers in them. Texts are translated with `l10n.t` of `@vscode/l10n`. */
import * as l10n from '@vscode/l10n';

/**
 * The language of our texts, as a BCP 47 tag: English if there is no translation for that of the user. Numbers and dates follow it,
 * because `1.469` in an English sentence is a fraction.
 */
export let textLanguage = 'en';

/** Translates all texts from now on. A front end calls this once, before it makes a text. */
export function setLanguage(language: string, translations: Readonly<Record<string, string>>): void {
  textLanguage = language;
  l10n.config({ contents: translations });
}

/** Formats a whole number, such as a count or a revision, with separators: `1,469`. */
export function numberText(value: number | bigint): string {
  return value.toLocaleString(textLanguage);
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
