/** Runs the processes of one suite, and reads what they report (test/support/suiteReport.ts). */
import { appendFileSync, chmodSync, mkdtempSync, readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { runWithOutput } from '../commands.mjs';
import { divideFiles } from './schedule.mjs';
import { logFolder, root } from './suites.mjs';

const compiled = join(root, 'dist/tests/test');
/** The exit code by which a process says that it cannot run on this machine. */
const unavailableExitCode = 77;
/**
 * Longer than the time limit of any test. Each test prints a line when it ends, and so do downloads and compilers while
 * they work.
 */
const maxSilentMinutes = 16;
/** How much of its output is shown of a process that failed outside of a test. */
const maxShownCharacters = 6000;

/**
 * @typedef {object} Result
 * @property {number} passed
 * @property {readonly { title: string, message: string }[]} failures
 * @property {readonly { title: string, reason: string }[]} skipped
 * @property {Record<string, number>} files How long the tests of each file took, in milliseconds, by its path below
 * `test/`.
 * @property {string} [unavailable] Why it cannot run on this machine.
 */

/**
 * @typedef {object} Run What the suites of one run share.
 * @property {string} folder For what processes report, and for their caches.
 * @property {Map<string, Promise<Result>>} results
 * @property {ReturnType<typeof import('./schedule.mjs').createQueue>} enqueue
 * @property {ReturnType<typeof import('./output.mjs').createOutput>} output
 * @property {NodeJS.ProcessEnv} environment
 */

/** @type {Result} */
const nothing = { passed: 0, failures: [], skipped: [], files: {} };

/** @returns {Result} */
export function failure(title, message) {
  return { ...nothing, failures: [{ title, message }] };
}

/**
 * @param {import('./suites.mjs').Suite} suite
 * @param {Run} run
 * @returns {Promise<Result>}
 */
export async function runSuite(suite, run) {
  await Promise.all((suite.after ?? []).map(name => run.results.get(name)));
  for (const need of suite.needs ?? []) {
    const { failures, unavailable } = await run.results.get(need);
    if (failures.length > 0 || unavailable) {
      return notRun(suite, unavailable ?? `${need} failed`);
    }
  }
  const parts = suite.files ? divideFiles(suite, suite.files) : [[]];
  const results = await Promise.all(
    parts.map((files, index) => {
      const name = parts.length > 1 ? `${suite.name}.${index + 1}` : suite.name;
      return run.enqueue(suite, () => runProcess(suite, name, files, run));
    }),
  );
  const result = {
    passed: results.reduce((sum, { passed }) => sum + passed, 0),
    failures: results.flatMap(({ failures }) => failures),
    skipped: results.flatMap(({ skipped }) => skipped),
    files: Object.assign({}, ...results.map(({ files }) => files)),
    unavailable: results.find(({ unavailable }) => unavailable)?.unavailable,
  };
  const isEmpty = result.passed + result.failures.length + result.skipped.length === 0;
  return isEmpty && suite.kind === 'tests' && !suite.selection?.pattern
    ? failure(suite.name, 'It has no tests.')
    : result;
}

/** @returns {Result} */
function notRun({ name, kind }, reason) {
  return { ...nothing, unavailable: reason, skipped: kind === 'preparation' ? [] : [{ title: name, reason }] };
}

function testPath(file) {
  return relative(compiled, file).replaceAll(sep, '/');
}

/** @returns {Promise<Result>} */
async function runProcess(suite, name, files, { folder, output, environment }) {
  const reportFile = join(folder, `${name}.json`);
  const { only, except, pattern } = suite.selection ?? {};
  const conditions = [only && `(?=.*(?:${only}))`, except && `(?!.*${except})`, pattern && `(?=.*(?:${pattern}))`];
  const selection = [`--grep=^${conditions.filter(Boolean).join('')}`];
  const args = suite.folder ? [...selection, ...files.map(file => relative(root, join(compiled, file)))] : [];
  const options = {
    cwd: root,
    environment: {
      // From Node 22 on, which VS Code's server has. It compiles megabytes for each window.
      NODE_COMPILE_CACHE: join(folder, 'compiled'),
      ...process.env,
      ...environment,
      ...suite.environment,
      ...((suite.folder === 'host' || suite.folder === 'e2e') && { TMPDIR: temporaryFolder(folder) }),
      ETCDSCOPE_TEST_REPORT: reportFile,
    },
    maxSilentMilliseconds: maxSilentMinutes * 60_000,
  };
  let printed = '';
  output.startSuite(suite);
  const { code, isStalled } = await runWithOutput([...suite.command, ...args], options, text => {
    printed = (printed + text).slice(-maxShownCharacters);
    appendFileSync(join(logFolder, `${name}.log`), text);
    output.relay(suite, text);
  });
  const ending = isStalled ? `It made no progress for ${maxSilentMinutes} minutes` : `It ended with ${code}`;
  const report = readReport(reportFile);
  if (report?.unavailable && code === unavailableExitCode) {
    return notRun(suite, report.unavailable);
  }
  if (suite.kind !== 'tests' && code === 0) {
    return { ...nothing, passed: suite.kind === 'check' ? 1 : 0 };
  }
  if (!report) {
    return failure(name, `${ending}:\n${printed.trim()}`);
  }
  const failures = report.failures.map(({ title, message }) => ({ title: `${suite.name}: ${title}`, message }));
  for (const { title } of report.skipped.filter(({ reason }) => !reason)) {
    failures.push({ title: `${suite.name}: ${title}`, message: 'It was skipped without a reason.' });
  }
  if (report.running || (code !== 0 && failures.length === 0)) {
    const when = report.running ? `during the test "${report.running}"` : 'although no test failed';
    failures.push({ title: name, message: `${ending} ${when}:\n${printed.trim()}` });
  }
  return {
    passed: report.passed,
    failures,
    skipped: report.skipped.filter(({ reason }) => reason),
    files: Object.fromEntries(Object.entries(report.files ?? {}).map(([file, time]) => [testPath(file), time])),
  };
}

/**
 * Windows get their own, because their tests check what the extension leaves in it while other suites run. Like /tmp,
 * it is open to all users: sshd runs as a different one. The name is short, because the path of a socket has at most
 * 103 bytes.
 */
function temporaryFolder(parent) {
  const folder = mkdtempSync(parent + sep);
  chmodSync(parent, 0o711);
  chmodSync(folder, 0o1777);
  return folder;
}

function readReport(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    // The process ended before it had written the file completely.
    return undefined;
  }
}
