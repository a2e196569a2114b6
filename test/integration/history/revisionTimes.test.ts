import assert from 'node:assert/strict';
import { resolveRevision } from '#capabilities/resolveRevision';
import { timeOfRevision, timesSince } from '#capabilities/revisionTimes';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { ReadableKeyspace } from '#core/keyspace/readableKeyspace';
import type { OpenedConnection } from '#sources/openedConnection';
import { type RestorableEtcd, startRestorableEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { editorStorage, memoryStorage } from '#test/support/memoryStorage';
import { sourceOver } from '#test/support/sources';
import { keepClock } from '#vscode/shared/connections/savedClock';

const minute = 60_000;
const bytes = bytesFromText;

describe('the times of revisions in a cluster without Kubernetes', function () {
  this.timeout(60_000);
  let etcd: RestorableEtcd;
  let memory: ReturnType<typeof memoryStorage>;
  let open: OpenedConnection[];

  beforeEach(async () => {
    etcd = await startRestorableEtcd();
    memory = memoryStorage();
    open = [];
  });
  afterEach(async () => {
    for (const opened of open) {
      opened.close();
    }
    await etcd?.stop();
  });

  /** Connects as a window does, and waits until it knows what earlier ones have seen. */
  const connect = async (): Promise<EtcdStore> => {
    const store = await openEtcd({ endpoints: etcd.endpoints });
    const opened = keepClock(editorStorage(memory), 'a', { source: sourceOver(store), close: () => store.close() });
    open.push(opened);
    const before = JSON.stringify(memory.get('revisionClocks'));
    await eventually('the clock to be saved', () => JSON.stringify(memory.get('revisionClocks')) !== before);
    return store;
  };
  const disconnect = () => open.pop()?.close();

  /** Makes the saved times older, as if the window had been closed for a while. */
  const age = async (milliseconds: number) => {
    const { a } = memory.get('revisionClocks');
    const points = a.clock.points.map(([revision, ...times]: [string, ...number[]]) => [
      revision,
      ...times.map(time => time - milliseconds),
    ]);
    await memory.update('revisionClocks', { a: { ...a, clock: { ...a.clock, points } } });
  };

  it('are known for what was written while it was connected', async () => {
    const store = await connect();
    const before = Date.now();
    const { revision } = await store.put(bytes('/a'), bytes('1'));
    const span = await timeOfRevision(store, revision);
    assert.ok(span && span.to >= before && span.to <= Date.now() && span.from <= span.to);
    assert.equal(await timeOfRevision(store, 1n), undefined);
    // Nobody asks for a time of the last minute.
    assert.equal(await timesSince(store), undefined);
  });

  it('are no guesses after the API servers have stopped', async () => {
    const store = await openEtcd({ endpoints: etcd.endpoints });
    const key = bytes('/registry/leases/kube-system/controller');
    const renew = (ago: number) => {
      const renewTime = new Date(Date.now() - ago * minute).toISOString();
      return store.put(
        key,
        bytes(JSON.stringify({ apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', spec: { renewTime } })),
      );
    };
    const minutesAgo = async (revision: bigint) => {
      const { from = 0, to = 0 } = (await timeOfRevision(reader, revision)) ?? {};
      return [from, to].map(time => Math.round((Date.now() - time) / minute));
    };
    // As a window that has connected later.
    const reader = await openEtcd({ endpoints: etcd.endpoints });
    const write = async () => (await store.put(bytes('/a'), bytes('1'))).revision;
    await renew(300);
    const running = await write();
    await renew(299.9);
    const stopped = await write();
    await renew(60);
    const last = await write();
    reader.clock.clear();
    assert.deepEqual(await minutesAgo(running), [300, 300]);
    assert.deepEqual(await minutesAgo(stopped), [300, 60]);
    assert.deepEqual(await minutesAgo(last), [60, 0]);
    store.close();
    reader.close();
  });

  it('find the keyspace of 20 minutes ago after a reload', async () => {
    const first = await connect();
    await first.put(bytes('/flag'), bytes('off'));
    const { revision } = await first.put(bytes('/flag'), bytes('on'));
    disconnect();
    await age(40 * minute);
    const store = await connect();
    await store.put(bytes('/flag'), bytes('broken'));
    const found = await resolveRevision(new ReadableKeyspace(store), '20 minutes ago');
    assert.equal(found.revision, revision);
    assert.ok(((await timesSince(store)) ?? 0) < Date.now() - 39 * minute);
    await assert.rejects(resolveRevision(store, '1h'), { code: 'input.badTime' });
  });

  it('are forgotten when the cluster was restored while no window was open', async () => {
    const first = await connect();
    await first.put(bytes('/a'), bytes('1'));
    const backup = await etcd.backUp();
    const { revision } = await first.put(bytes('/a'), bytes('2'));
    disconnect();
    await age(40 * minute);
    await etcd.restore(backup);
    const store = await connect();
    await store.put(bytes('/a'), bytes('3'));
    await assert.rejects(resolveRevision(store, '20m'), { code: 'input.badTime' });
    const span = await timeOfRevision(store, revision);
    assert.ok(span === undefined || span.from > Date.now() - 10 * minute);
  });

  it('are forgotten when the cluster is restored while a window is open', async () => {
    const store = await connect();
    await store.put(bytes('/a'), bytes('1'));
    const backup = await etcd.backUp();
    await store.put(bytes('/a'), bytes('2'));
    await etcd.restore(backup);
    await eventually('the connection to notice the restore', () =>
      assert.rejects(store.get(bytes('/a')), { code: 'cluster.replaced' }),
    );
    assert.equal(store.clock.since, undefined);
  });
});
