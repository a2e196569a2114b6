/**
 * The only module that shows file dialogs (a test verifies this). In a remote window, a dialog can return a file of the
 * user's own machine, whose path names a different file on the machine where the extension runs.
 */
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { shortened } from '#report/messageText';
import { showErrorMessage } from './dialogs';

type FileDialog = (
  | ({ readonly kind: 'open' } & vscode.OpenDialogOptions)
  | ({ readonly kind: 'save' } & vscode.SaveDialogOptions)
) & {
  /** True if the caller uses the file system of VS Code for files that are not on this machine. */
  readonly allowsOtherMachines?: boolean | undefined;
};

/**
 * Returns the files that the user chooses. None if the user closes the dialog, or if {@link checkOnThisMachine} refuses
 * them.
 */
export async function showFileDialog({
  allowsOtherMachines = false,
  ...dialog
}: FileDialog): Promise<readonly vscode.Uri[]> {
  const chosen =
    dialog.kind === 'open' ? await vscode.window.showOpenDialog(dialog) : await vscode.window.showSaveDialog(dialog);
  const files = [chosen ?? []].flat();
  return allowsOtherMachines || checkOnThisMachine(files, dialog.kind) ? files : [];
}

/** Returns true if the `fsPath` of each file can be used. Otherwise, shows an error. */
export function checkOnThisMachine(files: readonly vscode.Uri[], kind: FileDialog['kind'] = 'open'): boolean {
  const foreign = files.find(({ scheme }) => scheme !== 'file');
  if (foreign === undefined) {
    return true;
  }
  const place = shortened(foreign.toString(true));
  void showErrorMessage(
    kind === 'open'
      ? l10n.t('{0} is not on the machine where the extension runs. Copy it there and open the copy.', place)
      : l10n.t('{0} is not on the machine where the extension runs. Choose a folder of that machine.', place),
  );
  return false;
}
