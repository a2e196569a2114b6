import assert from 'node:assert/strict';
import { parseRevision, parseTime } from '#capabilities/resolveRevision';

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
      assert.equal(parseTime(text, +now), +now - seconds * 1000, text);
    }
  });

  it('is no revision, and nothing else', () => {
    for (const text of ['1400', '', 'now', '25:00', '2:7', 'minutes', '20 m3', '2025-11-31T00:00:00Z']) {
      assert.equal(parseTime(text, +now), undefined, text);
    }
  });
});

describe('a typed revision', () => {
  it('can have the separators that reports print, in any language', () => {
    const printed = ['en', 'de', 'fr', 'de-CH'].map(language => (1_234_567).toLocaleString(language).replace('’', "'"));
    for (const text of ['1234567', ' 1234567 ', ...printed]) {
      assert.equal(parseRevision(text), 1_234_567n, text);
    }
  });

  it('is no fraction, no time, and no number that etcd cannot have', () => {
    for (const text of ['', '0', '-1', '1.5', '14,69', '02:40', '30m', '1'.repeat(19)]) {
      assert.equal(parseRevision(text), undefined, text);
    }
  });
});
