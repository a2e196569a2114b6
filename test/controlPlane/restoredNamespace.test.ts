import assert from 'node:assert/strict';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { isInNamespace } from '#core/kubernetes/registryObjects';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { runCommandLine } from '#test/support/commandLine';
import { type ControlPlane, startControlPlane } from '#test/support/controlPlane/startControlPlane';
import { eventually } from '#test/support/eventually';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { createShop, ownedUids, runningShop, type ShopState, shopState, waitForGarbageCollector } from './shop';

/** Each is restored from the source that it is named after. */
const restored = ['history', 'snapshot', 'log'] as const;
/** Its keys are written back unchanged. */
const control = 'unchanged';
/** Milliseconds. The controller of volumes checks all of them every 15 seconds (--pvclaimbinder-sync-period). */
const volumeSyncTime = 16_000;
/**
 * Milliseconds in each direction, as for an operator far from the cluster. It lets the controllers act between two
 * writes.
 */
const networkDelay = 100;

describe('a namespace that was deleted through a real API server', function () {
  this.timeout(300_000);
  let plane: ControlPlane;
  let proxy: TcpProxy;
  let store: EtcdStore;
  let folder: string;
  let formerKeys: Awaited<ReturnType<EtcdStore['range']>>;
  let formerUids: readonly string[];
  const states = new Map<string, ShopState>();

  const restore = async (namespace: string, ...options: readonly string[]) => {
    const key = `/registry/namespaces/${namespace}`;
    const { code, stdout, stderr } = await runCommandLine([
      'restore',
      key,
      ...options,
      `--endpoints=http://127.0.0.1:${proxy.port}`,
      '--yes',
      `--confirm=127.0.0.1:${proxy.port}`,
    ]);
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout, /restored keys are still there after/);
    assert.deepEqual(await runningShop(plane.api, namespace), states.get(namespace));
  };

  before(async () => {
    folder = temporaryFolder();
    plane = await startControlPlane();
    proxy = await startTcpProxy(plane.etcd.members[0]?.port ?? 0);
    proxy.delay(networkDelay);
    store = await openEtcd({ endpoints: [`http://127.0.0.1:${proxy.port}`] });
    const { api, etcd } = plane;
    const namespaces = [...restored, control];
    await Promise.all(namespaces.map(namespace => createShop(api, namespace)));
    for (const namespace of namespaces) {
      states.set(namespace, await runningShop(api, namespace));
    }
    await etcd.etcdctl(['snapshot', 'save', join(folder, 'backup.db')]);
    formerUids = await ownedUids(api, control);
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
    await proxy?.close();
    await plane?.stop();
  });

  it('runs again with its volumes, from the history of the cluster', () => restore('history'));

  it('runs again with its volumes, from a snapshot', () => restore('snapshot', '--from', join(folder, 'backup.db')));

  it('runs again with its volumes, from a write-ahead log after a compaction', async () => {
    const { revision } = await store.range({ key: bytesFromText('/'), countOnly: true });
    await plane.etcd.etcdctl(['compact', '--physical', String(revision)]);
    const copy = join(folder, 'copy');
    // In the order of the guide: a database that is copied later can have writes that the copy of the log lacks.
    for (const part of ['member/snap', 'member/wal']) {
      await cp(join(plane.etcd.members[0]?.dataDirectory ?? '', part), join(copy, part), {
        recursive: true,
        filter: file => !file.endsWith('.tmp'),
      });
    }
    await restore('log', '--from', copy);
  });

  // This shows that the other tests can fail. In the order of their keys, claims and Secrets come before the
  // StatefulSet that owns them.
  it('loses what has an owner if its keys are only written back', async () => {
    for (const { key, value, lease } of formerKeys.keyValues) {
      if (lease === 0n && isInNamespace(key, { namespace: control }, registryPrefixes)) {
        await store.put(key, value);
      }
    }
    await waitForGarbageCollector(plane.api);
    const { phase, address } = await shopState(plane.api, control);
    assert.deepEqual([phase, address], ['Active', states.get(control)?.address], 'What has no owner is back.');
    const now = await ownedUids(plane.api, control);
    assert.ok(
      formerUids.some(uid => !now.includes(uid)),
      'Nothing was lost.',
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
