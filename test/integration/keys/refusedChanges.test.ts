import assert from 'node:assert/strict';
import { type ChangedCluster, writableCluster } from '#capabilities/keys/shared/changedCluster';
import { plannedDeletion, prefixDeletion } from '#capabilities/keys/shared/deletionChanges';
import { keyMove } from '#capabilities/keys/shared/keyMoves';
import { writeWithLease } from '#capabilities/keys/shared/timeToLive';
import { binaryValueChange } from '#capabilities/keys/valueFromFile';
import { clusterSource } from '#capabilities/source';
import { bytesFromText, emptyBytes, textFromBytes } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { applyNow } from '#test/support/applyNow';
import { type RunningEtcd, rejectsWith, startEtcd } from '#test/support/etcd/index';
import { ownedObjects } from '#test/support/ownedObjects';

const bytes = bytesFromText;

describe('changes that must not be carried out', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let cluster: ChangedCluster;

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
  beforeEach(() => store.deletePrefix(emptyBytes));

  const put = (key: string, value: string) => store.put(bytes(key), bytes(value));
  const read = async (key: string) => (await store.get(bytes(key))) ?? assert.fail(`${key} does not exist.`);
  const contents = async () => {
    const { keyValues } = await store.range(prefixRange(emptyBytes));
    return keyValues.map(({ key, value }) => `${textFromBytes(key)}=${textFromBytes(value)}`);
  };
  const move = (from: string, to: string) =>
    keyMove(cluster, { from: bytes(from), to: bytes(to), isPrefix: true, isCopy: false }, {});

  it('deleting or moving nothing asks nothing, and is no failure', async () => {
    const changes = [
      await prefixDeletion(cluster, bytes('/none/')),
      await prefixDeletion(cluster, emptyBytes),
      await plannedDeletion(cluster, { changes: [], unchanged: 0 }),
      await move('/none/', '/other/'),
    ];
    for (const { apply, isRefused } of changes) {
      assert.deepEqual([apply, isRefused], [undefined, undefined]);
    }
  });

  it('a prefix that covers a directory and its neighbors requires the name of the connection', async () => {
    for (const key of ['/app/a', '/apple', '/db/a', '/db', '/job-1', '/job-2', '/配置/a', '/配置2/a']) {
      await put(key, '1');
    }
    const expected = { '/app': 'test', '/配置': 'test', '/app/': undefined, '/db': undefined, '/job': undefined };
    for (const [prefix, text] of Object.entries(expected)) {
      assert.equal((await prefixDeletion(cluster, bytes(prefix))).mustType, text, prefix);
    }
  });

  it('a move overwrites no key, and is refused if all new names are taken', async () => {
    await put('/from/a', 'moved');
    await put('/to/a', 'kept');
    const { apply, isRefused } = await move('/from/', '/to/');
    assert.deepEqual([apply, isRefused], [undefined, true]);
    await put('/from/b', 'moved');
    assert.equal((await applyNow(await move('/from/', '/to/')))?.moved, 1);
    assert.deepEqual(await contents(), ['/from/a=moved', '/to/a=kept', '/to/b=moved']);
  });

  it('a deletion of objects leaves one that was changed, also if the history was compacted since the question', async () => {
    const [{ key, value } = assert.fail()] = ownedObjects('shop', 1);
    await store.put(key, value);
    const change = await prefixDeletion(cluster, bytes('/registry/configmaps/shop/'));
    const { revision } = await store.put(key, bytes(`${textFromBytes(value)}`.replace('{', '{"data":{"a":"b"},')));
    await etcd.etcdctl(['compact', String(revision)]);
    await rejectsWith(applyNow(change), 'key.conflict');
    assert.ok(await store.get(key));
  });

  it('the bytes of a file replace only the value that was shown', async () => {
    const file = { path: 'value.bin', bytes: Uint8Array.of(0xff, 0) };
    const planLoading = async () => binaryValueChange(cluster, await read('/a'), file);
    await put('/a', 'shown');
    const outdated = await planLoading();
    await put('/a', 'newer');
    assert.equal((await applyNow(outdated))?.level, 'warning');
    assert.deepEqual(await contents(), ['/a=newer']);
    assert.equal((await applyNow(await planLoading()))?.level, 'good');
    assert.deepEqual([...(await read('/a')).value], [...file.bytes]);
  });

  it('a new lease is revoked after a conflict, but not if its key can have been written', async () => {
    const failWith = (code: 'key.conflict' | 'connection.closed') =>
      rejectsWith(
        writeWithLease(store, { seconds: 600 }, () => Promise.reject(new EtcdscopeError(code))),
        code,
      );
    await failWith('key.conflict');
    assert.equal((await store.leases.list()).length, 0);
    await failWith('connection.closed');
    const [id = 0n, ...others] = await store.leases.list();
    assert.equal(others.length, 0);
    const existing = await store.leases.read(id);
    assert.ok(existing);
    const conflict = () => Promise.reject(new EtcdscopeError('key.conflict'));
    await rejectsWith(writeWithLease(store, { existing }, conflict), 'key.conflict');
    assert.deepEqual(await store.leases.list(), [id], 'a lease of a different run stays');
  });

  it('a transaction with more comparisons than etcd permits writes nothing', async () => {
    const writes = Array.from({ length: 129 }, (_, index) => ({
      key: bytes(`/many/${index}`),
      value: emptyBytes,
      expectedModRevision: 0n,
    }));
    await rejectsWith(store.writeTogether(writes), 'request.tooLarge');
    assert.deepEqual(await contents(), []);
  });
});
