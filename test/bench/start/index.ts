/**
 * How long `etcdscope get` takes for one Deployment, and activation in a real VS Code. Most of both is the loading of
 * code.
 *
 *   npm run bench -- start [windows] --beside FOLDER
 */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startDemoEtcd } from '#test/support/demo/demoEtcd';
import { compare, type Figures, timed } from '#test/support/sideBySide';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { runInServer } from '#test/support/vscode/serverHost';

export async function run([windows = '7']: readonly string[]): Promise<void> {
  const directory = temporaryFolder();
  const etcd = await startDemoEtcd(directory);
  const args = ['--endpoints', etcd.endpoints.join(), 'get', '/registry/deployments/shop/web'];
  const get = (build: string) =>
    timed(() => promisify(execFile)(process.execPath, [join(build, 'dist/etcdscope.mjs'), ...args]));
  try {
    await compare({ bench: 'start', rounds: 61, works: [{ name: 'get', run: get }] });
    const activation = { name: 'activation', run: (build: string) => activate(build, directory) };
    await compare({ bench: 'start', rounds: Number(windows), works: [activation] });
  } finally {
    await etcd.stop();
  }
}

async function activate(build: string, parent: string): Promise<Figures> {
  const directory = await mkdtemp(join(parent, 'window-'));
  const figuresFile = join(directory, 'figures.json');
  await runInServer({
    directory,
    workspace: await mkdtemp(join(directory, 'workspace-')),
    extensionsDirectory: await mkdtemp(join(directory, 'extensions-')),
    extensionDevelopmentPath: build,
    extensionTestsPath: join(__dirname, 'activateOnce'),
    environment: { ...process.env, ETCDSCOPE_HOST_EXTENSION: 'development', ETCDSCOPE_FIGURES: figuresFile },
  });
  return JSON.parse(await readFile(figuresFile, 'utf8'));
}
