/** Opens a text file of keys as a source, for the commands that compare with one. */
import { join } from 'node:path';
import { readDumpFile } from '#capabilities/dumpFile';
import { type SnapshotSource, snapshotSource } from '#capabilities/source';
import { createPrivateFile, readFileStart } from '#core/base/regularFile';
import type { DumpOptions } from '#core/inspection/keyDump';
import { commonDirectory, delimitersFrom } from '#core/keyspace/delimiters';
import { fileFormatOf, formatBytes } from '#core/snapshot/fileFormat';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { saveKeys } from '#core/snapshot/saveKeys';
import { temporaryFolder } from './temporaryFolder';

/** Returns true for a file that begins with text, and is no backup. Returns false if it cannot be read. */
export async function looksLikeDump(path: string): Promise<boolean> {
  const { start } = (await readFileStart(path, formatBytes).catch(() => undefined)) ?? {};
  if (!start) {
    return false;
  }
  const format = fileFormatOf(start);
  return format === 'dump' || format === 'utf16' || (format === undefined && start.length > 0 && !start.includes(0));
}

/**
 * Copies the keys into a temporary snapshot, which `close` deletes.
 * @throws EtcdscopeError `file.unreadable`, and as `readDumpFile` and `saveKeys` do.
 */
export async function openDump(
  path: string,
  options: DumpOptions,
): Promise<SnapshotSource & { close(): Promise<void> }> {
  const { keys, warnings, prefix, format } = await readDumpFile(path, options);
  const folder = await temporaryFolder();
  try {
    const copy = join(folder.path, 'dump.db');
    const file = await createPrivateFile(copy);
    await saveKeys(file.fd, keys).finally(() => file.close());
    const store = await openSnapshot(copy);
    const configuration = {
      id: '',
      name: path,
      endpoints: [],
      readOnly: true,
      file: { kind: 'snapshot', path },
    } as const;
    const directory =
      prefix ??
      commonDirectory(
        keys.map(({ key }) => key),
        delimitersFrom('/'),
      );
    return {
      ...snapshotSource(configuration, store, {}),
      dump: { directory, warnings, hasLeases: format !== 'map' },
      close: () => store.close().finally(folder.remove),
    };
  } catch (error) {
    await folder.remove();
    throw error;
  }
}
