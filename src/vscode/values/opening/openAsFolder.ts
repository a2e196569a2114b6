import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { emptyBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { folderFromPrefix } from '#core/keyspace/keyPath';
import { keyText } from '#core/keyspace/keyText';
import { keyScheme } from '#manifest/ids';
import { shortened } from '#report/messageText';
import { chooseConnection } from '../../shared/dialogs/chooseConnection';
import { showInformationMessage, showWarningMessage } from '../../shared/dialogs/dialogs';
import { isPrefixTarget } from '../../shared/targets/keyTarget';
import type { DocumentServices } from '../documentServices';
import { openDocuments } from '../openDocuments';
import { rememberFolder } from './openedFolder';

/** Adds a directory of keys, or a whole connection, to the folders of the workspace. */
export async function openAsFolder(services: DocumentServices, row: unknown): Promise<void> {
  const title = l10n.t('Pin to Explorer');
  const connection = await chooseConnection(services, row, { title });
  if (!connection) {
    return;
  }
  const { id: authority, name: connectionName } = connection.configuration;
  const prefix = isPrefixTarget(row) ? row.prefix : emptyBytes;
  const path = folderFromPrefix(prefix);
  if (path === undefined) {
    void showInformationMessage(l10n.t('Only directories that end with a slash can be opened as a folder.'));
    return;
  }
  const uri = vscode.Uri.from({ scheme: keyScheme, authority, path });
  const folders = vscode.workspace.workspaceFolders ?? [];
  if (folders.some(folder => folder.uri.toString() === uri.toString())) {
    await vscode.commands.executeCommand('revealInExplorer', uri);
    return;
  }
  if (openDocuments().some(({ isDirty }) => isDirty)) {
    void showInformationMessage(l10n.t('Save or revert your changes first: VS Code can reload the window.'));
    return;
  }
  if (!(await isConfirmed(folders))) {
    return;
  }
  const name = presentItems([prefix.length > 0 && keyText(prefix), connectionName])
    .map(shortened)
    .join(' · ');
  if (!vscode.workspace.workspaceFile) {
    await rememberFolder(services, uri);
  }
  vscode.workspace.updateWorkspaceFolders(folders.length, 0, { uri, name });
}

/**
 * Says what VS Code does with such a folder. It searches only folders on a disk: microsoft/vscode#59921 and #73524 are
 * about the API that is missing.
 */
async function isConfirmed(folders: readonly vscode.WorkspaceFolder[]): Promise<boolean> {
  const notes = presentItems([
    !vscode.workspace.workspaceFile && l10n.t('The window reloads, with a new workspace, and connects again.'),
    !folders.some(({ uri }) => uri.scheme !== keyScheme) &&
      l10n.t(
        'Search in Files and Go to File do not find keys, and never end if there is no other folder. Use Search Values and Search Keys in the etcd view, or open a local folder first.',
      ),
  ]);
  const open = l10n.t('Open Folder');
  const options = { modal: true, detail: notes.join('\n') };
  return (
    notes.length === 0 || (await showWarningMessage(l10n.t('Open these keys as a folder?'), options, open)) === open
  );
}
