import assert from 'node:assert/strict';
import { otherPrefixes } from '#core/health/internal/kubernetes/keyspaceFacts';
import { checkOf, healthFacts } from '#test/support/healthFacts';
import { MemoryReader } from '#test/support/memoryReader';

const mebibyte = 1024 ** 2;

describe('the keys outside Kubernetes', () => {
  it('are measured by top-level prefix, with and without a slash, and single keys together', async () => {
    const reader = new MemoryReader();
    reader.put(
      ['/registry/pods/shop/web', new Uint8Array(100)],
      ...Array.from({ length: 6 }, (_, index) => [`/junk/${index}`, new Uint8Array(mebibyte)] as const),
      ['app/config', new Uint8Array(200)],
      ['compact_rev_key', new Uint8Array(10)],
      ['/leaf', new Uint8Array(10)],
    );
    const found = await otherPrefixes(reader, ['/registry/'], {});
    assert.deepEqual(
      found.map(({ resource, count, estimatedBytes }) => [resource, count, Math.round(estimatedBytes / 100) * 100]),
      [
        ['app/', 1, 200],
        ['/junk/', 6, Math.round((6 * (mebibyte + 7)) / 100) * 100],
        ['', 2, 0],
      ],
    );
    assert.deepEqual(await otherPrefixes(new MemoryReader(), [], {}), []);
  });

  it('count as data, and are named if there is too little space', () => {
    const junk = { resource: '/junk/', count: 6, sampled: 6, sampledBytes: 0, estimatedBytes: 89_400_000 };
    const facts = healthFacts({ otherPrefixes: { value: [junk] } });
    const { measured } = checkOf(facts, 'largestResource');
    assert.deepEqual([measured?.resource, measured?.share], ['/junk/', 0.894]);
    assert.equal(checkOf(facts, 'alarmNoSpace').measured?.largest, undefined);
    const full = { ...facts, alarmList: { value: [{ memberId: 1n, type: 'NOSPACE' as const }] } };
    const names = checkOf(full, 'alarmNoSpace').measured?.largest?.map(({ name }) => name);
    assert.deepEqual(names, ['/junk/', 'pods', 'events']);
  });
});
