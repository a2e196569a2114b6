/**
 * The process that works in a temporary folder, such as a local member. It must end before the folder is deleted, also
 * if the process that started it was killed.
 */
import { execFile } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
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
export async function endProcessIn(folder: string): Promise<void> {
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
