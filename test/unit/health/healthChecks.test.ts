import assert from 'node:assert/strict';
import { HealthChecks } from '#vscode/health/healthChecks';
import { sampleCheck, sampleResult } from './samples';

/** A promise, and what settles it. */
function gate(): { readonly opened: Promise<void>; open(): void } {
  let open = () => {};
  const opened = new Promise<void>(resolve => {
    open = resolve;
  });
  return { opened, open: () => open() };
}

describe('the health checks of a window', () => {
  const outcome = sampleResult([sampleCheck('quorum', 'ok')]);

  it('join one that is under way, and remember what it came to', async () => {
    const end = gate();
    let runs = 0;
    const checks = new HealthChecks(async () => {
      runs++;
      await end.opened;
      return outcome;
    });
    const finished: unknown[] = [];
    checks.onDidFinish(check => finished.push([check.connectionId, check.outcome]));
    const both = [checks.run('a'), checks.run('a')];
    end.open();
    assert.deepEqual(await Promise.all(both), [outcome, outcome]);
    await checks.run('a');
    assert.equal(runs, 2);
    assert.equal(checks.last('a'), outcome);
    assert.deepEqual(finished, [
      ['a', outcome],
      ['a', outcome],
    ]);
  });

  it('give a new one to whoever asks after a cancelled one', async () => {
    const end = gate();
    const checks = new HealthChecks(async () => {
      await end.opened;
      return outcome;
    });
    let finished = 0;
    checks.onDidFinish(() => finished++);
    const cancelled = checks.run('a');
    checks.stop('a');
    const fresh = checks.run('a');
    end.open();
    await assert.rejects(cancelled, { code: 'cancelled' });
    assert.equal(await fresh, outcome);
    assert.equal(finished, 1);
  });

  it('keep nothing of a check that failed', async () => {
    const checks = new HealthChecks(() => Promise.reject(new Error('no')));
    await assert.rejects(checks.run('a'), /no/);
    assert.deepEqual(checks.outcomes, []);
    await assert.rejects(checks.run('a'), /no/);
  });
});
