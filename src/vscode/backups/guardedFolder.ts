import { removeOwnFolder } from '#core/base/ownFolders';
import { makeTemporaryFolder, type TemporaryFolder } from '#sources/files/temporaryFolder';
import { startGuard } from '#sources/tunnels/tunnelPrograms';

/**
 * Creates a temporary folder that is deleted as soon as this process ends, also if it is killed. The process that works
 * in the folder ends first, see `recordFolderProcess`.
 * @param guard The path of the built `folderGuard.ts`.
 */
export async function guardedFolder(guard: string): Promise<TemporaryFolder> {
  const path = await makeTemporaryFolder();
  // Without the guard, the next window cleans up.
  const input = startGuard(guard, path);
  return {
    path,
    remove: async () => {
      await removeOwnFolder(path);
      input.end();
    },
  };
}
