import * as l10n from '@vscode/l10n';
import type { FoundObjects } from '#core/inspection/leftoverReport';
import type { ButtonAbout } from './buttons';
import { shownKey } from './keyInput';
import { andMore, numberText } from './messageText';
import type { Prose } from './reportView';

/** The number of resources and objects that a finding names. */
export const maxNamed = 10;

/** Returns the list of a finding: the first keys, and how many more there are. */
export function keyItems({ keys, count }: FoundObjects): readonly Prose[] {
  const named = keys.slice(0, maxNamed).map((key): Prose => [{ code: shownKey(key) }]);
  return [...named, ...andMore(count - named.length).map(text => [text])];
}

/** Returns the text for a number of things. `more` gets the formatted number. */
export function counted(count: number, one: string, more: (count: string) => string): string {
  return count === 1 ? one : more(numberText(count));
}

/** Returns the note of a report about all objects, if the search for API servers ended early. */
export function otherRegistriesText(): string {
  return l10n.t(
    'There can be objects of other API servers: this etcd has too many keys outside their known prefixes to search all of them.',
  );
}

/** Returns the note of a report that could read only a part of its source. */
export function gapText(gap: 'file' | 'permissions'): string {
  return gap === 'file'
    ? l10n.t('Keys can be missing: this file is incomplete.')
    : l10n.t('Keys can be missing: the user can read only a part of the keyspace.');
}

/** Returns the note of a report that is not about the current keys of a cluster. */
export function notCurrentText(): string {
  return l10n.t('This is a snapshot or an earlier revision. Check the cluster itself before you change anything.');
}

export function undecodableText(count: number): string {
  return counted(count, l10n.t('1 object cannot be decoded'), count =>
    l10n.t('{count} objects cannot be decoded', { count }),
  );
}

export function atLimitAdvice(): string {
  return l10n.t(
    'An object is at the default limit: the API server may be unable to update it, or to delete it if it has a finalizer. Make the named field smaller first. For a status, which its controller writes again, the command removes it.',
  );
}

/** Lets the user choose one of the objects, and opens it or its history. */
export type ObjectsButton = ButtonAbout<'showObjects' | 'showObjectHistory', FoundObjects>;
