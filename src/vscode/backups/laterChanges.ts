import { basename, dirname } from 'node:path';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { findIncrements } from '../../core/snapshot/increments/findIncrements';
import { commands } from '../../manifest/commands';
import { shortened } from '../../report/messageText';
import { showInformationMessage } from '../shared/dialogs/dialogs';

/** Says that a full backup is not the newest state if there are incremental ones after it, and offers to open them together. */
export async function offerLaterChanges(path: string): Promise<void> {
  const backup = /^Full-/.test(basename(path)) ? await findIncrements(dirname(path)) : undefined;
  const last = backup?.increments.at(-1);
  if (backup?.full !== path || last === undefined) {
    return;
  }
  const open = l10n.t('Open With Later Changes');
  const sentence = l10n.t('The incremental backups beside {0} have later changes.', shortened(path));
  if ((await showInformationMessage(sentence, open)) === open) {
    await vscode.commands.executeCommand(commands.openSnapshot, vscode.Uri.file(last));
  }
}
