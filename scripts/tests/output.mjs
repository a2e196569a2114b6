/** What a run of the tests prints: a line for each suite, then what was skipped, the failures, and the numbers. */

import { cpus } from 'node:os';
import { relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { logFolder, root } from './suites.mjs';

/** A preparation that took less had everything in the cache, and gets no line. */
const minPreparationMilliseconds = 10_000;
/** Without a status line, as in CI, a line at this interval says what is running. */
const progressMilliseconds = 45_000;
const maxProgressCharacters = 80;
const nameWidth = 18;
const countsWidth = 34;

/** @param {{ verbose?: boolean, hasStatusLine?: boolean }} options */
export function createOutput({ verbose, hasStatusLine = process.stdout.isTTY && !verbose }) {
  const start = Date.now();
  const before = processorTimes();
  /** When each suite that is running started. */
  const running = new Map();
  /** The last line that each suite has printed. */
  const lastLines = new Map();
  const showStatus = text =>
    hasStatusLine && process.stdout.write(`\r\x1b[K${text.slice(0, process.stdout.columns - 1)}`);
  const showRunning = () => showStatus(`  ${durationText(Date.now() - start)}  ${[...running.keys()].join(', ')}`);
  const printRunning = () => {
    for (const name of running.keys()) {
      console.log(`  ${durationText(Date.now() - start)}  ${name}: ${lastLines.get(name) ?? 'running'}`);
    }
  };
  const timer = hasStatusLine ? setInterval(showRunning, 1000) : setInterval(printRunning, progressMilliseconds);
  timer.unref();
  return {
    startSuite: ({ name }) => running.set(name, running.get(name) ?? Date.now()),
    relay: ({ name }, text) => {
      const line = stripVTControlCharacters(text)
        .trim()
        .split(/[\r\n]/)
        .at(-1)
        .trim();
      if (line !== '') {
        lastLines.set(name, line.slice(0, maxProgressCharacters));
      }
      if (verbose) {
        process.stdout.write(text);
      }
    },
    /** Prints the line of a suite, and returns its result. */
    endSuite: ({ name, kind }, result) => {
      const milliseconds = Date.now() - (running.get(name) ?? Date.now());
      running.delete(name);
      const mark = chooseMark(result);
      if (kind !== 'preparation' || mark === '✗' || milliseconds >= minPreparationMilliseconds) {
        const text = describeResult(kind, result);
        showStatus('');
        console.log(
          `${mark} ${name.padEnd(nameWidth)}${text.padEnd(countsWidth)}${durationText(milliseconds).padStart(6)}`,
        );
      }
      return result;
    },
    /** @param {readonly import('./runSuite.mjs').Result[]} results */
    summarize: results => {
      clearInterval(timer);
      showStatus('');
      const skipped = results.flatMap(result => result.skipped);
      const failures = results.flatMap(result => result.failures);
      for (const reason of new Set(skipped.map(test => test.reason))) {
        const [first, ...others] = skipped.filter(test => test.reason === reason);
        console.log(`\nSkipped ${first.title}${others.length > 0 ? ` and ${others.length} more` : ''}: ${reason}`);
      }
      for (const { title, message } of failures) {
        console.log(`\n✗ ${title}\n${message.replace(/^/gm, '    ')}`);
      }
      const took = `${durationText(Date.now() - start)}, processors ${busyPercent(before)} % busy`;
      console.log(`\nTook ${took}. The output of each suite is in ${relative(root, logFolder)}.`);
      const passed = results.reduce((sum, result) => sum + result.passed, 0);
      console.log(`${passed} passed, ${failures.length} failed, ${skipped.length} skipped`);
    },
  };
}

function chooseMark({ failures, unavailable }) {
  if (failures.length > 0) {
    return '✗';
  }
  return unavailable ? '–' : '✓';
}

function describeResult(kind, result) {
  if (result.unavailable) {
    return 'not run';
  }
  return kind === 'tests' ? countsText(result) : '';
}

function countsText({ passed, failures, skipped }) {
  const counts = Object.entries({ failed: failures.length, skipped: skipped.length }).filter(([, count]) => count > 0);
  return [`${String(passed).padStart(4)} passed`, ...counts.map(([word, count]) => `${count} ${word}`)].join(' · ');
}

/** As `minutes:seconds`. */
function durationText(milliseconds) {
  const seconds = Math.round(milliseconds / 1000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}

/** How long the processors worked and waited until now, in milliseconds. */
function processorTimes() {
  const times = cpus().map(({ times }) => times);
  const idle = times.reduce((sum, each) => sum + each.idle, 0);
  return { idle, all: times.flatMap(Object.values).reduce((sum, each) => sum + each, 0) };
}

/** This decides whether more processes would make a run faster. */
function busyPercent(before) {
  const { idle, all } = processorTimes();
  return Math.round(100 * (1 - (idle - before.idle) / Math.max(1, all - before.all)));
}
