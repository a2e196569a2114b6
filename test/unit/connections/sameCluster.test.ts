import assert from 'node:assert/strict';
import { findRelation } from '#capabilities/sameCluster';
import { bytesFromText } from '#core/base/bytes';
import { MemoryReader } from '#test/support/memoryReader';
import { readerSource } from '#test/support/sources';

describe('whether two keyspaces are of the same cluster', () => {
  const storeOf = (uids: Readonly<Record<string, string>>) => {
    const reader = new MemoryReader();
    for (const [prefix, uid] of Object.entries(uids)) {
      const object = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'kube-system', uid } };
      reader.put([`${prefix}/namespaces/kube-system`, bytesFromText(JSON.stringify(object))]);
    }
    return readerSource(reader);
  };

  it('is decided by their Kubernetes clusters, under any prefix, and left open if these contradict each other', async () => {
    const tenants = storeOf({ '/tenant-a': '1', '/tenant-b': '2' });
    assert.equal(await findRelation(tenants, storeOf({ '/tenant-a': '1', '/tenant-b': '2' })), 'same');
    assert.equal(await findRelation(tenants, storeOf({ '/tenant-a': '3', '/tenant-b': '4' })), 'different');
    assert.equal(await findRelation(tenants, storeOf({ '/tenant-a': '1', '/tenant-b': '4' })), 'unknown');
    assert.equal(await findRelation(tenants, storeOf({ '/registry': '1' })), 'unknown');
    assert.equal(await findRelation(tenants, storeOf({})), 'unknown');
  });
});
