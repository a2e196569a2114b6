import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { downloadAndUnzipVSCode, resolveCliPathFromVSCodeExecutablePath, runTests } from '@vscode/test-electron';
import { cacheDirectory } from '../cache';
import { UnavailableError } from '../unavailableError';
import { calmLaunchArguments } from './calmLaunchArguments';
import type { HostRun } from './hostRun';
import { findCodeCommand, findProgramBehind, runCodeCommand } from './installedVscode';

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
  await runCodeCommand(resolveCliPathFromVSCodeExecutablePath(await findDesktop()), args);
}

/**
 * Returns the program of the desktop VS Code: the installed one, or else a download.
 * @throws UnavailableError.
 */
export async function findDesktop(): Promise<string> {
  const command = findCodeCommand();
  const installed = command && findProgramBehind(command);
  try {
    return installed || (await downloadAndUnzipVSCode({ cachePath: join(cacheDirectory(), 'vscode-desktop') }));
  } catch (error) {
    throw new UnavailableError('the desktop VS Code is not installed and cannot be downloaded here', { cause: error });
  }
}
