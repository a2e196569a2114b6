import * as l10n from '@vscode/l10n';
import { describeFolderExport, type FolderExport } from '#capabilities/export/index';
import { presentItems } from '#core/base/collections';
import { quoted } from '#report/keyInput';
import { firstNames } from '#report/messageText';

/** Returns the message after an export to a folder. */
export function describeExportedFolder(folder: FolderExport): string {
  const hidden = folder.hidden.map(({ key }) => key);
  return presentItems([
    describeFolderExport(folder),
    hidden.length > 0 && l10n.t('These have placeholders instead of secrets: {0}.', firstNames(hidden, 10, quoted)),
    ...folder.notes,
  ]).join(' ');
}
