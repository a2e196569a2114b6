import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { isEtcdscopeError } from '#core/base/errors';
import type { EtcdStore } from '#core/etcd/etcdStore';
import type { LostWrite } from '#core/etcd/lostWrite';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';

const bytes = bytesFromText;

describe('a write whose outcome stays unknown', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let proxy: TcpProxy;
  let store: EtcdStore;
  let other: EtcdStore;
  let lost: LostWrite[];

  before(async () => {
    etcd = await startEtcd();
    other = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    other?.close();
    await etcd?.stop();
  });
  beforeEach(async () => {
    await other.deletePrefix(bytes(''));
    proxy = await startTcpProxy(etcd.members[0]?.port ?? 0);
    const timeouts = { connect: 3000, call: 3000, range: 3000 };
    store = await openEtcd({ endpoints: [`http://127.0.0.1:${proxy.port}`], timeouts });
    lost = [];
    store.onDidLoseWrite(write => lost.push(write));
  });
  afterEach(async () => {
    store?.close();
    await proxy?.close();
  });

  /** The cluster carries out the write, and then cannot be reached until the command has given up. */
  async function lose(text: string, write: () => Promise<unknown>, isDone: () => Promise<boolean>): Promise<LostWrite> {
    // A transaction names each key at least three times, other requests only once.
    proxy.loseResponseTo(request => request.toString('latin1').split(text).length > 3);
    const writing = write();
    writing.catch(() => undefined);
    await eventually('the cluster to apply the write', isDone);
    proxy.stall();
    const error = await writing.catch((reason: unknown) => reason);
    assert.equal(isEtcdscopeError(error) && error.facts.outcome, 'unknown');
    proxy.cut();
    proxy.resume();
    assert.equal(lost.length, 1);
    return lost[0] as LostWrite;
  }

  it('is found later: a deleted range @slow', async () => {
    await other.put(bytes('/gone/a'), bytes('1'));
    const { revision } = await other.put(bytes('/gone/b'), bytes('1'));
    await store.get(bytes('/gone/a'));
    const write = await lose(
      '/gone/',
      () => store.deletePrefix(bytes('/gone/'), { unchangedSince: revision, count: 2 }),
      async () => (await other.get(bytes('/gone/b'))) === undefined,
    );
    assert.deepEqual(await write.find(), { deleted: 2, revision: revision + 1n });
  });

  it('is found later: a key @slow', async () => {
    const { revision } = await other.put(bytes('/key'), bytes('1'));
    await store.get(bytes('/key'));
    const write = await lose(
      '/key',
      () => store.put(bytes('/key'), bytes('2'), { expectedModRevision: revision, expectedValue: bytes('1') }),
      async () => (await other.get(bytes('/key')))?.modRevision !== revision,
    );
    // Also if another client has written the key since.
    assert.equal((await write.find())?.revision, revision + 1n);
  });

  it('is not found if the cluster never received it @slow', async () => {
    const { revision } = await other.put(bytes('/key'), bytes('1'));
    await store.get(bytes('/key'));
    proxy.stall();
    await assert.rejects(store.delete(bytes('/key'), { expectedModRevision: revision, expectedValue: bytes('1') }));
    proxy.cut();
    proxy.resume();
    assert.equal(await lost[0]?.find(), undefined);
  });
});
