/** Opens files with the code that VS Code uses, for front ends that ask no questions. */

import type { Capability } from '../capabilities/capability';
import { type FileSource, snapshotSource, walSource } from '../capabilities/source';
import type { LogSources } from '../report/connectionConfiguration';
import { type FileKind, looksLikeLog, otherKind } from './files/fileKind';
import type { FileOpening } from './files/fileOpening';
import { closeFile, openSnapshotFile, withPath } from './files/openFile';
import { openLogFolder } from './files/openLogFolder';
import { findCorruption } from './files/snapshotFile';
import { temporaryParent } from './files/temporaryFolder';

export { looksLikeLog, withPath };

/** Bytes. Nobody notices the time for the digest of such a file. */
const maxAlwaysChecked = 32 * 1024 * 1024;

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
    skipsDigest,
    ...options
  }: Partial<FileOpening & LogSources> & Pick<Capability, 'skipsDigest'> = {},
): Promise<OpenedFileSource> {
  const opening = {
    ...options,
    signal: options.signal ?? new AbortController().signal,
    unpackingDirectory: options.unpackingDirectory ?? (await temporaryParent()),
  };
  const common = { id: '', name: path, endpoints: [], readOnly: true };
  const openAs = async ({ path, isLog }: FileKind): Promise<OpenedFileSource> => {
    if (isLog) {
      const file = { kind: 'log', path, databases, logs } as const;
      const opened = await openLogFolder(file, opening);
      const close = () => closeFile(opened);
      return { ...walSource({ ...common, file }, opened.store), close };
    }
    const opened = await openSnapshotFile(path, opening);
    const close = () => closeFile(opened);
    try {
      const isDigestSkipped = skipsDigest && opened.store.fileSize > maxAlwaysChecked && !opened.store.isIncomplete;
      const corruption = isDigestSkipped ? undefined : await findCorruption(opened.store, opening.signal);
      const configuration = { ...common, file: { kind: 'snapshot', path } } as const;
      return { ...snapshotSource(configuration, opened.store, { corruption, isDigestSkipped }), close };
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
