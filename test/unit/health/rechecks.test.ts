import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { Rechecks } from '#vscode/health/rechecks';

const minute = 60_000;

describe('a bad verdict', () => {
  beforeEach(() => mock.timers.enable({ apis: ['setTimeout'] }));
  afterEach(() => mock.timers.reset());

  function createRechecks() {
    const seen = { checks: 0, followed: 0 };
    const follow = () => {
      seen.followed++;
      return { dispose: () => seen.followed-- };
    };
    return { seen, rechecks: new Rechecks({ follow }, () => seen.checks++) };
  }

  it('is checked again, less and less often while it stays the same, but at least every hour', () => {
    const { seen, rechecks } = createRechecks();
    for (const pause of [0.5, 1, 2, 4, 8, 16, 32, 60, 60]) {
      const before = seen.checks;
      rechecks.plan('a', 'critical', false);
      mock.timers.tick(pause * minute - 1);
      assert.equal(seen.checks, before, `${pause} minutes`);
      mock.timers.tick(1);
      assert.equal(seen.checks, before + 1, `${pause} minutes`);
    }
    rechecks.plan('a', 'warning', false);
    mock.timers.tick(0.5 * minute);
    assert.equal(seen.checks, 10, 'another verdict is news');
    assert.equal(seen.followed, 1);
    rechecks.dispose();
  });

  it('is checked again at least every five minutes while members are down, and soon after the condition has changed', () => {
    const { seen, rechecks } = createRechecks();
    const checksWithin = (minutes: number) => {
      const before = seen.checks;
      rechecks.plan('a', 'warning', true);
      mock.timers.tick(minutes * minute);
      return seen.checks - before;
    };
    assert.deepEqual([0.5, 1, 2, 4, 5, 5].map(checksWithin), [1, 1, 1, 1, 1, 1]);
    rechecks.restart('a');
    assert.equal(checksWithin(0.5), 1);
    rechecks.dispose();
  });

  it('is left alone once it is good, or its connection is gone', () => {
    const { seen, rechecks } = createRechecks();
    rechecks.plan('a', 'critical', false);
    rechecks.plan('a', 'ok', false);
    rechecks.plan('b', 'warning', false);
    rechecks.forget('b');
    mock.timers.tick(120 * minute);
    assert.deepEqual(seen, { checks: 0, followed: 0 });
  });
});
