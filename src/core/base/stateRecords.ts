/**
 * Small private records that VS Code and the command line share, and that outlast a cleaned cache. Each record is one
 * file that is replaced by a rename, so processes that write at once lose nothing and never read half of one.
 */
import { createHash } from 'node:crypto';
import { rename, rm, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { isRecord } from './collections';
import { partialPath } from './partialFiles';
import { statRegularFile } from './regularFile';
import { type FormatName, isLaterVersion, storedFormats } from './storedFormats';
import { readNoteContent, writeNoteContent } from './workNotes';

type Fields = Readonly<Record<string, unknown>>;

export interface StateRecord {
  /** A later release has written a `newer` record, whose fields can have a different meaning. */
  readonly state: 'missing' | 'corrupted' | 'current' | 'newer';
  readonly fields: Fields;
}

/** The records that could not be written, by their paths. They last until this process ends. */
const unwritten = new Map<string, Fields>();

/** Returns the folder of all records (XDG Base Directory Specification, `XDG_STATE_HOME`). */
export function stateFolder(): string {
  const chosen = process.env.XDG_STATE_HOME ?? '';
  return join(isAbsolute(chosen) ? chosen : join(findHome(), '.local', 'state'), 'etcdscope');
}

/** @param key Any JSON value that identifies the record among those of its kind. */
export function recordPath(kind: FormatName<'state'>, key: unknown): string {
  return join(stateFolder(), kind, `${createHash('sha256').update(JSON.stringify(key)).digest('hex')}.json`);
}

const kindOf = (path: string) => basename(dirname(path)) as FormatName<'state'>;

/** Returns the record in a file, without what this process could not write to it. Never rejects. */
export async function readStoredRecord(path: string): Promise<StateRecord> {
  if (!(await statRegularFile(path).catch(() => undefined))) {
    return { state: 'missing', fields: {} };
  }
  const fields = await readNoteContent(path);
  if (!isRecord(fields) || typeof fields.version !== 'number' || fields.version < 1) {
    return { state: 'corrupted', fields: {} };
  }
  return { state: isLaterVersion(kindOf(path), fields) ? 'newer' : 'current', fields };
}

/** Returns what this process has last written to a record, even if that has failed. Never rejects. */
export async function readRecord(path: string): Promise<StateRecord> {
  const fields = unwritten.get(path);
  return fields ? { state: 'current', fields } : readStoredRecord(path);
}

/**
 * Sets some fields of a record, and keeps the others. A `newer` record is left alone. Never rejects.
 * @returns false if only this process knows the new fields.
 */
export async function updateRecord(path: string, changed: Fields): Promise<boolean> {
  const stored = await readStoredRecord(path);
  const fields = { ...stored.fields, ...changed, version: storedFormats[kindOf(path)].version };
  const isWritten = stored.state !== 'newer' && (await mayWrite(path)) && (await replaceRecord(path, fields));
  if (isWritten) {
    unwritten.delete(path);
  } else {
    unwritten.set(path, fields);
  }
  return isWritten;
}

async function replaceRecord(path: string, fields: Fields): Promise<boolean> {
  const partial = partialPath(path);
  try {
    await writeNoteContent(partial, fields);
    await rename(partial, path);
    return true;
  } catch {
    await rm(partial, { force: true }).catch(() => undefined);
    return false;
  }
}

/** Under sudo with the home folder of a different user, root would create folders that this user cannot use. */
async function mayWrite(path: string): Promise<boolean> {
  if (!isAbsolute(path) || process.geteuid?.() !== 0) {
    return isAbsolute(path);
  }
  const folder = dirname(path);
  const stats = await stat(folder).catch(() => undefined);
  return stats ? stats.uid === 0 : mayWrite(folder);
}

/** In a container, a user can have no home folder. Its records are then below a path at which nothing can exist. */
function findHome(): string {
  try {
    return homedir() || '/dev/null';
  } catch {
    return '/dev/null';
  }
}
