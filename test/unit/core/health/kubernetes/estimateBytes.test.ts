import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { estimateBytes } from '#core/health/internal/kubernetes/estimateBytes';
import { MemoryReader } from '#test/support/memoryReader';

async function estimateOf(sizes: readonly number[], count: number) {
  const reader = new MemoryReader();
  reader.put(...sizes.map((size, index) => [`${100 + index}`, new Uint8Array(size - 3)] as const));
  const { keyValues } = await reader.range(prefixRange(bytesFromText('1')));
  const { estimatedBytes, isAtLeast = false } = estimateBytes(keyValues, count);
  return [estimatedBytes, isAtLeast];
}

describe('the estimated size of many values', () => {
  const small = Array<number>(31).fill(1000);

  it('follows from a sample of similar ones', async () => {
    assert.deepEqual(await estimateOf(small, 10_000), [10_000_000, false]);
    assert.deepEqual(await estimateOf([...small, 1_000_000], 32), [1_031_000, false]);
  });

  it('is unknown if one of them is much larger, or if none was read', async () => {
    assert.deepEqual(await estimateOf([...small, 1_000_000], 2000), [1_031_000, true]);
    assert.deepEqual(await estimateOf([], 2000), [0, true]);
  });
});
