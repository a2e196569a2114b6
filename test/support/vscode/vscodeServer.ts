import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdir, readdir, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { presentItems } from '#core/base/collections';
import { endWithThisProcess, stopProcess } from '../processes';
import { calmSettings } from './calmSettings';
import { installVscodeServer } from './vscodeInstallation';

const startTimeoutMilliseconds = 60_000;
/**
 * Without a graphics card, every frame of an animation takes processor time. The lens of blame moves a text some time
 * after it opens, when a journey can be about to click it: only the tests of blame turn that on.
 */
const stillSettings = {
  // An editor or a page that opens late takes the focus, which would close the palette or a question before a test has
  // answered it.
  'workbench.quickOpen.closeOnFocusLost': false,
  'workbench.reduceMotion': 'on',
  'editor.cursorBlinking': 'solid',
  'etcdscope.blame': false,
  'editor.minimap.enabled': false,
};
/**
 * Built-in extensions for programmers, which never meet a key or a panel. Each window would read their manifests, half
 * a megabyte, send them between its processes several times, and activate some of them.
 */
const unusedExtensions =
  /^(ms-vscode\..*|debug-.*|git|github|(css|php|typescript)-language-features|emmet|extension-editing|grunt|gulp|jake|merge-conflict|microsoft-authentication|npm|terminal-suggest|tunnel-forwarding)$/;
/** As many lines of the server's log as an error message shows. */
const keptLines = 50;

export interface VscodeServerOptions {
  /** A free one where it is left out. */
  readonly port?: number;
  /** Everything the server writes; a fresh folder for each run of tests. */
  readonly serverDataDirectory: string;
  readonly extensionsDirectory: string;
  /** Settings of the machine, on top of the calm ones, which are the user's. */
  readonly settings?: Readonly<Record<string, unknown>>;
  /** The folder that a window opens whose address names none. */
  readonly folder?: string;
  /** Lets a window be driven by `payload`, without a connection token; off for people. */
  readonly automation?: boolean;
  /** Keeps the chat under automation. It follows every editor, which takes about a fifth of the browser's time. */
  readonly hasChat?: boolean;
  /** Opens folders in Restricted Mode. */
  readonly isRestricted?: boolean;
  /** Environment of the server, and thereby of the extension host. */
  readonly environment?: NodeJS.ProcessEnv;
}

export interface WindowOptions {
  /** A `.code-workspace` file to open instead of a folder. */
  readonly workspace?: string;
  readonly folder?: string;
  /** An extension to load from its source folder. */
  readonly extensionDevelopmentPath?: string;
  /** A module whose `run()` is executed in the extension host; needs a development path. */
  readonly extensionTestsPath?: string;
}

export interface VscodeServer {
  readonly port: number;
  /** Contains the connection token, if the server has one. */
  readonly url: string;
  /** The address of a window. */
  windowUrl(options: WindowOptions): string;
  stop(): Promise<void>;
}

/** Starts VS Code's own server on 127.0.0.1, installing it first where the cache has none. */
export async function startVscodeServer(options: VscodeServerOptions): Promise<VscodeServer> {
  const { directory, node } = await installVscodeServer();
  await writeSettings(options);
  await mkdir(options.extensionsDirectory, { recursive: true });
  const token = options.automation ? undefined : await createToken(options.serverDataDirectory);
  const child = spawn(
    node,
    presentItems([
      join(directory, 'out/server-main.js'),
      '--host=127.0.0.1',
      `--port=${options.port ?? 0}`,
      token ? `--connection-token-file=${token.file}` : '--without-connection-token',
      '--accept-server-license-terms',
      !options.isRestricted && '--disable-workspace-trust',
      '--telemetry-level=off',
      `--server-data-dir=${options.serverDataDirectory}`,
      `--extensions-dir=${options.extensionsDirectory}`,
      options.folder ? `--default-folder=${options.folder}` : undefined,
      ...(options.automation ? await automationArguments(directory, options) : []),
    ]),
    // Without a gallery the server asks nothing outside this machine.
    {
      env: {
        ...(options.environment ?? process.env),
        EXTENSIONS_GALLERY: '{}',
        XDG_STATE_HOME: join(options.serverDataDirectory, 'state'),
      },
      stdio: ['ignore', 'pipe', 'pipe'],
    },
  );
  const forget = endWithThisProcess(child.pid);
  child.once('exit', forget);
  try {
    const port = await listeningPort(child);
    const authority = `127.0.0.1:${port}`;
    return {
      port,
      url: token ? `http://${authority}/?tkn=${token.value}` : `http://${authority}/`,
      windowUrl: window => windowUrl(authority, window),
      stop: () => stopProcess(child),
    };
  } catch (error) {
    await stopProcess(child);
    throw error;
  }
}

/**
 * Whoever reaches the server can read the files of its user. The token is passed in a private file, because every user
 * of the machine can read the arguments of a process.
 */
async function createToken(directory: string): Promise<{ readonly value: string; readonly file: string }> {
  const token = { value: randomBytes(24).toString('hex'), file: join(directory, 'connection-token') };
  await writeFile(token.file, token.value, { mode: 0o600, flag: 'wx' });
  return token;
}

async function automationArguments(installation: string, options: VscodeServerOptions): Promise<string[]> {
  const all = join(installation, 'extensions');
  const used = join(options.serverDataDirectory, 'builtin');
  await mkdir(used);
  for (const entry of await readdir(all, { withFileTypes: true })) {
    if (entry.isDirectory() && !unusedExtensions.test(entry.name)) {
      await symlink(join(all, entry.name), join(used, entry.name), 'junction');
    }
  }
  // On loopback, compression only takes processor time.
  return ['--enable-smoke-test-driver', '--disable-websocket-compression', `--builtin-extensions-dir=${used}`];
}

/** Waits for the line in which the server names its port, and keeps reading so that the pipe never fills. */
async function listeningPort(child: ChildProcess): Promise<number> {
  const log: string[] = [];
  return await new Promise<number>((resolve, reject) => {
    const fail = (why: string) => reject(new Error(`The VS Code server ${why}:\n${log.join('\n')}`));
    const timer = setTimeout(() => fail('did not start in time'), startTimeoutMilliseconds);
    child.once('error', error => fail(`could not be started (${error.message})`));
    child.once('exit', code => fail(`ended with ${code}`));
    for (const stream of [child.stdout, child.stderr]) {
      if (!stream) {
        continue;
      }
      createInterface({ input: stream }).on('line', line => {
        log.push(line);
        log.splice(0, log.length - keptLines);
        const port = /^Extension host agent listening on (\d+)/.exec(line)?.[1];
        if (port) {
          clearTimeout(timer);
          resolve(Number(port));
        }
      });
    }
  });
}

/** The settings of the machine, which a running window follows. */
export function machineSettingsFile(serverDataDirectory: string): string {
  return settingsFile(serverDataDirectory, 'Machine');
}

function settingsFile(serverDataDirectory: string, scope: 'User' | 'Machine'): string {
  return join(serverDataDirectory, 'data', scope, 'settings.json');
}

/** Settings of the application count only as the user's, those of the extension's machine only as the machine's. */
async function writeSettings({
  serverDataDirectory,
  settings,
  automation,
  hasChat,
  isRestricted = false,
}: VscodeServerOptions): Promise<void> {
  const trust = { 'security.workspace.trust.enabled': isRestricted, 'security.workspace.trust.startupPrompt': 'never' };
  for (const [scope, values] of [
    [
      'User',
      { ...calmSettings, ...trust, ...(automation && { ...stillSettings, 'chat.disableAIFeatures': !hasChat }) },
    ],
    ['Machine', settings ?? {}],
  ] as const) {
    const file = settingsFile(serverDataDirectory, scope);
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, JSON.stringify(values, null, 2));
  }
}

function windowUrl(authority: string, options: WindowOptions): string {
  // On Windows, the path of a URI is /C:/folder.
  const uriPath = (path: string) => decodeURIComponent(pathToFileURL(path).pathname);
  const remote = (path: string) => `vscode-remote://${authority}${uriPath(path)}`;
  const payload: [string, string][] = [['skipWelcome', 'true']];
  if (options.extensionDevelopmentPath) {
    payload.push(['extensionDevelopmentPath', remote(options.extensionDevelopmentPath)]);
  }
  if (options.extensionTestsPath) {
    payload.push(['extensionTestsPath', remote(options.extensionTestsPath)]);
  }
  const query = new URLSearchParams({ payload: JSON.stringify(payload) });
  if (options.workspace) {
    query.set('workspace', uriPath(options.workspace));
  } else if (options.folder) {
    query.set('folder', uriPath(options.folder));
  }
  // The workbench decodes `%20` and leaves `+` as it is.
  return `http://${authority}/?${query.toString().replaceAll('+', '%20')}`;
}
