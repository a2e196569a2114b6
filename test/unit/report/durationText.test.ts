import assert from 'node:assert/strict';
import { durationText } from '#report/messageText';

describe('a duration in English', () => {
  it('has the words that Intl gives it', () => {
    const cases = [
      [0, 'second', 1],
      [1, 'second', 1],
      [119, 'minute', 60],
      [2, 'hour', 3600],
      [3, 'day', 86_400],
      [2026, 'year', 365 * 86_400],
    ] as const;
    for (const [count, unit, seconds] of cases) {
      for (const unitDisplay of ['narrow', 'long'] as const) {
        const expected = count.toLocaleString('en', { style: 'unit', unit, unitDisplay });
        assert.equal(durationText(count * seconds * 1000, unitDisplay), expected);
      }
    }
  });
});
