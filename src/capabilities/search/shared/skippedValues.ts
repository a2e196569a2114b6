import * as l10n from '@vscode/l10n';
import { quoted } from '#report/keyInput';
import { keysText } from '#report/messageText';

/**
 * Why a text is not replaced in a value that has it. `refused`: the value would be invalid, or cannot be edited.
 * `secret`: its text must not be shown. `skipped`: the search takes too long in it. `named`: the text is only in the
 * name of the object. `notText`: the value is binary, or in a different encoding than UTF-8, so it is unknown if it has
 * the text.
 */
export type SkipReason = 'refused' | 'secret' | 'skipped' | 'named' | 'notText';

/** The number of some keys, and the first ones. */
export interface KeyGroup {
  readonly count: number;
  readonly first: readonly Uint8Array[];
}

/** The keys that have a text but stay as they are, by the reason. */
export type SkippedValues = ReadonlyMap<SkipReason | 'denied', KeyGroup>;

/** Says in which keys a text is not replaced, and why. */
export function skippedSentences(kept: SkippedValues): readonly string[] {
  const reasons = ['named', 'refused', 'skipped', 'secret', 'denied', 'notText'] as const;
  const [named, refused, skipped, secret, denied, notText] = reasons.map(why => groupText(kept.get(why)));
  return [
    denied && l10n.t('Not changed, because you have no write permission: {0}.', denied),
    named &&
      l10n.t(
        'The names and namespaces of objects stay as they are, because they are part of the key: {0}. If you replace references to them, these will point to objects that do not exist.',
        named,
      ),
    refused && l10n.t('Not changed, because the new values would be invalid: {0}.', refused),
    secret && l10n.t('Not changed, because secret values can only be changed one by one: {0}.', secret),
    skipped && l10n.t('Not changed, because the search takes too long in their values: {0}.', skipped),
    notText &&
      l10n.t('Not searched and not changed, because the values are corrupted, binary or not UTF-8 text: {0}.', notText),
  ].filter(sentence => sentence !== undefined);
}

function groupText(group: KeyGroup | undefined): string | undefined {
  const named = group?.first.map(quoted).join(', ') ?? '';
  return group && group.count > group.first.length
    ? l10n.t('{0}, such as {1}', keysText(group.count), named)
    : group && named;
}
