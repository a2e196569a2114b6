import { basename } from 'node:path';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { recordFolderProcess } from '#core/base/ownFolders';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import { commands } from '#manifest/commands';
import { shortened } from '#report/messageText';
import { type EtcdPrograms, findEtcdPrograms, restorePrivateMember } from '#sources/backups/privateMember';
import type { TemporaryFolder } from '#sources/files/temporaryFolder';
import { connectedSource } from '../shared/connections/connectedSource';
import { confirmDanger } from '../shared/dialogs/confirmation';
import {
  offerCommands,
  showErrorMessage,
  showInformationMessage,
  withCancellableProgress,
} from '../shared/dialogs/dialogs';
import { guardedFolder } from './guardedFolder';
import { chooseSnapshot } from './snapshotCommands';
import type { SnapshotServices } from './snapshotEntry';

/**
 * Restores a snapshot into a temporary folder and starts a member with it, to look around with any tool. The member
 * runs in a terminal: it ends, and its folder is deleted, when the user closes the terminal or the window, or when the
 * extension host ends.
 */
export async function startLocalMember(services: SnapshotServices, target: unknown): Promise<void> {
  const title = l10n.t('Start Local Member');
  const snapshot = await chooseSnapshot(services, target, title);
  if (!snapshot) {
    return;
  }
  const programs = await findEtcdPrograms();
  if (typeof programs === 'string') {
    void showInformationMessage(programs);
    return;
  }
  const name = shortened(snapshot.configuration.name);
  const isConfirmed = await confirmDanger({
    message: l10n.t("Start a local member with the data of '{0}'?", name),
    detail: l10n.t(
      'The snapshot is restored into a temporary folder. The member listens on a socket in that folder, which only you can reach. Close its terminal to stop it and delete the folder.',
    ),
    confirmLabel: l10n.t('Start Member'),
  });
  if (!isConfirmed) {
    return;
  }
  const { connections } = services;
  const { id } = snapshot.configuration;
  const source = await connectedSource(connections, id);
  if (source.kind === 'snapshot') {
    const guard = vscode.Uri.joinPath(services.extensionUri, 'dist', 'folderGuard.mjs').fsPath;
    await restoreAndStart(source.file, programs, await guardedFolder(guard), name);
  }
}

/** @param name That of the snapshot. */
async function restoreAndStart(
  snapshot: SnapshotStore,
  programs: EtcdPrograms,
  { path: folder, remove }: TemporaryFolder,
  name: string,
): Promise<void> {
  const member = await withCancellableProgress(l10n.t("Restoring '{0}'", name), (_report, signal) =>
    restorePrivateMember(snapshot, programs, { folder, signal }),
  ).catch(error => remove().then(() => Promise.reject(error)));
  if (!member) {
    await remove();
    void showErrorMessage(l10n.t("'{0}' cannot be restored: {1} failed.", name, basename(programs.restorer)));
    return;
  }
  const terminal = vscode.window.createTerminal({
    name: l10n.t('etcd: {0}', name),
    shellPath: programs.etcd,
    shellArgs: [...member.args],
    env: member.env,
    strictEnv: true,
    cwd: folder,
    isTransient: true,
  });
  terminal.show(true);
  const ended = new AbortController();
  const closing = vscode.window.onDidCloseTerminal(async closed => {
    if (closed === terminal) {
      ended.abort();
      closing.dispose();
      await member.unlink();
      await remove();
    }
  });
  await recordFolderProcess(folder, await terminal.processId);
  if (!(await member.waitUntilListening(ended.signal))) {
    // The terminal shows why it ended, or what it is still doing.
    return;
  }
  const message = l10n.t("A local member with the data of '{0}' listens on {1}.", name, member.endpoint);
  const connection = { endpoints: [member.endpoint], name: l10n.t('{0} (local member)', name) };
  await offerCommands(showInformationMessage, message, [l10n.t('Add Connection…'), commands.addConnection, connection]);
}
