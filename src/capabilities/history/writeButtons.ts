/** What a tab offers for one write, the same in the history of a key and in that of a cluster. */
import * as l10n from '@vscode/l10n';
import { about, type ButtonAbout } from '#report/buttons';
import type { ReportAction } from '#report/reportView';

export type WriteButton<Write> = ButtonAbout<'compareWrite' | 'browseWrite' | 'restorePrevious', Write>;

interface WriteFacts {
  readonly isDeletion: boolean;
  /** True if the write has replaced or deleted a value that can be read. */
  readonly hasPrevious: boolean;
}

export function writeButtons<Write>(
  write: Write,
  { isDeletion, hasPrevious }: WriteFacts,
): readonly ReportAction<WriteButton<Write>>[] {
  const link = { isLink: true, [about]: write };
  const buttons: ReportAction<WriteButton<Write>>[] = [];
  if (hasPrevious || !isDeletion) {
    buttons.push(
      { ...link, id: 'compareWrite', label: hasPrevious ? l10n.t('Compare') : l10n.t('Open') },
      { ...link, id: 'browseWrite', label: isDeletion ? l10n.t('Browse Before') : l10n.t('Browse Here') },
    );
  }
  if (hasPrevious) {
    const label = isDeletion ? l10n.t('Restore…') : l10n.t('Restore Previous…');
    buttons.push({ ...link, id: 'restorePrevious', label });
  }
  return buttons;
}
