import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { MemoryReader } from '#test/support/memoryReader';
import { listPage } from '#vscode/browse/levelPages';

describe('a page of the tree', () => {
  it('takes several calls for its first walk only below a row with many keys', async () => {
    const callsBelow = async (count: number) => {
      const reader = new MemoryReader(['/a/one', '/a/two']);
      const parent = {
        kind: 'prefix',
        connectionId: 'c',
        prefix: bytesFromText('/a/'),
        name: 'a',
        count,
        isAlone: false,
      } as const;
      const source = { reader, delimiter: '/', limit: 10, signal: new AbortController().signal };
      const { children } = await listPage(source, { parent, start: undefined, next: undefined });
      assert.equal(children.length, 2);
      return reader.work.calls;
    };
    assert.deepEqual([await callsBelow(2), await callsBelow(1_000_000)], [1, 5]);
  });
});
