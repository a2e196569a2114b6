import * as l10n from '@vscode/l10n';
import { numberText } from './numberText';
import type { Prose } from './reportView';
import { shownKey } from './shownKey';

/** Objects that a finding is about, with the first of their keys. */
export interface FoundObjects {
  /** Empty if they have several. */
  readonly resource: string;
  readonly count: number;
  readonly keys: readonly Uint8Array[];
}

/** The number of resources and objects that a finding names. */
export const maxNamed = 10;

/** Returns the list of a finding: the first keys, and how many more there are. */
export function keyItems({ keys, count }: FoundObjects): readonly Prose[] {
  const named = keys.slice(0, maxNamed).map((key): Prose => [{ code: shownKey(key) }]);
  const rest = count - named.length;
  return rest > 0 ? [...named, [l10n.t('and {count} more', { count: numberText(rest) })]] : named;
}

/** Returns the text for a number of things. */
export function counted(count: number, one: string, more: (count: number) => string): string {
  return count === 1 ? one : more(count);
}

/** Returns the note of a report about all objects, if the search for API servers ended early. */
export function otherRegistriesText(): string {
  return l10n.t(
    'There can be objects of other API servers: this etcd has too many keys outside their known prefixes to search all of them.',
  );
}
