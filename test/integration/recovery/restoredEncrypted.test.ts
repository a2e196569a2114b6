import assert from 'node:assert/strict';
import type { AtRestValues } from '#capabilities/encryption/shared/atRestValues';
import { valueCodec } from '#capabilities/encryption/shared/connectionCodec';
import { listComparison } from '#capabilities/recovery/compare/compareSources';
import { emptyBytes } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { carryOutRestoration, planRestoration } from '#core/restoration/restoration';
import { plainCodec, type ValueCodec } from '#core/writes/valueCodec';
import { startEtcd } from '#test/support/etcd/index';
import { ownedObjects } from '#test/support/ownedObjects';
import { sealedValues } from '#test/support/sealedValues';
import { sourceOver } from '#test/support/sources';

it('a comparison does not list an encrypted object that was restored for an owner with a new uid', async function () {
  this.timeout(60_000);
  const etcd = await startEtcd();
  const sealed = await sealedValues();
  const store = await openEtcd({ endpoints: etcd.endpoints });
  try {
    const objects = ownedObjects('shop', 2);
    const [owner = assert.fail(), { key, value } = assert.fail()] = objects;
    await store.put(owner.key, owner.value);
    const { revision } = await store.put(key, sealed.seal(key, value, 'two'));
    await store.deletePrefix(emptyBytes);
    const { connectionId } = sealed;
    const codec = valueCodec({ atRest: sealed.atRest as unknown as AtRestValues }, connectionId, 1);
    const source = { reader: store, codec };
    const keys = objects.map(each => ({ key: each.key, revision, expectedModRevision: 0n }));
    await carryOutRestoration(source, store, await planRestoration(source, store, keys));

    const compare = async (each: ValueCodec) => {
      const request = { left: { connectionId, revision }, right: { connectionId }, prefix: emptyBytes };
      const side = { source: await sourceOver(store), codec: each };
      const { listed, restored } = await listComparison({ left: side, right: side }, request, {});
      return { listed: listed.length, restored };
    };
    assert.deepEqual(await compare(plainCodec), { listed: 1, restored: 1 });
    assert.deepEqual(await compare(codec), { listed: 0, restored: 2 });
    await store.put(key, sealed.seal(key, owner.value, 'two'));
    assert.deepEqual(await compare(codec), { listed: 1, restored: 1 });
  } finally {
    store.close();
    await Promise.all([etcd.stop(), sealed.stop()]);
  }
});
