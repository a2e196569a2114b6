import * as l10n from '@vscode/l10n';
import type { InspectionProgress } from '#core/inspection/inspect';
import { keysText } from '#report/messageText';

/** Returns what an export lacks. */
export function unexportedSentences(
  { withoutValue, hasMoved }: Pick<InspectionProgress, 'withoutValue' | 'hasMoved'>,
  omitted: number,
): readonly string[] {
  return [
    hasMoved === true &&
      l10n.t(
        'This export is not of one revision, because the cluster was compacted in the meantime. Keys that were renamed can be missing. Export again.',
      ),
    withoutValue > 0 && l10n.t('Not exported, because no file has their values: {0}.', keysText(withoutValue)),
    omitted > 0 && l10n.t('Not exported, because no shell can pass their zero bytes: {0}.', keysText(omitted)),
  ].filter(sentence => sentence !== false);
}
