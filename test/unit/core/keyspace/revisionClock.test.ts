import assert from 'node:assert/strict';
import { type LocalClock, RevisionClock } from '#core/keyspace/revisionClock';

const start = Date.UTC(2026, 0, 1, 12);
const minute = 60_000;
const hour = 60 * minute;

/** A clock that a person can set, and a machine that can sleep. */
class SetClock implements LocalClock {
  private passed = 0;
  private offset = 0;
  now = () => start + this.passed + this.offset;
  uptime = () => hour + this.passed;

  pass(milliseconds: number): void {
    this.passed += milliseconds;
  }

  set(offset: number): void {
    this.offset = offset;
  }
}

function started() {
  const local = new SetClock();
  return { local, clock: new RevisionClock(local) };
}

describe('the clock of revisions', () => {
  it('knows between which responses a revision was written', () => {
    const { local, clock } = started();
    clock.saw(10n, 5);
    local.pass(3 * minute);
    clock.saw(12n, 5);
    const span = { from: start - 5, to: start + 3 * minute };
    assert.deepEqual(clock.timeOf(11n), span);
    assert.deepEqual(clock.timeOf(12n), span);
  });

  it('knows how long a revision was the current one', () => {
    const { local, clock } = started();
    for (let minutes = 0; minutes < 60; minutes++) {
      clock.saw(10n, 5);
      local.pass(minute);
    }
    clock.saw(11n, 5);
    assert.deepEqual(clock.timeOf(11n), { from: start + 59 * minute - 5, to: start + hour });
    assert.deepEqual(clock.revisionAt(start + 20 * minute), { revision: 10n, time: start + 20 * minute });
  });

  it('offers no time for what it has not seen', () => {
    const { clock } = started();
    assert.equal(clock.since, undefined);
    clock.saw(10n, 5);
    assert.equal(clock.timeOf(10n), undefined);
    assert.equal(clock.timeOf(3n), undefined);
    assert.equal(clock.timeOf(11n), undefined);
    assert.equal(clock.revisionAt(start - minute), undefined);
  });

  it('returns the last known revision from before a pause', () => {
    const { local, clock } = started();
    clock.saw(10n, 5);
    local.pass(8 * hour);
    clock.saw(5000n, 5);
    assert.deepEqual(clock.revisionAt(start + 4 * hour), { revision: 10n, time: start });
  });

  it('learns from an event when it happened, but not that nothing followed', () => {
    const { local, clock } = started();
    clock.saw(10n, 0);
    local.pass(minute);
    clock.saw(11n);
    local.pass(minute);
    clock.saw(12n, 0);
    assert.deepEqual(clock.timeOf(11n), { from: start, to: start + minute });
    assert.deepEqual(clock.timeOf(12n), { from: start, to: start + 2 * minute });
  });

  it('keeps a revision that was current for long, also if it was written right after another one', () => {
    const { local, clock } = started();
    clock.saw(10n, 0);
    local.pass(10);
    clock.saw(11n, 0);
    local.pass(hour);
    clock.saw(12n, 0);
    assert.equal(clock.revisionAt(start + minute)?.revision, 11n);
  });

  it('ignores a response that a later one has overtaken', () => {
    const { local, clock } = started();
    clock.saw(10n, 0);
    local.pass(minute);
    clock.saw(20n, 0);
    clock.saw(15n, 2 * minute);
    assert.deepEqual(clock.timeOf(15n), { from: start, to: start + minute });
  });

  it('stays small, and is most exact about the last minutes', () => {
    const { local, clock } = started();
    const written: number[] = [];
    const interval = 10_000;
    for (let revision = 1; revision <= 20_000; revision++) {
      local.pass(interval);
      written.push(local.now());
      clock.saw(BigInt(revision), 0);
    }
    assert.ok(JSON.stringify(clock.save()).length < 16_000);
    for (let revision = 20; revision <= 20_000; revision += 7) {
      const time = written[revision - 1] ?? 0;
      const span = clock.timeOf(BigInt(revision));
      assert.ok(span && span.from <= time && time <= span.to);
      assert.ok(span.to - span.from <= 2 * interval + (local.now() - time) / 5, `${revision}`);
    }
  });

  for (const offset of [-hour, hour]) {
    it(`forgets all times if the clock of the machine is set by ${offset / hour} h`, () => {
      const { local, clock } = started();
      clock.saw(10n, 0);
      local.pass(minute);
      clock.saw(11n, 0);
      local.set(offset);
      local.pass(minute);
      clock.saw(12n, 0);
      assert.equal(clock.timeOf(11n), undefined);
      assert.equal(clock.timeOf(12n), undefined);
      assert.equal(clock.since, local.now());
    });
  }

  describe('in a later window', () => {
    const saved = () => {
      const { local, clock } = started();
      clock.saw(10n, 0);
      local.pass(minute);
      clock.saw(11n, 0);
      return { local, saved: JSON.parse(JSON.stringify(clock.save())) };
    };

    it('still knows its times, and what was written in between', () => {
      const { local, saved: earlier } = saved();
      local.pass(hour);
      const clock = new RevisionClock(local);
      clock.saw(12n, 0);
      clock.restore(earlier);
      assert.deepEqual(clock.timeOf(11n), { from: start, to: start + minute });
      assert.deepEqual(clock.timeOf(12n), { from: start + minute, to: start + minute + hour });
    });

    it('does not use times of a clock that was set in the meantime', () => {
      for (const offset of [-hour, hour, 24 * hour]) {
        const { local, saved: earlier } = saved();
        local.pass(minute);
        local.set(offset);
        const clock = new RevisionClock(local);
        clock.restore(earlier);
        assert.equal(clock.since, undefined);
      }
    });

    it('still knows its times after a restart of the machine', () => {
      const { local, saved: earlier } = saved();
      local.pass(hour);
      const clock = new RevisionClock({ now: local.now, uptime: () => minute });
      clock.restore(earlier);
      assert.deepEqual(clock.timeOf(11n), { from: start, to: start + minute });
    });

    it('ignores what is not a saved clock, or contradicts the cluster', () => {
      const { local, saved: earlier } = saved();
      for (const other of [undefined, 'x', {}, { ...earlier, points: [['x', 1, 1]] }, { ...earlier, points: [[]] }]) {
        const clock = new RevisionClock(local);
        clock.restore(other);
        assert.equal(clock.since, undefined);
      }
      const clock = new RevisionClock(local);
      clock.saw(5n, 0);
      clock.restore(earlier);
      assert.equal(clock.timeOf(11n), undefined);
    });
  });
});
