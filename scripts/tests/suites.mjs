/** What `npm test` and `npm run test:all` run. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { node, npm } from '../commands.mjs';
import { loads } from './schedule.mjs';

export const root = fileURLToPath(new URL('../..', import.meta.url));
export const logFolder = join(root, 'test-results/logs');

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {'check' | 'preparation' | 'tests'} kind A check counts as one test. A preparation fetches or builds what tests need.
 * @property {import('../commands.mjs').Command} command
 * @property {number} load Of one of its processes, see {@link loads}.
 * @property {string} [folder] Below `test/`. Its test files are appended to the command.
 * @property {Selection} [selection] Which of these tests it runs.
 * @property {Selection | true} [quick] What `npm test` runs of it. Without this, only `npm run test:all` runs it.
 * @property {number} [maxProcesses]
 * @property {readonly string[]} [needs] Suites whose results it uses. It is skipped if one of them is not available on this machine.
 * @property {readonly string[]} [after] Suites that must have ended, if they run at all.
 * @property {NodeJS.ProcessEnv} [environment]
 */

/**
 * @typedef {object} Selection
 * @property {string} [only] A tag that the titles must contain.
 * @property {string} [pattern] The user's regular expression, which they must match.
 * @property {string} [except] A tag that they must not contain.
 */

const support = 'dist/tests/test/support';
const withoutSlow = { except: '@slow' };
/** Go compiles these on all processors, so no test starts before they are built. */
const compiled = ['etcd-3.7', 'etcd-3.6', 'kine-0.17', 'kine-0.13'];
const inWindow = ['package', 'build', 'etcd-3.5', 'vscode'];

/** In the order in which they start. Each comes after those that it waits for. @type {readonly Suite[]} */
const suites = [
  check('package', npm('run', '--silent', 'package')),
  check('types', node('node_modules/typescript/bin/tsc')),
  check('types-media', node('node_modules/typescript/bin/tsc', '-p', 'media')),
  { ...check('release-files', node('scripts/release.mjs')), needs: ['package'], quick: undefined },
  // It leaves the readable form of the extension for the suites that load the checkout.
  { ...check('build', node('scripts/build.mjs', '--tests')), after: ['package', 'release-files'] },
  check('lint', node('node_modules/@biomejs/biome/bin/biome', 'check')),
  ...['etcd-3.5', 'vscode', 'etcd-3.4', 'vscode-minimum', 'kubernetes'].map(name => preparation(name, loads.servers)),
  ...compiled.map(name => preparation(name, loads.all)),
  // Windows come first: few of them run at once, so they decide how long a run takes.
  host('host-development', []),
  mocha('e2e', { quick: { only: '@quick' }, needs: inWindow, load: loads.window }, 120_000),
  mocha('unit', { quick: withoutSlow, needs: ['package', 'build'], load: loads.computing }),
  mocha('translations', { quick: { except: 'are complete' }, needs: ['build'], load: loads.waiting }),
  mocha('control-plane', { folder: 'controlPlane', needs: ['build', 'etcd-3.5', 'kubernetes'], load: loads.servers }),
  integration('3.5', { quick: withoutSlow }),
  integration('3.4', { selection: { except: '@anyEtcd' } }),
  integration('3.7', { selection: { only: '@newEtcd' }, load: loads.waiting, maxProcesses: 1 }),
  integration('3.6', { selection: { only: '@newEtcd' }, load: loads.waiting, maxProcesses: 1 }),
  mocha('kine', { needs: ['build'], load: loads.servers }, 120_000),
  mocha('release', { needs: ['package', 'release-files', 'build', 'etcd-3.5'], load: loads.servers }, 300_000),
  // Short suites come last, so that no processor waits long for the other.
  host('host-packaged', ['--packaged'], { quick: true, selection: { only: '@packaged' } }),
  // The same on the oldest VS Code that the manifest allows.
  host('host-minimum', ['--packaged'], {
    selection: { only: '@packaged' },
    needs: ['package', 'build', 'etcd-3.5', 'vscode-minimum'],
    environment: { ETCDSCOPE_VSCODE: 'minimum' },
  }),
];

/** @returns {Suite} */
function check(name, command) {
  return { name, kind: 'check', command, load: loads.computing, quick: true };
}

/** @returns {Suite} */
function preparation(name, load) {
  return { name, kind: 'preparation', command: node(`${support}/prepare.js`, name), needs: ['build'], load };
}

/** @returns {Suite} */
function mocha(name, options, testMilliseconds = 60_000) {
  const command = node(
    '--enable-source-maps',
    'node_modules/mocha/bin/mocha.js',
    '--forbid-only',
    `--timeout=${testMilliseconds}`,
    `--reporter=./${support}/countingReporter.js`,
    '--reporter-option=watchLeaks=true',
  );
  return { name, kind: 'tests', command, folder: name, after: compiled, ...options };
}

/** @returns {Suite} */
function integration(version, options) {
  return mocha(`integration-${version}`, {
    folder: 'integration',
    needs: ['build', `etcd-${version}`],
    load: loads.servers,
    environment: { ETCDSCOPE_ETCD: version },
    ...options,
  });
}

/** @returns {Suite} */
function host(name, args, options) {
  const command = node('--enable-source-maps', `${support}/vscode/runHostTests.js`, ...args);
  return {
    name,
    kind: 'tests',
    command,
    folder: 'host',
    after: compiled,
    needs: inWindow,
    load: loads.window,
    maxProcesses: 1,
    ...options,
  };
}

/**
 * Returns the suites to run, with what they need.
 *
 * @param {readonly string[]} names
 * @param {{ all?: boolean, grep?: string }} options
 * @returns {readonly Suite[]}
 * @throws {Error} if a name matches no suite.
 */
export function chooseSuites(names, { all, grep }) {
  if (grep && !all && names.length === 0) {
    throw new Error('Name the suite to search, as in: npm test -- unit --grep envelope');
  }
  const isQuick = !all && names.length === 0;
  const wanted = names.length > 0 ? names.flatMap(suitesNamed) : suites.filter(({ quick }) => all || quick);
  const chosen = new Set(wanted.flatMap(({ name, needs = [] }) => [name, ...needs]));
  return suites
    .filter(({ name }) => chosen.has(name))
    .map(suite => {
      if (grep) {
        return { ...suite, selection: { ...suite.selection, pattern: grep }, maxProcesses: 1 };
      }
      return isQuick && typeof suite.quick === 'object' ? { ...suite, selection: suite.quick } : suite;
    });
}

function suitesNamed(name) {
  const named = suites.filter(({ kind }) => kind !== 'preparation');
  const matching = named.filter(suite => suite.name === name || suite.name.startsWith(`${name}-`));
  if (matching.length === 0) {
    throw new Error(`There is no suite "${name}". The suites are: ${named.map(suite => suite.name).join(', ')}.`);
  }
  return matching;
}
