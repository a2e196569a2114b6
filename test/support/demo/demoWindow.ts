import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { eventually } from '../eventually';
import { repositoryRoot } from '../repositoryRoot';
import { calmLaunchArguments } from '../vscode/calmLaunchArguments';
import { calmSettings } from '../vscode/calmSettings';
import { findCodeCommand, runCodeCommand } from '../vscode/installedVscode';
import { linkExtension } from '../vscode/linkedExtension';
import { startVscodeServer } from '../vscode/vscodeServer';

/** What a window is opened with. */
export interface DemoPlace {
  /** For everything that VS Code writes. */
  readonly directory: string;
  /** The folder that the window opens. */
  readonly folder: string;
  readonly extensionsDirectory: string;
  readonly settings: Readonly<Record<string, unknown>>;
}

/** A VS Code with the extension. */
export interface DemoWindow {
  /** The address of a server to open in a browser; the desktop has opened its window itself. */
  readonly address?: string;
  /**
   * A private file that leads a browser to the address. The address has the connection token, so it must not become
   * an argument of the browser, which every user of the machine can read.
   */
  readonly startPage?: string;
  stop(): Promise<void>;
}

/** On a busy machine, the first start of VS Code can take this long. */
const maxWindowMilliseconds = 60_000;

/**
 * Opens the installed desktop VS Code, with a profile that is separate from the user's own.
 * @throws {Error} whose message says why that is not possible, as a sentence for the user.
 */
export async function openDesktop(place: DemoPlace): Promise<DemoWindow> {
  const command = await findUsableCommand();
  const profile = join(place.directory, 'desktop');
  await mkdir(join(profile, 'User'), { recursive: true });
  const settings = JSON.stringify({ ...calmSettings, ...place.settings }, null, 2);
  await writeFile(join(profile, 'User/settings.json'), settings);
  await runOrExplain(command, [
    '--new-window',
    `--extensionDevelopmentPath=${repositoryRoot}`,
    `--user-data-dir=${profile}`,
    `--extensions-dir=${place.extensionsDirectory}`,
    ...calmLaunchArguments,
    place.folder,
  ]);
  // The command succeeds even if VS Code then fails to start. A running VS Code writes its process ID to this file.
  const lock = join(profile, 'code.lock');
  await eventually('a window', () => existsSync(lock), maxWindowMilliseconds).catch(() => {
    throw new Error(`${command} reported no error, but opened no window.`);
  });
  return { stop: async () => endProcess(Number(await readFile(lock, 'utf8').catch(() => ''))) };
}

/** @throws {Error} if there is no VS Code that can open a window with the extension. */
async function findUsableCommand(): Promise<string> {
  const { DISPLAY, WAYLAND_DISPLAY, VSCODE_IPC_HOOK_CLI, WSL_DISTRO_NAME } = process.env;
  if (VSCODE_IPC_HOOK_CLI) {
    throw new Error('This terminal belongs to a remote VS Code, which cannot open a window with a separate profile.');
  }
  if (process.platform === 'linux' && !DISPLAY && !WAYLAND_DISPLAY) {
    throw new Error('This terminal has no display, so a desktop VS Code cannot open a window.');
  }
  const command = findCodeCommand();
  if (!command) {
    throw new Error(
      WSL_DISTRO_NAME
        ? 'The VS Code of Windows cannot open a separate profile from WSL. To use it, run npm start in Windows.'
        : 'VS Code was not found on the PATH or in its usual folders. To use yours, put its command code on the PATH.',
    );
  }
  const { engines } = JSON.parse(await readFile(join(repositoryRoot, 'package.json'), 'utf8'));
  const required = String(engines.vscode).replace('^', '');
  const [version] = /^\d+\.\d+\.\d+/m.exec(await runOrExplain(command, ['--version'])) ?? [];
  if (version && version.localeCompare(required, 'en', { numeric: true }) < 0) {
    throw new Error(`${command} is version ${version}, and etcdscope requires VS Code ${required} or newer.`);
  }
  return command;
}

async function runOrExplain(command: string, args: readonly string[]): Promise<string> {
  try {
    return await runCodeCommand(command, args);
  } catch (error) {
    const { stderr, message } = error as Error & { readonly stderr?: string };
    throw new Error(`${command} has failed: ${stderr?.trim() || message.trim()}`);
  }
}

function endProcess(id: number): void {
  if (id > 0) {
    try {
      process.kill(id);
    } catch {
      // The user has closed the window.
    }
  }
}

/** Starts VS Code's server, installing it first where the cache has none. */
export async function openServer(place: DemoPlace): Promise<DemoWindow> {
  const { extensionsDirectory, settings, folder } = place;
  await linkExtension(extensionsDirectory);
  const server = await startVscodeServer({
    serverDataDirectory: join(place.directory, 'server'),
    extensionsDirectory,
    settings,
    folder,
  });
  const startPage = join(place.directory, 'start.html');
  await writeFile(startPage, `<!DOCTYPE html><meta http-equiv="refresh" content="0; url=${server.url}">`, {
    mode: 0o600,
  });
  return { address: server.url, startPage, stop: () => server.stop() };
}
