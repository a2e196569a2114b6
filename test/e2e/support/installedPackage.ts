import { rmSync } from 'node:fs';
import { mkdtemp, readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { installPackage } from '#test/support/vscode/packagedExtension';

let installation: Promise<string> | undefined;

/**
 * The folder of the extension as VS Code installs it from the .vsix: once for all windows, since that takes seconds.
 */
export function installedPackage(): Promise<string> {
  installation ??= install();
  return installation;
}

async function install(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'etcdscope-package-'));
  // Not a hook of Mocha: benchmarks open windows, too.
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  const extensions = join(directory, 'extensions');
  await installPackage(extensions);
  const name = (await readdir(extensions)).find(entry => entry.startsWith('etcdscope.'));
  if (!name) {
    throw new Error('VS Code did not install the package.');
  }
  return join(extensions, name);
}
