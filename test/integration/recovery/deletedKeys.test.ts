import assert from 'node:assert/strict';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { deletedKeys } from '#core/keyspace/deletedKeys';
import { keyText } from '#core/keyspace/keyText';
import { oldestRevision } from '#core/keyspace/oldestRevision';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';

const bytes = bytesFromText;

describe('deleted keys', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let directory: string;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    directory = temporaryFolder();
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const put = (key: string, value: string) => store.put(bytes(key), bytes(value));
  const remove = async (key: string) => (await store.delete(bytes(key))).revision;

  /** Returns each deleted key with the value that it had last. */
  const found = async (reader: EtcdStore | SnapshotStore, prefix: string) => {
    const { deletions } = await reader.deletions(bytes(prefix));
    const keys: string[] = [];
    for await (const { kind, key, left, leftRevision } of deletedKeys(reader, deletions)) {
      const { keyValues } = await reader.range({ key, revision: leftRevision });
      assert.equal(kind, 'deleted');
      assert.equal(keyValues[0]?.modRevision, left?.modRevision);
      keys.push(`${keyText(key)} ${Buffer.from(keyValues[0]?.value ?? []).toString()}`);
    }
    return keys;
  };

  it('are found with their last values, also those that were created and deleted since the last compaction', async () => {
    await put('/shop/long-gone', 'x');
    await remove('/shop/long-gone');
    await put('/shop/old', 'old 1');
    await put('/shop/old', 'old 2');
    const { revision } = await put('/shop/kept', 'kept');
    await etcd.etcdctl(['compact', String(revision)]);
    assert.equal(await oldestRevision(store, bytes('/shop/kept'), revision + 1n), revision);
    await remove('/shop/old');
    await put('/shop/brief', 'brief');
    await remove('/shop/brief');
    await put('/shop/again', '1');
    await remove('/shop/again');
    await put('/shop/again', '2');
    await put('/other/gone', 'other');
    await remove('/other/gone');
    const expected = ['/shop/brief brief', '/shop/old old 2'];
    assert.deepEqual(await found(store, '/shop/'), expected);
    assert.deepEqual(await found(store, ''), ['/other/gone other', ...expected]);
    assert.deepEqual(await found(store, '/nothing/'), []);
  });

  it('are found the same in a snapshot', async () => {
    const path = join(directory, 'deleted.db');
    await etcd.etcdctl(['snapshot', 'save', path]);
    const snapshot = await openSnapshot(path);
    try {
      assert.deepEqual(await found(snapshot, ''), await found(store, ''));
    } finally {
      await snapshot.close();
    }
  });
});
