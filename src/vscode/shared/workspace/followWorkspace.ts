/** Follows what the files of a workspace say about etcd: its folders of keys, its marks, and its connections. */

import { basename, dirname, join } from 'node:path';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { throwUnless } from '#core/base/errors';
import { flag } from '#core/base/shape';
import { readTextFile } from '#core/base/textFile';
import { isKeyFolder } from '#core/folders/keyFolder';
import { markerName, projectFileName } from '#core/folders/ownFiles';
import { findProject, listProductionNames } from '#core/folders/projectFile';
import { commands } from '#manifest/commands';
import { contextKeys } from '#manifest/ids';
import { shortened } from '#report/messageText';
import { planImport } from '#sources/settings/connectionsFile';
import { setContext, showError } from '../commandRegistry';
import type { ConnectionSettings } from '../connections/connectionSettings';
import { offerCommands, showInformationMessage } from '../dialogs/dialogs';
import { RepeatedTask } from '../panels/repeatedTask';
import type { Services } from '../services';
import { listWorkspacePaths } from './workspaceProject';

const ownFiles = `**/{${markerName},${projectFileName}}`;

/** The maximum number of such files, and the size of the settings of a workspace. */
const maxFiles = 1000;
const maxSettingsBytes = 1024 * 1024;

export function followWorkspace(services: Services, settings: ConnectionSettings): Disposable {
  const { log } = services;
  const reading = new RepeatedTask(() =>
    readFiles(services, settings).catch(error => log.error('Reading the workspace', error)),
  );
  const read = () => void reading.ask();
  const offer = () =>
    void offerConnections(services, settings).catch(error => log.error('Reading the workspace', error));
  const watcher = vscode.workspace.createFileSystemWatcher(ownFiles);
  // An export creates its folder under a different name. The watcher then reports only the folder.
  const folders = vscode.workspace.createFileSystemWatcher('**', false, true, true);
  read();
  offer();
  return vscode.Disposable.from(
    watcher,
    folders,
    watcher.onDidCreate(read),
    watcher.onDidChange(read),
    watcher.onDidDelete(read),
    folders.onDidCreate(async ({ fsPath }) => (await isKeyFolder(fsPath)) && read()),
    vscode.workspace.onDidChangeWorkspaceFolders(read),
    vscode.workspace.onDidChangeWorkspaceFolders(offer),
    vscode.workspace.onDidGrantWorkspaceTrust(offer),
  );
}

async function readFiles(services: Services, settings: ConnectionSettings): Promise<void> {
  const roots = listWorkspacePaths();
  const files = roots.length > 0 ? await vscode.workspace.findFiles(ownFiles, '**/node_modules/**', maxFiles) : [];
  const markers = files.filter(({ path }) => path.endsWith(`/${markerName}`));
  const keyFolders = markers.map(uri => vscode.Uri.joinPath(uri, '..'));
  // On Windows, a local window has the first form, and a remote one the second.
  await setContext(
    contextKeys.keyFolders,
    keyFolders.flatMap(({ fsPath, path }) => [fsPath, path]),
  );
  const folders = new Set([...roots, ...files.map(({ fsPath }) => dirname(fsPath))]);
  const results = await Promise.allSettled([...folders].map(findProject));
  const names = listProductionNames(results.map(each => (each.status === 'fulfilled' ? each.value : undefined)));
  const failure = results.find(each => each.status === 'rejected');
  // A file that is being edited, or has a conflict, must not take its marks away.
  settings.setProductionNames([...new Set([...(failure ? settings.productionNames : []), ...names])].sort());
  if (failure) {
    showError(services, failure.reason);
  }
}

/** VS Code ignores these, so that a repository can neither send a password to its own server nor start a program. */
async function offerConnections({ storage }: Services, settings: ConnectionSettings): Promise<void> {
  const isKnown = storage.value('knowsWorkspaceConnections', flag);
  const { workspaceFile, isTrusted } = vscode.workspace;
  const paths = listWorkspacePaths().map(root => join(root, '.vscode', 'settings.json'));
  for (const path of workspaceFile?.scheme === 'file' ? [workspaceFile.fsPath, ...paths] : paths) {
    const text = await readTextFile(path, maxSettingsBytes).catch(error => void throwUnless(error, 'file.unreadable'));
    const found = planImport(text ?? '', settings.read().connections);
    if (isTrusted && !isKnown.read() && found && found.added.length + found.problems.length > 0) {
      await isKnown.write(true);
      const sentence = l10n.t(
        'This workspace has connections to etcd in {0}. They are not used, because only your own settings can have connections.',
        shortened(basename(path)),
      );
      await offerCommands(showInformationMessage, sentence, [
        l10n.t('Import Connections…'),
        commands.importConnections,
        vscode.Uri.file(path),
      ]);
    }
  }
}
