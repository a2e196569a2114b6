import { join } from 'node:path';
import * as l10n from '@vscode/l10n';
import { shortened } from '#report/messageText';
import { removeLeftovers } from '#sources/files/temporaryFolder';
import { showWarningMessage } from './dialogs/dialogs';
import { writeLauncher } from './launcher';
import type { Log } from './log';

/** The maximum number of files to name. */
const maxNamed = 5;

/**
 * Deletes what killed windows have left on the disk, and reports the files that they did not complete. Also updates the
 * launcher that an earlier version has written.
 * @param storage The folder of the extension's data.
 * @param extension The folder of its code.
 */
export async function cleanUp(log: Log, storage: string, extension: string): Promise<void> {
  await writeLauncher(extension, storage, true);
  const unwritten = await removeLeftovers(join(storage, 'unpacked'));
  if (unwritten.length > 0) {
    log.info(`Not completed by an earlier window: ${unwritten.join(', ')}`);
    const names = unwritten.slice(0, maxNamed).map(path => `'${shortened(path)}'`);
    void showWarningMessage(
      l10n.t(
        'Writing {0} was interrupted when its window ended. Nothing was saved: any file with this name is an older one.',
        names.join(', '),
      ),
    );
  }
}
