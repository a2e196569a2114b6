import { readdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { format } from 'node:util';
import { takeCoverage } from 'node:v8';
import Mocha from 'mocha';
import CountingReporter from '#test/support/countingReporter';
import { outputMark } from '#test/support/outputMark';
import { answerReviewsAsDialogs } from './reviewPages';
import { noteShownParts } from './shownParts';

/**
 * Called by VS Code in its extension host: runs the chosen host suites, or all of them, and rejects where a test
 * failed.
 */
export async function run(): Promise<void> {
  if (process.env.ETCDSCOPE_MARK_OUTPUT === '1') {
    Mocha.reporters.Base.consoleLog = printMarked;
  }
  noteShownParts();
  answerReviewsAsDialogs();
  try {
    const failures = await runSuites();
    if (failures > 0) {
      throw new Error(`${failures} host tests failed`);
    }
  } catch (error) {
    Mocha.reporters.Base.consoleLog(error);
    throw error;
  } finally {
    // VS Code ends this process before it can write its counts. Without `--coverage`, this does nothing.
    takeCoverage();
  }
}

async function runSuites(): Promise<number> {
  const mocha = new Mocha({
    ui: 'bdd',
    reporter: CountingReporter,
    timeout: 30_000,
    forbidOnly: true,
    color: process.env.ETCDSCOPE_COLOR === '1',
    grep: process.env.ETCDSCOPE_GREP || undefined,
  });
  const files = process.env.ETCDSCOPE_HOST_FILES ? process.env.ETCDSCOPE_HOST_FILES.split(delimiter) : listAllFiles();
  if (files.length === 0) {
    throw new Error('No host test was found.');
  }
  for (const file of files.sort()) {
    mocha.addFile(file);
  }
  return await new Promise<number>(resolve => mocha.run(resolve));
}

function listAllFiles(): string[] {
  const names = readdirSync(__dirname, { recursive: true, encoding: 'utf8' });
  return names.filter(name => name.endsWith('.test.js')).map(name => join(__dirname, name));
}

function printMarked(...values: unknown[]): void {
  for (const line of format(...values).split('\n')) {
    console.log(outputMark + line);
  }
}
