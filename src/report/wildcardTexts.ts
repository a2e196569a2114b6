/** What to say when a `*` was an ordinary character, and nothing has matched. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { shellWord } from '#core/base/shellQuoting';
import { isPathPattern } from '#core/keyspace/keyPattern';
import { frontEnd } from './frontEnd';
import { shortened } from './messageText';

/** What the user wanted to do with the keys of a pattern. */
export type PatternUse = 'read' | 'delete' | 'restore';

/**
 * Returns how to select the keys that the user has probably meant with a key or a prefix; undefined if it has no `*`.
 * @param typed In the notation of `keyText`, or the name of objects.
 * @param namespace Present if the user has given one.
 */
export function wildcardInKeyText(typed: string, use: PatternUse = 'read', namespace?: string): string | undefined {
  if (!typed.includes('*')) {
    return undefined;
  }
  const pattern = shortened(typed);
  const prefix = /^([^*]*\/[^*]*)\*+$/.exec(pattern)?.[1];
  return presentItems([
    describeAsterisk(typed),
    prefix && namespace === undefined && l10n.t("For all keys that begin with '{0}', give that as a prefix.", prefix),
    frontEnd.isTerminal ? suggestCommand(pattern, use, namespace) : suggestTask(use),
  ]).join(' ');
}

function describeAsterisk(typed: string): string {
  return l10n.t("The * in '{0}' is an ordinary character here, not a wildcard.", shortened(typed));
}

/** Returns the advice for an option that takes a part or the beginning of a text, and so needs no wildcard. */
export function wildcardInTextNote(typed: string): string {
  return `${describeAsterisk(typed)} ${l10n.t('Leave it out: this option also matches longer texts.')}`;
}

function suggestCommand(pattern: string, use: PatternUse, namespace: string | undefined): string {
  const words = presentItems([shellWord(pattern), namespace && `-n ${shellWord(namespace)}`]).join(' ');
  if (use === 'restore') {
    return l10n.t('To list the deleted keys that match, run: {0}', `etcdscope deleted ${words} --all`);
  }
  // A word matches any part of a key, which is too much for a deletion.
  if (use === 'delete' && isPathPattern(pattern)) {
    const pipe = `etcdscope search ${words} -o name | etcdscope delete --keys-from -`;
    return l10n.t('To delete the keys that match, run: {0}', pipe);
  }
  return l10n.t('To list the keys that match, run: {0}', `etcdscope search ${words}`);
}

function suggestTask(use: PatternUse): string {
  return use === 'restore'
    ? l10n.t('To list the deleted keys that match, enter the pattern in Show Deleted.')
    : l10n.t('To list the keys that match, enter the pattern in Search Keys.');
}

/** Returns how to search values for what a text with a `*` has probably meant; undefined if it has none. */
export function wildcardInValueText(text: string): string | undefined {
  const parts = text.split('*').filter(part => part !== '');
  if (!text.includes('*') || parts.length === 0) {
    return undefined;
  }
  const fact = l10n.t('In values, * is an ordinary character, not a wildcard.');
  const isPlain = parts.length === 1;
  const meant = isPlain ? parts.join('') : parts.map(part => part.replaceAll(/[\\^$.+?()[\]{}|]/g, '\\$&')).join('.*');
  if (frontEnd.isTerminal) {
    const command = `etcdscope search ${shellWord(shortened(meant))} --in values${isPlain ? '' : ' --regex'}`;
    return `${fact} ${l10n.t('To find any text in its place, run: {0}', command)}`;
  }
  const advice = isPlain
    ? l10n.t("Search for '{0}' instead, which also matches inside of a value.", shortened(meant))
    : l10n.t("Search for the regular expression '{0}' instead.", shortened(meant));
  return `${fact} ${advice}`;
}

export function wildcardInSelectorText(): string {
  return l10n.t(
    'In a field selector, * is an ordinary character, not a wildcard. To match a part of a field, run: {0}',
    "etcdscope search 'FIELD ~ TEXT' --in fields",
  );
}
