import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { ClusterChange } from '#capabilities/clusterChange';
import { type ChangedCluster, objectReader, writableCluster } from '#capabilities/keys/shared/changedCluster';
import { keyDeletion, prefixDeletion } from '#capabilities/keys/shared/deletionChanges';
import { keyMove } from '#capabilities/keys/shared/keyMoves';
import { singleWrite } from '#capabilities/keys/shared/undoableWrite';
import { undoChange } from '#capabilities/keys/undoChange';
import { clusterSource } from '#capabilities/source';
import { bytesFromText, emptyBytes, equalBytes } from '#core/base/bytes';
import { throwUnless } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type FieldPath, type JsonValue, listAt } from '#core/formats/json';
import { carryOutRestoration, planRestoration } from '#core/restoration/restoration';
import { FormerStates } from '#core/writes/formerStates';
import { replaceUids } from '#core/writes/replaceUids';
import { applyNow } from '#test/support/applyNow';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { storedKeys } from '#test/support/kubernetesA';
import { busyDeployment, readField, updateField } from '#test/support/production/workload';

const key = bytesFromText(busyDeployment);
const prefix = bytesFromText('/registry/deployments/shop/');

describe('changes of an object that others write while the question is open', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let cluster: ChangedCluster;
  let shown: KeyValue;
  const states = new FormerStates();

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    const configuration = { id: 'test', name: 'test', endpoints: etcd.endpoints };
    cluster = await writableCluster(clusterSource(configuration, store), {});
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });
  beforeEach(async () => {
    await store.deletePrefix(emptyBytes);
    await store.put(key, storedKeys().find(each => equalBytes(each.key, key))?.value ?? assert.fail());
    shown = await read();
  });

  const read = async () => (await store.get(key)) ?? assert.fail('The key does not exist.');
  const set = (path: string, to: JsonValue) => updateField(store, busyDeployment, path.split('.'), () => to);
  const field = (path: string) => readField(store, busyDeployment, ...path.split('.'));
  const apply = (change: ClusterChange) => applyNow(change).catch(error => throwUnless(error, 'key.conflict'));

  const removals: Record<string, () => Promise<ClusterChange>> = {
    'deleting the key': () => keyDeletion(cluster, shown),
    'deleting its prefix': () => prefixDeletion(cluster, prefix),
    'renaming its prefix': () =>
      keyMove(cluster, { from: prefix, to: bytesFromText('/aside/'), isPrefix: true, isCopy: false }, {}),
  };
  for (const [name, plan] of Object.entries(removals)) {
    it(`${name} ignores a new status`, async () => {
      const change = await plan();
      await set('status.collisionCount', 1);
      assert.equal((await apply(change))?.level, 'good');
      assert.equal(await store.get(key), undefined);
    });

    it(`${name} leaves an object with a new label or uid, and keys that were not shown`, async () => {
      const uid = String(await field('metadata.uid'));
      const replace = () => store.put(key, replaceUids(shown.value, new Map([[uid, randomUUID()]])));
      for (const write of [() => set('metadata.labels.keep', 'yes'), replace]) {
        shown = await read();
        const change = await plan();
        await write();
        await apply(change);
        await read();
      }
      const change = await plan();
      const added = bytesFromText(`${busyDeployment}-new`);
      await store.put(added, shown.value);
      await apply(change);
      assert.ok(await store.get(added));
    });
  }

  it('restoring ignores a new status, and nothing else', async () => {
    const source = objectReader(cluster);
    for (const [path, replicas] of [
      ['status.collisionCount', 3],
      ['spec.minReadySeconds', 9],
    ] as const) {
      await set('spec.replicas', 9);
      const { modRevision } = await read();
      const former = { key, revision: shown.modRevision, expectedModRevision: modRevision, shownAt: modRevision };
      const plan = await planRestoration(source, store, [former]);
      await set(path, 17);
      await carryOutRestoration(source, store, plan);
      assert.equal(await field('spec.replicas'), replicas);
    }
  });

  /** Returns a function that undoes a write, by default everything since the start of the test. */
  async function recordWrite(before = shown) {
    const { value, modRevision: revision } = await read();
    const target = { ...cluster, states, connect: async () => cluster, confirmRemarks: async () => assert.fail() };
    const change = undoChange(target, singleWrite(key, { before, value, revision }));
    return async () => (await applyNow(change))?.result ?? assert.fail();
  }

  it('Undo raises the generation, and can then undo the write before', async () => {
    const generation = Number(await field('metadata.generation'));
    await set('spec.replicas', 4);
    const undoFirst = await recordWrite();
    const first = await read();
    await set('spec.replicas', 5);
    const undoSecond = await recordWrite(first);
    for (const [undo, replicas, raised] of [
      [undoSecond, 4, 1],
      [undoFirst, 3, 2],
    ] as const) {
      assert.equal((await undo()).restored, 1);
      assert.deepEqual(
        [await field('spec.replicas'), Number(await field('metadata.generation'))],
        [replicas, generation + raised],
      );
    }
  });

  it('Undo takes back its own fields only', async () => {
    await set('metadata.labels.mine', 'yes');
    const undo = await recordWrite();
    await set('metadata.labels.theirs', 'yes');
    await set('status.collisionCount', 1);
    assert.equal((await undo()).restored, 1);
    const paths = ['metadata.labels.mine', 'metadata.labels.theirs', 'status.collisionCount'];
    assert.deepEqual(await Promise.all(paths.map(field)), [undefined, 'yes', 1]);
  });

  it('Undo leaves a field that was changed again', async () => {
    await set('spec.replicas', 4);
    const undo = await recordWrite();
    await set('spec.replicas', 5);
    assert.deepEqual([(await undo()).conflicts, await field('spec.replicas')], [1, 5]);
  });

  it('Undo leaves a field on which a later change depends', async () => {
    const append = (path: FieldPath, element: JsonValue) =>
      updateField(store, busyDeployment, ['spec', 'template', 'spec', ...path], list => [...listAt(list), element]);
    await append(['volumes'], { name: 'added', emptyDir: {} });
    const undo = await recordWrite();
    await append(['containers', 0, 'volumeMounts'], { name: 'added', mountPath: '/added' });
    assert.equal((await undo()).conflicts, 1);
  });
});
