/**
 * VS Code reloads the window when it opens a folder. The next window then connects, because the user has asked for this
 * folder.
 */
import * as vscode from 'vscode';
import { isRecord } from '#core/base/collections';
import type { DocumentServices } from '../documentServices';

const memoryKey = 'openedFolder';
/** Milliseconds in which a window reloads. */
const maxAge = 2 * 60_000;

/**
 * True in the window before the reload. VS Code already reads the folder there, which must not use up what the next
 * window requires.
 */
let isReloading = false;

/** Remembers a folder that is about to be opened. */
export async function rememberFolder({ memory }: DocumentServices, folder: vscode.Uri): Promise<void> {
  isReloading = true;
  await memory?.update(memoryKey, { folder: folder.toString(), time: Date.now() });
}

/**
 * Connects the cluster of the folder that the user opened in the window before this one. VS Code has made an untitled
 * workspace for it. What anybody else has prepared has a file of its own, and connects to nothing, even if it names the
 * same folder at the same time.
 */
export async function connectOpenedFolder({ connections, memory, storageUri }: DocumentServices): Promise<void> {
  const opened = isReloading ? undefined : memory?.get<unknown>(memoryKey);
  const isRecent = isRecord(opened) && typeof opened.time === 'number' && Math.abs(Date.now() - opened.time) < maxAge;
  const folder = vscode.workspace.workspaceFolders?.find(({ uri }) => isRecent && uri.toString() === opened.folder);
  if (folder && isUntitledWorkspace(storageUri) && vscode.workspace.isTrusted) {
    await memory?.update(memoryKey, undefined);
    await connections.connect(folder.uri.authority);
  }
}

/**
 * In a browser, VS Code can report such a workspace by its file, which is in `Workspaces` beside the folder
 * `globalStorage`.
 */
function isUntitledWorkspace(storageUri: vscode.Uri): boolean {
  const file = vscode.workspace.workspaceFile;
  const home = vscode.Uri.joinPath(storageUri, '../../Workspaces');
  return file?.scheme === 'untitled' || (file?.scheme === home.scheme && file.path.startsWith(`${home.path}/`));
}
