/** Backups wherever they are kept. Loaded on first use. */

import type { BackupAccess, BackupStorage, Examination, Expectations } from '#capabilities/backups/check/backupAccess';
import { examineBackup } from '#capabilities/backups/check/examineBackup';
import { judgeFailure } from '#capabilities/backups/check/judgeFailure';
import { readOwnPki } from '#capabilities/backups/check/savedPki';
import { snapshotSource } from '#capabilities/source';
import { stdinPath } from '#core/base/remotePath';
import { readPackedFormat } from '#core/snapshot/unpacking';
import { closeFile, openSnapshotFile, withPath } from '../files/openFile';
import { temporaryParent } from '../files/temporaryFolder';
import type { ProgramTools } from '../tunnels/tunnelPrograms';
import { runDrill } from './restoreDrill';
import { fetchFile, listFiles, readStoredFile } from './storedFiles';

export { fetchFile } from './storedFiles';

/** @param piped The copy of the standard input, if a location is `-`. */
export function openBackupAccess(tools: ProgramTools = {}, piped?: string): BackupAccess {
  const storage: BackupStorage = {
    read: (location, maxBytes, signal) => readStoredFile(location, maxBytes, tools, signal),
    list: async (location, signal) => {
      if (location !== stdinPath || piped === undefined) {
        return listFiles(location, tools, signal);
      }
      const { files } = await listFiles(piped, tools, signal);
      return { files: files.map(file => ({ ...file, location, name: 'stdin', modifiedAt: undefined })), omitted: 0 };
    },
  };
  return {
    ...storage,
    examine: async (location, expected, signal) => {
      const file = await fetchFile(location === stdinPath ? (piped ?? '') : location, tools, signal);
      try {
        return await examineFile(file.path, expected, storage, signal);
      } catch (error) {
        throw withPath(error, location);
      } finally {
        await file.remove();
      }
    },
  };
}

async function examineFile(
  path: string,
  expected: Expectations,
  storage: BackupStorage,
  signal: AbortSignal,
): Promise<Examination> {
  const opened = await openSnapshotFile(path, { signal, unpackingDirectory: await temporaryParent() });
  try {
    const backup = snapshotSource({ id: '', name: path, endpoints: [] }, opened.store, {});
    const isArchive = (await readPackedFormat(path)).content === 'tar';
    const ownPki = isArchive && expected.pki === undefined ? await readOwnPki(path) : undefined;
    const extras = { chain: opened.unpacked?.chain, ownPki };
    const { time, checks, description } = await examineBackup(backup, extras, expected, storage, signal);
    if (!expected.drill || checks.some(({ level }) => level === 'bad')) {
      return { time, checks };
    }
    const drill = await runDrill(opened.store, description, expected.drill, signal).catch(error =>
      judgeFailure('unknown', error),
    );
    return { time, checks: [...checks, { id: 'drill', ...drill }] };
  } finally {
    await closeFile(opened);
  }
}
