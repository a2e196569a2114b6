import { basename } from 'node:path';
import * as l10n from '@vscode/l10n';
import { listLeftOutParts } from '#core/rebuild/rebuildAccount';
import type { BackupChain, LeftOutReason } from '#core/snapshot/backupParts';
import { firstNames, nameText, numberText } from '#report/messageText';

const maxNamed = 3;

/** Returns which parts of a backup were not used, and where it ends for that, as sentences; none if all were used. */
export function describeLeftOut(chain: BackupChain): readonly string[] {
  const { missing, revision } = chain;
  const leftOut = listLeftOutParts(chain);
  if (leftOut.length === 0) {
    return [];
  }
  const name = (reason: LeftOutReason) => {
    const names = leftOut.filter(part => part.leftOut === reason).map(({ path }) => basename(path));
    return firstNames(names, maxNamed, nameText);
  };
  const sentences = [
    name('corrupted') && l10n.t('A part of the backup is corrupted or incomplete: {0}.', name('corrupted')),
    name('unreadable') && l10n.t('A part of the backup cannot be read here: {0}.', name('unreadable')),
    name('contradicts') &&
      l10n.t(
        'A part of the backup has different changes than the one before it, for the same revisions: {0}.',
        name('contradicts'),
      ),
    missing && l10n.t('The backup lacks the revisions {0} to {1}.', numberText(missing.from), numberText(missing.to)),
    l10n.t('What is intact ends at revision {0}.', numberText(revision)),
    name('afterGap') && l10n.t('These later parts are left out: {0}.', name('afterGap')),
  ];
  return sentences.flatMap(sentence => sentence || []);
}
