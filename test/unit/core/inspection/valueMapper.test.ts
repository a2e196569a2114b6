import assert from 'node:assert/strict';
import type { KeyValue } from '#core/base/keyValue';
import { useProcessors } from '#core/base/processors';
import type { ValueSummary } from '#core/inspection/internal/inspectSummaries';
import { leftoversTask, summarizeObject } from '#core/inspection/internal/leftovers/objectFacts';
import { mapValuePages, minKeysOfThread } from '#core/inspection/valueMapper';
import { orderTask, type TaskOrder } from '#core/inspection/valueTask';
import { storedKeys } from '#test/support/kubernetesA';

describe('the values of a large walk', () => {
  const numbers = { version: 1n, modRevision: 1n, createRevision: 1n };
  const keyValues: KeyValue[] = storedKeys().map((each, index) => ({ ...each, ...numbers, lease: BigInt(index % 2) }));
  const summarize = (stored: KeyValue) => summarizeObject(stored, stored.value);

  before(() => useProcessors(3));
  after(() => useProcessors(undefined));

  async function mapAll(order: TaskOrder<ValueSummary>) {
    let ownValues = 0;
    async function* pages() {
      yield { keyValues, total: 2 * minKeysOfThread };
    }
    const counting = (stored: KeyValue) => {
      ownValues++;
      return summarize(stored);
    };
    const results: ValueSummary[] = [];
    for await (const batch of mapValuePages(pages(), { summarize: counting, order })) {
      results.push(...batch.results);
    }
    return { results, ownValues };
  }

  it('have the same results from other threads, in their order', async () => {
    const { results, ownValues } = await mapAll(orderTask(leftoversTask, undefined));
    assert.deepEqual(results, keyValues.map(summarize));
    assert.ok(ownValues < keyValues.length / 2, `${ownValues} values in this thread`);
  });

  it('fail if a thread does', async () => {
    await assert.rejects(mapAll({ name: 'unknown', settings: undefined }), { code: 'call.failed' });
  });
});
