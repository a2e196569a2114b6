import assert from 'node:assert/strict';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { searchValues } from '#core/inspection/searchValues';
import type { ValueQuery } from '#core/values/valueQuery';
import { MemoryReader } from '#test/support/memoryReader';
import { ValueSearch } from '#vscode/search/values/valueSearch';

async function searched(query: ValueQuery, ...values: readonly string[]): Promise<ValueSearch> {
  const reader = new MemoryReader();
  reader.put(...values.map((value, index) => [`/${index}`, bytesFromText(value)] as const));
  const search = new ValueSearch({ connectionId: 'a', prefix: emptyBytes, text: '', query }, undefined, new Set());
  await search.run(options => searchValues(reader, query, options));
  return search;
}

describe('a search in values', () => {
  it('is partial if it could not decrypt a value', async () => {
    const text = { kind: 'text', text: 'port' } as const;
    assert.equal((await searched(text, 'port: 1')).isPartial, false);
    assert.equal((await searched(text, 'port: 1', 'k8s:enc:aescbc:v1:key1:0123456789abcdef')).isPartial, true);
  });

  it('is partial if it skipped a value that takes too long @slow', async () => {
    const slow = await searched({ kind: 'regularExpression', text: '^(a+)+$' }, 'a', `${'a'.repeat(60)}b`);
    assert.deepEqual([slow.state.kind, slow.found.length, slow.isPartial], ['done', 1, true]);
  });
});
