import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { keyText } from '#core/keyspace/keyText';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { checkRestored, type RestorationCheck, type RestoredKey, restoredKeys } from '#core/restoration/checkRestored';
import { applyChanges } from '#core/writes/applyChanges';
import { planChanges } from '#core/writes/changePlan';
import { type RunningEtcd, startEtcd, startRestorableEtcd } from '#test/support/etcd/index';

interface StoredObject {
  readonly kind: string;
  readonly metadata: { readonly uid?: string; readonly [field: string]: unknown };
  readonly [field: string]: unknown;
}

const bytes = bytesFromText;
const uid = (digit: number) => `00000000-0000-4000-8000-00000000000${digit}`;
const ownedBy = (kind: string, name: string, digit: number) => ({
  ownerReferences: [{ apiVersion: 'db.example.com/v1', kind, name, uid: uid(digit), controller: true }],
});
const bytesOf = (object: StoredObject) => bytes(JSON.stringify({ apiVersion: 'v1', ...object }));

/**
 * A custom resource that owns another, which owns Secrets and a claim: all of them are garbage-collected with the
 * first.
 */
const database: Readonly<Record<string, StoredObject>> = {
  '/registry/db.example.com/clusters/shop/db': { kind: 'Cluster', metadata: { uid: uid(1) } },
  '/registry/db.example.com/instances/shop/db-1': {
    kind: 'Instance',
    metadata: { uid: uid(2), ...ownedBy('Cluster', 'db', 1) },
  },
  '/registry/secrets/shop/db-ca': { kind: 'Secret', metadata: { uid: uid(3), ...ownedBy('Instance', 'db-1', 2) } },
  '/registry/secrets/shop/db-user': { kind: 'Secret', metadata: { uid: uid(4), ...ownedBy('Instance', 'db-1', 2) } },
};

const claimKey = '/registry/persistentvolumeclaims/shop/data-web-0';
const claim = (volumeName: string, phase = 'Bound'): StoredObject => ({
  kind: 'PersistentVolumeClaim',
  metadata: { uid: uid(5) },
  spec: { volumeName },
  status: { phase },
});

describe('restored objects that are checked afterwards', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  /** Writes what Kubernetes' controllers were seen to write. */
  let controller: EtcdStore;

  beforeEach(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    controller = await openEtcd({ endpoints: etcd.endpoints });
  });
  afterEach(async () => {
    store?.close();
    controller?.close();
    await etcd?.stop();
  });

  async function restore(objects: Readonly<Record<string, StoredObject>>): Promise<readonly RestoredKey[]> {
    const desired = Object.entries(objects).map(([key, object]) => ({ key: bytes(key), value: bytesOf(object) }));
    const { changes } = await applyChanges(store, await planChanges(store, desired));
    return restoredKeys(changes, registryPrefixes);
  }
  const ofOneGroup = async (objects: Readonly<Record<string, StoredObject>>): Promise<readonly RestoredKey[]> => {
    const desired = Object.entries(objects).map(([key, object]) => ({ key: bytes(key), value: bytesOf(object) }));
    const { changes } = await applyChanges(store, { ...(await planChanges(store, desired)), groupOf: () => 1 });
    return restoredKeys(changes, registryPrefixes);
  };
  const remove = (key: string) => controller.delete(bytes(key));
  const write = (key: string, object: StoredObject) => controller.put(bytes(key), bytesOf(object));
  const found = ({ kept, findings }: RestorationCheck) => ({
    kept: kept.map(keyText),
    findings: Object.fromEntries(
      findings.map(({ key, problem, cause, owner, volume }) => [
        keyText(key),
        [problem, cause, owner?.name, volume].filter(Boolean).join(' '),
      ]),
    ),
  });

  it('are fine if only their status is updated', async () => {
    const restored = await restore({ ...database, [claimKey]: claim('pv-data') });
    await write('/registry/db.example.com/clusters/shop/db', {
      kind: 'Cluster',
      metadata: { uid: uid(1) },
      status: {},
    });
    await write(claimKey, claim('pv-data'));
    const { kept, findings } = found(await checkRestored(store, restored));
    assert.deepEqual([kept.length, findings], [5, {}]);
  });

  it('are deleted by the garbage collector, which remembers the uid of their owner', async () => {
    const restored = await restore(database);
    const [first = '', ...others] = Object.keys(database);
    for (const key of others) {
      await remove(key);
    }
    const cause = 'deleted ownerRemembered db';
    const expected = { kept: [first], findings: Object.fromEntries(others.map(key => [key, cause])) };
    assert.deepEqual(found(await checkRestored(store, restored)), expected);
    const { findings } = await checkRestored(store, restored, { newUids: new Set([uid(1), uid(2)]) });
    assert.deepEqual(
      findings.map(each => each.cause),
      ['client', 'client', 'client'],
    );
  });

  it('are fine after an update if they were written twice, to have revisions of their own', async () => {
    const restored = await ofOneGroup(database);
    const updated = '/registry/secrets/shop/db-user';
    await write(updated, { ...(database[updated] as StoredObject), type: 'Opaque' });
    assert.deepEqual((await checkRestored(store, restored)).findings, []);
  });

  it('can be finished Jobs of which their CronJob keeps only the newest', async () => {
    const cronJob = '/registry/cronjobs/shop/report';
    const job = '/registry/jobs/shop/report-1';
    const restored = await restore({
      [cronJob]: { kind: 'CronJob', metadata: { uid: uid(1) } },
      [job]: {
        kind: 'Job',
        metadata: { uid: uid(2), ...ownedBy('CronJob', 'report', 1) },
        spec: {},
        status: { conditions: [{ type: 'Complete', status: 'True' }] },
      },
    });
    await remove(job);
    const { findings } = await checkRestored(store, restored, { newUids: new Set([uid(1), uid(2)]) });
    assert.deepEqual(
      findings.map(({ key, cause }) => [keyText(key), cause]),
      [[job, 'finishedJob']],
    );
  });

  it('are deleted with owners that do not exist', async () => {
    const key = '/registry/configmaps/shop/settings';
    const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid: uid(9) };
    const restored = await restore({ [key]: { kind: 'ConfigMap', metadata: { ownerReferences: [owner] } } });
    await remove(key);
    assert.deepEqual(found(await checkRestored(store, restored)).findings, { [key]: 'deleted ownerMissing web' });
  });

  for (const [cause, parent, key] of [
    ['namespace', '/registry/namespaces/shop', '/registry/configmaps/shop/settings'],
    [
      'definition',
      '/registry/apiextensions.k8s.io/customresourcedefinitions/clusters.db.example.com',
      '/registry/db.example.com/clusters/shop/db',
    ],
  ] as const) {
    it(`are deleted with their ${cause}`, async () => {
      const metadata = { uid: uid(1) };
      const restored = await restore({ [parent]: { kind: 'A', metadata }, [key]: { kind: 'B', metadata } });
      await write(parent, { kind: 'A', metadata: { ...metadata, deletionTimestamp: '2026-12-22T03:00:00Z' } });
      await remove(key);
      const { findings } = found(await checkRestored(store, restored));
      assert.deepEqual(findings, { [parent]: 'terminating requested', [key]: `deleted ${cause}` });
    });
  }

  it('are bound to an empty volume by the controller of their StatefulSet', async () => {
    const restored = await restore({ [claimKey]: claim('pv-data') });
    await remove(claimKey);
    await write(claimKey, { ...claim('pv-empty'), metadata: { uid: uid(6) } });
    const { findings } = found(await checkRestored(store, restored));
    assert.deepEqual(findings, { [claimKey]: 'otherVolume client pv-data' });
  });

  it('were created first by a controller, with an empty volume', async () => {
    const plan = await planChanges(store, [{ key: bytes(claimKey), value: bytesOf(claim('pv-data')) }]);
    await write(claimKey, claim('pv-empty'));
    const { changes } = await applyChanges(store, plan);
    const check = await checkRestored(store, await restoredKeys(changes, registryPrefixes));
    assert.deepEqual(found(check), { kept: [], findings: { [claimKey]: 'otherVolume pv-data' } });
  });

  it('are compared without their encryption', async () => {
    const label = 'k8s:enc:secretbox:v1:key1:';
    const sealed = (object: StoredObject) => Buffer.concat([bytes(label), bytesOf(object)]);
    const plaintextOf = async (_key: Uint8Array, value: Uint8Array) => value.subarray(label.length);
    const plan = await planChanges(store, [{ key: bytes(claimKey), value: sealed(claim('pv-data')) }]);
    const restored = await restoredKeys((await applyChanges(store, plan)).changes, registryPrefixes, plaintextOf);
    await controller.put(bytes(claimKey), sealed(claim('pv-data', 'Lost')));
    const check = await checkRestored(store, restored, { plaintextOf });
    assert.deepEqual(found(check).findings, { [claimKey]: 'lostVolume pv-data' });
    assert.deepEqual(found(await checkRestored(store, restored)).findings, {});
  });

  it('lose their volume', async () => {
    const restored = await restore({ [claimKey]: claim('pv-data') });
    await write(claimKey, claim('pv-data', 'Lost'));
    assert.deepEqual(found(await checkRestored(store, restored)).findings, { [claimKey]: 'lostVolume pv-data' });
  });

  it('are replaced several times, also in thousands of revisions', async () => {
    const key = '/registry/configmaps/shop/settings';
    const object = { kind: 'ConfigMap', metadata: {} };
    const restored = await restore({ [key]: object, '/registry/configmaps/shop/other': object });
    for (let count = 0; count < 3; count++) {
      await Promise.all(Array.from({ length: 100 }, (_, index) => controller.put(bytes(`/busy/${index}`), bytes('x'))));
      await remove(key);
      await write(key, object);
    }
    const { kept, findings } = found(await checkRestored(store, restored));
    assert.deepEqual([kept, findings], [['/registry/configmaps/shop/other'], { [key]: 'replaced client' }]);
  });

  it('are no findings if this window has deleted them', async () => {
    const restored = await restore(database);
    const [first = '', second = ''] = Object.keys(database);
    await store.delete(bytes(second));
    const { kept, findings } = await checkRestored(store, restored);
    assert.deepEqual([kept.length, kept.map(keyText).includes(first), findings], [3, true, []]);
  });

  it('are gone for an unknown reason after a compaction', async () => {
    const key = '/registry/configmaps/shop/settings';
    const restored = await restore({ [key]: { kind: 'ConfigMap', metadata: {} } });
    await remove(key);
    const { revision } = await write('/other', { kind: 'ConfigMap', metadata: {} });
    await etcd.etcdctl(['compact', String(revision)]);
    assert.deepEqual(found(await checkRestored(store, restored)).findings, { [key]: 'deleted unknown' });
  });

  it('are not judged without the cluster', async () => {
    const restored = await restore(database);
    await etcd.stop();
    const { kept, findings, reason } = await checkRestored(store, restored);
    assert.deepEqual([kept, findings], [[], []]);
    assert.match(reason?.code ?? '', /^(connection|call)\./);
  });

  it('are not judged by a cluster that was replaced @slow', async () => {
    const replaceable = await startRestorableEtcd();
    const other = await openEtcd({ endpoints: replaceable.endpoints });
    try {
      const desired = [{ key: bytes(claimKey), value: bytesOf(claim('pv-data')) }];
      const { changes } = await applyChanges(other, await planChanges(other, desired));
      await replaceable.replace();
      const { kept, findings, reason } = await checkRestored(other, await restoredKeys(changes, registryPrefixes));
      assert.deepEqual([kept, findings, reason?.code], [[], [], 'cluster.replaced']);
    } finally {
      other.close();
      await replaceable.stop();
    }
  });

  it('are not checked if nothing of Kubernetes deletes them, or if they may expire', async () => {
    const lease = BigInt(`0x${/lease ([0-9a-f]+) granted/.exec(await etcd.etcdctl(['lease', 'grant', '3600']))?.[1]}`);
    const value = bytes('{}');
    const desired = [
      { key: bytes('/app/setting'), value },
      { key: bytes('/registry/configmaps/shop/leased'), value, lease },
      { key: bytes('/registry/configmaps/shop/kept'), value },
    ];
    const { changes } = await applyChanges(store, await planChanges(store, desired));
    const restored = await restoredKeys(changes, registryPrefixes);
    assert.deepEqual(
      restored.map(({ key }) => keyText(key)),
      ['/registry/configmaps/shop/kept'],
    );
  });
});
