import assert from 'node:assert/strict';
import { IntegerSet } from '#core/inspection/internal/leftovers/integerSet';

describe('a set of integers', () => {
  it('answers as a Set does while it grows', () => {
    const set = new IntegerSet();
    const plain = new Set<number>();
    for (let step = 0; step < 6000; step++) {
      const small = step % 4000;
      for (const integer of [small - 1, small * 2 ** 32, 2 ** 51 - small]) {
        assert.equal(set.has(integer), plain.has(integer));
        set.add(integer);
        plain.add(integer);
      }
    }
    assert.equal(set.size, plain.size);
  });
});
