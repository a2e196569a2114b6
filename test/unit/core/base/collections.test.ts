import assert from 'node:assert/strict';
import { firstNotBefore, RecentMap } from '../../../../src/core/base/collections';

describe('a map with a bound', () => {
  it('drops what was set longest ago', () => {
    const map = new RecentMap<string, number>(2);
    map.set('a', 1).set('b', 2).set('a', 3).set('c', 4);
    assert.deepEqual(
      [...map],
      [
        ['a', 3],
        ['c', 4],
      ],
    );
  });
});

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
