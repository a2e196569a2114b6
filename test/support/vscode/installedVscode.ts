/** Finds the desktop VS Code that the user has installed, and runs its command `code`. */
import { exec, execFile } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';

export interface Machine {
  readonly platform: NodeJS.Platform;
  readonly environment: NodeJS.ProcessEnv;
  readonly home: string;
}

const thisMachine: Machine = { platform: process.platform, environment: process.env, home: homedir() };
const maxCommandMilliseconds = 2 * 60_000;

/**
 * Returns the folders in which the installers put `code`. The download for macOS does not add its folder to the PATH,
 * and the installers for Windows do so only if a box is checked.
 */
function listUsualFolders({ platform, environment, home }: Machine): readonly string[] {
  if (platform === 'darwin') {
    const inApplication = 'Applications/Visual Studio Code.app/Contents/Resources/app/bin';
    return [join('/', inApplication), join(home, inApplication)];
  }
  if (platform === 'win32') {
    const { LOCALAPPDATA: ofUser = join(home, 'AppData/Local'), ProgramFiles: ofSystem = 'C:\\Program Files' } =
      environment;
    const parents = [join(ofUser, 'Programs'), ofSystem];
    return parents.map(parent => join(parent, 'Microsoft VS Code/bin'));
  }
  return ['/usr/share/code/bin', '/opt/visual-studio-code/bin', '/snap/bin'];
}

/** Returns the path of the command `code`, from the PATH or from a usual folder; undefined if there is none. */
export function findCodeCommand(machine = thisMachine): string | undefined {
  const isWindows = machine.platform === 'win32';
  const folders = [
    ...(machine.environment.PATH ?? '').split(delimiter).filter(folder => folder !== ''),
    ...listUsualFolders(machine),
  ];
  // WSL has the `code` of Windows on its PATH, which ignores the options for a separate profile.
  const isOfThisSystem = (folder: string) => isWindows || !existsSync(join(folder, 'code.cmd'));
  return folders
    .filter(isOfThisSystem)
    .map(folder => join(folder, isWindows ? 'code.cmd' : 'code'))
    .find(existsSync);
}

/**
 * Returns the program behind the command `code`, which itself returns at once. The command is in `bin` beside the
 * program on Linux and Windows, and deep in the resources of the application on macOS.
 */
export function findProgramBehind(command: string): string | undefined {
  const home = dirname(dirname(realpathSync(command)));
  return ['code', 'Code.exe', '../../MacOS/Electron', '../../MacOS/Code']
    .map(name => join(home, name))
    .find(existsSync);
}

/**
 * Runs the command `code`, and returns its output.
 * @throws {Error} with the error output of the command, if it fails.
 */
export async function runCodeCommand(command: string, args: readonly string[]): Promise<string> {
  const options = { timeout: maxCommandMilliseconds };
  if (process.platform === 'win32') {
    // It is a batch file, which only a shell can start.
    return (await promisify(exec)([command, ...args].map(word => `"${word}"`).join(' '), options)).stdout;
  }
  return (await promisify(execFile)(command, args, options)).stdout;
}
