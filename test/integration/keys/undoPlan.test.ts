import assert from 'node:assert/strict';
import type { ClusterChange } from '#capabilities/clusterChange';
import { deleteCapability } from '#capabilities/keys/deleteCapability';
import { type ChangedCluster, writableCluster } from '#capabilities/keys/shared/changedCluster';
import { keyMove } from '#capabilities/keys/shared/keyMoves';
import { readRows } from '#capabilities/keys/shared/planRows';
import { undoPlan } from '#capabilities/keys/undoPlan';
import { replaceCapability } from '#capabilities/search/replaceCapability';
import { clusterSource } from '#capabilities/source';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { keyText } from '#core/keyspace/keyText';
import { applyNow } from '#test/support/applyNow';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { runToResult } from '#test/support/runInTest';
import { sealedValues } from '#test/support/sealedValues';

describe('the rows of Undo', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let sealed: Awaited<ReturnType<typeof sealedValues>>;
  let cluster: ChangedCluster;
  const from = bytesFromText('/a/');
  const to = bytesFromText('/b/');

  before(async () => {
    [etcd, sealed] = await Promise.all([startEtcd(), sealedValues()]);
    store = await openEtcd({ endpoints: etcd.endpoints });
    const configuration = { id: sealed.connectionId, name: 'test', endpoints: etcd.endpoints };
    cluster = await writableCluster(clusterSource(configuration, store), sealed);
  });
  after(async () => {
    store?.close();
    await Promise.all([etcd?.stop(), sealed?.stop()]);
  });

  /** The former values of so many such keys are too large for the memory, and Undo reads them from the history. */
  const count = 9;
  const large = bytesFromText(`old ${'x'.repeat(1024 * 1024)}`);
  beforeEach(async () => {
    await store.deletePrefix(emptyBytes);
    for (let index = 0; index < count; index++) {
      await store.put(bytesFromText(`/a/${index}`), large);
    }
    await store.put(bytesFromText('/b/other'), bytesFromText('old'));
  });

  async function listRows(change: ClusterChange): Promise<readonly string[]> {
    const { undo } = (await applyNow(change)) ?? assert.fail(change.question);
    const plan = undoPlan(cluster, undo ?? assert.fail());
    const rows: string[] = [];
    for await (const { action, key, change: row } of readRows(plan)) {
      rows.push(`${action} ${keyText(key)} ${row.value ? keyText(row.value.subarray(0, 3)) : '-'}`);
    }
    assert.equal(plan.count, rows.length);
    return rows;
  }

  const expectRows = (start: string, end: string) => Array.from({ length: count }, (_, at) => `${start}${at} ${end}`);

  it('move the keys back, and delete the copies', async () => {
    const plan = (isCopy: boolean) => keyMove(cluster, { from, to, isPrefix: true, isCopy }, {});
    assert.deepEqual(await listRows(await plan(true)), expectRows('delete /b/', '-'));
    await store.deletePrefix(to);
    assert.deepEqual(await listRows(await plan(false)), expectRows('move /a/', 'old'));
  });

  it('bring back replaced and deleted values from the history @slow', async () => {
    const host = { openAtRest: async () => sealed.atRest };
    const replaced = await runToResult(
      replaceCapability,
      cluster,
      { text: 'old', replacement: 'new', prefix: '/a/' },
      host,
    );
    assert.deepEqual(await listRows(replaced), expectRows('overwrite /a/', 'old'));
    const deleted = await runToResult(deleteCapability, cluster, { key: '/a/', prefix: true }, host);
    assert.deepEqual(await listRows(deleted), expectRows('create /a/', 'new'));
  });
});
