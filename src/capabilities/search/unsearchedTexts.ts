import * as l10n from '@vscode/l10n';
import type { SearchValuesProgress } from '#core/inspection/searchValues';
import { quoted } from '#report/keyInput';
import { keysText, numberText } from '#report/messageText';

/** The numbers of values that a search has omitted, by the reason, with the first of their keys. */
export type Unsearched = Pick<
  SearchValuesProgress,
  'locked' | 'withoutValue' | 'skipped' | 'skippedKeys' | 'notText' | 'notTextKeys'
>;

export const allSearched: Unsearched = {
  locked: 0,
  withoutValue: 0,
  skipped: 0,
  skippedKeys: [],
  notText: 0,
  notTextKeys: [],
};

const maxNamed = 3;

/**
 * Returns what to check if a condition matches nothing. Custom resources can have any field, so a mistyped one is no
 * error.
 */
export function fieldHint(): string {
  return l10n.t(
    'Only a field with a string, number or Boolean can match, and a missing field matches only != and only if its parent exists. Check its spelling and its full path, such as spec.template.spec.containers.image. Use ~ to match a part of the value, or to ignore case.',
  );
}

/** Returns a sentence for each reason why values were not searched. */
export function unsearchedSentences({
  locked,
  withoutValue,
  skipped,
  skippedKeys,
  notText,
  notTextKeys,
}: Unsearched): readonly string[] {
  const names = (keys: readonly Uint8Array[]) => keys.slice(0, maxNamed).map(quoted).join(', ');
  return [
    locked === 1 && l10n.t('1 value is encrypted and was not searched.'),
    locked > 1 && l10n.t('{0} values are encrypted and were not searched.', numberText(locked)),
    withoutValue > 0 && l10n.t('Not searched, because no file has their values: {0}.', keysText(withoutValue)),
    skipped > 0 &&
      l10n.t('Not searched, because it takes too long: {0}, such as {1}.', keysText(skipped), names(skippedKeys)),
    notText > 0 &&
      l10n.t(
        'Not searched, because the values are corrupted, binary or not UTF-8 text: {0}, such as {1}.',
        keysText(notText),
        names(notTextKeys),
      ),
  ].filter(sentence => sentence !== false);
}
