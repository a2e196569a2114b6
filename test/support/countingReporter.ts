import Mocha from 'mocha';
import { skipReason } from './skip';
import { type SuiteReport, writeSuiteReport } from './suiteReport';

/** What is told again of a failure, in characters: the message and the first places of its stack. */
const failureCharacters = 1500;

/** How long open handles may outlive the last test. */
const leakMilliseconds = 10_000;

/** How many of the slowest tests and hooks are listed, and from which duration on. */
const maxSlowest = Number(process.env.SLOWEST ?? 10);
const slowMilliseconds = 1000;

/** Mocha's own report for people, and the numbers for `npm test`. */
export default class CountingReporter extends Mocha.reporters.Spec {
  private readonly report: SuiteReport = { passed: 0, failed: 0, failures: [], skipped: [] };
  private readonly durations: { title: string; milliseconds: number }[] = [];

  constructor(runner: Mocha.Runner, options: Mocha.MochaOptions) {
    super(runner, options);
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
    const errors: { title: string; error: unknown }[] = [];
    runner.on(EVENT_TEST_FAIL, (test, error: unknown) => {
      errors.push({ title: test.fullTitle(), error });
      this.report.failed++;
      this.report.failures.push({ title: test.fullTitle(), message: failureText(error) });
    });
    runner.on(EVENT_TEST_PENDING, test => {
      this.report.skipped.push({ title: test.fullTitle(), reason: skipReason(test) });
    });
    runner.on(EVENT_RUN_END, () => {
      delete this.report.running;
      // A hook can have added what it saw after the failure.
      this.report.failures = errors.map(({ title, error }) => ({ title, message: failureText(error) }));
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

  /** Fails a run whose tests left something open, instead of letting it hang; a run without leaks ends before the timer. */
  private watchLeaks(): void {
    setTimeout(() => {
      console.error('The tests ended but left open:', process.getActiveResourcesInfo().join(', '));
      this.report.failed++;
      writeSuiteReport(this.report);
      process.exit(1);
    }, leakMilliseconds).unref();
  }
}

function failureText(error: unknown): string {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  const seen = error instanceof Error && 'seen' in error ? [String(error.seen)] : [];
  return [text, ...seen].map(part => part.slice(0, failureCharacters)).join('\n');
}
