/**
 * Builds the command line when npm installs this repository into a different project, as from a git URL.
 *
 * npm also runs this script after each `npm ci` in a checkout, and when it installs the dependencies of its own clone.
 * Then the checkout is the project, and nothing is built.
 */
import { realpathSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { endCommandsWithProcess, node, runToEnd } from './commands.mjs';
import { installDependencies, requireNode } from './install.mjs';

const root = realpathSync(fileURLToPath(new URL('..', import.meta.url)));
const project = realpathSync(process.env.npm_config_local_prefix ?? root);

if (project !== root) {
  requireNode();
  endCommandsWithProcess();
  await installDependencies();
  await runToEnd(node('scripts/build.mjs', '--production'), { cwd: root });
  await runToEnd(node('scripts/packageCommandLine.mjs'), { cwd: root });
}
