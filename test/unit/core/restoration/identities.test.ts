import assert from 'node:assert/strict';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import type { JsonObject } from '#core/formats/json';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { withIdentities } from '#core/restoration/objectIdentities';
import { decodeValue } from '#core/values/decodeValue';
import type { PlannedChange } from '#core/writes/changePlan';
import { readObjectLinks } from '#core/writes/objectLinks';
import { plainCodec } from '#core/writes/valueCodec';

describe('objects that are copied into a cluster', () => {
  const [a, b] = ['a', 'b'].map(digit => `${digit.repeat(8)}-1111-4111-8111-${digit.repeat(12)}`) as [string, string];
  const object = (kind: string, metadata: object, more: object = {}) =>
    bytesFromText(
      JSON.stringify({ apiVersion: 'v1', kind, metadata: { name: 'x', namespace: 'shop', ...metadata }, ...more }),
    );
  const change = (path: string, value: Uint8Array, before?: Uint8Array): PlannedChange => {
    const key = bytesFromText(path);
    const state = { key, lease: 0n, createRevision: 1n, modRevision: 1n, version: 1n };
    return { key, value, lease: 0n, ...(before && { before: { ...state, value: before } }) };
  };
  const adapt = (changes: readonly PlannedChange[], keepsUids = true) =>
    withIdentities(changes, registryPrefixes, { codec: plainCodec, keepsUids });
  const metadataOf = ({ key, value = new Uint8Array() }: PlannedChange) =>
    (decodeValue(key, value).object as JsonObject).metadata as JsonObject;

  it('get a uid and a creation time if they have none', async () => {
    const [made = assert.fail()] = await adapt([change('/registry/configmaps/shop/x', object('ConfigMap', {}))]);
    const { uid, creationTimestamp } = metadataOf(made);
    assert.match(String(uid), /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/);
    assert.ok(Date.parse(String(creationTimestamp)) > 0);
    // Refused as a new object, because only an API server can allocate its address.
    const [service = assert.fail()] = await adapt([change('/registry/services/specs/shop/x', object('Service', {}))]);
    assert.ok(readObjectLinks(service.value ?? assert.fail()).uid);
  });

  it('keep the uid of the object that they overwrite, which their dependents follow', async () => {
    const owner = { apiVersion: 'v1', kind: 'ConfigMap', name: 'x', uid: a };
    const changes = [
      change(
        '/registry/configmaps/shop/x',
        object('ConfigMap', { uid: a }, { data: { new: '1' } }),
        object('ConfigMap', { uid: b }),
      ),
      change('/registry/secrets/shop/x', object('Secret', { uid: a.replace('a', 'c'), ownerReferences: [owner] })),
      change(
        '/registry/configmaps/shop/y',
        object('ConfigMap', { name: 'y' }, { data: { new: '1' } }),
        object('ConfigMap', { name: 'y', uid: b, creationTimestamp: '2026-01-01T00:00:00Z' }),
      ),
    ];
    const [map, secret, bare = assert.fail()] = await adapt(changes);
    assert.equal(readObjectLinks(map?.value ?? assert.fail()).uid, b);
    assert.equal(readObjectLinks(secret?.value ?? assert.fail()).owners[0]?.uid, b);
    assert.deepEqual([metadataOf(bare).uid, metadataOf(bare).creationTimestamp], [b, '2026-01-01T00:00:00Z']);
    assert.equal(
      readObjectLinks((await adapt(changes, false))[0]?.value ?? assert.fail()).uid,
      a,
      'without an API server, copies are exact',
    );
  });

  it('are unchanged if nothing but the uid differs', async () => {
    assert.deepEqual(
      await adapt([
        change('/registry/configmaps/shop/x', object('ConfigMap', { uid: a }), object('ConfigMap', { uid: b })),
      ]),
      [],
    );
  });

  it('stay as they are if no API server could read them', async () => {
    for (const [path, text] of [
      ['/app/config', '{"apiVersion":"v1","kind":"ConfigMap","metadata":{}}'],
      ['/registry/configmaps/shop/x', '{"apiVersion":"v1","kind":"Conf'],
      ['/registry/configmaps/shop/x', 'text'],
      ['/registry/ranges/serviceips', '{"apiVersion":"v1","kind":"RangeAllocation","metadata":{}}'],
      ['/registry/configmaps/shop/x', 'k8s:enc:aescbc:v1:key1:abcdefgh'],
    ] as const) {
      const [same = assert.fail()] = await adapt([change(path, bytesFromText(text))]);
      assert.equal(textFromBytes(same.value ?? assert.fail()), text);
    }
  });
});
