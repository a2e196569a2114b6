import { lstat, mkdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, sep } from 'node:path';
import { makeOwnFolder, removeLeftFolders, removeOwnFolder } from '#core/base/ownFolders';
import { removeLeftPartialFiles } from '#core/base/partialFiles';
import { removeAtExit } from '#core/base/regularFile';
import { sharedFolder } from '#core/base/workNotes';

export interface TemporaryFolder {
  readonly path: string;
  /** Deletes the folder with its files. They contain every Secret. */
  remove(): Promise<void>;
}

/** Creates a folder for snapshots that only the user can read. It is deleted with the window at the latest. */
export async function temporaryFolder(): Promise<TemporaryFolder> {
  const path = await makeTemporaryFolder();
  const atExit = removeAtExit([path]);
  return {
    path,
    remove: async () => {
      await removeOwnFolder(path);
      atExit.dispose();
    },
  };
}

/** Creates a folder that only the user can read. The next window deletes it if this one does not. */
export async function makeTemporaryFolder(): Promise<string> {
  const parent = await temporaryParent();
  await removeLeftFolders(parent);
  return makeOwnFolder(parent);
}

/**
 * Returns where the temporary folders of all windows are: never in a folder of a different user, who could exchange
 * them.
 */
export async function temporaryParent(): Promise<string> {
  const user = process.getuid?.();
  const path = join(tmpdir(), `etcdscope-${user ?? 'snapshots'}`);
  // A container can have no writable folder at all, and most commands need none.
  const found = await mkdir(path, { recursive: true, mode: 0o700 }).then(
    () => lstat(path),
    () => undefined,
  );
  return found && (user === undefined || found.uid === user) ? path : sharedFolder('temporary');
}

/**
 * Deletes the incomplete files and the unpacked snapshots of processes that were killed. They can contain Secrets.
 * @param parents More folders in which such processes have unpacked snapshots.
 * @returns the files that a user had asked for, and that were not written.
 */
export async function removeLeftovers(...parents: readonly string[]): Promise<readonly string[]> {
  const temporary = await temporaryParent();
  const unwritten = (await removeLeftPartialFiles()).filter(path => !path.startsWith(`${temporary}${sep}`));
  for (const parent of [...parents, temporary]) {
    await removeLeftFolders(parent);
  }
  return unwritten;
}
