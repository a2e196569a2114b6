/** Decides how many processes run at once, and which test files each one gets. */
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname } from 'node:path/posix';

/** Windows and servers take memory and ports, too. */
const processors = Math.min(availableParallelism(), 6);
/** Processes start as long as the sum of their loads stays within this. With more, tests fail at their time limits. */
const capacity = processors * 100;

/**
 * How much of a processor a process of each kind keeps busy, in percent. A window is a browser, a server, an extension
 * host and etcd, which mostly wait for each other: two processors have room for two windows.
 */
export const loads = { computing: 100, window: 100, servers: 50, waiting: 30, all: capacity };

/** How long each test file took, in seconds, by its path below `test/`. */
const fileSecondsFile = new URL('../../test/fileSeconds.json', import.meta.url);
const fileSeconds = JSON.parse(readFileSync(fileSecondsFile, 'utf8'));
/** For a file without an entry. */
const usualSeconds = { e2e: 20, unit: 1, other: 5 };
/** Less work is not worth another process. */
const minProcessSeconds = 15;
/** A suite gets this many times the processes that fit at once, so that no processor waits long for the last one. */
const rounds = 2;

/**
 * Returns a function that runs a task of a suite when there is capacity for it. Of the tasks that fit, those of earlier
 * suites come first.
 * @param {readonly import('./suites.mjs').Suite[]} suites
 */
export function createQueue(suites) {
  const waiting = [];
  let used = 0;
  const startNext = () => {
    waiting.sort((a, b) => a.place - b.place);
    for (const entry of [...waiting]) {
      if (used + entry.load <= capacity) {
        waiting.splice(waiting.indexOf(entry), 1);
        used += entry.load;
        entry.start();
      }
    }
  };
  return async (suite, task) => {
    await new Promise(start => {
      waiting.push({ place: suites.indexOf(suite), load: suite.load, start });
      setImmediate(startNext);
    });
    try {
      return await task();
    } finally {
      used -= suite.load;
      // The suites that waited for this one take their places first.
      setImmediate(startNext);
    }
  };
}

/**
 * Divides test files among the processes of a suite: the longest goes to the process that has the most room. Processes
 * that start later get less, so that all end at about the same time. The journeys of one folder stay together, because
 * they share a window.
 *
 * @param {import('./suites.mjs').Suite} suite
 * @param {readonly string[]} files Paths below `test/`.
 * @returns {string[][]} The files of each process.
 */
export function divideFiles({ folder, load, maxProcesses = Number.POSITIVE_INFINITY }, files) {
  const groups = new Map();
  for (const file of files) {
    const name = folder === 'e2e' && dirname(file) !== folder ? dirname(file) : file;
    const group = groups.get(name) ?? { files: [], seconds: 0 };
    group.files.push(file);
    group.seconds += fileSeconds[file] ?? usualSeconds[folder] ?? usualSeconds.other;
    groups.set(name, group);
  }
  const total = [...groups.values()].reduce((sum, { seconds }) => sum + seconds, 0);
  const count = Math.max(1, Math.floor(Math.min(maxProcesses, (rounds * capacity) / load, total / minProcessSeconds)));
  const runsInRounds = count * load > capacity;
  const parts = Array.from({ length: count }, (_, index) => ({
    files: [],
    seconds: 0,
    share: runsInRounds ? count - index : 1,
  }));
  for (const group of [...groups.values()].sort((a, b) => b.seconds - a.seconds)) {
    const fullness = ({ seconds, share }) => (seconds + group.seconds) / share;
    const part = parts.reduce((least, each) => (fullness(each) < fullness(least) ? each : least));
    part.files.push(...group.files);
    part.seconds += group.seconds;
  }
  return parts.map(part => part.files).filter(part => part.length > 0);
}

/**
 * Saves the longest time of each file, because some run in several suites. Files of at most a second need no entry.
 * @param {readonly import('./runSuite.mjs').Result[]} results
 */
export function renewFileSeconds(results) {
  const measured = {};
  for (const [file, milliseconds] of results.flatMap(({ files }) => Object.entries(files))) {
    measured[file] = Math.max(measured[file] ?? 0, Math.ceil(milliseconds / 1000));
  }
  const entries = Object.entries({ ...fileSeconds, ...measured })
    .filter(([file, seconds]) => seconds > 1 || !file.startsWith('unit/'))
    .sort(([a], [b]) => (a < b ? -1 : 1));
  writeFileSync(fileSecondsFile, `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`);
}
