import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { hasCode } from '#core/base/errors';
import { findBackupStore } from '#core/snapshot/backupParts';
import { findDatabase } from '#core/snapshot/findDatabase';
import { readPackedFormat } from '#core/snapshot/unpacking';

/** What to open, and as what. */
export interface FileKind {
  readonly path: string;
  /** True for a history of changes: a write-ahead log, or incremental backups. */
  readonly isLog: boolean;
}

/** Folders, and archives of them, usually contain the log of a member. Incremental backups are read like one. */
export async function looksLikeLog(path: string): Promise<boolean> {
  return (await isFolder(path)) || /\.(tar|tgz|tar\.gz)$/i.test(path) || (await findBackupStore(path)) !== undefined;
}

function isFolder(path: string): Promise<boolean> {
  return stat(path).then(
    found => found.isDirectory(),
    () => false,
  );
}

/**
 * Returns as what to open a file instead, after it could not be opened as one kind; undefined if there is no other way.
 */
export async function otherKind({ path, isLog }: FileKind, error: unknown): Promise<FileKind | undefined> {
  if (isLog) {
    if (!hasCode(error, 'file.unreadable') || error.facts.reason !== 'noLog') {
      return undefined;
    }
    const found = (await isFolder(path)) ? await findDatabase(path) : path;
    return found === undefined ? undefined : { path: found, isLog: false };
  }
  const format = hasCode(error, 'snapshot.notDatabase') ? error.facts.format : undefined;
  if (format !== 'log') {
    return undefined;
  }
  // A single file of a log is of no use without the others.
  const isPart = (await readPackedFormat(path)).format === 'log';
  return { path: isPart ? dirname(path) : path, isLog: true };
}
