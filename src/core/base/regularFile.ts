/** Reads files and their lines within limits, and never waits for a named pipe. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { constants, rmSync, type Stats } from 'node:fs';
import { access, type FileHandle, open, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { startsWithBytes } from './bytes';
import type { Disposable } from './disposable';
import { EtcdscopeError, isEtcdscopeError, throwUnless } from './errors';

// Keeps a command from replacing a file that it has opened. Its arguments do not name all of them: a database has a
// `-wal` file beside it.

/** For each existing output of the running command, whether it has been opened. */
const outputs = new AsyncLocalStorage<Map<string, boolean>>();

const identify = ({ dev, ino }: Stats) => `${dev} ${ino}`;

/** Runs a command that can call {@link declareOutput}. */
export function withProtectedOutputs<Result>(command: () => Result): Result {
  return outputs.run(new Map(), command);
}

export function declareOutput(file: Stats): void {
  outputs.getStore()?.set(identify(file), false);
}

function recordOpened(file: Stats): void {
  const declared = outputs.getStore();
  if (declared?.has(identify(file))) {
    declared.set(identify(file), true);
  }
}

export function isOpenedOutput(file: Stats): boolean {
  return outputs.getStore()?.get(identify(file)) === true;
}

// The only module that opens files (a test verifies this). Opening a named pipe blocks until a process opens its other
// end, and it blocks one of the four threads that do all file access of a process (libuv's thread pool). Four pipes in
// place of snapshots prevented every extension in the window from reading files.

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
 * @throws EtcdscopeError as {@link openRegularFile}, and with the reason `tooLarge`.
 */
export async function readRegularFile(path: string, maxBytes: number): Promise<Buffer> {
  const { handle } = await openRegularFile(path);
  return await naming(path, async () => {
    try {
      // The size that the system reports is not a limit: files grow, and those in /proc have a size of 0. `end` is
      // inclusive, so this reads one byte more than allowed.
      const bytes = await buffer(handle.createReadStream({ start: 0, end: maxBytes }));
      if (bytes.length > maxBytes) {
        throw new EtcdscopeError('file.unreadable', { reason: 'tooLarge' });
      }
      return bytes;
    } finally {
      await handle.close();
    }
  });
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
export async function withPurpose<T>(file: string, reading: Promise<T>): Promise<T> {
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
    const reason = isEtcdscopeError(error) ? error.facts.reason : (error as NodeJS.ErrnoException).code;
    throw new EtcdscopeError('file.unreadable', { path, reason }, { cause: error });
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

// Reads the text files that users choose. Windows PowerShell writes UTF-16 with `>`, and UTF-8 with a byte order mark
// with `-Encoding utf8` (about_Character_Encoding). Not for values of keys, which are stored byte for byte.

const utf8Mark = Uint8Array.of(0xef, 0xbb, 0xbf);

/**
 * Returns the content of a text file as {@link toUtf8} does.
 * @throws EtcdscopeError as {@link readRegularFile}.
 */
export async function readTextFile(path: string, maxBytes: number): Promise<Buffer> {
  return toUtf8(await readRegularFile(path, maxBytes));
}

/** Returns the kind of UTF-16 that the byte order mark of a text names; undefined if it has no such mark. */
export function findUtf16([first, second]: Uint8Array): 'utf-16le' | 'utf-16be' | undefined {
  if (first === 0xff && second === 0xfe) {
    return 'utf-16le';
  }
  return first === 0xfe && second === 0xff ? 'utf-16be' : undefined;
}

/**
 * Returns a text as UTF-8 without a byte order mark. Bytes without a mark are returned unchanged, and so is malformed
 * UTF-16: the parser of the caller then refuses it.
 */
export function toUtf8(bytes: Buffer): Buffer {
  const encoding = findUtf16(bytes);
  if (encoding === undefined) {
    return startsWithBytes(bytes, utf8Mark) ? bytes.subarray(utf8Mark.length) : bytes;
  }
  try {
    return Buffer.from(new TextDecoder(encoding, { fatal: true }).decode(bytes));
  } catch {
    return bytes;
  }
}

/**
 * Like {@link toUtf8}, for a stream. Malformed characters are replaced, because a log can end in the middle of one.
 * @param start The first three bytes of `content`, or more.
 */
export async function* streamAsUtf8(
  start: Uint8Array,
  content: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void> {
  const encoding = startsWithBytes(start, utf8Mark) ? 'utf-8' : findUtf16(start);
  if (encoding === undefined) {
    yield* content;
    return;
  }
  const decoder = new TextDecoder(encoding);
  for await (const chunk of content) {
    yield Buffer.from(decoder.decode(chunk, { stream: true }));
  }
}

const lineFeed = 0x0a;
const carriageReturn = 0x0d;

/**
 * Returns the length of the line ending at an offset, 0 if there is none. As in VS Code, it is a line feed, a carriage
 * return, or both.
 */
export function lineEndAt(text: string, offset: number): number {
  const code = text.charCodeAt(offset);
  if (code === carriageReturn) {
    return text.charCodeAt(offset + 1) === lineFeed ? 2 : 1;
  }
  return code === lineFeed ? 1 : 0;
}

/**
 * Yields the lines that are not empty, with their zero-based number and without their line ending. Empty lines take
 * almost no time: a text can have a million.
 */
export function* filledLines(text: string): Generator<{ readonly line: number; readonly content: string }> {
  let line = 0;
  let start = 0;
  for (let offset = 0; offset <= text.length; offset++) {
    const length = lineEndAt(text, offset);
    if (length === 0 && offset < text.length) {
      continue;
    }
    if (offset > start) {
      yield { line, content: text.slice(start, offset) };
    }
    offset += Math.max(0, length - 1);
    start = offset + 1;
    line++;
  }
}

/** Returns the offsets at which lines begin. Does not use a regular expression, which takes ten times as long. */
export function startsOfLines(text: string): number[] {
  const starts = [0];
  for (let offset = 0; offset < text.length; offset++) {
    const length = lineEndAt(text, offset);
    if (length > 0) {
      offset += length - 1;
      starts.push(offset + 1);
    }
  }
  return starts;
}
