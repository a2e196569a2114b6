/** Measures which lines of `src` the tests run. V8 counts them, and c8 maps them back to the sources. */
import { join } from 'node:path';
import { node, runToEnd } from '../commands.mjs';
import { root } from './suites.mjs';

const reportFolder = 'test-results/coverage';

/** Makes each Node process of a test write its counts below the folder of the run when it ends. */
export function coverageEnvironment(runFolder) {
  return { NODE_V8_COVERAGE: join(runFolder, 'coverage') };
}

/** Writes the report, and returns its summary. */
export async function reportCoverage(runFolder) {
  const options = [
    `--temp-directory=${coverageEnvironment(runFolder).NODE_V8_COVERAGE}`,
    `--reports-dir=${reportFolder}`,
    '--reporter=html',
    '--reporter=json',
    '--reporter=text-summary',
    // Tests run the transpiled files and the bundles, so only the source maps say what belongs to `src`.
    '--exclude-after-remap',
    // c8 12 compares the sources of a bundle as URLs. With `src/**`, it would report all their lines as covered.
    '--include=**/src/**/*.ts',
    // The counts of hundreds of processes do not fit into memory at once.
    '--merge-async',
  ];
  const c8 = node('--max-old-space-size=8192', 'node_modules/c8/bin/c8.js', 'report', ...options);
  const summary = await runToEnd(c8, { cwd: root, maxSilentMilliseconds: 30 * 60_000 });
  return `${summary.trim()}\nThe lines are in ${reportFolder}/index.html.`;
}
