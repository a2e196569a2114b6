import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { keyText } from '#core/keyspace/keyText';
import { type FormerKey, planRestoration } from '#core/restoration/restoration';
import { plainCodec } from '#core/writes/valueCodec';
import { MemoryReader } from '#test/support/memoryReader';

/** A stored object, as an API server with `--storage-media-type=application/json` writes it. */
function put(reader: MemoryReader, path: string, metadata: object = {}, fields: object = {}): bigint {
  const object = { apiVersion: 'v1', kind: 'Any', metadata: { name: path.split('/').at(-1), ...metadata }, ...fields };
  return reader.put([`/registry/${path}`, bytesFromText(JSON.stringify(object))]);
}

function former(path: string, revision: bigint): FormerKey {
  return { key: bytesFromText(`/registry/${path}`), revision, expectedModRevision: 0n, lease: 0n };
}

const deletion = { deletionTimestamp: '2026-01-01T00:00:00Z' };

describe('planning the restoration of Kubernetes objects', () => {
  const plan = async (reader: MemoryReader, keys: readonly FormerKey[]) => {
    const { parts, unavailable } = await planRestoration(
      { reader, codec: plainCodec },
      new MemoryReader(['/other']),
      keys,
    );
    const returning = parts.flat().map(({ key, revision }) => [keyText(key).slice('/registry/'.length), revision]);
    return { returning, unavailable: unavailable.map(({ key }) => keyText(key)) };
  };

  it('returns the objects of a namespace as they were when its deletion began', async () => {
    const reader = new MemoryReader();
    put(reader, 'namespaces/shop');
    put(reader, 'namespaces/other');
    put(reader, 'jobs/other/migration', {}, { status: {} });
    const asked = put(reader, 'jobs/shop/migration', {}, { status: {} });
    put(reader, 'namespaces/shop', deletion);
    // Its Pods were deleted first, so that it has failed.
    const last = put(reader, 'jobs/shop/migration', {}, { status: { failed: 1 } });
    const otherLast = put(reader, 'jobs/other/migration', {}, { status: { failed: 1 } });
    const result = await plan(reader, [
      former('jobs/other/migration', otherLast),
      former('jobs/shop/migration', last),
      former('namespaces/shop', last),
    ]);
    assert.deepEqual(result.returning, [
      ['namespaces/shop', asked],
      ['jobs/other/migration', otherLast],
      ['jobs/shop/migration', asked],
    ]);
  });

  it('returns a later state if the one before the deletion of the namespace is not available', async () => {
    const reader = new MemoryReader();
    put(reader, 'namespaces/shop');
    put(reader, 'namespaces/shop', deletion);
    const last = put(reader, 'configmaps/shop/late');
    const result = await plan(reader, [former('configmaps/shop/late', last), former('namespaces/shop', last)]);
    assert.deepEqual(result.returning.at(-1), ['configmaps/shop/late', last]);
    assert.deepEqual(result.unavailable, []);
  });

  it('leaves out Pods of an earlier owner with the name of a returning one, without a warning', async () => {
    const owner = (uid: string) => ({
      apiVersion: 'apps/v1',
      kind: 'ReplicaSet',
      name: 'web-1',
      uid,
      controller: true,
    });
    const reader = new MemoryReader();
    put(reader, 'replicasets/shop/web-1', { uid: '00000000-0000-4000-8000-000000000002' });
    put(reader, 'pods/shop/web-1-a', { ownerReferences: [owner('00000000-0000-4000-8000-000000000001')] });
    const last = put(reader, 'pods/shop/api-1-a', {
      ownerReferences: [{ ...owner('00000000-0000-4000-8000-000000000003'), name: 'api-1' }],
    });
    const keys = ['replicasets/shop/web-1', 'pods/shop/web-1-a', 'pods/shop/api-1-a'].map(name => former(name, last));
    const { recreated, ownerless } = await planRestoration(
      { reader, codec: plainCodec },
      new MemoryReader(['/other']),
      keys,
    );
    assert.deepEqual(
      [recreated, ownerless].map(list => list.map(({ key }) => keyText(key))),
      [['/registry/pods/shop/web-1-a'], ['/registry/pods/shop/api-1-a']],
    );
  });

  it('writes nothing into a namespace that is being deleted, unless the namespace returns as well', async () => {
    const reader = new MemoryReader();
    put(reader, 'namespaces/shop');
    const last = put(reader, 'configmaps/shop/settings');
    reader.delete('/registry/configmaps/shop/settings');
    const current = put(reader, 'namespaces/shop', deletion);
    const settings = former('configmaps/shop/settings', last);
    const namespace = { ...former('namespaces/shop', last), expectedModRevision: current };
    const source = { reader, codec: plainCodec };
    const alone = await planRestoration(source, reader, [settings]);
    assert.deepEqual([alone.parts.flat().length, alone.ownerless.length], [0, 1]);
    const together = await planRestoration(source, reader, [settings, namespace]);
    assert.deepEqual([together.parts.flat().length, together.ownerless.length], [2, 0]);
  });

  it('writes a quota after everything that it counts', async () => {
    const reader = new MemoryReader();
    put(reader, 'resourcequotas/shop/limits');
    put(reader, 'deployments/shop/web');
    const last = put(reader, 'configmaps/shop/settings');
    const names = ['resourcequotas/shop/limits', 'deployments/shop/web', 'configmaps/shop/settings'];
    const { returning } = await plan(
      reader,
      names.map(name => former(name, last)),
    );
    assert.deepEqual(
      returning.map(([name]) => name),
      names.toReversed(),
    );
  });
});
