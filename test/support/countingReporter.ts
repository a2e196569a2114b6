import { stripVTControlCharacters } from 'node:util';
import Mocha from 'mocha';
import { abandonWaits } from './eventually';
import { skipReason } from './skip';
import { isolateState } from './stateFolder';
import { type SuiteReport, writeSuiteReport } from './suiteReport';
import { followTests } from './undoAtEnd';

/** Of the message and the stack of a failure. An assertion can quote megabytes. */
const maxFailureCharacters = 10_000;

/** How long open handles may outlive the last test. */
const leakMilliseconds = 10_000;

/** How many of the slowest tests and hooks are listed, and from which duration on. */
const maxSlowest = Number(process.env.SLOWEST ?? 10);
const slowMilliseconds = 1000;

/** Mocha's own report for people, and the numbers for `npm test`. */
export default class CountingReporter extends Mocha.reporters.Spec {
  private readonly report: SuiteReport = { passed: 0, failures: [], skipped: [] };
  private readonly durations: { title: string; milliseconds: number }[] = [];

  constructor(runner: Mocha.Runner, options: Mocha.MochaOptions) {
    super(runner, options);
    followTests(runner);
    isolateState(runner);
    const { EVENT_TEST_BEGIN, EVENT_TEST_END, EVENT_TEST_PASS, EVENT_TEST_FAIL, EVENT_TEST_PENDING } =
      Mocha.Runner.constants;
    const { EVENT_HOOK_END, EVENT_RUN_END } = Mocha.Runner.constants;
    for (const event of [EVENT_TEST_END, EVENT_HOOK_END]) {
      runner.on(event, (runnable: Mocha.Runnable) => {
        const { file, duration: milliseconds = 0 } = runnable;
        this.durations.push({ title: runnable.fullTitle(), milliseconds });
        if (file) {
          this.report.files ??= {};
          this.report.files[file] = (this.report.files[file] ?? 0) + milliseconds;
        }
      });
    }
    runner.on(EVENT_TEST_BEGIN, test => {
      // Written now: a test that never ends leaves no other trace.
      this.report.running = test.fullTitle();
      writeSuiteReport(this.report);
    });
    runner.on(EVENT_TEST_PASS, () => {
      this.report.passed++;
    });
    const errors: { title: string; error: unknown; waits: readonly string[] }[] = [];
    const noteFailures = () => {
      this.report.failures = errors.map(({ title, error, waits }) => ({ title, message: failureText(error, waits) }));
    };
    runner.on(EVENT_TEST_FAIL, (test, error: unknown) => {
      errors.push({ title: test.fullTitle(), error, waits: abandonWaits() });
      noteFailures();
    });
    if (options.reporterOptions?.watchLeaks) {
      // Mocha 12 emits these a second time, and otherwise ignores them. They would end the command line.
      process.on('unhandledRejection', (error: unknown) => {
        if (!errors.some(each => each.error === error)) {
          errors.push({ title: `An unhandled rejection, during or after: ${this.report.running}`, error, waits: [] });
          noteFailures();
          writeSuiteReport(this.report);
        }
      });
    }
    runner.on(EVENT_TEST_PENDING, test => {
      this.report.skipped.push({ title: test.fullTitle(), reason: skipReason(test) });
    });
    runner.on(EVENT_RUN_END, () => {
      delete this.report.running;
      // A hook can have added what it saw after the failure.
      noteFailures();
      writeSuiteReport(this.report);
      this.printSlowest();
      if (options.reporterOptions?.watchLeaks) {
        this.watchLeaks();
      }
    });
  }

  /** Hooks are listed too, because they start most servers and windows. */
  private printSlowest(): void {
    const slowest = this.durations
      .filter(({ milliseconds }) => milliseconds >= slowMilliseconds)
      .sort((a, b) => b.milliseconds - a.milliseconds)
      .slice(0, maxSlowest);
    if (slowest.length > 0) {
      const lines = slowest.map(({ title, milliseconds }) => `  ${(milliseconds / 1000).toFixed(1)} s  ${title}`);
      console.log(['The slowest tests and hooks:', ...lines, ''].join('\n'));
    }
  }

  /**
   * Fails a run whose tests left something open, instead of letting it hang; a run without leaks ends before the timer.
   */
  private watchLeaks(): void {
    setTimeout(() => {
      this.report.failures.push({
        title: 'The tests left something open',
        message: process.getActiveResourcesInfo().join(', '),
      });
      writeSuiteReport(this.report);
      process.exit(1);
    }, leakMilliseconds).unref();
  }
}

function failureText(error: unknown, waits: readonly string[]): string {
  const text = error instanceof Error ? errorText(error) : String(error);
  const seen = error instanceof Error && 'seen' in error ? [String(error.seen)] : [];
  return [text, ...waits, ...seen]
    .map(part => stripVTControlCharacters(part).slice(0, maxFailureCharacters))
    .join('\n');
}

/** The stack lacks what was added to the message later, such as Playwright's log of its calls. */
function errorText({ stack = '', message, cause }: Error): string {
  const text = stack.includes(message) ? stack : `${message}\n${stack}`;
  return cause instanceof Error ? `${text}\nCaused by: ${cause.message}` : text;
}
