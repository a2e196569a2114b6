/**
 * Temporary folders that belong to a process, and that are removed after the process has ended.
 *
 * A further process can work in such a folder, such as a local member. It must end before the folder is deleted, also
 * if the process that started it was killed.
 */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { EtcdscopeError } from './errors';
import { isSameMachine, machineMarks } from './internal/machineMarks';
import { createPrivateFile, readRegularFile } from './regularFile';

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
export async function recordFolderProcess(folder: string, pid: number | undefined): Promise<void> {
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

/** The machine, the process, when it started (only on Linux), and a random part. */
const ownName = /^(.+)-(\d+)\.(\d*)-[A-Za-z0-9]{6}$/;

/**
 * Maximum age in milliseconds of what a different machine has created. A home directory can be shared with machines
 * that no longer exist, such as containers.
 */
const maxFolderAge = 7 * 24 * 60 * 60 * 1000;

/** Returns a new path in a folder, which names this process. */
export async function ownPath(folder: string): Promise<string> {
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
  for (const path of await findLeftPaths(parent)) {
    await removeOwnFolder(path);
  }
}

/** Returns the paths in a folder whose processes have ended. */
export async function findLeftPaths(folder: string): Promise<readonly string[]> {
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
