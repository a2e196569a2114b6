import { constants, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import * as l10n from '@vscode/l10n';
import { removeLeftFolders } from '#core/base/ownFolders';
import { canAccess, fullPath } from '#core/base/regularFile';
import type { LogFile } from '#core/connections/connectionConfiguration';
import { findBackupStore } from '#core/snapshot/backupParts';
import { openWriteAheadLog } from '#core/wal/openWriteAheadLog';
import type { WriteAheadLog } from '#core/wal/writeAheadLog';
import { type FileOpening, stepProgress } from './fileOpening';
import { type OpenedFile, withPath } from './openFile';
import { openStore } from './openStore';
import { unpackLog } from './unpackLog';
import type { UnpackedSnapshot } from './unpackSnapshot';

/** The maximum number of snapshots in the folder of a log that are read with it. */
const maxDatabases = 10;

/** The share of the progress bar for unpacking an archive. The rest is for replaying the log. */
const unpackingShare = 0.5;

/**
 * Opens the copy of a write-ahead log: a data directory, one of its folders, or an archive of them; or incremental
 * backups. Snapshots in the same folder provide what was written before the log begins.
 * @throws EtcdscopeError the errors of `unpackLog` and `openWriteAheadLog`, with the path that the user knows.
 */
export async function openLogFolder(
  { path, databases, logs }: LogFile,
  opening: FileOpening,
): Promise<OpenedFile<WriteAheadLog>> {
  const { unpackingDirectory, signal } = opening;
  let unpacked: UnpackedSnapshot | undefined;
  try {
    const backups = await findBackupStore(path);
    if (backups) {
      return await openStore(path, backups, opening);
    }
    const isFolder = (await snapshotsIn(path)) !== undefined;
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

/**
 * Returns the paths that still exist. The unpacked copy of a compressed snapshot is deleted with the window that made
 * it.
 */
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
