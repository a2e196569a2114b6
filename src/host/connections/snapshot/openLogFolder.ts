import { access, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import * as l10n from '@vscode/l10n';
import { removeLeftFolders } from '../../../core/base/ownNames';
import { fullPath } from '../../../core/base/regularFile';
import { loadSnapshot } from '../../../core/lazy';
import { readFormat } from '../../../core/snapshot/archive/unpacking';
import type { ConnectionConfiguration, LogSources } from '../../../report/connectionConfiguration';
import { shortened } from '../../../report/messageText';
import { withCancellableProgress } from '../../dialogs/progress';
import type { OpenedConnection } from '../connectionSession';
import { type SnapshotOpening, withPath } from './openSnapshotFile';
import type { UnpackedSnapshot } from './unpackSnapshot';

/** Snapshots beside the log that are read with it. */
const maxDatabases = 10;

/** The share of the progress bar for unpacking an archive. The rest is for replaying the log. */
const unpackingShare = 0.5;

/**
 * Opens the copy of a write-ahead log as a connection: a data directory, one of its folders, or an archive of them; or incremental backups. Snapshots in the same
 * folder provide what was written before the log begins.
 * @throws EtcdscopeError the errors of `unpackLog` and `openWriteAheadLog`, with the path that the user knows.
 */
export async function openLogFolder(
  configuration: ConnectionConfiguration,
  { path, databases, logs }: LogSources & { readonly path: string },
  { unpackingDirectory, log, signal }: SnapshotOpening,
): Promise<OpenedConnection> {
  const title = l10n.t("Opening '{0}'", shortened(configuration.name));
  let unpacked: UnpackedSnapshot | undefined;
  try {
    const store = await withCancellableProgress(title, signal, async (report, either) => {
      const { findIncrements, openWriteAheadLog } = await loadSnapshot();
      const isFolder = (await snapshotsIn(path)) !== undefined;
      const isIncremental = isFolder || (await readFormat(path)).content === 'increments';
      const backup = isIncremental ? await findIncrements(path) : undefined;
      if (backup) {
        await removeLeftFolders(unpackingDirectory);
        const { openBackup } = await import('./openBackup');
        const onProgress = (share: number) => report({ share, step: l10n.t('Reading changes…') });
        const opened = await openBackup(path, backup, unpackingDirectory, { signal: either, onProgress });
        unpacked = opened.unpacked;
        return opened.store;
      }
      if (!isFolder) {
        await removeLeftFolders(unpackingDirectory);
        const { unpackLog } = await import('./unpackLog');
        const step = l10n.t('Unpacking…');
        const onProgress = (share: number) => report({ share: share * unpackingShare, step });
        unpacked = await unpackLog(path, unpackingDirectory, { signal: either, onProgress });
      }
      const before = isFolder ? 0 : unpackingShare;
      const step = l10n.t('Replaying the log…');
      const folder = unpacked?.path ?? path;
      return openWriteAheadLog(folder, {
        databases: [...(await existing(databases)), ...((await snapshotsIn(folder)) ?? [])],
        logs: await existing(logs),
        signal: either,
        onProgress: share => report({ share: before + share * (1 - before), step }),
      });
    });
    const { firstRevision, lastRevision, certain, likely } = store.report;
    log.info(`${path}: revisions ${firstRevision} to ${lastRevision}, ${certain} changes certain, ${likely} likely`);
    return {
      reader: store,
      log: store,
      version: '',
      close: () => {
        store
          .close()
          .then(() => unpacked?.remove())
          .catch((error: unknown) => log.error(`Closing ${path}`, error));
      },
    };
  } catch (error) {
    await unpacked?.remove();
    throw withPath(error, path);
  }
}

/** The unpacked copy of a compressed snapshot is deleted with the window that made it. */
async function existing(paths: readonly string[]): Promise<readonly string[]> {
  const found = await Promise.all(
    paths.map(path =>
      access(path).then(
        () => path,
        () => [],
      ),
    ),
  );
  return found.flat();
}

/** Returns the paths of the snapshots in a folder, or undefined if it is not one. */
async function snapshotsIn(folder: string): Promise<readonly string[] | undefined> {
  const names = await readdir(fullPath(folder)).catch(() => undefined);
  return names
    ?.filter(name => name.endsWith('.db'))
    .slice(0, maxDatabases)
    .map(name => join(folder, name));
}
