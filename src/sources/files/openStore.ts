/**
 * Opens a store of incremental backups. Reading, the check, a rebuild, a restore plan and a repair all get its parts
 * from here.
 */

import { join } from 'node:path';
import * as l10n from '@vscode/l10n';
import { EtcdscopeError, isEtcdscopeError } from '#core/base/errors';
import { makeOwnFolder, removeLeftFolders } from '#core/base/ownFolders';
import {
  type BackupPart,
  type BackupStore,
  type ChainPart,
  chooseParts,
  classifyPartFailure,
} from '#core/snapshot/backupParts';
import { describeSnapshot } from '#core/snapshot/openSnapshot';
import { isCompressed, readPackedFormat } from '#core/snapshot/unpacking';
import { type FullBackup, type OpenedParts, openIncrements } from '#core/wal/openIncrements';
import type { WriteAheadLog } from '#core/wal/writeAheadLog';
import { type FileOpening, stepProgress } from './fileOpening';
import { type UnpackedSnapshot, unpackedAt, unpackSnapshot } from './unpackSnapshot';

/** The number of full backups that are tried. Each can take minutes. */
const maxFullBackups = 3;
/** The share of the progress for unpacking the full backup. The rest is for the incremental ones. */
const unpackingShare = 0.5;

/**
 * Opens the last complete state of a store. What it unpacks must be removed after the log is closed.
 * @param path As the user has named it.
 * @throws EtcdscopeError the errors of `unpackSnapshot` and `openIncrements`, with the path of the part.
 */
export function openStore(path: string, store: BackupStore, opening: FileOpening) {
  return readStore(path, store, opening, false);
}

/**
 * Writes the last complete state of a store as one snapshot.
 * @throws EtcdscopeError as {@link openStore}; `snapshot.notUnpacked` with the reason `noFullBackup`.
 */
export async function unpackStore(path: string, store: BackupStore, opening: FileOpening): Promise<UnpackedSnapshot> {
  if (!chooseParts(store)[0]?.isFull) {
    throw new EtcdscopeError('snapshot.notUnpacked', { path, reason: 'noFullBackup' });
  }
  const { store: log, unpacked } = await readStore(path, store, opening, true);
  await log.close();
  return { ...unpacked, chain: log.report.chain };
}

async function readStore(
  path: string,
  store: BackupStore,
  opening: FileOpening,
  writesSnapshot: boolean,
): Promise<{ readonly store: WriteAheadLog; readonly unpacked: UnpackedSnapshot }> {
  await removeLeftFolders(opening.unpackingDirectory);
  const folder = await makeOwnFolder(opening.unpackingDirectory);
  const unpacked = unpackedAt(join(folder, 'merged.db'), folder);
  try {
    const parts = await openParts(store, { ...opening, unpackingDirectory: folder });
    const log = await openIncrements(path, parts, {
      folder,
      snapshot: writesSnapshot ? unpacked.path : undefined,
      signal: opening.signal,
      onProgress: stepProgress(opening, l10n.t('Reading changes…'), unpackingShare),
    });
    return { store: log, unpacked };
  } catch (error) {
    // The folder has every Secret.
    await unpacked.remove();
    throw error;
  }
}

/** If a full backup cannot be opened at all, the one before it takes its place. */
async function openParts(given: BackupStore, opening: FileOpening): Promise<OpenedParts> {
  const leftOut: ChainPart[] = [];
  let store = given;
  for (;;) {
    const parts = chooseParts(store);
    const increments = parts.filter(({ isFull }) => !isFull).map(({ path }) => path);
    const full = parts.find(({ isFull }) => isFull);
    try {
      return { full: full && (await openFullBackup(full, opening)), increments, leftOut };
    } catch (error) {
      const reason = classifyPartFailure(error);
      const rest = store.parts.slice(0, store.parts.indexOf(store.end) + 1).filter(part => part !== full);
      const end = rest.at(-1);
      if (!full || !reason || !end || !rest.some(({ isFull }) => isFull) || leftOut.length + 1 >= maxFullBackups) {
        throw isEtcdscopeError(error) ? new EtcdscopeError(error.code, { ...error.facts, path: full?.path }) : error;
      }
      leftOut.push({ path: full.path, leftOut: reason });
      store = { parts: rest, end };
    }
  }
}

async function openFullBackup({ path }: BackupPart, opening: FileOpening): Promise<FullBackup> {
  const { unpackingDirectory, signal, confirmSize } = opening;
  const onProgress = stepProgress(opening, l10n.t('Unpacking…'), 0, unpackingShare);
  const copy = isCompressed((await readPackedFormat(path)).format)
    ? await unpackSnapshot(path, unpackingDirectory, { signal, onProgress, confirmSize })
    : undefined;
  const database = copy?.path ?? path;
  return { path, database, description: await describeSnapshot(database, { signal }) };
}
