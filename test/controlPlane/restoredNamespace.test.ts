import assert from 'node:assert/strict';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { bytesFromText } from '../../src/core/base/bytes';
import { prefixRange } from '../../src/core/base/keyValue';
import { type EtcdStore, openEtcd } from '../../src/core/etcd';
import { isInNamespace } from '../../src/core/kubernetes';
import { runCommandLine } from '../support/commandLine';
import { type ControlPlane, startControlPlane } from '../support/controlPlane/startControlPlane';
import { eventually } from '../support/eventually';
import { createShop, runningShop, type ShopState, shopState, waitForGarbageCollector } from './shop';

/** Each is restored from the source that it is named after. */
const restored = ['history', 'snapshot', 'log'] as const;
/** Its keys are written back unchanged. */
const control = 'unchanged';
/** Milliseconds. The controller of volumes checks all of them every 15 seconds (--pvclaimbinder-sync-period). */
const volumeSyncTime = 16_000;

describe('a namespace that was deleted through a real API server', function () {
  this.timeout(300_000);
  let plane: ControlPlane;
  let store: EtcdStore;
  let folder: string;
  let formerKeys: Awaited<ReturnType<EtcdStore['range']>>;
  const states = new Map<string, ShopState>();

  const restore = async (namespace: string, ...options: readonly string[]) => {
    const key = `/registry/namespaces/${namespace}`;
    const [endpoint = ''] = plane.etcd.endpoints;
    const { code, stdout, stderr } = await runCommandLine([
      'restore',
      key,
      ...options,
      '--endpoints',
      endpoint,
      '--yes',
      '--confirm',
      new URL(endpoint).host,
    ]);
    assert.equal(code, 0, stdout + stderr);
    assert.deepEqual(await runningShop(plane.api, namespace), states.get(namespace));
  };

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'etcdscope-namespace-'));
    plane = await startControlPlane();
    store = await openEtcd({ endpoints: plane.etcd.endpoints });
    const { api, etcd } = plane;
    const namespaces = [...restored, control];
    await Promise.all(namespaces.map(namespace => createShop(api, namespace)));
    for (const namespace of namespaces) {
      states.set(namespace, await runningShop(api, namespace));
    }
    await etcd.etcdctl(['snapshot', 'save', join(folder, 'backup.db')]);
    formerKeys = await store.range(prefixRange(bytesFromText('/registry/')));
    await Promise.all(namespaces.map(namespace => api.delete(`/api/v1/namespaces/${namespace}`)));
    const left = async () => (await api.list('/api/v1/namespaces')).filter(({ metadata }) => states.has(metadata.name));
    await eventually('the namespaces to be gone', async () => assert.deepEqual(await left(), []), 120_000);
    const phases = async () => (await api.list('/api/v1/persistentvolumes')).map(({ status }) => status?.phase);
    await eventually('the volumes to be released', async () =>
      assert.deepEqual(new Set(await phases()), new Set(['Released'])),
    );
  });
  after(async () => {
    store?.close();
    await plane?.stop();
    await rm(folder, { recursive: true, force: true });
  });

  it('runs again with its volumes, from the history of the cluster', () => restore('history'));

  it('runs again with its volumes, from a snapshot', () => restore('snapshot', '--from', join(folder, 'backup.db')));

  it('runs again with its volumes, from a write-ahead log after a compaction', async () => {
    const { revision } = await store.range({ key: bytesFromText('/'), countOnly: true });
    await plane.etcd.etcdctl(['compact', '--physical', String(revision)]);
    const copy = join(folder, 'copy');
    await cp(plane.etcd.members[0]?.dataDirectory ?? '', copy, {
      recursive: true,
      filter: file => !file.endsWith('.tmp'),
    });
    await restore('log', '--from', copy);
  });

  // This shows that the controllers are at work here, so that the next test can fail.
  it('loses what has an owner if its keys are only written back', async () => {
    for (const { key, value, lease } of formerKeys.keyValues) {
      if (lease === 0n && isInNamespace(key, { namespace: control })) {
        await store.put(key, value);
      }
    }
    const secret = `/api/v1/namespaces/${control}/secrets/password`;
    await eventually('the Secret to be collected as garbage', async () =>
      assert.equal(await plane.api.get(secret), undefined),
    );
  });

  it('stays, also after new controllers have checked every object', async () => {
    const assertUnchanged = async () => {
      await waitForGarbageCollector(plane.api);
      await sleep(volumeSyncTime);
      for (const namespace of restored) {
        assert.deepEqual(await shopState(plane.api, namespace), states.get(namespace), namespace);
      }
    };
    await assertUnchanged();
    await plane.restartControllers();
    await assertUnchanged();
  });
});
