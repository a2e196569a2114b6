import assert from 'node:assert/strict';
import { firstNotBefore } from '#core/base/collections';

describe('a binary search', () => {
  it('finds every place in a list, and its end', () => {
    const list = [2, 4, 4, 4, 8];
    const expected = [0, 0, 0, 1, 1, 4, 4, 4, 4, 5];
    assert.deepEqual(
      expected.map((_, value) => firstNotBefore(index => (list[index] as number) < value, list.length)),
      expected,
    );
    assert.equal(
      firstNotBefore(() => true, 5, 2),
      5,
    );
    assert.equal(
      firstNotBefore(() => false, 5, 2),
      2,
    );
  });
});
