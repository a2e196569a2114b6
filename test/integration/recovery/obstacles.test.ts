import assert from 'node:assert/strict';
import { bytesFromText, equalBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import type { JsonObject } from '#core/formats/json';
import { objectAt } from '#core/formats/json';
import { keyText } from '#core/keyspace/keyText';
import { carryOutRestoration, type FormerKey, planRestoration } from '#core/restoration/restoration';
import { findRestoreObstacles } from '#core/restoration/restoreObstacles';
import { decodeValue } from '#core/values/decodeValue';
import { plainCodec } from '#core/writes/valueCodec';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { storedKeys } from '#test/support/kubernetesA';

const objects = [
  'persistentvolumeclaims/data-platform/archive',
  'persistentvolumes/pv-nfs-archive',
  'services/specs/shop/web',
  'namespaces/data-platform',
].map(name => bytesFromText(`/registry/${name}`));
const [claim, , service, namespace] = objects as [Uint8Array, Uint8Array, Uint8Array, Uint8Array];

describe('restoring Kubernetes objects that have obstacles', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  it('gives a new volume to a claim whose volume was deleted, and finds the new owner of an address', async () => {
    for (const { key, value } of storedKeys()) {
      if (objects.some(each => equalBytes(each, key))) {
        await store.put(key, value);
      }
    }
    const { keyValues, revision } = await store.range({ key: service });
    const thief = bytesFromText('/registry/services/specs/other/thief');
    await store.put(thief, keyValues[0]?.value ?? assert.fail());
    for (const key of objects) {
      await store.delete(key);
    }

    const source = { reader: store, codec: plainCodec };
    const keys = [claim, service, namespace].map(key => ({ key, revision, expectedModRevision: 0n }));
    const plan = await planRestoration(source, store, keys);
    const { claims, conflicts, bindings } = await findRestoreObstacles(source, source, plan);
    assert.deepEqual(claims, [{ key: claim, volume: 'pv-nfs-archive', state: 'gone' }]);
    assert.ok(conflicts.length > 0);
    assert.ok(conflicts.every(({ key, holder }) => equalBytes(key, service) && equalBytes(holder, thief)));

    const { applied } = await carryOutRestoration(source, store, { ...plan, bindings });
    assert.deepEqual(
      applied.map(({ outcome }) => outcome),
      ['done', 'done', 'done'],
    );
    const [written] = (await store.range({ key: claim })).keyValues;
    const object = decodeValue(claim, written?.value ?? assert.fail()).object as JsonObject;
    assert.deepEqual(object.status, { phase: 'Pending' });
    assert.equal(objectAt(object, 'spec').volumeName, undefined);
    assert.equal(objectAt(object, 'metadata').annotations, undefined);
  });

  it('says that it cannot compare a claim or a volume whose current value is encrypted', async () => {
    const states = storedKeys().filter(({ key }) => objects.slice(0, 2).some(each => equalBytes(each, key)));
    for (const { key, value } of states) {
      await store.put(key, value);
    }
    const { revision } = await store.range({ key: claim });
    const keys: FormerKey[] = [];
    for (const { key } of states) {
      const written = await store.put(key, bytesFromText(`k8s:enc:aescbc:v1:other:${'x'.repeat(32)}`));
      keys.push({ key, revision, expectedModRevision: written.revision });
    }
    const source = { reader: store, codec: plainCodec };
    const { unknown } = await findRestoreObstacles(source, source, await planRestoration(source, store, keys));
    assert.deepEqual(unknown.map(keyText).sort(), states.map(({ key }) => keyText(key)).sort());
  });
});
