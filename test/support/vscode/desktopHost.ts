import { exec, execFile } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { downloadAndUnzipVSCode, resolveCliPathFromVSCodeExecutablePath, runTests } from '@vscode/test-electron';
import { cacheDirectory } from '../cache';
import { UnavailableError } from '../unavailableError';
import { calmLaunchArguments } from './calmLaunchArguments';
import type { HostRun } from './hostRun';

/** True if the host suites run in the desktop VS Code instead of the server and Chromium. */
export const usesDesktop = process.env.ETCDSCOPE_HOST === 'desktop';

/** Runs the suites in the desktop VS Code. Returns the exit code they ended with. */
export async function runInDesktop(run: HostRun): Promise<number> {
  // VS Code listens on a socket in this folder. Its path can have 103 bytes on macOS, whose temporary folder takes half
  // of them.
  const userData = await mkdtemp(join(process.platform === 'win32' ? tmpdir() : '/tmp', 'etcdscope-'));
  try {
    return await runTests({
      vscodeExecutablePath: await findDesktop(),
      extensionDevelopmentPath: run.extensionDevelopmentPath,
      extensionTestsPath: run.extensionTestsPath,
      extensionTestsEnv: { ...run.environment },
      launchArgs: [
        run.workspace,
        `--extensions-dir=${run.extensionsDirectory}`,
        `--user-data-dir=${userData}`,
        ...calmLaunchArguments,
      ],
    });
  } finally {
    await rm(userData, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 });
  }
}

/** Runs the `code` command of the desktop VS Code. */
export async function runDesktopCommand(args: readonly string[]): Promise<void> {
  const command = resolveCliPathFromVSCodeExecutablePath(await findDesktop());
  if (process.platform === 'win32') {
    // It is a batch file, which only a shell can start.
    await promisify(exec)([command, ...args].map(word => `"${word}"`).join(' '));
  } else {
    await promisify(execFile)(command, args);
  }
}

/**
 * Returns the program of the desktop VS Code: the one on PATH, else a download.
 * @throws UnavailableError.
 */
export async function findDesktop(): Promise<string> {
  try {
    return (
      findDesktopExecutable() ?? (await downloadAndUnzipVSCode({ cachePath: join(cacheDirectory(), 'vscode-desktop') }))
    );
  } catch (error) {
    throw new UnavailableError('the desktop VS Code is not installed and cannot be downloaded here', { cause: error });
  }
}

/**
 * The program behind the `code` command, which itself returns at once. The command lies in `bin` beside the program on
 * Linux and Windows, and deep in the application's resources on macOS.
 */
function findDesktopExecutable(): string | undefined {
  for (const folder of (process.env.PATH ?? '').split(delimiter)) {
    const command = join(folder, process.platform === 'win32' ? 'code.cmd' : 'code');
    if (!existsSync(command)) {
      continue;
    }
    const home = dirname(dirname(realpathSync(command)));
    const candidates = [
      join(home, 'code'),
      join(home, 'Code.exe'),
      join(home, '../../MacOS/Electron'),
      join(home, '../../MacOS/Code'),
    ];
    return candidates.find(existsSync);
  }
  return undefined;
}
