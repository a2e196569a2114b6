import assert from 'node:assert/strict';
import { ObjectReader } from '#core/why/objectReader';
import { MemoryReader } from '#test/support/memoryReader';

describe('the Pods of a workload', () => {
  it('are incomplete if a Pod of the namespace cannot be read', async () => {
    const reader = new MemoryReader();
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web-1', labels: { app: 'web' } } };
    const afterPut = async (name: string, value: string) => {
      const revision = reader.put([`/registry/pods/shop/${name}`, Buffer.from(value)]);
      const place = { registry: '/registry', namespace: 'shop', name: 'web' };
      const selectors = [{ matchLabels: { app: 'web' } }];
      const { pods, isComplete } = await new ObjectReader(reader, undefined).pods(place, selectors, revision);
      return [pods.length, isComplete];
    };
    assert.deepEqual(await afterPut('web-1', JSON.stringify(pod)), [1, true]);
    assert.deepEqual(await afterPut('web-2', 'k8s:enc:aescbc:v1:key1:unreadable'), [1, false]);
  });
});
