import { basename, dirname, join } from 'node:path';
import * as l10n from '@vscode/l10n';
import { EtcdscopeError, isEtcdscopeError } from '#core/base/errors';
import { removeLeftFolders } from '#core/base/ownFolders';
import { findBackupStore, parseBackupPart } from '#core/snapshot/backupParts';
import { openSnapshot, type SnapshotOptions } from '#core/snapshot/openSnapshot';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import { isCompressed, type PackedFormat, readPackedFormat } from '#core/snapshot/unpacking';
import { type FileOpening, stepProgress } from './fileOpening';
import { unpackStore } from './openStore';
import { unpackKine } from './unpackKine';
import { unpackArchivedSnapshot } from './unpackLog';
import { type UnpackedSnapshot, unpackSnapshot } from './unpackSnapshot';

export interface OpenedFile<Store> {
  readonly store: Store;
  /** The copy that `store` reads, if the file is compressed. */
  readonly unpacked: UnpackedSnapshot | undefined;
}

/** The share of the progress for unpacking a compressed file. The rest is for reading its keys. */
const unpackingShare = 0.6;

/**
 * Opens a snapshot file. Unpacks it first if it is compressed, or in an archive.
 * @throws EtcdscopeError the errors of `unpackSnapshot` and `openSnapshot`, with the path that the user knows.
 */
export async function openSnapshotFile(
  path: string,
  opening: FileOpening,
  startsDigest?: SnapshotOptions['startsDigest'],
): Promise<OpenedFile<SnapshotStore>> {
  const { signal } = opening;
  let unpacked: UnpackedSnapshot | undefined;
  try {
    unpacked = await unpackDatabase(path, opening);
    const onProgress = stepProgress(opening, l10n.t('Reading keys…'), unpacked ? unpackingShare : 0);
    const store = await openSnapshot(unpacked?.path ?? path, {
      signal,
      onProgress,
      kine: unpacked?.kine,
      startsDigest,
    });
    return { store, unpacked };
  } catch (error) {
    await unpacked?.remove();
    throw withPath(error, path);
  }
}

/**
 * Returns a copy of the database in a backup that is compressed, an archive, of kine, or a store of incremental
 * backups; undefined for any other file.
 * @throws EtcdscopeError the errors of `unpackSnapshot`, `unpackArchivedSnapshot`, `unpackKine` and `unpackStore`.
 */
export async function unpackDatabase(path: string, opening: FileOpening): Promise<UnpackedSnapshot | undefined> {
  const { unpackingDirectory } = opening;
  const store = await findBackupStore(path);
  if (store) {
    return unpackStore(path, store, opening);
  }
  const unpack = chooseUnpacker(await readPackedFormat(path));
  if (!unpack) {
    return undefined;
  }
  await removeLeftFolders(unpackingDirectory);
  const onProgress = stepProgress(opening, l10n.t('Unpacking…'), 0, unpackingShare);
  return unpack(path, unpackingDirectory, { ...opening, onProgress });
}

function chooseUnpacker({ format, content }: PackedFormat) {
  if (content === 'zip' || content === 'tar') {
    return unpackArchivedSnapshot;
  }
  if (format === 'sqlite') {
    return unpackKine;
  }
  return isCompressed(format) ? unpackSnapshot : undefined;
}

/**
 * Closes the store and deletes the unpacked copy, which contains every Secret.
 * @param checked settles when the file is no longer being checked.
 */
export async function closeFile(
  { store, unpacked }: OpenedFile<{ close(): Promise<void> }>,
  checked?: Promise<void>,
): Promise<void> {
  try {
    unpacked?.removeNow();
  } catch {
    // Windows does not delete an open file. It is deleted below, or with the leftovers if the window itself is closing.
  }
  await checked;
  await store.close();
  await unpacked?.remove();
}

/**
 * Replaces the path of the unpacked copy in an error with the path that the user knows. A part of a store keeps its
 * name.
 */
export function withPath(error: unknown, path: string): unknown {
  if (!isEtcdscopeError(error) || error.facts.path === undefined) {
    return error;
  }
  const part = parseBackupPart(String(error.facts.path));
  let known = path;
  if (part && basename(part.path) !== basename(path)) {
    known = join(parseBackupPart(path) ? dirname(path) : path, basename(part.path));
  }
  return new EtcdscopeError(error.code, { ...error.facts, path: known }, { cause: error.cause });
}
