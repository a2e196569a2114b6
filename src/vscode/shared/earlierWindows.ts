import { join } from 'node:path';
import { removeLeftovers } from '../../sources/files/temporaryFolder';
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
  const unwritten = await removeLeftovers(join(storage, 'unpacked'));
  if (unwritten.length > 0) {
    log.info(`Not completed by an earlier window: ${unwritten.join(', ')}`);
    reportUnwritten(unwritten);
  }
}
