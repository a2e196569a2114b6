/** Runs checks and tests, and ends with one line of numbers. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { endCommandsWithProcess } from './commands.mjs';
import { installDependencies, isInstallationStale, requireNode } from './install.mjs';
import { coverageEnvironment, reportCoverage } from './tests/coverage.mjs';
import { createOutput } from './tests/output.mjs';
import { failure, runSuite } from './tests/runSuite.mjs';
import { createQueue, renewFileSeconds } from './tests/schedule.mjs';
import { subjectNames } from './tests/subjects.mjs';
import { chooseSuites, logFolder, partNames } from './tests/suites.mjs';

// With the variables of a developer's own cluster, etcdctl refuses the options of the tests.
for (const name of Object.keys(process.env).filter(each => each.startsWith('ETCDCTL_'))) {
  delete process.env[name];
}

const usage = `  npm test                           the quick selection
  npm test -- --subject watch        everything about a subject, in all suites
  npm test -- unit host              all tests of these suites; a name also selects the suites that begin with it
  npm test -- integration-3.5        one version only; for the host, that is host-development
  npm run test:all                   everything
  npm run test:all -- --part host    one part of it

  --subject NAME   can be repeated: ${subjectNames.join(', ')}
  --part NAME      can be repeated: ${partNames.join(', ')}
  --grep PATTERN   only the tests with such a title
  --verbose        prints each test, instead of only writing it to test-results/
  --update         renews the files that tests compare with (test/support/goldenFile.ts)
  --pictures       renews the pictures in docs/ (the suite e2e)
  --coverage       reports which lines of src have run, in test-results/coverage
  --times          renews test/fileSeconds.json, by which the files are divided among processes`;

async function main() {
  const flag = { type: 'boolean' };
  const { values: options, positionals: names } = parseArgs({
    allowPositionals: true,
    options: {
      help: flag,
      all: flag,
      part: { type: 'string', multiple: true },
      subject: { type: 'string', multiple: true },
      grep: { type: 'string' },
      verbose: flag,
      update: flag,
      pictures: flag,
      coverage: flag,
      times: flag,
    },
  });
  if (options.help) {
    console.log(usage);
    return true;
  }
  requireNode();
  endCommandsWithProcess();
  const suites = chooseSuites(names, options);
  const output = createOutput(options);
  if (isInstallationStale()) {
    const installation = { name: 'npm ci', kind: 'preparation' };
    console.log('Installing dependencies…');
    output.startSuite(installation);
    await installDependencies();
    output.endSuite(installation, { failures: [] });
  }
  rmSync(logFolder, { recursive: true, force: true });
  mkdirSync(logFolder, { recursive: true });
  const folder = mkdtempSync(join(tmpdir(), 'tests-'));
  /** @type {import('./tests/runSuite.mjs').Run} */
  const run = {
    folder,
    results: new Map(),
    enqueue: createQueue(suites),
    output,
    environment: {
      // Tests expect printed commands in their POSIX form, see src/core/base/localShell.ts.
      ...(process.platform === 'win32' && { SHELL: 'sh' }),
      ...(options.update && { ETCDSCOPE_UPDATE: '1' }),
      ...(options.pictures && { ETCDSCOPE_PICTURES: '1' }),
      ...(options.coverage && coverageEnvironment(folder)),
    },
  };
  for (const suite of suites) {
    const result = runSuite(suite, run).catch(error => failure(suite.name, String(error?.stack ?? error)));
    run.results.set(
      suite.name,
      result.then(ended => run.output.endSuite(suite, ended)),
    );
  }
  const results = await Promise.all(run.results.values());
  if (options.coverage) {
    console.log(await reportCoverage(folder));
  }
  // An extension host outlives its server by a moment, and writes its compiled code here when it ends.
  await rm(run.folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 }).catch(error =>
    console.log(`Could not remove ${run.folder} (${error.code}).`),
  );
  if (options.times) {
    renewFileSeconds(results);
  }
  if (options.grep && !results.some(({ files, failures }) => Object.keys(files).length + failures.length > 0)) {
    results.push(failure('--grep', `No test ran whose title matches ${options.grep}`));
  }
  run.output.summarize(results);
  return results.every(({ failures }) => failures.length === 0);
}

try {
  process.exitCode = (await main()) ? 0 : 1;
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  console.log('0 passed, 1 failed, 0 skipped');
  process.exitCode = 1;
}
