import { makeOwnFolder } from '../../core/base/ownNames';
import type { IncrementalBackup, JobOptions, WriteAheadLog } from '../../core/snapshot';
import { readFormat } from '../../core/snapshot/archive/unpacking';
import { openIncrements } from '../../core/snapshot/increments/openIncrements';
import { type UnpackedSnapshot, unpackedAt, unpackSnapshot } from './unpackSnapshot';

/** The share of the progress for unpacking the full backup. */
const unpackingShare = 0.5;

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
  const options = signal ? { signal } : {};
  const isPacked = full !== undefined && (await readFormat(full)).format !== 'database';
  const database = isPacked
    ? await unpackSnapshot(full, parent, { ...options, onProgress: share => onProgress?.(share * unpackingShare) })
    : undefined;
  const folder = await makeOwnFolder(parent);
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
    const file = database?.path ?? full;
    const backup = { increments, ...(file !== undefined && { full: file }) };
    const store = await openIncrements(path, backup, {
      ...options,
      folder,
      onProgress: share => onProgress?.(unpackingShare + share * (1 - unpackingShare)),
    });
    return { store, unpacked };
  } catch (error) {
    await unpacked.remove();
    throw error;
  }
}
