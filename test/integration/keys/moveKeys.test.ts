import assert from 'node:assert/strict';
import { bytesFromText, concatBytes, emptyBytes, hexFromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { walkValues } from '#core/keyspace/walkValues';
import { undoChanges } from '#core/restoration/undo';
import { applyChanges } from '#core/writes/applyChanges';
import type { MoveRequest } from '#core/writes/changeJournal';
import { planChanges } from '#core/writes/changePlan';
import { FormerStates } from '#core/writes/formerStates';
import { moveConflicts } from '#core/writes/moveConflicts';
import { isMoveRepeatable, moveKeys, undoMove } from '#core/writes/moveKeys';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { seededRandom } from '#test/support/seededRandom';

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');

describe('moving keys', function () {
  this.timeout(120_000);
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
  beforeEach(() => store.deletePrefix(emptyBytes));

  /** All keys of the store, by their bytes as Latin-1. */
  async function contents(): Promise<ReadonlyMap<string, KeyValue>> {
    const found = new Map<string, KeyValue>();
    for await (const { keyValues } of walkValues(store, [emptyBytes])) {
      for (const keyValue of keyValues) {
        found.set(textOf(keyValue.key), keyValue);
      }
    }
    return found;
  }

  const fill = async (keys: readonly string[]) => {
    for (let from = 0; from < keys.length; from += 100) {
      const writes = keys.slice(from, from + 100).map(key => ({
        key: Buffer.from(key, 'latin1'),
        value: bytesFromText(`value of ${key}`),
        expectedModRevision: 0n,
      }));
      assert.deepEqual((await store.writeTogether(writes)).conflicts, []);
    }
  };

  const prefixMove = (from: string, to: string, isCopy = false): MoveRequest => ({
    from: bytesFromText(from),
    to: bytesFromText(to),
    isPrefix: true,
    isCopy,
  });

  it('loses no write of another client, moves nothing twice, and reports the truth @slow', async () => {
    const names = Array.from({ length: 10_000 }, (_, index) => String(index).padStart(5, '0'));
    await fill(names.map(name => `a/${name}`));
    await fill(['b/00007']);
    const random = seededRandom(3);
    const written = new Map<string, string>();
    let isOver = false;
    const other = (async () => {
      for (let count = 0; !isOver; count++) {
        const key = `a/${names[random.below(names.length)]}`;
        const value = `written ${count}`;
        await store.put(bytesFromText(key), bytesFromText(value));
        written.set(key, value);
      }
    })();
    const report = await moveKeys(store, prefixMove('a/', 'b/'));
    isOver = true;
    await other;
    const after = await contents();
    assert.equal(report.outcome, 'done');
    assert.ok(written.size > 10);
    assert.equal(
      after.get('b/00007')?.value.length,
      'value of b/00007'.length,
      'it existed, so it was not overwritten',
    );
    for (const name of names) {
      const values = [`a/${name}`, `b/${name}`].map(key => after.get(key)).map(each => each && textOf(each.value));
      const last = written.get(`a/${name}`) ?? `value of a/${name}`;
      // Written again after it was moved, it exists twice: nobody's value is lost.
      assert.ok(values.includes(last), `${name}: ${values}`);
    }
    assert.ok(report.moved >= names.length - 1 && report.moved <= names.length + written.size, String(report.moved));
    assert.ok((report.left.find(({ why }) => why === 'exists')?.count ?? 0) >= 1);
  });

  it('can be repeated after it was cancelled, and undone', async () => {
    const keys = Array.from({ length: 3_000 }, (_, index) => `a/${index}`);
    await fill(keys);
    const before = await contents();
    const controller = new AbortController();
    const onProgress = (moved: number) => moved > 500 && controller.abort();
    const first = await moveKeys(store, prefixMove('a/', 'b/'), { signal: controller.signal, onProgress });
    assert.equal(first.outcome, 'cancelled');
    const between = [...(await contents()).keys()];
    assert.equal(between.filter(key => key.startsWith('b/')).length, first.moved);
    assert.equal(between.length, keys.length);

    const second = await moveKeys(store, prefixMove('a/', 'b/'));
    assert.deepEqual([second.outcome, second.moved, second.left], ['done', keys.length - first.moved, []]);
    assert.equal((await store.range({ ...prefixRange(bytesFromText('b/')), countOnly: true })).count, keys.length);

    await store.put(bytesFromText('b/7'), bytesFromText('of somebody else'));
    const revisions = new Set([...first.revisions, ...second.revisions]);
    const { moved: undone } = await undoMove(store, prefixMove('a/', 'b/'), { ...second, revisions });
    const after = await contents();
    assert.equal(undone, keys.length - 1);
    assert.equal(textOf(after.get('b/7')?.value ?? emptyBytes), 'of somebody else');
    for (const key of keys.filter(each => each !== 'a/7')) {
      assert.deepEqual(after.get(key)?.value, before.get(key)?.value, key);
    }
  });

  it('keeps every byte of awkward keys, and the leases', async () => {
    const names = ['', '/', '//', '\0', '\0\0', '\xff', '\xff\xff', 'a', 'a/', 'a/b', 'é', '\n', ' ', 'from/'];
    await fill(names.map(name => `from/${name}`));
    const before = await contents();
    for (const isCopy of [false, true]) {
      const report = await moveKeys(store, prefixMove('from/', 'to/', isCopy));
      assert.deepEqual([report.moved, report.left], [names.length, []]);
      const after = await contents();
      assert.equal(after.size, names.length * (isCopy ? 2 : 1));
      for (const name of names) {
        const key = concatBytes(bytesFromText('to/'), Buffer.from(name, 'latin1'));
        assert.deepEqual(after.get(textOf(key))?.value, before.get(`from/${name}`)?.value, hexFromBytes(key));
      }
      assert.equal((await undoMove(store, prefixMove('from/', 'to/', isCopy), report)).moved, names.length);
      assert.deepEqual([...(await contents()).keys()], [...before.keys()]);
    }
    const lease = BigInt(`0x${(await etcd.etcdctl(['lease', 'grant', '600'])).split(' ')[1]}`);
    await store.put(bytesFromText('one'), bytesFromText('1'), { lease });
    const single = { from: bytesFromText('one'), to: bytesFromText('two'), isPrefix: false, isCopy: false };
    assert.equal((await moveKeys(store, single)).moved, 1);
    assert.equal((await store.get(bytesFromText('two')))?.lease, lease);
  });

  it('moves a level up, although new names are taken by keys that move themselves', async () => {
    const names = ['app/app/app/x', 'app/app/x', 'app/x', 'app/z', 'app/app/z', 'app/only'];
    await fill(names);
    const request = { from: bytesFromText('app/'), to: emptyBytes, isPrefix: true, isCopy: false };
    const report = await moveKeys(store, request);
    assert.deepEqual([report.moved, report.left], [names.length, []]);
    const after = await contents();
    assert.deepEqual([...after.keys()], names.map(name => name.slice(4)).sort());
    assert.equal(textOf(after.get('app/x')?.value ?? emptyBytes), 'value of app/app/x');
    assert.equal((await undoMove(store, request, report)).moved, names.length);
    assert.deepEqual([...(await contents()).keys()], names.toSorted());
  });

  it('counts in advance which names are taken, also if one prefix contains the other', async () => {
    const trials = [
      { keys: ['a/a/x', 'a/a/y', 'a/a/a/x'], taken: 0, copied: 2 },
      { keys: ['a/a/x', 'a/a/a/x', 'a/x'], taken: 2, copied: 0 },
      { keys: ['a/a/', 'a/', 'a/a/a/a/z', 'a/a/a/z', 'a/b'], taken: 1, copied: 1 },
      { keys: ['a/a/', 'a/a/a/', 'a/b'], taken: 0, copied: 1 },
    ];
    for (const { keys, taken, copied } of trials) {
      for (const isCopy of [false, true]) {
        await store.deletePrefix(emptyBytes);
        await fill(keys);
        const request = prefixMove('a/a/', 'a/', isCopy);
        const count = (await store.range({ ...prefixRange(request.from), countOnly: true })).count;
        const conflicts = await moveConflicts(store, request);
        const { moved, left } = await moveKeys(store, request);
        assert.equal(moved, isCopy ? copied : count - taken, keys.join());
        assert.equal(conflicts.count, count - moved, keys.join());
        assert.equal(
          left.reduce((sum, each) => sum + each.count, 0),
          count - moved,
          keys.join(),
        );
      }
    }
  });

  it('can be finished after a crash, unless that would move keys twice', async () => {
    for (const [from, to] of [
      ['a/', 'b/'],
      ['a/a/', 'a/'],
      ['a/a/', ''],
    ] as const) {
      await store.deletePrefix(emptyBytes);
      await fill([`${from}x`, `${from}${from.slice(to.length)}y`]);
      const request = prefixMove(from, to);
      await moveKeys(store, request);
      assert.equal((await moveKeys(store, request)).moved === 0, isMoveRepeatable(request), `${from} to ${to}`);
    }
  });

  it('reports what it has moved when the cluster fails, and continues later', async () => {
    const keys = Array.from({ length: 3_000 }, (_, index) => `a/${index}`);
    await fill(keys);
    let killing: Promise<void> | undefined;
    const onProgress = (moved: number) => {
      killing ??= moved > 300 ? etcd.kill() : undefined;
    };
    const first = await moveKeys(store, prefixMove('a/', 'b/'), { onProgress });
    await killing;
    assert.equal(first.outcome, 'stopped');
    assert.ok(first.reason && first.moved >= 300 && first.moved < keys.length);
    await etcd.restart();
    const between = [...(await contents()).keys()].filter(key => key.startsWith('b/')).length;
    const unknown = first.left.find(({ why }) => why === 'unknown')?.count ?? 0;
    // Several transactions were on their way, and the member can have written any of them.
    assert.ok(between >= first.moved && between <= first.moved + unknown, `${between} of ${first.moved} + ${unknown}`);
    const second = await moveKeys(store, prefixMove('a/', 'b/'));
    assert.deepEqual([second.outcome, second.moved, second.left], ['done', keys.length - between, []]);
  });

  it('are undone after later changes, and never touch other keys below the new name', async () => {
    for (const isCopy of [false, true]) {
      await store.deletePrefix(emptyBytes);
      await fill(['a/1', 'a/2', 'b/own']);
      const before = await contents();
      const put = async (key: string, value: string) =>
        applyChanges(store, await planChanges(store, [{ key: bytesFromText(key), value: bytesFromText(value) }]));
      const saved = await put('a/1', 'saved before');
      const report = await moveKeys(store, prefixMove('a/', 'b/', isCopy));
      const later = [await put('b/own', 'changed'), await put('b/2', 'changed')];
      const states = new FormerStates();
      for (const change of later.toReversed()) {
        assert.equal((await undoChanges(store, change, { states })).restored, 1);
      }
      assert.equal((await undoMove(store, prefixMove('a/', 'b/', isCopy), report, { states })).moved, 2);
      assert.equal((await undoChanges(store, saved, { states })).restored, 1);
      const after = await contents();
      assert.deepEqual(
        Array.from(after, ([key, { value }]) => [key, textOf(value)]),
        Array.from(before, ([key, { value }]) => [key, textOf(value)]),
      );
    }
  });

  it('leaves what could not be read under a new name', async () => {
    await fill(['dir/', 'dir/a']);
    const up = await moveKeys(store, prefixMove('dir/', ''));
    assert.deepEqual([up.outcome, up.moved, up.left.map(({ why }) => why)], ['done', 1, ['unnamed']]);
    await fill(['/registry/pods/shop/web', 'x/secret', 'x/old']);
    await store.put(bytesFromText('x/secret'), bytesFromText('k8s:enc:aesgcm:v1:key1:0123456789abcdef0123456789'));
    await store.put(bytesFromText('x/old'), bytesFromText('k8s:enc:aescbc:v1:key1:0123456789abcdef0123456789'));
    const { moved, left } = await moveKeys(store, prefixMove('x/', 'y/'));
    assert.deepEqual([moved, left.map(({ why, first }) => [why, textOf(first)])], [1, [['encrypted', 'x/secret']]]);
    const pods = await moveKeys(store, prefixMove('/registry/pods/shop/', '/registry/pods/lab/'));
    assert.deepEqual([pods.moved, pods.left.map(({ why }) => why)], [0, ['kubernetes']]);
    assert.equal((await moveKeys(store, prefixMove('/registry/', '/old/'))).moved, 1);
  });
});
