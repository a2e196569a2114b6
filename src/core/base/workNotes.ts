/**
 * Small private files about work in progress, in folders that all processes of the user share. The notes of a killed
 * process stay, and the next one learns from them what is left to clean up or to finish.
 */
import { mkdir, rename, rm, stat } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { isRecord } from './collections';
import { findLeftPaths, ownPath } from './ownFolders';
import { createPrivateFile, readRegularFile, syncFolder } from './regularFile';
import type { Shape } from './shape';
import { type FormatName, isLaterVersion } from './storedFormats';

export interface Note {
  /** Never rejects: the work that the note was about is done, and its result matters more. */
  remove(): Promise<void>;
}

/** A note of a process that has ended. */
export interface LeftNote<T> extends Note {
  readonly content: T;
  /** Makes it a note of this process. Returns undefined if a different process was faster. */
  take(): Promise<Note | undefined>;
}

/** Bytes. The longest notes name many keys. */
const maxBytes = 4 * 1024 * 1024;

/** Returns a folder in the home folder, because other users can write to the temporary one. */
export function sharedFolder(name: FormatName<'cache'>): string {
  try {
    return join(homedir(), '.cache', 'etcdscope', name);
  } catch {
    // In a container, a user can have neither a home folder nor a name.
    return join(tmpdir(), `etcdscope-${name}`);
  }
}

/**
 * Writes a note that stays until it is removed, also after a power failure.
 * @throws The error of Node.js.
 */
export async function writeNote(folder: string, content: unknown): Promise<Note> {
  const path = await ownPath(folder);
  await writeNoteContent(path, content);
  await syncFolder(folder);
  return noteAt(path);
}

/** Writes the content of a note to a new file, and creates its folder. It can contain bytes and 64-bit integers. */
export async function writeNoteContent(path: string, content: unknown): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  const file = await createPrivateFile(path);
  try {
    await file.writeFile(JSON.stringify(content, toJson));
    await file.sync();
  } finally {
    await file.close();
  }
}

/** Returns the content of a note; undefined if it is absent, or being written by a process that has just begun. */
export async function readNoteContent(path: string): Promise<unknown> {
  try {
    return JSON.parse((await readRegularFile(path, maxBytes)).toString(), fromJson);
  } catch {
    return undefined;
  }
}

/** Yields the notes whose processes have ended. Those of an unknown shape or version stay for a different release. */
export async function* leftNotes<T>(
  name: FormatName<'cache'>,
  shape: Shape<T>,
  folder: string,
): AsyncGenerator<LeftNote<T>, void, undefined> {
  for (const path of await findLeftPaths(folder)) {
    const take = async () => {
      const own = await ownPath(folder);
      return rename(path, own).then(
        () => noteAt(own),
        () => undefined,
      );
    };
    const content = await readNoteContent(path);
    if (shape(content) && !isLaterVersion(name, content)) {
      yield { content, take, ...noteAt(path) };
    } else if ((await stat(path).catch(() => undefined))?.size === 0) {
      // A full disk leaves empty notes.
      await noteAt(path).remove();
    }
  }
}

/** `JSON.stringify` calls this with the object that contains the value, because a Buffer is converted before. */
function toJson(this: Readonly<Record<string, unknown>>, name: string, converted: unknown): unknown {
  const value = this[name];
  if (value instanceof Uint8Array) {
    return { base64: Buffer.from(value).toString('base64') };
  }
  return typeof value === 'bigint' ? { integer: String(value) } : converted;
}

function fromJson(_name: string, value: unknown): unknown {
  if (isRecord(value) && typeof value.base64 === 'string') {
    return new Uint8Array(Buffer.from(value.base64, 'base64'));
  }
  return isRecord(value) && typeof value.integer === 'string' ? BigInt(value.integer) : value;
}

function noteAt(path: string): Note {
  return { remove: () => rm(path, { force: true }).catch(() => undefined) };
}
