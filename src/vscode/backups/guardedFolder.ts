import { spawn } from 'node:child_process';
import { removeOwnFolder } from '../../core/base/ownNames';
import { makeTemporaryFolder, type TemporaryFolder } from '../../sources/files/temporaryFolder';

/**
 * Creates a temporary folder that is deleted as soon as this process ends, also if it is killed. The process that works in the folder ends
 * first, see `noteProcess`.
 * @param guard The path of the built `folderGuard.ts`.
 */
export async function guardedFolder(guard: string): Promise<TemporaryFolder> {
  const path = await makeTemporaryFolder();
  const child = spawn(process.execPath, [guard, path], {
    // Otherwise, signals to this process and its children would end the guard as well.
    detached: true,
    windowsHide: true,
    stdio: ['pipe', 'ignore', 'ignore'],
    env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' },
  });
  // Without the guard, the next window cleans up.
  child.on('error', () => undefined);
  child.stdin.on('error', () => undefined);
  child.unref();
  return {
    path,
    remove: async () => {
      await removeOwnFolder(path);
      child.stdin.end();
    },
  };
}
