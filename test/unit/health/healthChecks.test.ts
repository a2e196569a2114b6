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

  it('join one that is under way, and report its outcome once', async () => {
    const end = gate();
    let runs = 0;
    const finished: unknown[] = [];
    const examine = async () => {
      runs++;
      await end.opened;
      return outcome;
    };
    const checks = new HealthChecks(examine, each => finished.push(each));
    const both = [checks.run('a'), checks.run('a')];
    end.open();
    assert.deepEqual(await Promise.all(both), [outcome, outcome]);
    await checks.run('a');
    assert.equal(runs, 2);
    assert.deepEqual(finished, [outcome, outcome]);
  });

  it('give a new one to whoever asks after a cancelled one', async () => {
    const end = gate();
    let finished = 0;
    const checks = new HealthChecks(
      () => end.opened.then(() => outcome),
      () => finished++,
    );
    const cancelled = checks.run('a');
    checks.stop('a');
    const fresh = checks.run('a');
    end.open();
    await assert.rejects(cancelled, { code: 'cancelled' });
    assert.equal(await fresh, outcome);
    assert.equal(finished, 1);
  });

  it('keep nothing of a check that failed', async () => {
    const checks = new HealthChecks(
      () => Promise.reject(new Error('no')),
      () => assert.fail(),
    );
    await assert.rejects(checks.run('a'), /no/);
    await assert.rejects(checks.run('a'), /no/);
  });
});
