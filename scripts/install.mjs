/**
 * Installs the development dependencies where they are missing or older than package-lock.json:
 *
 *   node scripts/install.mjs
 *
 * It imports nothing but Node's own modules, so that it runs on a fresh clone.
 */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { npm, runToEnd } from './commands.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));

/** Mocha and some bundled packages require this. Users of the command line need less. */
const minNode = '20.19';

/** Ends the process with a sentence where this Node is too old for what follows. */
export function requireNode() {
  if (process.versions.node.localeCompare(minNode, 'en', { numeric: true }) < 0) {
    console.error(`Building etcdscope requires Node.js ${minNode} or newer; this is ${process.versions.node}.`);
    process.exit(1);
  }
}

/** Whether `npm ci` has to run. npm writes the second file at the end of each installation. */
export function isInstallationStale() {
  const installed = join(root, 'node_modules/.package-lock.json');
  return !existsSync(installed) || statSync(installed).mtimeMs < statSync(join(root, 'package-lock.json')).mtimeMs;
}

/** No dependency of ours needs its install script, so none runs. */
export async function installDependencies() {
  if (isInstallationStale()) {
    // Within `npm install --global`, this command would inherit that option.
    const options = [
      '--global=false',
      '--include=dev',
      '--ignore-scripts',
      '--no-audit',
      '--no-fund',
      '--loglevel=error',
    ];
    await runToEnd(npm('ci', ...options), { cwd: root });
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  requireNode();
  await installDependencies();
}
