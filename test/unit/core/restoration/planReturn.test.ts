import assert from 'node:assert/strict';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { keyText } from '#core/keyspace/keyText';
import { planReturn } from '#core/restoration/internal/planReturn';
import { readObjectLinks } from '#core/writes/objectLinks';
import { replaceUids } from '#core/writes/replaceUids';
import { storedKeys } from '#test/support/kubernetesA';
import { MemoryReader } from '#test/support/memoryReader';

describe('returning Kubernetes objects', () => {
  it('write volumes after their claims, because Kubernetes deletes a volume without its claim', async () => {
    const keys = storedKeys()
      .filter(({ key }) => /\/(persistentvolume|statefulsets|namespaces)/.test(keyText(key)))
      .map(({ key, value }) => ({ key, links: readObjectLinks(value), exists: false }));
    const written = (await planReturn(new MemoryReader(), keys)).parts.flat().map(({ key }) => keyText(key));
    assert.equal(written.length, keys.length);
    const volumes = written.filter(key => key.includes('/persistentvolumes/'));
    assert.ok(volumes.length > 0);
    assert.deepEqual(written.slice(-volumes.length), volumes);
  });

  it('return if one of too many owners to look for can exist', async () => {
    const key = bytesFromText('/registry/configmaps/shop/a');
    const owned = (count: number) => {
      const ownerReferences = Array.from({ length: count }, (_, index) => ({
        apiVersion: 'v1',
        kind: 'ConfigMap',
        name: `owner${index}`,
        uid: `uid${index}`,
      }));
      const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', ownerReferences } };
      return { key, links: readObjectLinks(bytesFromText(JSON.stringify(object))), exists: false };
    };
    assert.equal((await planReturn(new MemoryReader(), [owned(2)])).ownerless.length, 1);
    assert.equal((await planReturn(new MemoryReader(), [owned(100_000)])).ownerless.length, 0);
  });

  it('keep names that contain the uid of another object, because their keys do not change', () => {
    const former = '271a67fd-39e9-444e-9f25-442652961f4d';
    const uid = '11111111-2222-4333-8444-555555555555';
    const replaced = (text: string) => textFromBytes(replaceUids(bytesFromText(text), new Map([[former, uid]])));
    const names = `{"name":"snapcontent-${former}","volumeName":"pvc-${former}","host":"${former}.example.test"}`;
    assert.equal(replaced(names), names);
    assert.equal(replaced(`$${former}2`), `$${uid}2`);
    assert.equal(replaced(`{"uid":"${former}"}`), `{"uid":"${uid}"}`);
  });
});
