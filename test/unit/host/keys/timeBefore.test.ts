import assert from 'node:assert/strict';
import { timeBefore } from '../../../../src/capabilities/history/timeBefore';

describe('a time that a user enters', () => {
  const now = new Date(2026, 11, 20, 3, 0, 30);

  it('can be a duration or a time of day', () => {
    for (const [text, seconds] of [
      ['20 minutes ago', 1200],
      ['1 min', 60],
      ['2h', 7200],
      ['90 sec', 90],
      ['3 days ago', 259_200],
      ['02:40', 1230],
      // Yesterday.
      ['23:00', 14_430],
    ] as const) {
      assert.equal(timeBefore(text, now), seconds * 1000, text);
    }
  });

  it('is no revision, and nothing else', () => {
    for (const text of ['1400', '', 'now', '25:00', '2:7', 'minutes', '20 m3']) {
      assert.equal(timeBefore(text, now), undefined, text);
    }
  });
});
