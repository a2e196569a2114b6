import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { findLeftovers } from '#core/inspection/findLeftovers';
import { storedVersions } from '#core/inspection/storedVersions';
import { MemoryReader } from '#test/support/memoryReader';

function readerOf(objects: Readonly<Record<string, object>>): MemoryReader {
  const reader = new MemoryReader();
  for (const [key, object] of Object.entries({ 'namespaces/shop': { kind: 'Namespace' }, ...objects })) {
    reader.put([`/registry/${key}`, bytesFromText(JSON.stringify({ apiVersion: 'v1', metadata: {}, ...object }))]);
  }
  return reader;
}

describe('objects that no API server has written', () => {
  it('are no leftovers if their owner exists with a uid that is no UUID', async () => {
    const owner = { apiVersion: 'v1', kind: 'ConfigMap', name: 'owner', uid: 'uid-1' };
    const reader = readerOf({
      'configmaps/shop/owner': { kind: 'ConfigMap', metadata: { uid: owner.uid } },
      'pods/shop/web': { kind: 'Pod', metadata: { ownerReferences: [owner] } },
    });
    assert.deepEqual((await findLeftovers(reader)).leftovers, []);
  });

  it('end no inspection with an object in place of a text', async () => {
    const odd = { toString: 1 };
    const spec = { group: 'example.com', names: { plural: 'widgets' }, versions: [{ name: odd }] };
    const reader = readerOf({
      'pods/shop/a': { kind: 'Pod', metadata: { deletionTimestamp: '', finalizers: [odd] } },
      'pods/shop/b': {
        kind: 'Pod',
        metadata: { ownerReferences: [{ uid: odd, apiVersion: odd, kind: odd, name: odd }] },
      },
      'pods/shop/c': { kind: 'CustomResourceDefinition', spec },
    });
    assert.equal((await findLeftovers(reader)).keys, 4);
    assert.equal((await storedVersions(reader, { release: '1.37' })).keys, 4);
  });
});
