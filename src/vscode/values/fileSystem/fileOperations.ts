/** File operations for keys, except reading and writing. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { undoLine } from '../../../capabilities/keys/changedCluster';
import { deleteShown, keyDeletionQuestion } from '../../../capabilities/keys/deletionChanges';
import { EtcdscopeError, hasCode } from '../../../core/base/errors';
import { type KeyValue, prefixRange } from '../../../core/base/keyValue';
import { prefixFromFolder } from '../../../core/keyspace/keyPath';
import { keyText } from '../../../core/keyspace/keyText';
import { readKey } from '../../../core/keyspace/readKey';
import { quoted, shortenedKey } from '../../../report/keyInput';
import { numberText } from '../../../report/messageText';
import type { Services } from '../../shared/services';
import { exactKey } from '../../shared/writes/askAndDelete';
import { askToMove } from '../../shared/writes/askToMove';
import { clusterToChange, confirmed } from '../../shared/writes/clusterChanges';
import { confirmChange } from '../../shared/writes/confirmChange';
import { isSameState, type KeyState, stateOf } from '../saving/baseRevision';
import type { DocumentSaver } from '../saving/documentSaver';
import { findTarget, presentTarget } from './fileOfKey';
import { isDirectory } from './keyDirectory';
import type { DeletedKey, EmptyFolders } from './rememberedFiles';

export interface FileDeletion {
  /** True if the user deletes this file. To move a file, VS Code also deletes it after copying it. */
  readonly isRequested: boolean;
  /** The state of the key that was copied; undefined if unknown. */
  readonly copied: KeyState | undefined;
  /** Returns true if a copy contains the whole value. */
  isCopiedWhole(keyValue: KeyValue): Promise<boolean>;
}

/**
 * Deletes a key after asking for confirmation, and returns it. The Explorer shows only the last segment when it asks, or does not
 * ask.
 */
export async function deleteFile(
  services: Services,
  uri: vscode.Uri,
  { isRequested, copied, isCopiedWhole }: FileDeletion,
): Promise<KeyValue> {
  const { connections, keyChanges } = services;
  const target = findTarget(uri);
  const current = target && (await readKey(await connections.reader(uri.authority), target.key));
  if (!target || !current) {
    return refuseFolder(services, uri);
  }
  presentTarget(uri);
  // Fails for a snapshot file and a read-only connection before anything else happens.
  const cluster = await clusterToChange(services, target.connectionId);
  if (!isRequested && copied && !isSameState(copied, stateOf(current, cluster.generation))) {
    throw vscode.FileSystemError.Unavailable(
      l10n.t(
        "'{0}' was not deleted: it was changed at revision {1} after its value was copied. To get the latest value, move the key again.",
        shortenedKey(target.key),
        numberText(current.modRevision),
      ),
    );
  }
  if (!isRequested && !(await isCopiedWhole(current))) {
    throw vscode.FileSystemError.NoPermissions(
      l10n.t(
        "'{0}' was not deleted: a copy of its text does not contain everything that is stored. To delete the key, run Delete Key in the etcd view.",
        shortenedKey(target.key),
      ),
    );
  }
  const undo = isRequested
    ? l10n.t('You can undo this in the Explorer until you close or reload the window.')
    : undoLine(cluster, 'memory');
  if (!(await confirmed(await keyDeletionQuestion(cluster, current, undo), { intro: exactKey(current.key) }))) {
    throw vscode.FileSystemError.Unavailable(l10n.t('Nothing was deleted.'));
  }
  const { before } = await deleteShown(cluster, current);
  keyChanges.fire({ connectionId: target.connectionId, key: target.key });
  return before;
}

/**
 * Undoes a deletion: writes the stored bytes again, with their lease.
 * @throws EtcdscopeError `lease.notFound` if the lease no longer exists, `key.conflict` if the key exists again,
 * `cluster.replaced` if the cluster was replaced since.
 */
export async function restoreFile(
  { connections, keyChanges, log }: Services,
  { keyValue, generation }: DeletedKey,
  uri: vscode.Uri,
): Promise<void> {
  if (!keyValue) {
    throw vscode.FileSystemError.Unavailable(
      l10n.t('Nothing was restored: the deleted value is no longer in memory, and VS Code only has its text.'),
    );
  }
  const connectionId = uri.authority;
  const { key, value, lease } = keyValue;
  const writer = await connections.writer(connectionId);
  if (connections.find(connectionId)?.generation !== generation) {
    throw new EtcdscopeError('cluster.replaced');
  }
  await writer.put(key, value, { expectedModRevision: 0n, ...(lease !== 0n && { lease }) });
  log.info(`Restored ${keyText(key)} on ${connectionId}`);
  keyChanges.fire({ connectionId, key });
}

/**
 * Refuses to delete a folder that contains keys. VS Code moves a folder to a disk by copying and then deleting it, but a disk
 * cannot store a key that is also a folder, and a copied text does not always contain every stored byte.
 */
async function refuseFolder({ connections }: Services, uri: vscode.Uri): Promise<never> {
  const prefix = prefixFromFolder(uri.path);
  const reader = await connections.reader(uri.authority);
  if (!prefix || (await reader.range({ ...prefixRange(prefix), countOnly: true })).count === 0) {
    throw vscode.FileSystemError.FileNotFound(uri);
  }
  throw vscode.FileSystemError.NoPermissions(
    l10n.t('This folder has keys. Nothing was deleted. To delete them, run Delete Prefix in the etcd view.'),
  );
}

/** Creates a folder for its first key. Nothing is written to etcd. */
export async function createFolder({ connections }: Services, folders: EmptyFolders, uri: vscode.Uri): Promise<void> {
  const { connectionId, key } = presentTarget(uri);
  // Fails for a read-only connection now, not when the first key is written.
  await connections.writer(connectionId);
  const reader = await connections.reader(connectionId);
  const isFile = (await reader.range({ key, countOnly: true })).count > 0;
  if (isFile || (await isDirectory(async () => reader, uri.path))) {
    throw vscode.FileSystemError.FileExists(uri);
  }
  folders.add(uri);
}

export interface FileCopy {
  readonly from: vscode.Uri;
  readonly to: vscode.Uri;
  readonly overwrite: boolean;
}

/** Copies the stored value of a single key. */
export async function copyFile(
  { connections, keyChanges, log }: Services,
  saver: DocumentSaver,
  { from, to, overwrite }: FileCopy,
): Promise<void> {
  const source = findTarget(from);
  const target = presentTarget(to);
  const reader = await connections.reader(from.authority);
  if (!source || source.entry || (await reader.range({ key: source.key, countOnly: true })).count === 0) {
    throw vscode.FileSystemError.NoPermissions(
      l10n.t('Nothing was written: only single keys can be copied, not folders.'),
    );
  }
  const writer = await connections.writer(target.connectionId);
  const destination = await connections.reader(target.connectionId);
  const existingKeys = (await destination.range({ key: target.key, countOnly: true })).count;
  const { configuration } = connections.find(target.connectionId) ?? {};
  const question = l10n.t('Copy {0} to {1}?', quoted(source.key), quoted(target.key));
  if (!(await confirmChange(question, configuration, { existingKeys }))) {
    throw vscode.FileSystemError.Unavailable(l10n.t('Nothing was written.'));
  }
  const copied = { from: source, to: target, mayReplace: overwrite };
  await saver.copy(copied, reader, destination, writer).catch(error => {
    throw !overwrite && hasCode(error, 'key.conflict') ? vscode.FileSystemError.FileExists(to) : error;
  });
  log.info(`Copied ${keyText(source.key)} to ${keyText(target.key)} on ${target.connectionId}`);
  keyChanges.fire({ connectionId: target.connectionId, key: target.key });
}

/** Gives a key or a folder of keys a new name, within one connection. Never overwrites a key. */
export async function renameFile(services: Services, from: vscode.Uri, to: vscode.Uri): Promise<void> {
  const target = presentTarget(to);
  if (from.authority !== to.authority) {
    throw vscode.FileSystemError.NoPermissions(
      l10n.t('Keys can only be moved within one connection. Copy them to the other one instead.'),
    );
  }
  const { connectionId } = target;
  // Fails for a snapshot file and a read-only connection.
  const cluster = await clusterToChange(services, connectionId);
  const { store: reader } = cluster;
  const source = findTarget(from);
  if (source?.entry) {
    presentTarget(from);
  }
  const isFile = source !== undefined && (await reader.range({ key: source.key, countOnly: true })).count > 0;
  const [oldKey, newKey] = isFile ? [source.key, target.key] : [prefixFromFolder(from.path), prefixFromFolder(to.path)];
  if (!oldKey || !newKey) {
    throw vscode.FileSystemError.FileNotFound(from);
  }
  if (isFile && (await reader.range({ key: newKey, countOnly: true })).count > 0) {
    throw vscode.FileSystemError.FileExists(to);
  }
  const request = { from: oldKey, to: newKey, isPrefix: !isFile, isCopy: false };
  const skipsDialog = isFile && !cluster.configuration.production;
  if (!(await askToMove(services, cluster, request, { skipsDialog }))?.moved) {
    throw vscode.FileSystemError.Unavailable(l10n.t('Nothing was moved.'));
  }
}
