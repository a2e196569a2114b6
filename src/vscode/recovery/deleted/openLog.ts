import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import { showQuickPick } from '../../shared/dialogs/dialogs';
import { showFileDialog } from '../../shared/dialogs/fileDialog';
import type { Services } from '../../shared/services';

/**
 * Opens the copy of a write-ahead log like a snapshot, and shows what was deleted in it. Returns true if it is open.
 * @param given A file or folder of the Explorer. By default, the user chooses one.
 */
export async function openLog({ connections }: Pick<Services, 'connections'>, given: unknown): Promise<boolean> {
  const file = await openLogFile(given);
  if (!file) {
    return false;
  }
  const log = connections.all.find(({ configuration }) => configuration.file?.path === file.fsPath);
  await vscode.commands.executeCommand(commands.showDeletedKeys, log && { connectionId: log.configuration.id });
  return true;
}

/** Like {@link openLog}, without a page. Returns the file if it is open. */
export async function openLogFile(given: unknown): Promise<vscode.Uri | undefined> {
  const file = given instanceof vscode.Uri ? given : await chooseLog();
  return file && (await vscode.commands.executeCommand(commands.openSnapshot, file)) ? file : undefined;
}

async function chooseLog(): Promise<vscode.Uri | undefined> {
  const title = l10n.t('Open Write-Ahead Log');
  const folder = {
    label: l10n.t('Choose a Folder…'),
    description: l10n.t('a copy of a data directory, or of its folder member'),
    iconPath: new vscode.ThemeIcon('folder-opened'),
  };
  const archive = {
    label: l10n.t('Choose an Archive…'),
    description: '.tar.gz, .tgz, .tar, .zip',
    iconPath: new vscode.ThemeIcon('file-zip'),
  };
  // Not every system has a dialog for both.
  const chosen = await showQuickPick([folder, archive], { title });
  if (!chosen) {
    return undefined;
  }
  const [file] = await showFileDialog({
    kind: 'open',
    title,
    openLabel: l10n.t('Open'),
    canSelectFiles: chosen === archive,
    canSelectFolders: chosen === folder,
    ...(chosen === archive && { filters: { [l10n.t('Archives')]: ['gz', 'tgz', 'tar', 'zip'] } }),
  });
  return file;
}
