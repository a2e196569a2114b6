import assert from 'node:assert/strict';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { EtcdscopeError, isEtcdscopeError } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { undoChanges, undoDeletion } from '#core/restoration/undo';
import { applyChanges } from '#core/writes/applyChanges';
import { planChanges } from '#core/writes/changePlan';
import { moveKeys, undoMove } from '#core/writes/moveKeys';
import { type RunningEtcd, rejectsWith, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { ownedObjects } from '#test/support/ownedObjects';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';

const bytes = bytesFromText;

describe('writes whose response is lost', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let proxy: TcpProxy;
  /** The connection with the bad network. */
  let store: EtcdStore;
  let other: EtcdStore;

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
    store = await openEtcd({ endpoints: [`http://127.0.0.1:${proxy.port}`] });
    await store.get(bytes('/any'));
  });
  afterEach(async () => {
    store?.close();
    await proxy?.close();
  });

  /** The check of the history before some writes has only one key. */
  const hasTwice = (text: string) => (request: Buffer) => request.toString('latin1').split(text).length > 2;

  /**
   * Loses the response to the write of a key or a prefix. The connection breaks once the cluster has carried it out.
   * @param then what other clients do before the outcome can be read back.
   */
  async function lose<Result>(text: string, write: () => Promise<Result>, then?: () => Promise<unknown>) {
    const state = async () =>
      (await other.range(prefixRange(bytes(text)))).keyValues.map(({ modRevision }) => modRevision).join();
    const before = await state();
    proxy.loseResponseTo(hasTwice(text));
    const writing = write();
    writing.catch(() => undefined);
    await eventually('the cluster to apply the write', async () => (await state()) !== before);
    await then?.();
    proxy.cut();
    return writing;
  }

  const contents = async () => {
    const { keyValues } = await other.range(prefixRange(bytes('')));
    return keyValues.map(({ key, value }) => `${textFromBytes(key)}=${textFromBytes(value)}`);
  };
  const put = async (key: string, value: string) => (await other.put(bytes(key), bytes(value))).revision;

  it('what was written is reported if the second attempt after a conflict is cancelled or fails', async () => {
    for (const [code, outcome] of [
      ['cancelled', 'cancelled'],
      ['connection.closed', 'stopped'],
    ] as const) {
      await put('/a', 'old');
      await put('/b', 'old');
      const plan = await planChanges(
        store,
        ['/a', '/b'].map(key => ({ key: bytes(key), value: bytes('new') })),
      );
      await put('/b', 'other');
      const report = await applyChanges(store, { ...plan, rebase: () => Promise.reject(new EtcdscopeError(code)) });
      assert.deepEqual([report.outcome, ...report.changes.map(each => each.outcome)], [outcome, 'done', 'conflict']);
      assert.deepEqual(await contents(), ['/a=new', '/b=other']);
    }
  });

  it('a single write or deletion reports its outcome', async () => {
    const key = bytes('/one');
    const created = await lose('/one', () => store.put(key, bytes('1'), { expectedModRevision: 0n }));
    assert.equal((await other.get(key))?.modRevision, created.revision);
    const expected = { expectedModRevision: created.revision, expectedValue: bytes('1') };
    const changed = await lose('/one', () => store.put(key, bytes('2'), expected));
    assert.equal((await other.get(key))?.modRevision, changed.revision);
    const last = { expectedModRevision: changed.revision, expectedValue: bytes('2') };
    assert.equal((await lose('/one', () => store.delete(key, last))).deleted, 1);
    assert.deepEqual(await contents(), []);
    // This connection has not seen the latest revision.
    const theirs = { expectedModRevision: await put('/one', 'theirs'), expectedValue: bytes('theirs') };
    await lose('/one', () => store.put(key, bytes('3'), theirs));
    assert.deepEqual(await contents(), ['/one=3']);
  });

  it('a lease is granted once, and revoked', async () => {
    const loseNext = async <Result>(write: () => Promise<Result>, hasChanged: () => Promise<boolean>) => {
      proxy.loseResponseTo(() => true);
      const writing = write();
      await eventually('the cluster to apply the write', hasChanged);
      proxy.cut();
      return writing;
    };
    // The first call loads the client, and checks its connection.
    await store.leases.list();
    const hasLeases = async () => (await other.leases.list()).length > 0;
    const id = await loseNext(() => store.leases.grant(600), hasLeases);
    assert.deepEqual(await other.leases.list(), [id]);
    await loseNext(
      () => store.leases.revoke(id),
      async () => !(await hasLeases()),
    );
    assert.deepEqual(await other.leases.list(), []);
  });

  it('a write that never arrived is sent again', async () => {
    const expectedModRevision = await put('/one', '1');
    proxy.loseResponseTo(hasTwice('/one'), { isLost: true });
    const { revision } = await store.put(bytes('/one'), bytes('2'), { expectedModRevision, expectedValue: bytes('1') });
    assert.equal((await other.get(bytes('/one')))?.modRevision, revision);
    assert.deepEqual(await contents(), ['/one=2']);
  });

  it('a new key is not sent again, because the first request could arrive after the key was consumed', async () => {
    proxy.loseResponseTo(hasTwice('/job'), { isLost: true });
    const error = await store.put(bytes('/job'), bytes('run'), { expectedModRevision: 0n }).catch(reason => reason);
    assert.equal(error.facts?.outcome, 'unknown');
    assert.deepEqual(await contents(), []);
  });

  it('a batch of new keys is not sent again either, unless an existing key guards it', async () => {
    const jobs = ['/job/1', '/job/2'].map(key => ({ key: bytes(key), value: bytes('run'), expectedModRevision: 0n }));
    proxy.loseResponseTo(hasTwice('/job/1'), { isLost: true });
    const error = await store.writeTogether(jobs).catch(reason => reason);
    assert.equal(error.facts?.outcome, 'unknown');
    assert.deepEqual(await contents(), []);

    const existing = { key: bytes('/one'), value: bytes('2'), expectedModRevision: await put('/one', '1') };
    proxy.loseResponseTo(hasTwice('/job/1'), { isLost: true });
    await store.writeTogether([...jobs, existing]);
    assert.deepEqual(await contents(), ['/job/1=run', '/job/2=run', '/one=2']);
  });

  it('the write of another client in between is neither overwritten nor taken for ours', async () => {
    const expectedModRevision = await put('/one', '1');
    const options = { expectedModRevision, expectedValue: bytes('1') };
    const write = () => store.put(bytes('/one'), bytes('2'), options);
    await rejectsWith(
      lose('/one', write, () => put('/one', 'theirs')),
      'key.conflict',
    );
    assert.deepEqual(await contents(), ['/one=theirs']);
  });

  it('a new key that another client has consumed in between is not created again', async () => {
    const create = () => store.put(bytes('/job'), bytes('run'), { expectedModRevision: 0n });
    const { revision } = await lose('/job', create, () => other.delete(bytes('/job')));
    assert.deepEqual(await contents(), []);
    assert.equal((await other.get(bytes('/job'), { revision }))?.modRevision, revision);
  });

  it('changes of many keys continue, and can be undone', async () => {
    const names = Array.from({ length: 200 }, (_, index) => `/many/${String(index).padStart(3, '0')}`);
    await applyChanges(
      other,
      await planChanges(
        other,
        names.map(name => ({ key: bytes(name), value: bytes('old') })),
      ),
    );
    const before = await contents();
    const desired = names.map((name, index) => ({ key: bytes(name), ...(index % 2 && { value: bytes('new') }) }));
    const plan = await planChanges(store, desired);
    const report = await lose('/many/150', () => applyChanges(store, plan));
    assert.deepEqual([report.outcome, ...new Set(report.changes.map(({ outcome }) => outcome))], ['done', 'done']);
    assert.equal((await contents()).length, 100);
    assert.equal((await undoChanges(store, report)).restored, names.length);
    assert.deepEqual(await contents(), before);
  });

  it('deleted keys can be brought back, also if the outcome of the deletion or of its Undo was unknown @slow', async () => {
    const names = ['/gone/1', '/gone/2', '/gone/3'];
    for (const name of names) {
      await put(name, name);
    }
    const before = await contents();
    const plan = () =>
      planChanges(
        store,
        names.map(name => ({ key: bytes(name) })),
      );
    // Later revisions no longer have the keys.
    const writeOthers = async () => {
      await put('/other', '1');
      await put('/other', '2');
      await other.delete(bytes('/other'));
    };
    const deletion = await plan();
    const confirmed = await lose('/gone/', () => applyChanges(store, deletion), writeOthers);
    assert.equal(confirmed.outcome, 'done');
    assert.equal((await undoChanges(store, confirmed)).restored, names.length);
    assert.deepEqual(await contents(), before);

    const away = async <Result>(write: (impatient: EtcdStore) => Promise<Result>) => {
      const impatient = await openEtcd({ endpoints: [`http://127.0.0.1:${proxy.port}`], timeouts: { call: 500 } });
      await impatient.get(bytes('/any'));
      const result = await lose(
        // Reading has each key once.
        '/gone/1',
        () => write(impatient),
        async () => proxy.stall(),
      ).finally(() => impatient.close());
      proxy.resume();
      return result;
    };
    const again = await plan();
    const unconfirmed = await away(impatient => applyChanges(impatient, again));
    assert.deepEqual([...new Set(unconfirmed.changes.map(({ outcome }) => outcome))], ['unknown']);
    await writeOthers();
    const { restored, failed, unknown, left = [] } = await away(impatient => undoChanges(impatient, unconfirmed));
    assert.deepEqual({ restored, failed, unknown }, { restored: 0, failed: 0, unknown: names.length });
    assert.deepEqual(await contents(), before);
    assert.equal((await undoChanges(store, { changes: left })).restored, names.length);
  });

  it('the second write of an object, which gives it its own revision, can remain unknown @slow', async () => {
    const objects = ownedObjects('shop', 2);
    const plan = { ...(await planChanges(other, objects)), groupOf: () => 'together' };
    const [first = '', second = ''] = objects.map(({ key }) => textFromBytes(key));
    const impatient = await openEtcd({ endpoints: [`http://127.0.0.1:${proxy.port}`], timeouts: { call: 500 } });
    proxy.loseResponseTo(request => hasTwice(second)(request) && !request.includes(first));
    const applying = applyChanges(impatient, plan).finally(() => impatient.close());
    await eventually('the second write', async () => (await other.get(bytes(second)))?.version === 2n);
    proxy.stall();
    const report = await applying;
    proxy.resume();
    assert.deepEqual([report.outcome, ...report.changes.map(each => each.outcome)], ['stopped', 'done', 'unknown']);
    assert.equal((await undoChanges(store, report)).restored, 2);
    assert.deepEqual(await contents(), []);
  });

  it('a moved prefix is never split between two names', async () => {
    const names = Array.from({ length: 100 }, (_, index) => `a/${String(index).padStart(3, '0')}`);
    await applyChanges(
      other,
      await planChanges(
        other,
        names.map(name => ({ key: bytes(name), value: bytes(name) })),
      ),
    );
    const before = await contents();
    const request = { from: bytes('a/'), to: bytes('b/'), isPrefix: true, isCopy: false };
    const report = await lose('a/050', () => moveKeys(store, request));
    assert.deepEqual([report.outcome, report.moved, report.left], ['done', names.length, []]);
    assert.ok((await contents()).every(each => each.startsWith('b/')));
    assert.equal((await lose('a/050', () => undoMove(store, request, report))).moved, names.length);
    assert.deepEqual(await contents(), before);
  });

  it('a deleted prefix can be undone, also if another client has created a key there', async () => {
    for (const name of ['/prefix/1', '/prefix/2', '/prefix/3']) {
      await put(name, name);
    }
    const prefix = bytes('/prefix/');
    const { revision: unchangedSince } = await store.range({ key: prefix });
    const remove = () => store.deletePrefix(prefix, { unchangedSince });
    const { deleted, revision } = await lose('/prefix/', remove, () => put('/prefix/2', 'theirs'));
    assert.equal(deleted, 3);
    assert.deepEqual(await contents(), ['/prefix/2=theirs']);
    assert.equal((await undoDeletion(store, prefix, revision)).restored, 2);
    assert.deepEqual(await contents(), ['/prefix/1=/prefix/1', '/prefix/2=theirs', '/prefix/3=/prefix/3']);
  });

  it('say that the outcome is unknown if the cluster stays away, and are settled by Undo @slow', async () => {
    const names = ['a/1', 'a/2', 'a/3'];
    for (const name of names) {
      await put(name, name);
    }
    const before = await contents();
    const impatient = await openEtcd({ endpoints: [`http://127.0.0.1:${proxy.port}`], timeouts: { call: 500 } });
    const request = { from: bytes('a/'), to: bytes('b/'), isPrefix: true, isCopy: false };
    const report = await lose(
      'a/1',
      () => moveKeys(impatient, request),
      async () => proxy.stall(),
    );
    impatient.close();
    assert.ok(isEtcdscopeError(report.reason));
    assert.deepEqual([report.outcome, report.moved, report.left[0]?.why], ['stopped', 0, 'unknown']);
    proxy.resume();
    assert.equal((await undoMove(store, request, report)).moved, names.length);
    assert.deepEqual(await contents(), before);
  });
});
