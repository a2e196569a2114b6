import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { run } from '../processes';
import { repositoryRoot } from '../repositoryRoot';
import { calmLaunchArguments } from '../vscode/calmLaunchArguments';
import { calmSettings } from '../vscode/calmSettings';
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

/**
 * Whether the desktop's `code` may be tried: a terminal inside a remote VS Code has a `code` that only talks to that
 * window, and without a display no window opens.
 */
export function hasDesktop(): boolean {
  const display = process.platform !== 'linux' || process.env.DISPLAY || process.env.WAYLAND_DISPLAY;
  return Boolean(display) && !process.env.VSCODE_IPC_HOOK_CLI;
}

/** Opens the desktop VS Code of `code` on PATH, apart from the user's own. Throws where there is none or it refuses. */
export async function openDesktop(place: DemoPlace): Promise<DemoWindow> {
  const user = join(place.directory, 'desktop');
  await mkdir(join(user, 'User'), { recursive: true });
  await writeFile(join(user, 'User/settings.json'), JSON.stringify({ ...calmSettings, ...place.settings }, null, 2));
  await run('code', [
    '--new-window',
    `--extensionDevelopmentPath=${repositoryRoot}`,
    `--user-data-dir=${user}`,
    `--extensions-dir=${place.extensionsDirectory}`,
    ...calmLaunchArguments,
    place.folder,
  ]);
  return { stop: () => stopDesktop(user) };
}

/** `code` returns once the window opens; VS Code leaves the id of its process with the user's data. */
async function stopDesktop(user: string): Promise<void> {
  const pid = Number(await readFile(join(user, 'code.lock'), 'utf8').catch(() => ''));
  if (pid > 0) {
    try {
      process.kill(pid);
    } catch {
      // The user has closed it.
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
