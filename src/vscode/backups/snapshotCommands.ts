import { constants } from 'node:fs';
import { access } from 'node:fs/promises';
import { dirname } from 'node:path';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { FileSource } from '#capabilities/source';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import { isFile, type LogSources, sourceKind } from '#core/connections/connectionConfiguration';
import {
  type BackupPart,
  chooseParts,
  findBackupStore,
  listLastBackupParts,
  parseBackupPart,
} from '#core/snapshot/backupParts';
import { commands } from '#manifest/commands';
import { views } from '#manifest/ids';
import { errorSentence } from '#report/errors/errorSentences';
import { shortened } from '#report/messageText';
import { type FileKind, looksLikeLog, otherKind } from '#sources/files/fileKind';
import { isSample } from '../shared/connections/connectedSource';
import type { Connection } from '../shared/connections/connection';
import { pickConnection } from '../shared/dialogs/chooseConnection';
import { offerCommands, showErrorMessage, showInformationMessage, showWarningMessage } from '../shared/dialogs/dialogs';
import { checkOnThisMachine } from '../shared/dialogs/fileDialog';
import { connectionOfActiveTab } from '../shared/panels/openTabs';
import { isConnectionTarget } from '../shared/targets/keyTarget';
import { chooseFile, rememberSnapshot } from './chooseFile';
import { type SnapshotServices, snapshotEntry } from './snapshotEntry';

/** The maximum number of files that one command opens, from a selection in the Explorer or a drop. */
const maxFiles = 10;

/**
 * Opens the files from the Explorer or a drop, or the one that the user chooses. Returns true if all of them could be
 * opened.
 */
export async function open(services: SnapshotServices, file: unknown, files: unknown): Promise<boolean> {
  const given = urisOf(file, files);
  const chosen = given.length > 0 ? given : [await chooseFile(services.storage)].filter(uri => uri !== undefined);
  if (chosen.length === 0) {
    return false;
  }
  // The new rows appear in this view.
  await vscode.commands.executeCommand(`${views.keyspace}.focus`);
  let isOpened = true;
  for (const uri of chosen.slice(0, maxFiles)) {
    isOpened = (await openOne(services, uri)) && isOpened;
  }
  return isOpened;
}

async function openOne(services: SnapshotServices, uri: vscode.Uri): Promise<boolean> {
  if (!checkOnThisMachine([uri])) {
    return false;
  }
  return openAs(services, { path: uri.fsPath, isLog: await looksLikeLog(uri.fsPath) }, true);
}

/** @param mayRetry True to open the file as what it turns out to be: names say little about backups. */
async function openAs(services: SnapshotServices, { path, isLog }: FileKind, mayRetry: boolean): Promise<boolean> {
  const { connections, openSnapshots, storage } = services;
  const names = connections.all.map(({ configuration }) => configuration.name);
  const entry = snapshotEntry(path, names, isLog ? logSources(services, path) : undefined);
  await openSnapshots.add(entry);
  services.selection.choose?.(entry.id);
  try {
    await connections.connect(entry.id);
    await rememberSnapshot(storage, entry);
    void reportDamage(services, entry.id, path);
    void offerLaterChanges(path).catch((error: unknown) => services.log.error('Finding incremental backups', error));
    const options = { preserveFocus: true, isLate: true };
    await vscode.commands.executeCommand(commands.revealInTree, { connectionId: entry.id }, options);
    return true;
  } catch (error) {
    if (hasCode(error, 'cancelled')) {
      await openSnapshots.remove(entry.id);
      return false;
    }
    let reported = error;
    const other = mayRetry
      ? await otherKind({ path, isLog }, error).catch((better: unknown) => {
          reported = better;
          return undefined;
        })
      : undefined;
    if (other) {
      await openSnapshots.remove(entry.id);
      return openAs(services, other, false);
    }
    void reportFailure(services, entry.id, reported);
    return false;
  }
}

/** Returns the files that complete a write-ahead log. */
function logSources({ connections }: SnapshotServices, path: string): LogSources {
  // What open files have from before the log completes it. Those of a different cluster do not fit, and are not used.
  const pathsOf = (kind: FileSource['kind']) =>
    connections.all.flatMap(({ configuration, source }) =>
      source?.file && source.kind === kind && !isSample(source) && configuration.file?.path !== path
        ? [source.file.path]
        : [],
    );
  return { databases: pathsOf('snapshot'), logs: pathsOf('wal') };
}

/** Warns about a corrupted file when the user opens it. After that, its row in the view shows the problem. */
async function reportDamage({ connections }: SnapshotServices, connectionId: string, path: string): Promise<void> {
  const source = connections.find(connectionId)?.source;
  const store = source?.kind === 'snapshot' ? source.file : undefined;
  if (!store || store.damage.unreadablePages === 0) {
    return;
  }
  const file = shortened(path);
  const sentence =
    store.recoveredLeaves > 0
      ? l10n.t(
          'The index of {0} is missing, as after an interrupted copy. Its keys were recovered from the remaining pages: keys can be missing, outdated, or deleted long ago.',
          file,
        )
      : l10n.t('{0} is corrupted. Only the readable keys are shown.', file);
  const status = l10n.t('Snapshot Status');
  await offerCommands(showWarningMessage, sentence, [status, commands.showSnapshotStatus, { connectionId }]);
}

/** Shows why a file cannot be opened. Its row stays in the view and shows the problem. */
async function reportFailure(services: SnapshotServices, connectionId: string, error: unknown): Promise<void> {
  const another = l10n.t('Open Another…');
  const close = l10n.t('Close');
  const answer = await showErrorMessage(errorSentence(error, services.connections), another, close);
  if (answer === another) {
    await vscode.commands.executeCommand(commands.openSnapshot);
  } else if (answer === close) {
    await services.openSnapshots.remove(connectionId);
  }
}

/** Returns the files of a command. The Explorer passes the file under the pointer, and all selected files. */
function urisOf(file: unknown, files: unknown): readonly vscode.Uri[] {
  const all = Array.isArray(files) && files.length > 0 ? files : [file];
  return all.filter(uri => uri instanceof vscode.Uri);
}

/** Removes a snapshot from the view. The file itself is not deleted, only its unpacked copy. */
export async function close(services: SnapshotServices, target: unknown): Promise<void> {
  const snapshot = await chooseSnapshot(services, target, l10n.t('Close File'), { canBeBroken: true });
  if (snapshot) {
    await services.openSnapshots.remove(snapshot.configuration.id);
  }
}

/** Reads a changed file again. */
export async function reopen(services: SnapshotServices, target: unknown): Promise<void> {
  const snapshot = await chooseSnapshot(services, target, l10n.t('Open File Again'), { canBeBroken: true });
  if (snapshot) {
    const { id, file } = snapshot.configuration;
    await requireFile(file?.path ?? '');
    await services.connections.disconnect(id);
    await services.connections.connect(id);
  }
}

/**
 * Throws if the file is not readable. It is checked before the connection is closed, because the data that is still
 * open would be lost.
 */
async function requireFile(path: string): Promise<void> {
  try {
    await access(path, constants.R_OK);
  } catch (cause) {
    const reason = cause instanceof Error && 'code' in cause ? String(cause.code) : undefined;
    throw new EtcdscopeError('snapshot.unreadable', { path, reason }, { cause });
  }
}

/**
 * Returns the snapshot of a row, or the one that the user picks.
 * @param canBeBroken Offers files that could not be opened, too, and write-ahead logs.
 */
export async function chooseSnapshot(
  services: Pick<SnapshotServices, 'connections' | 'selection'>,
  target: unknown,
  title: string,
  { canBeBroken = false } = {},
): Promise<Connection | undefined> {
  const { connections } = services;
  if (isConnectionTarget(target)) {
    const connection = connections.find(target.connectionId);
    return connection?.configuration.file && connection;
  }
  const applies = (each: Connection) =>
    canBeBroken ? isFile(each) : sourceKind(each) === 'snapshot' && each.state.kind !== 'failed';
  const active = connections.all.find(each => each.configuration.id === connectionOfActiveTab() && applies(each));
  return (
    active ??
    pickConnection(services, {
      title,
      applies,
      none: l10n.t('No snapshot is open.'),
      remedies: [[l10n.t('Open Snapshot File…'), commands.openSnapshot]],
    })
  );
}

/**
 * Says that a full backup is not the newest state if there are incremental ones after it, and offers to open them
 * together.
 */
async function offerLaterChanges(path: string): Promise<void> {
  const parts = (parseBackupPart(path) && (await findBackupStore(dirname(path))))?.parts ?? [];
  const isItsEnd = (end: BackupPart) => !end.isFull && chooseParts({ parts, end })[0]?.path === path;
  const last = listLastBackupParts(parts).find(isItsEnd)?.path;
  if (last === undefined) {
    return;
  }
  const open = l10n.t('Open With Later Changes');
  const sentence = l10n.t('The incremental backups beside {0} have later changes.', shortened(path));
  await offerCommands(showInformationMessage, sentence, [open, commands.openSnapshot, vscode.Uri.file(last)]);
}
