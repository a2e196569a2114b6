import assert from 'node:assert/strict';
import { bytesFromText, emptyBytes, textFromBytes } from '#core/base/bytes';
import type { KeyValue } from '#core/base/keyValue';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { walkValues } from '#core/keyspace/walkValues';
import { moveKeys, undoMove } from '#core/writes/moveKeys';
import { type RewriteRequest, rewriteValues, undoRewrite } from '#core/writes/rewriteValues';
import { type RunningEtcd, rejectsWith, startEtcd } from '#test/support/etcd/index';
import { assertIncludes, eventually } from '#test/support/eventually';
import { startTcpProxy } from '#test/support/tcpProxy';

const prefix = bytesFromText('/');
const names = Array.from({ length: 300 }, (_, index) => `/app/${String(index).padStart(3, '0')}`);

/** What a user replaces: `old` by `new`. */
const rewrite = async ({ value }: Pick<KeyValue, 'value'>): Promise<Uint8Array | undefined> => {
  const text = textFromBytes(value) ?? '';
  return text.includes('old') ? bytesFromText(text.replaceAll('old', 'new')) : undefined;
};

describe('rewriting values', function () {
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
  beforeEach(async () => {
    await store.deletePrefix(emptyBytes);
    await fill(names);
  });

  async function fill(keys: readonly string[]): Promise<void> {
    for (let from = 0; from < keys.length; from += 100) {
      await store.writeTogether(
        keys
          .slice(from, from + 100)
          .map(key => ({ key: bytesFromText(key), value: bytesFromText(`old ${key}`), expectedModRevision: 0n })),
      );
    }
  }

  async function keyValues(): Promise<readonly KeyValue[]> {
    const found: KeyValue[] = [];
    for await (const page of walkValues(store, [prefix])) {
      found.push(...page.keyValues);
    }
    return found;
  }

  /** Returns how many values begin with each word. */
  async function words(): Promise<Readonly<Record<string, number>>> {
    const counts: Record<string, number> = {};
    for (const { value } of await keyValues()) {
      const [word = ''] = textFromBytes(value)?.split(' ') ?? [];
      counts[word] = (counts[word] ?? 0) + 1;
    }
    return counts;
  }

  /** With all keys, or only the first ones, as for a plan that is too large to remember. */
  async function requestOf(remembered = Number.POSITIVE_INFINITY): Promise<RewriteRequest> {
    const all = await keyValues();
    const { revision } = await store.range({ key: prefix });
    const keys = all.slice(0, remembered).map(({ key, modRevision }) => ({ key, modRevision }));
    return { keys, count: all.length, prefix, revision };
  }

  it('says how many keys are left if undoing was cancelled, not that somebody else has written them', async () => {
    await fill(Array.from({ length: 6000 }, (_, index) => `/more/${index}`));
    const request = await requestOf(10);
    const report = await rewriteValues({ reader: store, store }, request, rewrite);
    const controller = new AbortController();
    const undoing = undoRewrite({ reader: store, store }, request, report, { signal: controller.signal });
    await eventually('the first key to be restored', async () =>
      assertIncludes((await store.get(bytesFromText('/app/000')))?.value, 'o'.charCodeAt(0)),
    );
    controller.abort();
    const { restored, conflicts, failed, isCancelled } = await undoing;
    assert.deepEqual([conflicts, isCancelled], [0, true]);
    assert.ok(restored > 0 && failed > 0);
    assert.equal(restored + failed, request.count);
  });

  for (const remembered of [Number.POSITIVE_INFINITY, 10]) {
    it(`leaves alone what other clients write, and undoes the rest from history, knowing ${remembered} keys`, async () => {
      const request = await requestOf(remembered);
      await store.put(bytesFromText('/app/007'), bytesFromText('old theirs'));
      await store.put(bytesFromText('/app/new'), bytesFromText('old and created later'));
      const reader = store;
      const report = await rewriteValues({ reader, store }, request, rewrite);
      assert.deepEqual([report.outcome, report.changed], ['done', 299]);
      assert.deepEqual(
        report.left.map(({ why, count, first }) => [why, count, textFromBytes(first)]),
        [['changed', 1, '/app/007']],
      );
      assert.deepEqual(await words(), { new: 299, old: 2 });
      await store.put(bytesFromText('/app/100'), bytesFromText('theirs'));
      const undone = await undoRewrite({ reader, store }, request, report);
      assert.deepEqual([undone.restored, undone.conflicts, undone.unknown], [298, 1, 0]);
      assert.deepEqual(await words(), { old: 300, theirs: 1 });
      // Nothing is left that it would change.
      assert.equal((await undoRewrite({ reader, store }, request, report)).restored, 0);
    });
  }

  it('says which values took too long to search, not that somebody else has written them', async () => {
    const request = await requestOf();
    const slow = async (keyValue: KeyValue) => (keyValue.key.at(-1) === 0x37 ? 'skipped' : rewrite(keyValue));
    const { changed, left } = await rewriteValues({ reader: store, store }, request, slow);
    assert.deepEqual([changed, left.map(({ why, count }) => [why, count])], [270, [['skipped', 30]]]);
  });

  it('can no longer be undone after a compaction, and changes nothing then', async () => {
    const request = await requestOf(10);
    const report = await rewriteValues({ reader: store, store }, request, rewrite);
    const { revision } = await store.range({ key: prefix });
    await store.maintenance.compact(store.endpoints[0] ?? '', revision, { timeoutMilliseconds: 10_000 });
    await rejectsWith(undoRewrite({ reader: store, store }, request, report), 'revision.compacted');
    assert.deepEqual(await words(), { new: 300 });
  });

  it('gives each object of Kubernetes a revision of its own', async () => {
    await fill(names.slice(0, 50).map(name => name.replace('/app', '/registry/configmaps/shop')));
    const request = await requestOf();
    await rewriteValues({ reader: store, store }, request, rewrite);
    const objects = (await keyValues()).filter(({ key }) => textFromBytes(key)?.startsWith('/registry/'));
    assert.equal(new Set(objects.map(({ modRevision }) => modRevision)).size, 50);
  });

  it('reports what was written when the connection breaks, so that it can be undone', async () => {
    const proxy = await startTcpProxy(etcd.members[0]?.port ?? 0);
    const broken = await openEtcd({ endpoints: [`http://127.0.0.1:${proxy.port}`], timeouts: { call: 500 } });
    const request = await requestOf(10);
    try {
      let planned = 0;
      const report = await rewriteValues({ reader: store, store: broken }, request, async keyValue => {
        if (++planned === names.length) {
          await proxy.close();
        }
        return rewrite(keyValue);
      });
      assert.equal(report.outcome, 'stopped');
      const { restored } = await undoRewrite({ reader: store, store }, request, report);
      assert.equal(restored, report.changed);
      assert.deepEqual(await words(), { old: 300 });
    } finally {
      broken.close();
      await proxy.close();
    }
  });

  it('changes the values of copies, which are undone together', async () => {
    const request = { from: bytesFromText('/app/'), to: bytesFromText('/qa/'), isPrefix: true, isCopy: true };
    const report = await moveKeys(store, request, { rewrite });
    assert.deepEqual([report.moved, await words()], [300, { new: 300, old: 300 }]);
    assert.equal((await undoMove(store, request, report)).moved, 300);
    assert.deepEqual(await words(), { old: 300 });
  });
});
