import { join, sep } from 'node:path';
import { removeLeftFolders } from '../../core/base/ownNames';
import { removeLeftFiles } from '../../core/base/partialFiles';
import { temporaryParent } from '../../sources/files/temporaryFolder';
import { reportUnwritten } from './dialogs/reportUnwritten';
import { writeLauncher } from './launcher';
import type { Log } from './log';

/**
 * Deletes what killed windows have left on the disk, and reports the files that they did not complete. Also updates the launcher that an
 * earlier version has written.
 * @param storage The folder of the extension's data.
 * @param extension The folder of its code.
 */
export async function cleanUp(log: Log, storage: string, extension: string): Promise<void> {
  await writeLauncher(extension, storage, true);
  const temporary = await temporaryParent();
  const unwritten = (await removeLeftFiles()).filter(path => !path.startsWith(`${temporary}${sep}`));
  for (const parent of [join(storage, 'unpacked'), temporary]) {
    await removeLeftFolders(parent);
  }
  if (unwritten.length > 0) {
    log.info(`Not completed by an earlier window: ${unwritten.join(', ')}`);
    reportUnwritten(unwritten);
  }
}
