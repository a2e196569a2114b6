import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import { parse } from 'yaml';
import { importScript, repositoryRoot } from '#test/support/repositoryRoot';

interface Suite {
  readonly name: string;
  readonly files?: readonly string[];
  readonly selection?: { readonly except?: string };
}

interface Runner {
  readonly partNames: readonly string[];
  readonly subjectNames: readonly string[];
  pathsOfSubject(name: string): readonly string[];
  chooseSuites(
    names: readonly string[],
    options: { all?: true; part?: readonly string[]; subject?: readonly string[] },
  ): Suite[];
  createOutput(options: { hasStatusLine: boolean }): {
    startSuite(suite: Suite): void;
    relay(suite: Suite, text: string): void;
  };
}

describe('the test runner', () => {
  let runner: Runner;
  const filesIn = (suites: readonly Suite[]) => new Set(suites.flatMap(({ files = [] }) => files));
  const namesIn = (suites: readonly Suite[]) => new Set(suites.map(({ name }) => name));
  const everything = () => runner.chooseSuites([], { all: true });

  before(async () => {
    const scripts = ['suites', 'subjects', 'output'].map(name => importScript(`tests/${name}.mjs`));
    runner = Object.assign({}, ...(await Promise.all(scripts)));
  });

  it('has a subject for each test file, see scripts/tests/subjects.mjs', () => {
    const covered = filesIn(runner.chooseSuites([], { subject: runner.subjectNames }));
    assert.deepEqual(
      [...filesIn(everything())].filter(file => !covered.has(file)),
      [],
    );
  });

  it('adds no path to a subject that has no tests', () => {
    const files = [...filesIn(everything())].join('\n');
    const added = runner.subjectNames.flatMap(name => runner.pathsOfSubject(name).slice(1));
    assert.deepEqual(
      added.filter(path => !new RegExp(`^\\w+/${path}[./]`, 'm').test(files)),
      [],
    );
  });

  it('runs the slow tests and the journeys of a subject, and prepares only what they need', () => {
    const suites = runner.chooseSuites([], { subject: ['watch'] });
    assert.ok(filesIn(suites).has('integration/watch/million.test.js'));
    assert.ok(filesIn(suites).has('e2e/history/watch.test.js'));
    assert.ok(!filesIn(suites).has('e2e/history/timelineJourney.test.js'));
    assert.ok(suites.every(({ selection }) => !selection?.except));
    assert.ok(!namesIn(suites).has('kubernetes'));
  });

  it('has one integration file for each subject in its quick selection', () => {
    const quick = [...filesIn(runner.chooseSuites([], {}))].filter(file => file.startsWith('integration/'));
    const folders = readdirSync(join(repositoryRoot, 'test/integration')).filter(name => name !== 'core');
    assert.deepEqual(
      quick.map(file => file.split('/')[1]),
      folders.sort(),
    );
  });

  it('runs everything in the jobs of the nightly workflow', () => {
    const workflow = parse(readFileSync(join(repositoryRoot, '.github/workflows/nightly.yml'), 'utf8'));
    const { part } = workflow.jobs['test-all'].strategy.matrix;
    assert.deepEqual(part, runner.partNames);
    assert.deepEqual(namesIn(runner.chooseSuites([], { all: true, part })), namesIn(everything()));
  });

  it('refuses a choice that would test nothing', () => {
    assert.throws(() => runner.chooseSuites([], { subject: ['wacth'] }), /The subjects are: access,/);
    assert.throws(() => runner.chooseSuites([], { part: ['windows'] }), /The parts are: unit,/);
    assert.throws(() => runner.chooseSuites(['kine'], { subject: ['export'] }), /no tests/);
  });

  it('says within a minute what is running, also without a terminal', () => {
    const log = mock.method(console, 'log', () => undefined);
    mock.timers.enable({ apis: ['setInterval'] });
    try {
      const output = runner.createOutput({ hasStatusLine: false });
      output.startSuite({ name: 'vscode' });
      output.relay({ name: 'vscode' }, 'Installing the server\n');
      mock.timers.tick(59_000);
      assert.match(String(log.mock.calls[0]?.arguments[0]), /vscode: Installing the server/);
    } finally {
      mock.timers.reset();
      log.mock.restore();
    }
  });
});
