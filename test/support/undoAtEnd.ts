/** Undoes what a test has set up, so that it needs no `finally` and no `after` for that. */
import Mocha from 'mocha';

type Undo = () => void;

/** What to undo: first for the process, then for each suite that is running. */
const ofSuites: Undo[][] = [[]];
let ofTest: Undo[] | undefined;

// This also covers a benchmark, and a debugger that starts Mocha without our reporter.
process.once('exit', () => {
  endTest();
  undoAll(ofSuites.flat());
});

/**
 * Calls `undo` at the end of the test that is running, after its `afterEach` hooks. For a call in a `before` hook, that
 * is the end of the suite, after its `after` hooks. Otherwise it is the end of the process.
 * What was set up last is undone first.
 */
export function undoAtEnd(undo: Undo): void {
  (ofTest ?? ofSuites.at(-1))?.push(undo);
}

/** Learns from Mocha when tests and suites end. The reporter calls this, because all suites have it. */
export function followTests(runner: Mocha.Runner): void {
  const { EVENT_SUITE_BEGIN, EVENT_SUITE_END, EVENT_TEST_BEGIN, EVENT_HOOK_BEGIN } = Mocha.Runner.constants;
  // Mocha reports the end of a test before its `afterEach` hooks, so a test ends here when something else begins.
  runner.on(EVENT_TEST_BEGIN, () => {
    endTest();
    ofTest = [];
  });
  runner.on(EVENT_HOOK_BEGIN, ({ title }) => {
    if (title.startsWith('"after all"')) {
      endTest();
    }
  });
  runner.on(EVENT_SUITE_BEGIN, () => {
    endTest();
    ofSuites.push([]);
  });
  runner.on(EVENT_SUITE_END, () => {
    endTest();
    undoAll(ofSuites.pop() ?? []);
  });
}

function endTest(): void {
  undoAll(ofTest ?? []);
  ofTest = undefined;
}

function undoAll(list: readonly Undo[]): void {
  for (const undo of list.toReversed()) {
    undo();
  }
}
