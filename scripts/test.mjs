/**
 * Runs every check and suite, or those named, and ends with one line of numbers over all:
 *
 *   npm test [-- [suite…] [--grep pattern] [--pictures] [--times] [--update]]
 *
 * A name also stands for all suites that begin with it: `integration`, `host`. With `--pictures`, the suite e2e replaces those in
 * docs/. With `--times`, test/fileSeconds.json is renewed, by which the files are divided among processes. With `--update`, the
 * lists that tests compare with are written anew (test/support/goldenFile.ts).
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, cpus, tmpdir } from 'node:os';
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { endCommandsWithProcess, node, npm, runWithOutput } from './commands.mjs';
import { installDependencies, isInstallationStale, requireNode } from './install.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const compiled = 'dist/tests/test';
/** @type {Result} */
const nothing = { passed: 0, failed: 0, failures: [], skipped: [], files: {} };
/** The exit code by which a suite says that it cannot run on this machine. */
const unavailableExitCode = 77;
/** Windows and servers take memory and ports, too. */
const maxProcesses = 6;
const processors = Math.min(availableParallelism(), maxProcesses);
/** How long each test file took when this was last renewed, in seconds, by its path in the folder of compiled tests. */
const fileSecondsFile = join(root, 'test/fileSeconds.json');
/** For a file that is new since then. */
const usualSeconds = 5;

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {import('./commands.mjs').Command} command
 * @property {string} [folder] Of its test files, which are appended to the command.
 * @property {number} [processes] Among how many processes the files are divided.
 * @property {readonly string[]} [needs] Suites that make what this one takes.
 * @property {boolean} [counts] Whether it reports numbers of its own; else it counts as one test.
 * @property {NodeJS.ProcessEnv} [environment]
 * @property {number} minutes After which it is ended.
 */

/**
 * @typedef {object} Result
 * @property {number} passed
 * @property {number} failed
 * @property {readonly { title: string, message: string }[]} failures Of the tests that failed, how.
 * @property {readonly { title: string, reason: string }[]} skipped
 * @property {Record<string, number>} files How long the tests of each file took, in milliseconds.
 * @property {string} [problem] What failed of the suite as a whole.
 * @property {boolean} [isUnavailable] Whether it could not run on this machine.
 */

const { names, grep, renewsTimes } = parseArguments(process.argv.slice(2));
/** @type {Record<string, number>} */
const fileSeconds = JSON.parse(readFileSync(fileSecondsFile, 'utf8'));

/** @type {readonly Suite[]} */
const suites = [
  { name: 'types', command: node('node_modules/typescript/bin/tsc'), minutes: 5 },
  { name: 'types-media', command: node('node_modules/typescript/bin/tsc', '-p', 'media'), minutes: 5 },
  { name: 'lint', command: node('node_modules/@biomejs/biome/bin/biome', 'check'), minutes: 5 },
  // Before the build, which then leaves the readable form of the extension for the suites that load the checkout.
  { name: 'package', command: npm('run', '--silent', 'package'), minutes: 5 },
  { name: 'build', command: node('scripts/build.mjs', '--tests'), minutes: 5 },
  mochaSuite('unit', 'unit', { needs: ['package', 'build'], testTimeout: 60_000, minutes: 15 }),
  mochaSuite('e2e', 'e2e', { needs: ['package', 'build'], testTimeout: 120_000, minutes: 40 }),
  integrationSuite('3.5'),
  // One window after the other: two at once keep the processors as busy, and each of them waits for the other.
  hostSuite('host-development', [], ['build']),
  integrationSuite('3.4', ['--grep=@anyEtcd', '--invert']),
  // Built from their Go modules on first use, which takes 2 minutes each: without a name, only the newest one is.
  etcdSuite('3.7'),
  integrationSuite('3.7', ['--grep=@newEtcd'], ['etcd-3.7']),
  etcdSuite('3.6', ['--cached']),
  integrationSuite('3.6', ['--grep=@newEtcd'], ['etcd-3.6']),
  // The tests with this tag, from the package; then the same on the oldest VS Code that the manifest allows.
  hostSuite('host-packaged', ['--packaged'], ['package', 'build'], { ETCDSCOPE_GREP: '@packaged' }),
  hostSuite('host-minimum', ['--packaged'], ['package', 'build'], {
    ETCDSCOPE_GREP: '@packaged',
    ETCDSCOPE_VSCODE: 'minimum',
  }),
];

/**
 * Builds a release of etcd, so that no test waits for that. Says so where that is not possible.
 * @returns {Suite}
 */
function etcdSuite(version, args = []) {
  const command = node(
    '--enable-source-maps',
    `${compiled}/support/etcd/prepareEtcd.js`,
    version,
    ...(names.length > 0 ? [] : args),
  );
  return { name: `etcd-${version}`, command, counts: true, needs: ['build'], minutes: 15 };
}

/** @returns {Suite} */
function integrationSuite(version, selection, needs = []) {
  return mochaSuite(`integration-${version}`, 'integration', {
    needs: ['build', ...needs],
    selection,
    // Its tests wait for servers a third of their time.
    processes: processors + 1,
    // A server may have to be fetched first.
    testTimeout: 60_000,
    minutes: 15,
    environment: { ETCDSCOPE_ETCD: version },
  });
}

/**
 * @param {{ selection?: readonly string[] }} options The tests to run unless `--grep` names others.
 * @returns {Suite}
 */
function mochaSuite(name, folder, { testTimeout, selection = [], ...rest }) {
  const command = node(
    '--enable-source-maps',
    'node_modules/mocha/bin/mocha.js',
    '--forbid-only',
    `--timeout=${testTimeout}`,
    `--reporter=./${compiled}/support/countingReporter.js`,
    '--reporter-option=watchLeaks=true',
    ...(grep ? [`--grep=${grep}`] : selection),
  );
  return { name, command, folder, processes: processors, counts: true, ...rest };
}

/** @returns {Suite} */
function hostSuite(name, args, needs, selection = {}) {
  const environment = { ...selection, ...(grep && { ETCDSCOPE_GREP: grep }) };
  const command = node('--enable-source-maps', `${compiled}/support/vscode/runHostTests.js`, ...args);
  // Longer than the window's own limit, so that the run ends with a report.
  return { name, command, counts: true, needs, minutes: 30, environment };
}

function parseArguments(args) {
  const names = [];
  let grep;
  let renewsTimes = false;
  for (let index = 0; index < args.length; index++) {
    if (args[index] === '--grep') {
      grep = args[++index];
    } else if (args[index] === '--pictures') {
      process.env.ETCDSCOPE_PICTURES = '1';
    } else if (args[index] === '--update') {
      process.env.ETCDSCOPE_UPDATE = '1';
    } else if (args[index] === '--times') {
      renewsTimes = true;
    } else {
      names.push(args[index]);
    }
  }
  return { names, grep, renewsTimes };
}

/** The suites to run: the named ones and, before them, what they need. */
function choose() {
  if (names.length === 0) {
    return suites;
  }
  const chosen = new Set();
  for (const name of names) {
    const matching = suites.filter(suite => suite.name === name || suite.name.startsWith(`${name}-`));
    if (matching.length === 0) {
      throw new Error(`There is no suite "${name}". There are: ${suites.map(suite => suite.name).join(', ')}.`);
    }
    for (const suite of matching) {
      chosen.add(suite.name);
      for (const need of suite.needs ?? []) {
        chosen.add(need);
      }
    }
  }
  return suites.filter(suite => chosen.has(suite.name));
}

/**
 * @param {Suite} suite
 * @param {string} reports A folder for what suites report.
 * @returns {Promise<Result>}
 */
async function runSuite(suite, reports) {
  const transcript = makeTranscript();
  const results = await Promise.all(
    divideFiles(suite).map(async (files, index) => {
      const { print, end } = transcript.begin();
      const result = await runProcess(suite, files, join(reports, `${suite.name}-${index}.json`), print);
      end();
      return result;
    }),
  );
  const count = key => results.reduce((sum, result) => sum + result[key], 0);
  return {
    passed: count('passed'),
    failed: count('failed'),
    failures: results.flatMap(({ failures }) => failures),
    skipped: results.flatMap(({ skipped }) => skipped),
    files: Object.assign({}, ...results.map(({ files }) => files)),
    isUnavailable: results.some(({ isUnavailable }) => isUnavailable),
    problem: results.flatMap(({ problem }) => problem || []).join('; '),
  };
}

/**
 * The test files of a suite for each of its processes: one after the other, the longest first, goes to the process that has the
 * least to do, so that all of them end at about the same time.
 */
function divideFiles({ folder, processes = 1 }) {
  if (!folder) {
    return [[]];
  }
  const directory = join(root, compiled, folder);
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter(name => name.endsWith('.test.js'))
    .map(name => join(directory, name))
    .map(file => ({ file, seconds: fileSeconds[compiledName(file)] ?? usualSeconds }))
    .sort((a, b) => b.seconds - a.seconds);
  const parts = Array.from({ length: grep ? 1 : Math.min(processes, files.length) }, () => ({ files: [], seconds: 0 }));
  for (const { file, seconds } of files) {
    const part = parts.reduce((least, each) => (each.seconds < least.seconds ? each : least));
    part.files.push(file);
    part.seconds += seconds;
  }
  return parts.map(part => part.files);
}

/** The name of a test file in {@link fileSecondsFile}. */
function compiledName(file) {
  return relative(join(root, compiled), file).replaceAll(sep, '/');
}

/** Keeps the longest time of each file: some run in several suites. */
function renewTimes(results) {
  const milliseconds = {};
  for (const { files } of results) {
    for (const [file, duration] of Object.entries(files)) {
      const name = compiledName(file);
      milliseconds[name] = Math.max(milliseconds[name] ?? 0, duration);
    }
  }
  const measured = Object.entries(milliseconds).map(([name, duration]) => [name, Math.ceil(duration / 1000)]);
  const seconds = Object.fromEntries(
    [...Object.entries(fileSeconds), ...measured].sort(([a], [b]) => (a < b ? -1 : 1)),
  );
  writeFileSync(fileSecondsFile, `${JSON.stringify(seconds, null, 2)}\n`);
}

/**
 * @param {Suite} suite
 * @param {readonly string[]} files
 * @param {string} report The file for what the process reports.
 * @param {(text: string) => void} print
 * @returns {Promise<Result>}
 */
async function runProcess(suite, files, report, print) {
  const options = {
    cwd: root,
    environment: {
      ...(process.stdout.isTTY && { FORCE_COLOR: '1' }),
      ...process.env,
      ...suite.environment,
      ETCDSCOPE_TEST_REPORT: report,
    },
    timeoutMilliseconds: suite.minutes * 60_000,
  };
  const { code, timedOut } = await runWithOutput([...suite.command, ...files], options, print);
  const ending = timedOut ? `did not end within ${suite.minutes} minutes` : `ended with ${code}`;
  if (!suite.counts) {
    return code === 0 ? { ...nothing, passed: 1 } : failedAltogether(ending);
  }
  const counts = readReport(report);
  if (!counts) {
    return failedAltogether(`${ending}, without a report`);
  }
  if (counts.unavailable && code === unavailableExitCode) {
    return { ...nothing, isUnavailable: true, skipped: [{ title: 'the whole suite', reason: counts.unavailable }] };
  }
  return judge(counts, code === 0 ? undefined : ending);
}

/** Holds a report against the rules: a skipped test names its reason, a suite has tests, and it fails only by a test. */
function judge({ passed, failed, failures, skipped, running, files = {} }, ending) {
  const unexplained = skipped.filter(test => !test.reason);
  const problems = unexplained.map(test => `skipped without a reason: ${test.title}`);
  if (running) {
    problems.push(`${ending ?? 'ended early'} during the test "${running}"`);
  }
  if (passed + failed + skipped.length === 0 && !grep) {
    problems.push('has no tests');
  }
  if (ending && failed === 0 && problems.length === 0) {
    problems.push(`${ending}, although no test failed`);
  }
  return {
    passed,
    failed: failed + problems.length,
    failures,
    skipped: skipped.filter(test => test.reason),
    files,
    problem: problems.join('; '),
  };
}

/** @returns {Result} */
function failedAltogether(problem) {
  return { ...nothing, failed: 1, problem };
}

function readReport(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    // Not written, or not to its end: the caller counts that as a failure.
    return undefined;
  }
}

/** A line across the output, so that a suite is found again in a long log. */
function headline(text) {
  return `\n── ${text} ${'─'.repeat(Math.max(0, 100 - text.length))}\n`;
}

function seconds(since) {
  return `${((Date.now() - since) / 1000).toFixed(1)} s`;
}

/** How long the processors worked and waited until now, in milliseconds. */
function processorTimes() {
  const times = cpus().map(({ times }) => times);
  const idle = times.reduce((sum, each) => sum + each.idle, 0);
  return { idle, all: times.reduce((sum, each) => sum + Object.values(each).reduce((a, b) => a + b, 0), 0) };
}

/** What decides whether more processes would make a suite faster. */
function busyText(before) {
  const { idle, all } = processorTimes();
  const busy = 1 - (idle - before.idle) / Math.max(1, all - before.all);
  return `processors ${Math.round(busy * 100)} % busy`;
}

function numbers({ passed, failed, skipped }) {
  return `${passed} passed, ${failed} failed, ${skipped.length} skipped`;
}

async function main() {
  requireNode();
  endCommandsWithProcess();
  const chosen = choose();
  if (isInstallationStale()) {
    process.stdout.write(headline('npm ci'));
    await installDependencies();
  }
  const reports = mkdtempSync(join(tmpdir(), 'etcdscope-reports-'));
  const start = Date.now();
  /** @type {Map<string, Result>} */
  const results = new Map();
  for (const suite of chosen) {
    const since = Date.now();
    const before = processorTimes();
    process.stdout.write(headline(suite.name));
    const broken = suite.needs?.find(need => results.get(need)?.failed > 0);
    const unavailable = suite.needs?.find(need => results.get(need)?.isUnavailable);
    const result = broken
      ? failedAltogether(`not run, because ${broken} failed`)
      : unavailable
        ? { ...nothing, skipped: [{ title: 'the whole suite', reason: `it needs ${unavailable}` }] }
        : await runSuite(suite, reports);
    results.set(suite.name, result);
    const problem = result.problem ? `: ${result.problem}` : '';
    console.log(`${suite.name}: ${numbers(result)} (${seconds(since)}, ${busyText(before)})${problem}`);
  }
  rmSync(reports, { recursive: true, force: true });
  if (renewsTimes) {
    renewTimes([...results.values()]);
  }
  return summarize(results, start);
}

/** Keeps the output of processes apart: the one that began first prints as it runs, the others once it is their turn. */
function makeTranscript() {
  const parts = [];
  const flush = () => {
    while (parts.length > 0) {
      process.stdout.write(parts[0].texts.splice(0).join(''));
      if (!parts[0].hasEnded) {
        return;
      }
      parts.shift();
    }
  };
  return {
    begin: () => {
      const part = { texts: [], hasEnded: false };
      parts.push(part);
      return {
        print: text => {
          part.texts.push(text);
          flush();
        },
        end: () => {
          part.hasEnded = true;
          flush();
        },
      };
    },
  };
}

/** Prints what was skipped, then what failed, then the numbers as the very last line. Returns whether all is well. */
function summarize(results, start) {
  process.stdout.write(headline(`all suites (${seconds(start)})`));
  const total = { passed: 0, failed: 0, skipped: [] };
  for (const [name, result] of results) {
    total.passed += result.passed;
    total.failed += result.failed;
    total.skipped.push(...result.skipped);
    for (const { title, reason } of result.skipped) {
      console.log(`skipped: ${name}: ${title}: ${reason}`);
    }
  }
  for (const [name, result] of results) {
    if (result.problem) {
      console.log(`failed: ${name}: ${result.problem}`);
    }
    for (const { title, message } of result.failures) {
      console.log(`failed: ${name}: ${title}\n${message.replace(/^/gm, '    ')}`);
    }
  }
  console.log(numbers(total));
  return total.failed === 0;
}

try {
  process.exitCode = (await main()) ? 0 : 1;
} catch (error) {
  // Even then the last line is the numbers: nothing ran, and that is a failure.
  console.error(error instanceof Error ? error.message : error);
  console.log(numbers(failedAltogether('')));
  process.exitCode = 1;
}
