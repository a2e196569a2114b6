import assert from 'node:assert/strict';
import { parseMaxAge } from '#capabilities/backups/check/maxAge';
import { parseTimeToLive } from '#capabilities/keys/shared/timeToLive';
import { parseTime } from '#capabilities/resolveRevision';
import { readTimeouts } from '#cli/etcdctlOptions';

const now = Date.UTC(2026, 11, 20);

function readTimeout(commandTimeout: string): number | undefined {
  try {
    return readTimeouts({ commandTimeout }).callTimeoutSeconds;
  } catch {
    return undefined;
  }
}

/** Each returns seconds, or undefined if it refuses the text. */
const places: Readonly<Record<string, (text: string) => number | undefined>> = {
  'a past time': text => (now - (parseTime(text, now) ?? now)) / 1000 || undefined,
  'a time to live': parseTimeToLive,
  'the age of a backup': text => parseMaxAge(text) / 1000 || undefined,
  'a timeout': readTimeout,
};

const accepted: Readonly<Record<string, number>> = {
  '90s': 90,
  '30m': 1800,
  '2H': 7200,
  '24h': 86_400,
  '1d': 86_400,
  '1h30m': 5400,
  '1h 30m': 5400,
  '1.1h': 3960,
  '.5m': 30,
  '2000ms': 2,
  '3000000µs': 3,
  '3000000μs': 3,
  '+5s': 5,
  ' 10m ': 600,
  '90 sec': 90,
  '1 min': 60,
  '20 minutes': 1200,
  '1 Day': 86_400,
};

const refused = ['5mays', '5hin', '5dours', '1M', '1w', 'm', '.s', '-5m', '1h30', '1,5h', '1e3s', '1.2.3s', '9999999d'];

describe('a duration that a user types', () => {
  for (const [place, parse] of Object.entries(places)) {
    it(`has the common grammar as ${place}`, () => {
      assert.deepEqual(Object.fromEntries(Object.keys(accepted).map(text => [text, parse(text)])), accepted);
      assert.deepEqual(
        refused.filter(text => parse(text) !== undefined),
        [],
      );
    });
  }

  it('can have several days, except as a timeout', () => {
    assert.deepEqual(
      Object.values(places).map(parse => parse('7d')),
      [604_800, 604_800, 604_800, undefined],
    );
  });

  it('can be a number of seconds where it is not a revision or an age', () => {
    assert.deepEqual(
      Object.values(places).map(parse => parse('60')),
      [undefined, 60, undefined, 60],
    );
  });
});
