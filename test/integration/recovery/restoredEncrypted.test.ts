import assert from 'node:assert/strict';
import type { AtRestValues } from '../../../src/capabilities/encryption/atRest/atRestValues';
import { valueCodec } from '../../../src/capabilities/encryption/atRest/connectionCodec';
import { emptyBytes } from '../../../src/core/base/bytes';
import { openEtcd } from '../../../src/core/etcd';
import { carryOutRestoration, planRestoration } from '../../../src/core/writes/restoration/restoration';
import { plainCodec, type ValueCodec } from '../../../src/core/writes/restoration/valueCodec';
import { Comparison } from '../../../src/vscode/recovery/compare/comparison';
import { startEtcd } from '../../support/etcd';
import { ownedObjects } from '../../support/ownedObjects';
import { sealedValues } from '../../support/sealedValues';
import { sourceOver } from '../../support/sources';

it('a comparison does not list an encrypted object that was restored for an owner with a new uid @anyEtcd', async function () {
  this.timeout(60_000);
  const [etcd, sealed] = [await startEtcd(), await sealedValues()];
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
      const comparison = new Comparison(request, async () => sourceOver(store), { left: each, right: each });
      await comparison.run();
      return comparison;
    };
    const counts = ({ list }: Comparison) => ({ listed: list.listed.length, restored: list.restored.size });
    assert.deepEqual(counts(await compare(plainCodec)), { listed: 1, restored: 1 });
    const comparison = await compare(codec);
    assert.deepEqual(counts(comparison), { listed: 0, restored: 2 });
    await comparison.compareAgain(key);
    assert.deepEqual(counts(comparison), { listed: 0, restored: 2 });
    await store.put(key, sealed.seal(key, owner.value, 'two'));
    await comparison.compareAgain(key);
    assert.deepEqual(counts(comparison), { listed: 1, restored: 1 });
  } finally {
    store.close();
    await Promise.all([etcd.stop(), sealed.stop()]);
  }
});
