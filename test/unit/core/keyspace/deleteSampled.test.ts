import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { hasNewKeys, type KeySample } from '#core/keyspace/sampleKeys';

describe('hasNewKeys', () => {
  const sample = (count: number, keys: Readonly<Record<string, bigint>>): KeySample => ({
    keys: Object.keys(keys).map(bytesFromText),
    modRevisions: Object.values(keys),
    count,
    revision: 9n,
  });
  const complete = sample(2, { a: 1n, c: 2n });
  const partial = sample(5, { a: 1n, c: 2n });

  it('finds more keys, different keys, and keys that were written again', () => {
    for (const [earlier, later] of [
      [complete, sample(3, { a: 1n, c: 2n })],
      [complete, sample(2, { a: 1n, d: 2n })],
      [complete, sample(2, { a: 1n, c: 3n })],
      [partial, sample(5, { a: 1n, b: 2n })],
      [partial, sample(5, { a: 2n, c: 2n })],
    ] as const) {
      assert.equal(hasNewKeys(earlier, later), true);
    }
  });

  it('takes no key for new because others were deleted', () => {
    for (const [earlier, later] of [
      [complete, complete],
      [complete, sample(1, { c: 2n })],
      [complete, sample(0, {})],
      [partial, sample(4, { c: 2n, d: 3n })],
      [partial, sample(3, { d: 3n, e: 4n })],
    ] as const) {
      assert.equal(hasNewKeys(earlier, later), false);
    }
  });
});
