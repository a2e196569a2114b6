/** What `npm test` and `npm run test:all` run. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { node, npm } from '../commands.mjs';
import { loads } from './schedule.mjs';
import { pathsOfSubject, quickPaths } from './subjects.mjs';
import { findTestFiles } from './testFiles.mjs';

export const root = fileURLToPath(new URL('../..', import.meta.url));
export const logFolder = join(root, 'test-results/logs');

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {'check' | 'preparation' | 'tests'} kind A check counts as one test. A preparation fetches or builds what
 * tests need.
 * @property {import('../commands.mjs').Command} command
 * @property {number} load Of one of its processes, see {@link loads}.
 * @property {string} [folder] Below `test/`. Its test files are appended to the command.
 * @property {Selection} [selection] Which of these tests it runs.
 * @property {readonly string[]} [files] The files of that selection, which {@link chooseSuites} adds.
 * @property {Selection | true} [quick] What `npm test` runs of it. Without this, only `npm run test:all` runs it.
 * @property {number} [maxProcesses]
 * @property {readonly string[]} [needs] Suites whose results it uses. It is skipped if one of them is not available on
 * this machine.
 * @property {Readonly<Record<string, string>>} [preparations] What single files need. Their tests skip themselves
 * without it.
 * @property {readonly string[]} [after] Suites that must have ended, if they run at all.
 * @property {NodeJS.ProcessEnv} [environment]
 */

/**
 * @typedef {object} Selection
 * @property {string} [only] A tag that the titles must contain, or several alternatives with `|`.
 * @property {string} [pattern] The user's regular expression, which they must match.
 * @property {string} [except] A tag that they must not contain.
 * @property {readonly string[]} [paths] The folders and files that the tests must be in, see subjects.mjs.
 * @property {number} [maxProcesses] For tests that take much less time than their whole files.
 */

const support = 'dist/tests/test/support';
const withoutSlow = { except: '@slow' };
/** Go compiles these on all processors, so no test starts before they are built. */
const compiled = ['etcd-3.7', 'etcd-3.6', 'kine-0.17', 'kine-0.13', 'kubernetes-1.38', 'node-disks'];
const inWindow = ['package', 'build', 'etcd-3.5', 'vscode'];

/** In the order in which they start. Each comes after those that it waits for. @type {readonly Suite[]} */
const suites = [
  check('package', npm('run', '--silent', 'package')),
  // Each thread would work out the same types again, while other suites wait for its processor.
  check('types', node('node_modules/typescript/bin/tsc', '--singleThreaded')),
  check('types-media', node('node_modules/typescript/bin/tsc', '-p', 'media')),
  { ...check('release-files', node('scripts/release.mjs')), needs: ['package'], quick: undefined },
  // It leaves the readable form of the extension for the suites that load the checkout.
  { ...check('build', node('scripts/build.mjs', '--tests')), after: ['package', 'release-files'] },
  check('lint', node('node_modules/@biomejs/biome/bin/biome', 'check')),
  ...['etcd-3.5', 'vscode', 'etcd-3.4', 'vscode-minimum', 'kubernetes'].map(name => preparation(name, loads.servers)),
  ...compiled.map(name => preparation(name, loads.all)),
  // Windows come first: few of them run at once, so they decide how long a run takes.
  host('host-development', []),
  mocha(
    'e2e',
    {
      quick: { only: '@quick' },
      needs: inWindow,
      preparations: { 'e2e/browse/kineJourney.test.js': 'kine-0.13', 'e2e/showcase.test.js': 'kubernetes' },
      load: loads.window,
    },
    120_000,
  ),
  mocha('unit', { quick: withoutSlow, needs: ['package', 'build'], load: loads.computing }),
  mocha('translations', { quick: { except: 'are complete' }, needs: ['build'], load: loads.waiting }),
  controlPlane('1.34', [], { except: '@newKubernetes' }),
  controlPlane('1.38', ['kubernetes-1.38']),
  mocha('nodes', { needs: ['build', 'etcd-3.5', 'node-disks'], load: loads.all, maxProcesses: 1 }, 600_000),
  integration('3.5', { quick: { ...withoutSlow, paths: quickPaths, maxProcesses: 3 } }),
  integration('3.4', { selection: { only: '@oldEtcd|@newEtcd' } }),
  integration('3.7', { selection: { only: '@newEtcd' } }),
  integration('3.6', { selection: { only: '@newEtcd' } }),
  mocha('kine', { needs: ['build', 'kine-0.17', 'kine-0.13'], load: loads.servers }, 120_000),
  mocha('release', { needs: ['package', 'release-files', 'build', 'etcd-3.5'], load: loads.servers }, 300_000),
  // Short suites come last, so that no processor waits long for the other.
  host('host-packaged', ['--packaged'], { selection: { only: '@packaged' } }),
  // The same on the oldest VS Code that the manifest allows.
  host('host-minimum', ['--packaged'], {
    selection: { only: '@packaged' },
    needs: ['package', 'build', 'etcd-3.5', 'vscode-minimum'],
    environment: { ETCDSCOPE_VSCODE: 'minimum' },
  }),
];

/** The parts of `npm run test:all`, with their suites. Each is a job of .github/workflows/nightly.yml. */
const parts = {
  unit: ['types', 'lint', 'unit', 'translations'],
  integration: ['integration-3.5'],
  versions: ['integration-3.4', 'integration-3.6', 'integration-3.7', 'kine'],
  'kubernetes-1.34': ['control-plane-1.34'],
  'kubernetes-1.38': ['control-plane-1.38'],
  nodes: ['nodes'],
  host: ['host'],
  journeys: ['e2e'],
  release: ['release'],
};

export const partNames = Object.keys(parts);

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
    // Other suites keep the processors busy, so helper threads of the garbage collector would only add work.
    '--single-threaded-gc',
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

/** The controllers and the scheduler are those of 1.34 for each release of the API server. @returns {Suite} */
function controlPlane(release, needs, selection) {
  return mocha(`control-plane-${release}`, {
    folder: 'controlPlane',
    selection,
    needs: ['build', 'etcd-3.5', 'kubernetes', ...needs],
    load: loads.servers,
    environment: { ETCDSCOPE_KUBERNETES: release },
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
 * @param {readonly string[]} names Of suites.
 * @param {{ all?: boolean, part?: readonly string[], subject?: readonly string[], grep?: string }} options
 * @returns {readonly Suite[]}
 * @throws {Error} for an unknown suite, part or subject, and if no test file is left.
 */
export function chooseSuites(names, { all, part = [], subject, grep }) {
  const named = [...names, ...part.flatMap(suitesOfPart)].flatMap(suitesNamed);
  const isQuick = !all && !subject && named.length === 0;
  if (grep && isQuick) {
    throw new Error('Name the suite to search, as in: npm test -- unit --grep envelope');
  }
  const candidates = named.length > 0 ? named : suites.filter(({ kind }) => kind !== 'preparation');
  if (isQuick) {
    return withNeeds(candidates.filter(({ quick }) => quick).map(suite => withSelection(suite, suite.quick)));
  }
  const selection = { pattern: grep, paths: subject?.flatMap(pathsOfSubject) };
  const wanted = candidates
    .map(suite => withSelection(suite, selection))
    .filter(({ files = [] }) => !subject || files.length > 0);
  if (wanted.length === 0) {
    throw new Error(`These suites have no tests about ${subject.join(', ')}.`);
  }
  return withNeeds(wanted);
}

/** Narrows a suite to a selection, and adds its files. */
function withSelection(suite, narrower) {
  if (!suite.folder) {
    return suite;
  }
  const selection = { ...suite.selection, ...narrower };
  // The times of whole files say nothing about the few tests of a pattern.
  const maxProcesses = selection.pattern ? 1 : (selection.maxProcesses ?? suite.maxProcesses);
  return { ...suite, selection, maxProcesses, files: findTestFiles(suite.folder, selection) };
}

/** Adds the suites that these need, and returns all in the order in which they start. */
function withNeeds(wanted) {
  const needed = new Set(
    wanted.flatMap(({ needs = [], files = [], preparations = {} }) => [
      ...needs,
      ...files.map(file => preparations[file]),
    ]),
  );
  return suites.flatMap(
    suite => wanted.find(({ name }) => name === suite.name) ?? (needed.has(suite.name) ? suite : []),
  );
}

function suitesOfPart(name) {
  if (!partNames.includes(name)) {
    throw new Error(`There is no part "${name}". The parts are: ${partNames.join(', ')}.`);
  }
  return parts[name];
}

function suitesNamed(name) {
  const named = suites.filter(({ kind }) => kind !== 'preparation');
  const matching = named.filter(suite => suite.name === name || suite.name.startsWith(`${name}-`));
  if (matching.length === 0) {
    throw new Error(`There is no suite "${name}". The suites are: ${named.map(suite => suite.name).join(', ')}.`);
  }
  return matching;
}
