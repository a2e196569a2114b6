/**
 * Runs every check and suite, or those named, and ends with one line of numbers over all:
 *
 *   npm test [-- [suite…] [--grep pattern] [--changed] [--pictures] [--times] [--update]]
 *
 * A name also stands for all suites that begin with it: `integration`, `host`. With `--changed`, only the test files run whose
 * inputs changed since they last passed (testInputs.mjs). With `--pictures`, the suite e2e replaces those in docs/.
 * With `--times`, test/fileSeconds.json is renewed, by which the files are divided among processes. With `--update`, the
 * lists that tests compare with are written anew (test/support/goldenFile.ts).
 */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { availableParallelism, cpus, tmpdir } from 'node:os';
import { dirname, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { endCommandsWithProcess, node, npm, runWithOutput } from './commands.mjs';
import { installDependencies, isInstallationStale, requireNode } from './install.mjs';
import { TestInputs } from './testInputs.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const compiled = 'dist/tests/test';
/** @type {Result} */
const nothing = { passed: 0, failed: 0, failures: [], skipped: [], files: {} };
/** The exit code by which a suite says that it cannot run on this machine. */
const unavailableExitCode = 77;
/** Windows and servers take memory and ports, too. */
const processors = Math.min(availableParallelism(), 6);
/**
 * How much of a processor a process of each kind keeps busy, in percent. Processes start as long as their sum stays within the capacity:
 * enough to fill the pauses of the others. A window is a browser, a server, an extension host and etcd, which all work at the same moments.
 */
const loads = { computing: 100, window: Math.min(processors, 2) * 125, servers: 60, waiting: 30 };
const capacity = processors * 125;
/** How long each test file took when this was last renewed, in seconds, by its path in the folder of compiled tests. */
const fileSecondsFile = join(root, 'test/fileSeconds.json');
/** For a file that is new since then. */
const usualSeconds = { kine: 30, e2e: 30, host: 5, integration: 5, unit: 1 };
/** Less work is not worth another process. */
const minProcessSeconds = 15;
/** The fingerprints of the test files that passed on this machine, by suite and file. */
const passesFile = join(root, '.cache/passedTests.json');

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {import('./commands.mjs').Command} command
 * @property {string} [folder] Of its test files, which are appended to the command.
 * @property {string} [tag] Which a test file must contain to be of interest.
 * @property {number} [load] Of one of its processes, see {@link loads}.
 * @property {readonly number[]} [shares] In which proportions the files are divided among processes.
 * @property {readonly string[]} [needs] Suites that make what this one takes.
 * @property {readonly string[]} [after] Suites that must have ended, if they run at all.
 * @property {string} [etcd] The suite that fetches its etcd, so that no test waits for that.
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
 * @property {number} [unchanged] How many files `--changed` omitted.
 * @property {string} [version] Of the etcd that it fetched.
 * @property {string} [problem] What failed of the suite as a whole.
 * @property {boolean} [isUnavailable] Whether it could not run on this machine.
 */

const { names, grep, renewsTimes, onlyChanged } = parseArguments(process.argv.slice(2));
/** @type {Record<string, number>} */
const fileSeconds = JSON.parse(readFileSync(fileSecondsFile, 'utf8'));

/** In the order in which they start. Each comes after those that it waits for. @type {readonly Suite[]} */
const suites = [
  { name: 'package', command: npm('run', '--silent', 'package'), minutes: 5 },
  { name: 'types', command: node('node_modules/typescript/bin/tsc'), minutes: 5 },
  { name: 'types-media', command: node('node_modules/typescript/bin/tsc', '-p', 'media'), minutes: 5 },
  // It leaves the readable form of the extension for the suites that load the checkout.
  { name: 'build', command: node('scripts/build.mjs', '--tests'), after: ['package'], minutes: 5 },
  { name: 'lint', command: node('node_modules/@biomejs/biome/bin/biome', 'check'), minutes: 5 },
  etcdSuite('3.5'),
  etcdSuite('3.4'),
  // Built from their Go modules on first use, which takes 2 minutes each: without a name, only the newest one is.
  etcdSuite('3.7'),
  etcdSuite('3.6', ['--cached']),
  mochaSuite('unit', 'unit', { needs: ['package', 'build'], load: loads.computing, testTimeout: 60_000, minutes: 15 }),
  hostSuite('host-development', [], ['build']),
  integrationSuite('3.5'),
  integrationSuite('3.4', { selection: ['--grep=@anyEtcd', '--invert'] }),
  newEtcdSuite('3.7'),
  newEtcdSuite('3.6'),
  // Two releases, built from their Go modules on first use: the newest one only if the suite is named.
  mochaSuite('kine', 'kine', {
    needs: ['build'],
    load: loads.servers,
    shares: [1],
    testTimeout: 120_000,
    minutes: 30,
    environment: { ETCDSCOPE_BUILD_KINE: names.includes('kine') ? '1' : '0' },
  }),
  // The tests with this tag, from the package; then the same on the oldest VS Code that the manifest allows.
  hostSuite('host-packaged', ['--packaged'], ['package', 'build'], '@packaged'),
  hostSuite('host-minimum', ['--packaged'], ['package', 'build'], '@packaged', { ETCDSCOPE_VSCODE: 'minimum' }),
  mochaSuite('e2e', 'e2e', {
    needs: ['package', 'build'],
    etcd: 'etcd-3.5',
    load: loads.window,
    // Nothing comes after them to fill a gap, so the last processes are short.
    shares: [6, 2, 1].flatMap(share => Array(Math.floor(capacity / loads.window)).fill(share)),
    testTimeout: 120_000,
    minutes: 40,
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
  return { name: `etcd-${version}`, command, counts: true, needs: ['build'], load: capacity, minutes: 15 };
}

/** @returns {Suite} */
function integrationSuite(version, options = {}) {
  return mochaSuite(`integration-${version}`, 'integration', {
    needs: ['build'],
    etcd: `etcd-${version}`,
    load: loads.servers,
    testTimeout: 60_000,
    minutes: 15,
    environment: { ETCDSCOPE_ETCD: version },
    ...options,
  });
}

/** Skipped if its release cannot be had. @returns {Suite} */
function newEtcdSuite(version) {
  const few = { selection: ['--grep=@newEtcd'], tag: '@newEtcd', load: loads.waiting, shares: [1] };
  return integrationSuite(version, { needs: ['build', `etcd-${version}`], ...(!grep && few) });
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
  const shares = Array(Math.floor(capacity / rest.load)).fill(1);
  return { name, command, folder, shares, counts: true, ...rest };
}

/** @returns {Suite} */
function hostSuite(name, args, needs, tag, environment = {}) {
  return {
    name,
    command: node('--enable-source-maps', `${compiled}/support/vscode/runHostTests.js`, ...args),
    folder: 'host',
    tag: grep ? undefined : tag,
    counts: true,
    needs,
    etcd: 'etcd-3.5',
    load: loads.window,
    // Longer than the window's own limit, so that the run ends with a report.
    minutes: 30,
    environment: { ...environment, ...((grep ?? tag) && { ETCDSCOPE_GREP: grep ?? tag }) },
  };
}

function parseArguments(args) {
  const names = [];
  let grep;
  let renewsTimes = false;
  let onlyChanged = false;
  for (let index = 0; index < args.length; index++) {
    if (args[index] === '--grep') {
      grep = args[++index];
    } else if (args[index] === '--pictures') {
      process.env.ETCDSCOPE_PICTURES = '1';
    } else if (args[index] === '--update') {
      process.env.ETCDSCOPE_UPDATE = '1';
    } else if (args[index] === '--changed') {
      onlyChanged = true;
    } else if (args[index] === '--times') {
      renewsTimes = true;
    } else {
      names.push(args[index]);
    }
  }
  return { names, grep, renewsTimes, onlyChanged };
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
      for (const need of [...(suite.needs ?? []), suite.etcd]) {
        chosen.add(need);
      }
    }
  }
  return suites.filter(suite => chosen.has(suite.name));
}

/**
 * @typedef {object} Run What the suites of one run share.
 * @property {string} folder For what processes report, and for their caches.
 * @property {Map<string, Promise<Result>>} results
 * @property {ReturnType<typeof makeTranscript>} transcript
 * @property {ReturnType<typeof makeQueue>} enqueue
 * @property {TestInputs | undefined} inputs Unless only some tests of each file run.
 * @property {Record<string, string>} passes See {@link passesFile}.
 */

/**
 * @param {Suite} suite
 * @param {Run} run
 * @returns {Promise<Result>}
 */
async function runSuite(suite, run) {
  const earlier = new Map();
  for (const name of [...(suite.needs ?? []), ...(suite.after ?? []), suite.etcd]) {
    earlier.set(name, await run.results.get(name));
  }
  const broken = suite.needs?.find(need => earlier.get(need).failed > 0);
  const unavailable = suite.needs?.find(need => earlier.get(need).isUnavailable);
  if (broken) {
    return failedAltogether(`not run, because ${broken} failed`);
  }
  if (unavailable) {
    return { ...nothing, skipped: [{ title: 'the whole suite', reason: `it needs ${unavailable}` }] };
  }
  const { CHROMIUM_BIN, ETCDSCOPE_HOST } = process.env;
  const conditions = [process.version, earlier.get(suite.etcd)?.version, CHROMIUM_BIN, ETCDSCOPE_HOST];
  const all = filesOf(suite).map(file => ({
    file,
    key: `${suite.name} ${compiledName(file)}`,
    fingerprint: run.inputs?.fingerprint(`test/${compiledName(file).replace(/js$/, 'ts')}`, conditions),
  }));
  const due = all.filter(({ key, fingerprint }) => !onlyChanged || !fingerprint || run.passes[key] !== fingerprint);
  const parts = suite.folder ? divideFiles(suite, due) : [[]];
  const results = await Promise.all(
    parts.map((part, index) =>
      run.enqueue(suite, async () => {
        const title = parts.length > 1 ? `${suite.name} ${index + 1} of ${parts.length}` : suite.name;
        const result = await runPart(suite, title, part, run);
        for (const { key, fingerprint } of run.inputs ? part : []) {
          run.passes[key] = result.failed === 0 && result.skipped.length === 0 ? fingerprint : undefined;
        }
        return result;
      }),
    ),
  );
  const count = key => results.reduce((sum, result) => sum + result[key], 0);
  const result = {
    ...results[0],
    passed: count('passed'),
    failed: count('failed'),
    failures: results.flatMap(({ failures }) => failures),
    skipped: results.flatMap(({ skipped }) => skipped),
    files: Object.assign({}, ...results.map(({ files }) => files)),
    unchanged: all.length - due.length,
    problem: results.flatMap(({ problem }) => problem || []).join('; '),
  };
  const isEmpty = result.passed + result.failed + result.skipped.length === 0;
  return isEmpty && !grep && !onlyChanged ? failedAltogether('has no tests') : result;
}

/** Runs one process of a suite, with a headline before its output and its numbers after it. */
async function runPart(suite, title, part, { folder, transcript }) {
  const since = Date.now();
  const before = processorTimes();
  const { print, end } = transcript.begin();
  print(headline(title));
  const files = part.map(({ file }) => file);
  const result = await runProcess(suite, files, join(folder, `${title}.json`), print).catch(error =>
    failedAltogether(String(error)),
  );
  const problem = result.problem ? `: ${result.problem}` : '';
  print(`${title}: ${numbers(result)} (${seconds(since)}, ${busyText(before)})${problem}\n`);
  end();
  return result;
}

/** Returns a function that runs a task of a suite when there is capacity for it. Earlier suites come first. */
function makeQueue() {
  const waiting = [];
  let used = 0;
  const startNext = () => {
    waiting.sort((a, b) => a.place - b.place);
    while (waiting.length > 0 && used + waiting[0].load <= capacity) {
      const { load, start } = waiting.shift();
      used += load;
      start();
    }
  };
  return async (suite, task) => {
    const { load = loads.computing } = suite;
    await new Promise(start => {
      waiting.push({ place: suites.indexOf(suite), load, start });
      setImmediate(startNext);
    });
    try {
      return await task();
    } finally {
      used -= load;
      // Not at once: the suites that waited for this one take their places first.
      setImmediate(startNext);
    }
  };
}

/** @param {Suite} suite */
function filesOf({ folder, tag }) {
  const directory = folder && join(root, compiled, folder);
  return (directory ? readdirSync(directory, { recursive: true, encoding: 'utf8' }) : [])
    .filter(name => name.endsWith('.test.js'))
    .map(name => join(directory, name))
    .filter(file => !tag || readFileSync(file, 'utf8').includes(tag));
}

/**
 * The test files of a suite for each of its processes: one after the other, the longest first, goes to the process that has the
 * least to do for its share.
 */
function divideFiles({ folder, shares = [1] }, tests) {
  const timed = tests
    .map(test => ({ test, seconds: fileSeconds[compiledName(test.file)] ?? usualSeconds[folder] }))
    .sort((a, b) => b.seconds - a.seconds);
  const total = timed.reduce((sum, { seconds }) => sum + seconds, 0);
  const count = grep ? 1 : Math.max(1, Math.floor(total / minProcessSeconds));
  const parts = shares.slice(0, count).map(share => ({ share, tests: [], seconds: 0 }));
  for (const { test, seconds } of timed) {
    const fullness = part => (part.seconds + seconds) / part.share;
    const part = parts.reduce((least, each) => (fullness(each) < fullness(least) ? each : least));
    part.tests.push(test);
    part.seconds += seconds;
  }
  return parts.map(part => part.tests).filter(part => part.length > 0);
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
      // From Node 22 on, which VS Code's server has. It compiles megabytes for each window.
      NODE_COMPILE_CACHE: join(dirname(report), 'compiled'),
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
  const counts = readJson(report);
  if (!counts) {
    return failedAltogether(`${ending}, without a report`);
  }
  if (counts.unavailable && code === unavailableExitCode) {
    return { ...nothing, isUnavailable: true, skipped: [{ title: 'the whole suite', reason: counts.unavailable }] };
  }
  return judge(counts, code === 0 ? undefined : ending);
}

/** Holds a report against the rules: a skipped test names its reason, and a process fails only by a test. */
function judge({ passed, failed, failures, skipped, running, version, files = {} }, ending) {
  const unexplained = skipped.filter(test => !test.reason);
  const problems = unexplained.map(test => `skipped without a reason: ${test.title}`);
  if (running) {
    problems.push(`${ending ?? 'ended early'} during the test "${running}"`);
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
    version,
    problem: problems.join('; '),
  };
}

/** @returns {Result} */
function failedAltogether(problem) {
  return { ...nothing, failed: 1, problem };
}

function readJson(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    // Not written, or not to its end.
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
  const start = Date.now();
  const before = processorTimes();
  /** @type {Run} */
  const run = {
    folder: mkdtempSync(join(tmpdir(), 'etcdscope-reports-')),
    results: new Map(),
    transcript: makeTranscript(),
    enqueue: makeQueue(),
    inputs: grep || process.env.ETCDSCOPE_GREP ? undefined : new TestInputs(root),
    passes: readJson(passesFile) ?? {},
  };
  for (const suite of chosen) {
    // What cannot even be started must not leave the other suites running without a report.
    run.results.set(
      suite.name,
      runSuite(suite, run).catch(error => failedAltogether(String(error))),
    );
  }
  /** @type {Map<string, Result>} */
  const results = new Map();
  for (const [name, result] of run.results) {
    results.set(name, await result);
  }
  // An extension host outlives its server by a moment, and writes its compiled code here when it ends. That must not cost the results.
  await rm(run.folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 }).catch(error =>
    console.log(`Left behind: ${run.folder} (${error.code})`),
  );
  mkdirSync(dirname(passesFile), { recursive: true });
  writeFileSync(passesFile, JSON.stringify(run.passes));
  if (renewsTimes) {
    renewTimes([...results.values()]);
  }
  process.stdout.write(headline(`all suites (${seconds(start)}, ${busyText(before)})`));
  return summarize(results);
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

/** Prints the numbers of each suite, what was skipped, then what failed, then the numbers as the very last line. Returns whether all is well. */
function summarize(results) {
  for (const [name, result] of results) {
    console.log(`${name}: ${numbers(result)}${result.unchanged ? `; ${result.unchanged} files are unchanged` : ''}`);
  }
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
