import { constants, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import * as l10n from '@vscode/l10n';
import { makeOwnFolder, removeLeftFolders } from '../../core/base/ownNames';
import { canAccess, fullPath } from '../../core/base/regularFile';
import type { IncrementalBackup, JobOptions, WriteAheadLog } from '../../core/snapshot';
import { readFormat } from '../../core/snapshot/archive/unpacking';
import { findIncrements } from '../../core/snapshot/increments/findIncrements';
import { openIncrements } from '../../core/snapshot/increments/openIncrements';
import { openWriteAheadLog } from '../../core/snapshot/wal/openWriteAheadLog';
import type { LogFile } from '../../report/connectionConfiguration';
import { type FileOpening, type OpenedFile, stepProgress, withPath } from './openFile';
import { unpackLog } from './unpackLog';
import { type UnpackedSnapshot, unpackedAt, unpackSnapshot } from './unpackSnapshot';

/** The maximum number of snapshots in the folder of a log that are read with it. */
const maxDatabases = 10;

/** The share of the progress bar for unpacking an archive or a full backup. The rest is for replaying the log. */
const unpackingShare = 0.5;

/**
 * Opens the copy of a write-ahead log: a data directory, one of its folders, or an archive of them; or incremental backups. Snapshots in the same
 * folder provide what was written before the log begins.
 * @throws EtcdscopeError the errors of `unpackLog` and `openWriteAheadLog`, with the path that the user knows.
 */
export async function openLogFolder(
  { path, databases, logs }: LogFile,
  opening: FileOpening,
): Promise<OpenedFile<WriteAheadLog>> {
  const { unpackingDirectory, signal } = opening;
  let unpacked: UnpackedSnapshot | undefined;
  try {
    const isFolder = (await snapshotsIn(path)) !== undefined;
    const isIncremental = isFolder || (await readFormat(path)).content === 'increments';
    const backup = isIncremental ? await findIncrements(path) : undefined;
    if (backup) {
      await removeLeftFolders(unpackingDirectory);
      const onProgress = stepProgress(opening, l10n.t('Reading changes…'));
      return await openBackup(path, backup, unpackingDirectory, { signal, onProgress });
    }
    if (!isFolder) {
      await removeLeftFolders(unpackingDirectory);
      const onProgress = stepProgress(opening, l10n.t('Unpacking…'), 0, unpackingShare);
      unpacked = await unpackLog(path, unpackingDirectory, { signal, onProgress });
    }
    const folder = unpacked?.path ?? path;
    const store = await openWriteAheadLog(folder, {
      databases: [...(await existing(databases)), ...((await snapshotsIn(folder)) ?? [])],
      logs: await existing(logs),
      signal,
      onProgress: stepProgress(opening, l10n.t('Replaying the log…'), isFolder ? 0 : unpackingShare),
    });
    return { store, unpacked };
  } catch (error) {
    await unpacked?.remove();
    throw withPath(error, path);
  }
}

/** Returns the paths that still exist. The unpacked copy of a compressed snapshot is deleted with the window that made it. */
async function existing(paths: readonly string[]): Promise<readonly string[]> {
  const exists = await Promise.all(paths.map(path => canAccess(path, constants.F_OK)));
  return paths.filter((_, index) => exists[index]);
}

/** Returns the paths of the snapshots in a folder; undefined if the path is not a folder. */
export async function snapshotsIn(folder: string): Promise<readonly string[] | undefined> {
  const names = await readdir(fullPath(folder)).catch(() => undefined);
  return names
    ?.filter(name => name.endsWith('.db'))
    .slice(0, maxDatabases)
    .map(name => join(folder, name));
}

/**
 * Opens incremental backups together with the full one before them. What they contain is unpacked below `parent`, and must be removed after
 * the store is closed.
 * @throws EtcdscopeError the errors of `unpackSnapshot` and `openIncrements`.
 */
export async function openBackup(
  path: string,
  { increments, full }: IncrementalBackup,
  parent: string,
  { onProgress, signal }: JobOptions,
): Promise<{ readonly store: WriteAheadLog; readonly unpacked: UnpackedSnapshot }> {
  const isPacked = full !== undefined && (await readFormat(full)).format !== 'database';
  const database = isPacked
    ? await unpackSnapshot(full, parent, { signal, onProgress: share => onProgress?.(share * unpackingShare) })
    : undefined;
  const folder = await makeOwnFolder(parent).catch(async (error: unknown) => {
    // The unpacked copy contains every Secret.
    await database?.remove();
    throw error;
  });
  const values = unpackedAt(folder, folder);
  const unpacked: UnpackedSnapshot = {
    path,
    removeNow: () => {
      database?.removeNow();
      values.removeNow();
    },
    remove: async () => {
      await database?.remove();
      await values.remove();
    },
  };
  try {
    const backup = { increments, full: database?.path ?? full };
    const store = await openIncrements(path, backup, {
      signal,
      folder,
      onProgress: share => onProgress?.(unpackingShare + share * (1 - unpackingShare)),
    });
    return { store, unpacked };
  } catch (error) {
    await unpacked.remove();
    throw error;
  }
}
