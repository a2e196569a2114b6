/**
 * Opens, reads and creates regular files within limits, and never waits for a named pipe.
 *
 * The only module that opens files (a test verifies this). Opening a named pipe blocks until a process opens its other
 * end, and it blocks one of the four threads that do all file access of a process (libuv's thread pool). Four pipes in
 * place of snapshots prevented every extension in the window from reading files.
 */
import type { Stats } from 'node:fs';
import { constants, rmSync } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { access, open, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { Disposable } from './disposable';
import { EtcdscopeError, isEtcdscopeError, throwUnless } from './errors';
import { recordOpened } from './protectedOutputs';

export interface OpenFile {
  readonly handle: FileHandle;
  /** In bytes. */
  readonly size: number;
}

/**
 * With O_NONBLOCK, opening a pipe returns immediately. With O_NOCTTY, a terminal does not become the controlling
 * terminal. Windows has neither flag, and no pipes in its file system.
 */
const openFlags = constants.O_RDONLY | (constants.O_NONBLOCK ?? 0) | (constants.O_NOCTTY ?? 0);

/** Replaces `~` at the start of a path with the user's home directory. */
export function fullPath(path: string): string {
  return /^~[/\\]/.test(path) ? join(homedir(), path.slice(2)) : path;
}

/** Returns true if a path exists, and permits what `mode` asks for: by default, reading. */
export function canAccess(path: string, mode = constants.R_OK): Promise<boolean> {
  return access(path, mode).then(
    () => true,
    () => false,
  );
}

/**
 * Returns the metadata of a regular file without opening it.
 * @throws EtcdscopeError as {@link openRegularFile}.
 */
export async function statRegularFile(path: string): Promise<Stats> {
  return await naming(path, async () => regular(await stat(fullPath(path))));
}

/**
 * Returns a string that changes when a file does. Take it before reading the file, or it can describe newer content
 * than was read.
 */
export async function fileVersion(path: string): Promise<string> {
  const stats = await statRegularFile(path).catch(() => undefined);
  return `${stats?.size} ${stats?.mtimeMs}`;
}

/**
 * Opens a regular file for reading.
 * @param path absolute, or starting with `~/`.
 * @throws EtcdscopeError `file.unreadable` with facts `path` and `reason`: an errno code or `notAFile`.
 */
export async function openRegularFile(path: string): Promise<OpenFile> {
  // Checked before opening, because opening a device can have side effects, and again afterwards, because a pipe or a
  // device can replace the file in between.
  await statRegularFile(path);
  return await naming(path, async () => {
    const handle = await open(fullPath(path), openFlags);
    try {
      const stats = regular(await handle.stat());
      recordOpened(stats);
      return { handle, size: stats.size };
    } catch (error) {
      await handle.close();
      throw error;
    }
  });
}

/**
 * Reads a whole regular file of at most `maxBytes`.
 * @throws EtcdscopeError as {@link openRegularFile}, and with the reason `tooLarge` and the fact `limit`.
 */
export async function readRegularFile(path: string, maxBytes: number): Promise<Buffer> {
  const { handle, size } = await openRegularFile(path);
  return await naming(path, async () => {
    try {
      checkFileSize(path, size, maxBytes);
      // The size that the system reports is not enough: files grow, and those in /proc have a size of 0. `end` is
      // inclusive, so this reads one byte more than allowed.
      const bytes = await buffer(handle.createReadStream({ start: 0, end: maxBytes }));
      checkFileSize(path, bytes.length, maxBytes);
      return bytes;
    } finally {
      await handle.close();
    }
  });
}

/** Yields the content of a regular file in parts. @throws EtcdscopeError as {@link openRegularFile}. */
export async function* streamRegularFile(path: string): AsyncGenerator<Buffer, void> {
  const { handle } = await openRegularFile(path);
  try {
    for (;;) {
      const { buffer, bytesRead } = await naming(path, () => handle.read(Buffer.allocUnsafe(256 * 1024)));
      if (bytesRead === 0) {
        return;
      }
      yield buffer.subarray(0, bytesRead);
    }
  } finally {
    await handle.close();
  }
}

/**
 * Returns the first bytes of a regular file, and the size of the whole file.
 * @throws EtcdscopeError as {@link openRegularFile}.
 */
export async function readFileStart(
  path: string,
  maxBytes: number,
): Promise<{ readonly start: Buffer; readonly size: number }> {
  const { handle, size } = await openRegularFile(path);
  const { buffer, bytesRead } = await naming(path, () =>
    handle.read(Buffer.alloc(maxBytes), 0, maxBytes, 0).finally(() => handle.close()),
  );
  return { start: buffer.subarray(0, bytesRead), size };
}

/** @throws EtcdscopeError `file.unreadable` with the reason `tooLarge` and the fact `limit`. */
export function checkFileSize(path: string, bytes: number, maxBytes: number): void {
  if (bytes > maxBytes) {
    throw new EtcdscopeError('file.unreadable', { path, reason: 'tooLarge', limit: maxBytes });
  }
}

/**
 * Creates a file for reading and writing that only its owner can access. Fails with Node's `EEXIST` if the name exists,
 * even as a pipe or a link.
 */
export async function createPrivateFile(path: string): Promise<FileHandle> {
  return await open(path, 'wx+', 0o600);
}

/** Makes the names in a folder last after a power failure, such as that of a file which was just renamed. */
export async function syncFolder(path: string): Promise<void> {
  try {
    const folder = await open(path, constants.O_RDONLY);
    await folder.sync().finally(() => folder.close());
  } catch {
    // Windows cannot open a folder, and some network file systems cannot sync one. The file itself is complete.
  }
}

function regular(stats: Stats): Stats {
  if (!stats.isFile()) {
    throw new EtcdscopeError('file.unreadable', { reason: 'notAFile' });
  }
  return stats;
}

/** Adds the purpose of the file to an error. */
export async function withFilePurpose<T>(file: string, reading: Promise<T>): Promise<T> {
  try {
    return await reading;
  } catch (error) {
    throwUnless(error, 'file.unreadable');
    throw new EtcdscopeError(error.code, { ...error.facts, file }, { cause: error.cause });
  }
}

/** Runs a task, and adds the path as the user entered it to its errors. */
async function naming<T>(path: string, task: () => Promise<T>): Promise<T> {
  try {
    return await task();
  } catch (error) {
    const facts = isEtcdscopeError(error) ? error.facts : { reason: (error as NodeJS.ErrnoException).code };
    throw new EtcdscopeError('file.unreadable', { ...facts, path }, { cause: error });
  }
}

/**
 * Deletes files and folders when the process ends, unless the result is disposed of before: what contains Secrets must
 * not stay behind if a window is closed.
 */
export function removeAtExit(paths: readonly string[]): Disposable {
  const remove = () => {
    for (const path of paths) {
      rmSync(path, { force: true, recursive: true });
    }
  };
  process.once('exit', remove);
  return { dispose: () => void process.off('exit', remove) };
}
