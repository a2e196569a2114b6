/** Opens files with the code that VS Code uses, for front ends that ask no questions. */

import type { SnapshotFile } from '#capabilities/capability';
import {
  type Corruption,
  type FileSource,
  type SnapshotIntegrity,
  snapshotSource,
  walSource,
} from '#capabilities/source';
import type { ConnectionConfiguration, LogSources } from '#core/connections/connectionConfiguration';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import { readPackedFormat } from '#core/snapshot/unpacking';
import { type FileKind, looksLikeLog, otherKind } from './files/fileKind';
import type { FileOpening } from './files/fileOpening';
import { looksLikeDump, openDump } from './files/openDump';
import { closeFile, openSnapshotFile, withPath } from './files/openFile';
import { openLogFolder } from './files/openLogFolder';
import { findCorruption } from './files/snapshotFile';
import { temporaryParent } from './files/temporaryFolder';

export { looksLikeDump, looksLikeLog, openDump, withPath };

/** Bytes. Nobody notices the time for the digest of such a file. */
const maxCheckedFirst = 32 * 1024 * 1024;

/**
 * When the digest of a large snapshot is checked: `first` before the source is returned, or `beside` while a
 * capability reads it. The runner waits for `SnapshotIntegrity.checked`.
 */
export type DigestTiming = 'first' | 'beside';

/** `close` also deletes what was unpacked. */
export type OpenedFileSource = FileSource & { close(): Promise<void> };

/**
 * Opens a snapshot, a compressed backup, a data directory, the folder of a write-ahead log, or an archive of these.
 * @throws EtcdscopeError the errors of `openSnapshotFile` and `openLogFolder`.
 */
export async function openFileSource(
  path: string,
  {
    databases = [],
    logs = [],
    digest = 'first',
    ...options
  }: Partial<FileOpening & LogSources> & { readonly digest?: DigestTiming | undefined } = {},
): Promise<OpenedFileSource> {
  const opening = {
    ...options,
    signal: options.signal ?? new AbortController().signal,
    unpackingDirectory: options.unpackingDirectory ?? (await temporaryParent()),
  };
  const name = path;
  const openAs = async ({ path, isLog }: FileKind): Promise<OpenedFileSource> => {
    if (isLog) {
      const file = { kind: 'log', path, databases, logs } as const;
      const opened = await openLogFolder(file, opening);
      const close = () => closeFile(opened);
      return { ...walSource(configureFile(name, file), opened.store), close };
    }
    const opened = await openSnapshotFile(path, opening, size => size > maxCheckedFirst);
    const close = () => closeFile(opened);
    try {
      const integrity = await checkIntegrity(opened.store, digest, opening.signal);
      const configuration = configureFile(name, { kind: 'snapshot', path });
      return { ...snapshotSource(configuration, opened.store, integrity), close };
    } catch (error) {
      await close();
      throw error;
    }
  };
  const guess = { path, isLog: await looksLikeLog(path) };
  try {
    return await openAs(guess);
  } catch (error) {
    const other = await otherKind(guess, error);
    if (other === undefined) {
      throw error;
    }
    return openAs(other);
  }
}

/** Returns a file that needs no unpacking, without reading its keys; undefined for any other. */
export async function describePlainSnapshot(path: string): Promise<SnapshotFile | undefined> {
  if ((await looksLikeLog(path)) || (await readPackedFormat(path)).format !== 'database') {
    return undefined;
  }
  return { configuration: configureFile(path, { kind: 'snapshot', path }), databasePath: path };
}

function configureFile(name: string, file: NonNullable<ConnectionConfiguration['file']>): ConnectionConfiguration {
  return { id: '', name, endpoints: [], readOnly: true, file };
}

async function checkIntegrity(
  store: SnapshotStore,
  timing: DigestTiming,
  signal: AbortSignal,
): Promise<SnapshotIntegrity> {
  if (timing === 'first' || store.fileSize <= maxCheckedFirst || store.isIncomplete) {
    return { corruption: await findCorruption(store, signal) };
  }
  const integrity: { checked: Promise<void>; corruption?: Corruption | undefined } = {
    checked: findCorruption(store, signal).then(corruption => {
      integrity.corruption = corruption;
    }),
  };
  // A run can fail before it waits for the check.
  integrity.checked.catch(() => undefined);
  return integrity;
}
