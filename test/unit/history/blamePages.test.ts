import assert from 'node:assert/strict';
import { blameCapability } from '#capabilities/history/blame/blameCapability';
import { bytesFromText } from '#core/base/bytes';
import { MemoryReader } from '#test/support/memoryReader';
import { runToResult } from '#test/support/runInTest';
import { readerSource } from '#test/support/sources';

describe('the blame of an object with many fields', () => {
  const key = '/registry/example.com/apps/shop/web';
  const managedFields = [{ manager: 'm'.repeat(1000), operation: 'Update', fieldsV1: { 'f:list': {} } }];
  const object = { apiVersion: 'example.com/v1', kind: 'App', metadata: { managedFields }, list: Array(50).fill(1) };
  const reader = new MemoryReader();
  reader.put([key, bytesFromText(JSON.stringify(object))]);
  const source = readerSource(reader);

  it('counts all fields, and repeats only the beginning of a long name for those of the page', async () => {
    const { fields } = await runToResult(blameCapability, source, { key, field: 'list', skip: 10, limit: 2 });
    assert.deepEqual([fields.total, ...fields.items.map(({ name }) => name)], [50, 'list[10]', 'list[11]']);
    assert.deepEqual(fields.items[0]?.managers, [`${'m'.repeat(200)}…`]);
  });

  it('can be cancelled after all values were read', async () => {
    const ended = new AbortController();
    const input = {
      key,
      get field() {
        ended.abort();
        return 'list';
      },
    };
    await assert.rejects(runToResult(blameCapability, source, input, { signal: ended.signal }), { code: 'cancelled' });
  });
});
