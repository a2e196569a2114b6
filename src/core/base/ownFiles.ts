/** Writes the files of this program, never half of one, and removes what an ended process has left. */

import { execFile } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { lstat, mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { isRecord } from './collections';
import { EtcdscopeError } from './errors';
import { isSameMachine, machineMarks } from './internal/machineMarks';
import { createPrivateFile, isOpenedOutput, readRegularFile, removeAtExit, syncFolder } from './regularFile';

// The process that works in a temporary folder, such as a local member. It must end before the folder is deleted, also
// if the process that started it was killed.

const run = promisify(execFile);

/** The maximum length of a command line in bytes. */
const maxCommand = 128 * 1024;
/** Milliseconds between two checks whether a process has ended, and their maximum number. */
const interval = 50;
const maxChecks = 100;

const fileIn = (folder: string) => join(folder, 'process');

/**
 * Notes the process that works in a folder, in place of an earlier one. The path of the folder must be in its command
 * line.
 * @param pid undefined if it could not be started.
 */
export async function noteProcess(folder: string, pid: number | undefined): Promise<void> {
  await rm(fileIn(folder), { force: true });
  if (pid !== undefined) {
    const file = await createPrivateFile(fileIn(folder));
    await file.writeFile(String(pid)).finally(() => file.close());
  }
}

/**
 * Ends the process that works in a folder. Its id can belong to a different process by now, which has a different
 * command line.
 */
async function endProcessIn(folder: string): Promise<void> {
  const noted = await readRegularFile(fileIn(folder), 20).then(String, () => '');
  const pid = /^[1-9]\d*$/.test(noted) ? Number(noted) : undefined;
  const isHere = async () => pid !== undefined && (await readCommand(pid)).includes(folder);
  if (pid === undefined || !(await isHere())) {
    return;
  }
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // It has just ended.
  }
  for (let checks = 0; checks < maxChecks && (await isHere()); checks++) {
    await sleep(interval);
  }
}

/** Returns the command line of a process; empty if there is none. */
async function readCommand(pid: number): Promise<string> {
  try {
    if (process.platform === 'linux') {
      return (await readRegularFile(`/proc/${pid}/cmdline`, maxCommand)).toString();
    }
    const system = join(process.env.SystemRoot ?? 'C:\\Windows', 'System32');
    const query = `(Get-CimInstance Win32_Process -Filter 'ProcessId=${pid}').CommandLine`;
    const { stdout } =
      process.platform === 'win32'
        ? await run(join(system, 'WindowsPowerShell', 'v1.0', 'powershell.exe'), ['-NoProfile', '-Command', query])
        : await run('/bin/ps', ['-ww', '-o', 'args=', '-p', String(pid)]);
    return stdout;
  } catch {
    return '';
  }
}

// Names of files and folders that say which process they belong to. What a killed process has left is recognized by its
// name, and what another window still uses is never touched.

/** The machine, the process, when it started, and a random part. Earlier versions did not write when it started. */
const ownName = /^(.+)-(\d+)(?:\.(\d*))?-[A-Za-z0-9]{6}$/;

/**
 * Maximum age in milliseconds of what a different machine has created. A home directory can be shared with machines
 * that no longer exist, such as containers.
 */
const maxFolderAge = 7 * 24 * 60 * 60 * 1000;

/** Returns a new path in a folder, which names this process. */
async function ownPath(folder: string): Promise<string> {
  const start = (await findStart(process.pid)) ?? '';
  return join(folder, `${await machineMarks()}-${process.pid}.${start}-${randomBytes(3).toString('hex')}`);
}

/**
 * Creates a folder that only its owner can access. {@link removeLeftFolders} deletes it if this process cannot.
 * @throws EtcdscopeError `file.noTemporaryFolder`.
 */
export async function makeOwnFolder(parent: string): Promise<string> {
  const path = await ownPath(parent);
  try {
    await mkdir(parent, { recursive: true, mode: 0o700 });
    await mkdir(path, { mode: 0o700 });
  } catch (cause) {
    throw new EtcdscopeError(
      'file.noTemporaryFolder',
      { folder: parent, reason: (cause as NodeJS.ErrnoException).code },
      { cause },
    );
  }
  return path;
}

/** Ends the process that works in a folder, if there is one, and deletes the folder. */
export async function removeOwnFolder(path: string): Promise<void> {
  await endProcessIn(path);
  // Until a process has ended, Windows does not delete its files, and it can still create some.
  await rm(path, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 });
}

/** Deletes the folders in `parent` whose processes ended without deleting them. */
export async function removeLeftFolders(parent: string): Promise<void> {
  for (const path of await leftIn(parent)) {
    await removeOwnFolder(path);
  }
}

/** Returns the paths in a folder whose processes have ended. */
export async function leftIn(folder: string): Promise<readonly string[]> {
  const here = await machineMarks();
  const left: string[] = [];
  for (const name of await readdir(folder).catch(() => [])) {
    const [, place = '', pid, start] = ownName.exec(name) ?? [];
    const path = join(folder, name);
    if (
      pid !== undefined &&
      (isSameMachine(place, here) ? !(await isRunning(Number(pid), start)) : await isOld(path))
    ) {
      left.push(path);
    }
  }
  return left;
}

async function isOld(path: string): Promise<boolean> {
  const found = await stat(path).catch(() => undefined);
  return found !== undefined && Date.now() - found.mtimeMs > maxFolderAge;
}

/** @param start distinguishes a process from a later one with the same id; empty if unknown. */
async function isRunning(pid: number, start = ''): Promise<boolean> {
  if (start !== '') {
    return (await findStart(pid)) === start;
  }
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM means that the process is running, but belongs to a different user.
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/**
 * Returns when a process started, in ticks since the machine did (proc_pid_stat(5), field 22). Undefined on other
 * systems than Linux, and for a process that has ended, whether its parent has noticed or not.
 */
async function findStart(pid: number): Promise<string | undefined> {
  try {
    const text = (await readRegularFile(`/proc/${pid}/stat`, 4096)).toString('latin1');
    // The second field is the name of the program, which can contain anything.
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
    return fields[0] === 'Z' ? undefined : fields[19];
  } catch {
    return undefined;
  }
}

// Small private files about work in progress, in folders that all processes of the user share. The notes of a killed
// process stay, and the next one learns from them what is left to clean up or to finish.

export interface Note {
  /** Never rejects: the work that the note was about is done, and its result matters more. */
  remove(): Promise<void>;
}

/** A note of a process that has ended. */
export interface LeftNote extends Note {
  /** Undefined if the file is not readable. */
  readonly content: unknown;
  /** Makes it a note of this process. Returns undefined if a different process was faster. */
  take(): Promise<Note | undefined>;
}

/** Bytes. The longest notes name many keys. */
const maxBytes = 4 * 1024 * 1024;

/** Returns a folder in the home folder, because other users can write to the temporary one. */
export function sharedFolder(name: string): string {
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
  await writeContent(path, content);
  await syncFolder(folder);
  return noteAt(path);
}

/** Writes the content of a note to a new file, and creates its folder. It can contain bytes and 64-bit integers. */
export async function writeContent(path: string, content: unknown): Promise<void> {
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
export async function readContent(path: string): Promise<unknown> {
  try {
    return JSON.parse((await readRegularFile(path, maxBytes)).toString(), fromJson);
  } catch {
    return undefined;
  }
}

/** Yields the notes in a folder whose processes have ended. */
export async function* leftNotes(folder: string): AsyncGenerator<LeftNote, void, undefined> {
  for (const path of await leftIn(folder)) {
    const take = async () => {
      const own = await ownPath(folder);
      return rename(path, own).then(
        () => noteAt(own),
        () => undefined,
      );
    };
    yield { content: await readContent(path), take, ...noteAt(path) };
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

// Files and folders that get their names when they are complete. Until then they can contain Secrets, so they must not
// stay behind, however the process ends.

/** What {@link partialPath} adds to a name, and what is deleted later has. No other program uses such names. */
const ending = /\.[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\.part(\.gz)?$/;

/** Milliseconds after which a file that cannot be deleted is given up. */
const maxNoteAge = 90 * 24 * 60 * 60 * 1000;

/** Milliseconds that the time of a file can be behind the clock of this process. */
const clockTolerance = 1000;

/** Returns a new name for a file while it is incomplete, in the same folder, so that it can be renamed. */
export function partialPath(path: string): string {
  return `${path}.${randomUUID()}.part`;
}

/**
 * Deletes incomplete files when this process ends, unless the result is removed before. If the process is killed,
 * {@link removeLeftFiles} deletes them.
 * @param paths from {@link partialPath}. Call this before they are created.
 * @param list The folder that notes them. Defaults to one that all processes of the user share.
 */
export async function removeWithProcess(paths: readonly string[], list = sharedFolder('partial')): Promise<Note> {
  const atExit = removeAtExit(paths);
  // A full disk in the home folder must not prevent anyone from saving a snapshot elsewhere.
  const note = await writeNote(list, { at: Date.now(), paths: paths.map(path => resolve(path)) }).catch(
    () => undefined,
  );
  return {
    remove: async () => {
      atExit.dispose();
      await note?.remove();
    },
  };
}

/**
 * Deletes the incomplete files of processes that were killed. Never touches those of a running process.
 * @returns the paths that ended processes did not write, whether they deleted their incomplete files themselves or not.
 */
export async function removeLeftFiles(list = sharedFolder('partial')): Promise<readonly string[]> {
  const unwritten = new Set<string>();
  for await (const { content, take } of leftNotes(list)) {
    // Several windows can start at once, and only one is to report it.
    const note = await take();
    if (!note) {
      continue;
    }
    const { at = 0, paths = [] } = isRecord(content) ? content : {};
    let isDone = true;
    for (const path of Array.isArray(paths) ? paths : []) {
      if (typeof path !== 'string' || !isAbsolute(path) || !ending.test(path)) {
        continue;
      }
      try {
        const target = path.replace(ending, '');
        if ((await readdir(dirname(path))).includes(basename(path))) {
          await rm(path, { recursive: true });
          unwritten.add(target);
        } else if (!(await isWrittenSince(target, Number(at)))) {
          unwritten.add(target);
        }
      } catch {
        // Its disk is not connected, or a different program is reading it. The next window tries again.
        isDone = false;
      }
    }
    if (isDone || Date.now() - Number(at) > maxNoteAge) {
      await note.remove();
    }
  }
  return [...unwritten];
}

/** A process can end between giving a file its name and removing the note. */
async function isWrittenSince(path: string, time: number): Promise<boolean> {
  const found = await stat(path).catch(() => undefined);
  return found !== undefined && found.mtimeMs > time - clockTolerance;
}

/**
 * Fails if renaming a file to this path would replace something other than a regular file: a link, a device such as
 * /dev/null, or a pipe.
 * @throws An error like those of Node.js, with the code `EFTYPE`; `ETXTBSY` for a file that the running command has
 * opened.
 */
export async function checkReplaceable(path: string): Promise<void> {
  const found = await lstat(path).catch(() => undefined);
  if (found && !found.isFile()) {
    throw Object.assign(new Error('EFTYPE: not a regular file'), { code: 'EFTYPE', syscall: 'rename', path });
  }
  if (found && isOpenedOutput(found)) {
    throw Object.assign(new Error('ETXTBSY: the command reads this file'), {
      code: 'ETXTBSY',
      syscall: 'rename',
      path,
    });
  }
}

/**
 * Writes a whole file that only its owner can read, and replaces a file with this name. If that fails, the old file is
 * as it was.
 * @throws The error of Node.js, or that of {@link checkReplaceable}.
 */
export async function replacePrivateFile(path: string, bytes: Uint8Array | AsyncIterable<Uint8Array>): Promise<void> {
  await checkReplaceable(path);
  const partial = partialPath(path);
  const cleanup = await removeWithProcess([partial]);
  try {
    const file = await createPrivateFile(partial);
    await pipeline(bytes instanceof Uint8Array ? [bytes] : bytes, file.createWriteStream());
    await checkReplaceable(path);
    await rename(partial, path);
  } catch (error) {
    await rm(partial, { force: true });
    throw error;
  } finally {
    await cleanup.remove();
  }
}
