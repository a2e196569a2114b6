import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { JsonObject } from '#core/formats/json';
import { objectAt } from '#core/formats/json';
import { keyText } from '#core/keyspace/keyText';
import { encodeEdit, encodeNew } from '#core/kubernetes/encodeEdit';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { renderJson } from '#core/kubernetes/renderValue';
import type { AddressConflict } from '#core/restoration/addressConflicts';
import { type FormerKey, planRestoration } from '#core/restoration/restoration';
import { findRestoreObstacles } from '#core/restoration/restoreObstacles';
import { decodeValue } from '#core/values/decodeValue';
import { type Binding, type ClaimBinding, withBinding } from '#core/writes/binding';
import { storedKeys } from '#test/support/kubernetesA';
import { MemoryReader } from '#test/support/memoryReader';

const stored = new Map(storedKeys().map(({ key, value }) => [keyText(key), value]));
const codec = {
  plaintextOf: async (_key: Uint8Array, value: Uint8Array) => value,
  isCompressed: async () => false,
  stored: async (_key: Uint8Array, value: Uint8Array) => value,
};
const claim = '/registry/persistentvolumeclaims/data-platform/archive';
const volume = '/registry/persistentvolumes/pv-nfs-archive';
const otherUid = '11111111-2222-4333-8444-555555555555';

function storedValue(key: string): Uint8Array {
  return stored.get(key) ?? assert.fail(`${key} is not in the fixture`);
}

/** Returns the stored value of an object with some fields changed. */
function edited(key: string, change: (object: JsonObject) => JsonObject): Uint8Array {
  const decoded = decodeValue(bytesFromText(key), storedValue(key));
  return encodeEdit(decoded, renderJson({ ...decoded, object: change(decoded.object as JsonObject) }), 'json');
}

const withSpec = (fields: JsonObject) => (object: JsonObject) => ({
  ...object,
  spec: { ...objectAt(object, 'spec'), ...fields },
});

/** Returns the value of an object with a different name and other fields. */
function copied(from: string, to: string, fields: JsonObject = {}): Uint8Array {
  const decoded = decodeValue(bytesFromText(from), storedValue(from));
  const [namespace = '', name = ''] = to.split('/').slice(-2);
  const object = withSpec(fields)({ ...(decoded.object as JsonObject), metadata: { name, namespace, uid: otherUid } });
  return encodeNew(bytesFromText(to), renderJson({ ...decoded, object }), 'json', registryPrefixes);
}

/**
 * Deletes keys of the cluster, changes others, and returns what would hinder the deleted ones from returning as they
 * were.
 */
async function obstaclesOf(
  returning: readonly string[],
  now: Readonly<Record<string, Uint8Array | undefined>> = {},
  former: Readonly<Record<string, Uint8Array>> = {},
) {
  const reader = new MemoryReader();
  const values = new Map([...stored, ...Object.entries(former)]);
  const revision = reader.put(...values);
  for (const key of returning) {
    reader.delete(key);
  }
  for (const [key, value] of Object.entries(now)) {
    if (value) {
      reader.put([key, value]);
    } else {
      reader.delete(key);
    }
  }
  const keys: FormerKey[] = [];
  for (const key of returning.map(bytesFromText)) {
    const [current] = (await reader.range({ key })).keyValues;
    keys.push({ key, revision, expectedModRevision: current?.modRevision ?? 0n });
  }
  const source = { reader, codec };
  return findRestoreObstacles(source, source, await planRestoration(source, reader, keys));
}

const textOf = ({ key, address, holder }: AddressConflict) => [
  keyText(key),
  address.kind,
  address.text,
  keyText(holder),
];

const nothing = {
  claims: [],
  bindings: new Map(),
  required: [],
  conflicts: [],
  jobs: [],
  cronJobs: [],
  ownersUnknown: [],
  unknown: [],
  isComplete: true,
};

describe('obstacles to the return of Kubernetes objects', () => {
  it('are none if nothing has changed since the deletion', async () => {
    const others = [...stored.keys()].filter(key => /\/(services|ingress|jobs|configmaps)\/./.test(key));
    assert.deepEqual(await obstaclesOf(others), nothing);
  });

  it('include encrypted objects that a custom resource in their namespace can own', async () => {
    const resource = '/registry/databases.example.com/clusters/shop/orders';
    const secret = '/registry/secrets/shop/orders-root';
    const elsewhere = '/registry/secrets/other/token';
    const encrypted = bytesFromText('k8s:enc:aescbc:v1:key1:0123456789abcdef');
    const metadata = { name: 'orders', namespace: 'shop', uid: otherUid };
    const owner = { apiVersion: 'databases.example.com/v1', kind: 'Cluster', metadata };
    const former = { [resource]: bytesFromText(JSON.stringify(owner)), [secret]: encrypted, [elsewhere]: encrypted };
    const ownersUnknown = async (...keys: readonly string[]) =>
      (await obstaclesOf(keys, {}, former)).ownersUnknown.map(keyText);
    assert.deepEqual(await ownersUnknown(resource, secret, elsewhere), [secret]);
    assert.deepEqual(await ownersUnknown(secret, elsewhere), []);
  });

  describe('for a volume claim', () => {
    const byRef = (claimRef: JsonObject, fields: JsonObject = {}) => edited(volume, withSpec({ claimRef, ...fields }));
    const own = { namespace: 'data-platform', name: 'archive' };
    const deletes = { persistentVolumeReclaimPolicy: 'Delete' };
    const released = (fields: JsonObject) =>
      edited(volume, object => ({ ...withSpec(fields)(object), status: { phase: 'Released' } }));
    const unbound = edited(volume, ({ spec, ...object }) => {
      const { claimRef: _gone, ...rest } = spec as JsonObject;
      return { ...object, spec: rest };
    });
    const rows: readonly (readonly [string, Parameters<typeof obstaclesOf>, object, Binding?])[] = [
      ['is bound to it', [[claim]], { state: 'kept' }],
      ['was released by it', [[claim], { [volume]: released({}) }], { state: 'kept' }],
      ['is being deleted', [[claim], { [volume]: released(deletes) }], { state: 'doubtful' }],
      ['belongs to no claim', [[claim], { [volume]: unbound }], { state: 'free' }],
      ['is reserved for it', [[claim], { [volume]: byRef(own) }], { state: 'kept' }, { volumeName: 'pv-nfs-archive' }],
      ['was deleted', [[claim], { [volume]: undefined }], { state: 'gone' }, {}],
      ['returns with it', [[claim, volume]], { state: 'returns' }],
      [
        'returns with it, but not its data',
        [[claim, volume], {}, { [volume]: edited(volume, withSpec(deletes)) }],
        { state: 'doubtful' },
      ],
      [
        'was replaced while the claim existed',
        [[claim], { [claim]: edited(claim, withSpec({ volumeName: 'pv-new' })) }],
        { state: 'replaced' },
        { volumeName: 'pv-new' },
      ],
    ];
    for (const [title, given, expected, binding] of rows) {
      it(`know a volume that ${title}`, async () => {
        const { claims, bindings, ...rest } = await obstaclesOf(...given);
        assert.deepEqual(claims, [{ key: bytesFromText(claim), volume: 'pv-nfs-archive', ...expected }]);
        assert.deepEqual(bindings, new Map(binding ? [[claim, binding]] : []));
        assert.deepEqual({ ...rest, claims: [], bindings: new Map() }, nothing);
      });
    }

    it('name the claim that has its volume now, and make room for a new volume', async () => {
      const taken = byRef({ namespace: 'other', name: 'rescued', uid: otherUid });
      const { claims, bindings } = await obstaclesOf([claim], { [volume]: taken });
      assert.deepEqual(
        claims.map(({ state, holder }) => [state, holder]),
        [['taken', 'other/rescued']],
      );
      const { uid = '', ...rest } = bindings.get(claim) as ClaimBinding;
      assert.match(uid, /^[0-9a-f-]{36}$/);
      assert.deepEqual(rest, {});
    });

    it('leave a volume that exists to the claim that has it now', async () => {
      const claimRef = { namespace: 'other', name: 'rescued', uid: otherUid };
      const { claims, bindings } = await obstaclesOf([claim, volume], { [volume]: byRef(claimRef) });
      assert.equal(claims[0]?.state, 'taken');
      assert.deepEqual(bindings.get(volume), { claimRef });
    });

    it('are none if it never had a volume', async () => {
      assert.deepEqual(await obstaclesOf(['/registry/persistentvolumeclaims/ci/scratch']), nothing);
    });
  });

  it('are addresses of Services that others have now, but not those of Services without a cluster IP', async () => {
    const balancer = '/registry/services/specs/shop/web-lb';
    const headless = '/registry/services/specs/data-platform/postgres-hl';
    const a = '/registry/services/specs/other/a';
    const b = '/registry/services/specs/other/b';
    const ofPort = { clusterIP: '10.96.0.99', clusterIPs: ['10.96.0.99'], healthCheckNodePort: 0 };
    const { conflicts } = await obstaclesOf([balancer, headless], {
      [a]: copied(balancer, a, { ...ofPort, ports: [{ port: 80, nodePort: 31177 }] }),
      [b]: copied(balancer, b, { ports: [{ port: 80 }], healthCheckNodePort: 0 }),
      '/registry/services/specs/other/c': copied(headless, '/registry/services/specs/other/c'),
    });
    assert.deepEqual(conflicts.map(textOf), [
      [balancer, 'nodePort', '31177', a],
      [balancer, 'clusterIp', '10.96.11.217', b],
    ]);
  });

  it('are hosts and paths that a different Ingress of the same class serves now', async () => {
    const ingress = '/registry/ingress/shop/shop';
    const same = '/registry/ingress/other/same';
    const other = '/registry/ingress/other/class';
    const rule = (host: string, path: string) => ({
      host,
      http: { paths: [{ path, pathType: 'Prefix', backend: { service: { name: 'a', port: { number: 80 } } } }] },
    });
    const rules = [
      rule('shop.example.test', '/api'),
      rule('shop.example.test', '/new'),
      rule('a.example.test', '/api'),
    ];
    const { conflicts } = await obstaclesOf([ingress], {
      [same]: copied(ingress, same, { rules }),
      [other]: copied(ingress, other, { ingressClassName: 'traefik' }),
    });
    assert.deepEqual(conflicts.map(textOf), [[ingress, 'host', 'shop.example.test/api', same]]);
  });

  it('are Jobs that run again, also those of a CronJob, and CronJobs that may have missed a run', async () => {
    const finished = '/registry/jobs/ci/indexed';
    const suspended = '/registry/jobs/ci/suspended';
    const running = '/registry/jobs/ci/every-minute-29920214';
    const cronJob = '/registry/cronjobs/ci/every-minute';
    const former = { [running]: edited(running, object => ({ ...object, status: { active: 1 } })) };
    const { jobs, cronJobs } = await obstaclesOf([finished, suspended, running, cronJob], {}, former);
    assert.deepEqual(
      [jobs, cronJobs].map(keys => keys.map(keyText)),
      [[running], [cronJob]],
    );
  });

  it('are reported as unknown for encrypted objects', async () => {
    const encrypted = bytesFromText('k8s:enc:aescbc:v1:key-a:0123456789abcdef0123456789abcdef');
    assert.deepEqual((await obstaclesOf([claim], { [volume]: encrypted })).unknown.map(keyText), [claim]);
    const service = '/registry/services/specs/shop/web';
    assert.deepEqual((await obstaclesOf([service], {}, { [service]: encrypted })).unknown.map(keyText), [service]);
    const others = await obstaclesOf([service], { '/registry/services/specs/other/a': encrypted });
    assert.equal(others.isComplete, false);
  });
});

describe('a volume claim that is written without its volume', () => {
  const key = bytesFromText(claim);
  const bound = edited(claim, object => {
    const metadata = objectAt(object, 'metadata');
    const annotations = {
      ...objectAt(metadata, 'annotations'),
      'pv.kubernetes.io/bound-by-controller': 'yes',
      'volume.kubernetes.io/selected-node': 'worker-1',
      'example.test/a': 'b',
    };
    return { ...object, metadata: { ...metadata, annotations } };
  });
  const objectOf = (value: Uint8Array) => decodeValue(key, value).object as JsonObject;

  it('has nothing left of the binding, and everything else', async () => {
    const { metadata, spec, ...before } = objectOf(bound);
    const { volumeName, ...rest } = spec as JsonObject;
    assert.equal(volumeName, 'pv-nfs-archive');
    assert.deepEqual(objectOf(await withBinding(key, bound, {})), {
      ...before,
      metadata: { ...(metadata as JsonObject), annotations: { 'example.test/a': 'b' } },
      spec: rest,
      status: { phase: 'Pending' },
    });
  });

  it('has a new uid if its volume has the name of a new one', async () => {
    const written = objectOf(await withBinding(key, bound, { uid: otherUid }));
    assert.equal(objectAt(written, 'metadata').uid, otherUid);
  });

  it('keeps its status if it only gets a different volume', async () => {
    const written = objectOf(await withBinding(key, bound, { volumeName: 'pv-new' }));
    assert.equal(objectAt(written, 'spec').volumeName, 'pv-new');
    assert.deepEqual(written.status, objectOf(bound).status);
  });
});

describe('a volume that is written with the claim that it has now', () => {
  it('is otherwise as it was', async () => {
    const key = bytesFromText(volume);
    const { spec, ...before } = decodeValue(key, storedValue(volume)).object as JsonObject;
    const { claimRef, ...rest } = spec as JsonObject;
    const other = { namespace: 'other', name: 'rescued', uid: otherUid };
    assert.notDeepEqual(claimRef, other);
    for (const [binding, expected] of [
      [other, { claimRef: other }],
      [undefined, {}],
    ] as const) {
      const written = await withBinding(key, storedValue(volume), { claimRef: binding });
      assert.deepEqual(decodeValue(key, written).object, { ...before, spec: { ...rest, ...expected } });
    }
  });
});
