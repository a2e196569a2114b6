import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readClients } from '#capabilities/keys/lockClients';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { compareKeyspaces } from '#core/keyspace/compareKeyspaces';
import { keyText } from '#core/keyspace/keyText';
import { findLocks, isElectionLock } from '#core/keyspace/locks';
import { type RunningEtcd, rejectsWith, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';

describe('leases and locks @newEtcd', function () {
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

  it('are granted, listed with their keys, and revoked together with them', async () => {
    const short = await store.leases.grant(100);
    const long = await store.leases.grant(1000);
    const keys = ['/leases/a', '/leases/b', '/leases/c', '/leases/d', '/leases/e', '/leases/f'].map(bytesFromText);
    for (const key of keys) {
      await store.put(key, key, { expectedModRevision: 0n, lease: short });
    }
    assert.deepEqual((await store.leases.list()).toSorted(), [short, long].toSorted());
    const { leases, isPartial } = await store.leases.readAll([short, long, 12345n], { withKeys: true });
    const [first, second] = leases;
    assert.equal(isPartial, false);
    assert.deepEqual([first?.granted, second?.granted], [100, 1000]);
    assert.ok(first && first.remaining <= 100 && first.remaining > 90);
    assert.deepEqual(first.keys.map(keyText), keys.map(keyText));
    assert.deepEqual(second?.keys, []);
    await store.leases.revoke(short);
    assert.equal(await store.get(keys[0] as Uint8Array), undefined);
    assert.equal(await store.leases.read(short), undefined);
    await rejectsWith(store.leases.revoke(short), 'lease.notFound');
    await store.leases.revoke(long);
  });

  it('are those of the keys that a comparison finds deleted or created', async () => {
    const lease = await store.leases.grant(1000);
    const key = bytesFromText('/compared/new');
    const gone = bytesFromText('/compared/address');
    const { revision: leftRevision } = await store.put(gone, gone, { expectedModRevision: 0n, lease });
    await store.put(bytesFromText('/compared/setting'), gone);
    await store.put(key, key, { expectedModRevision: 0n, lease });
    await store.delete(gone);
    for (const keysOnly of [false, true]) {
      const leases: string[] = [];
      const options = { prefix: bytesFromText('/compared/'), leftRevision, keysOnly };
      for await (const { kind, left, right } of compareKeyspaces(store, store, options)) {
        leases.push(`${kind} ${(left ?? right)?.lease === lease}`);
      }
      assert.deepEqual(leases, ['deleted true', 'created true', 'created false']);
    }
    await store.leases.revoke(lease);
  });

  it('are refused on a read-only connection', async () => {
    const readOnly = await openEtcd({ endpoints: etcd.endpoints, readOnly: true });
    await rejectsWith(readOnly.leases.grant(10), 'store.readOnly');
    await rejectsWith(readOnly.leases.revoke(1n), 'store.readOnly');
    readOnly.close();
  });

  it('show who holds a lock of etcdctl, and who waits', async () => {
    assert.deepEqual(await findLocks(store), { locks: [], isPartial: false });
    const clients = [];
    try {
      for (const count of [1, 2]) {
        const client = spawn(etcd.binaries.etcdctl, ['--endpoints', String(etcd.endpoints), 'lock', 'jobs/nightly']);
        clients.push(client);
        await eventually('the key of the client', async () =>
          assert.equal((await findLocks(store)).locks[0]?.keys.length, count),
        );
      }
      const [lock, ...others] = (await findLocks(store)).locks;
      assert.equal(others.length, 0);
      assert.equal(Buffer.from(lock?.name ?? []).toString(), 'jobs/nightly');
      const [holder, waiting] = lock?.keys ?? [];
      assert.ok(holder && waiting && holder.createRevision < waiting.createRevision);
      assert.ok(await store.leases.read(holder.lease));
      // The list can be older than what happens to the lock.
      await store.delete(holder.key);
      const known = await readClients({ store, reader: store }, lock?.keys ?? [], {});
      assert.deepEqual(
        known.map(({ isGone }) => isGone),
        [true, false],
      );
    } finally {
      for (const client of clients) {
        client.kill();
        await once(client, 'exit');
      }
    }
  });

  it('tell elections from locks, also those that have a single key', async () => {
    const lease = await store.leases.grant(1000);
    const put = (key: string, value: string) =>
      store.put(bytesFromText(key), bytesFromText(value), { expectedModRevision: 0n, lease });
    const client = spawn(etcd.binaries.etcdctl, [
      '--endpoints',
      String(etcd.endpoints),
      'elect',
      '/shop/mailer',
      'worker-7',
    ]);
    try {
      // As etcdctl lock, Patroni and python-etcd3 write them, and what is none.
      await put(`/shop/deploy/${lease.toString(16)}`, '');
      await put(`/vitess/shop/locks/${lease}`, '{}');
      await put('/service/postgres/leader', 'postgres-1');
      await put('/locks/report', '2f1d7a52-77fa-11f0-8de9-0242ac120002');
      await put('/services/orders/10.0.3.12:8080', '{}');
      // As go-zero registers the address of a service.
      await put(`orders.rpc/${lease}`, '10.0.3.12:8080');
      await eventually('five locks', async () => assert.equal((await findLocks(store)).locks.length, 5));
      const { locks } = await findLocks(store);
      const found = locks.map(async lock => {
        const value = (await store.get(lock.keys[0]?.key ?? lock.name))?.value ?? new Uint8Array(0);
        return [keyText(lock.name), isElectionLock(lock, value)];
      });
      assert.deepEqual(await Promise.all(found), [
        ['/locks/report', false],
        ['/service/postgres/leader', true],
        ['/shop/deploy', false],
        ['/shop/mailer', true],
        ['/vitess/shop/locks', false],
      ]);
      const below = await findLocks(store, { prefix: bytesFromText('/shop/') });
      assert.deepEqual(
        below.locks.map(({ name }) => keyText(name)),
        ['/shop/deploy', '/shop/mailer'],
      );
    } finally {
      client.kill();
      await once(client, 'exit');
      await store.leases.revoke(lease);
    }
  });
});
