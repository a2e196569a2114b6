import assert from 'node:assert/strict';
import { bytesFromText, hexFromBytes, textFromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { undoChanges, undoDeletion, undoOf } from '#core/restoration/undo';
import { applyChanges, type ChangeReport } from '#core/writes/applyChanges';
import { type DesiredKey, planChanges } from '#core/writes/changePlan';
import { continueChanges } from '#core/writes/continueChanges';
import { FormerStates } from '#core/writes/formerStates';
import { planDeletion } from '#core/writes/planDeletion';
import { sparedKeys } from '#core/writes/sparedKeys';
import { type RunningEtcd, rejectsWith, startEtcd } from '#test/support/etcd/index';
import { seededRandom } from '#test/support/seededRandom';

const cases = 1000;
/** A case mostly waits for its dozen round trips, so several series run at once, each with its own keys. */
const series = 20;

describe('changes of many keys', function () {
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

  const outcomes = ({ changes }: ChangeReport) => changes.map(({ outcome }) => outcome);
  const apply = async (desired: readonly DesiredKey[]) => applyChanges(store, await planChanges(store, desired));

  async function contents(prefix: string): Promise<ReadonlyMap<string, string>> {
    const { keyValues } = await store.range(prefixRange(bytesFromText(prefix)));
    return new Map(keyValues.map(({ key, value }) => [textFromBytes(key) ?? '', textFromBytes(value) ?? '']));
  }

  async function undoRandomChanges(seed: number): Promise<void> {
    const prefix = `/random/${seed}/`;
    const keys = Array.from({ length: 12 }, (_, index) => bytesFromText(`${prefix}${index}`));
    const random = seededRandom(seed);
    const pick = () => keys.filter(() => random.below(3) === 0);
    for (let count = 0; count < cases / series; count++) {
      const before = await contents(prefix);
      const desired = pick().map(key => ({
        key,
        ...(random.below(3) > 0 && { value: bytesFromText(`ours ${count}`) }),
      }));
      const plan = await planChanges(store, desired);
      const others = new Map<string, string>();
      const write = async () => {
        for (const key of pick()) {
          const value = `theirs ${count} ${others.size}`;
          others.set(textFromBytes(key) ?? '', value);
          await store.put(key, bytesFromText(value));
        }
      };
      // Before, during and after the changes.
      const during = random.below(2) === 0 ? write() : undefined;
      const report = await applyChanges(store, plan);
      await during;
      await write();
      await applyChanges(store, undoOf(report));
      const after = await contents(prefix);
      for (const key of keys.map(each => textFromBytes(each) ?? '')) {
        assert.equal(after.get(key), others.get(key) ?? before.get(key), `${key} in case ${count}`);
      }
    }
  }

  it(`are undone without losing the write of anybody else, in ${cases} random cases @slow`, async () => {
    await Promise.all(Array.from({ length: series }, (_, index) => undoRandomChanges(index + 1)));
  });

  it('are undone one after the other, although undoing writes the keys again', async () => {
    const key = bytesFromText('/steps/a');
    await store.put(key, bytesFromText('first'));
    const steps = [
      await apply([{ key, value: bytesFromText('second') }]),
      await apply([{ key }]),
      await apply([{ key, value: bytesFromText('third') }]),
    ];
    const states = new FormerStates();
    for (const step of steps.toReversed()) {
      const { restored, conflicts } = await undoChanges(store, step, { states });
      assert.deepEqual([restored, conflicts], [1, 0]);
    }
    assert.deepEqual([...(await contents('/steps/'))], [['/steps/a', 'first']]);
  });

  it('are not undone out of order, also if somebody has written the same value again', async () => {
    const key = bytesFromText('/order/a');
    await store.put(key, bytesFromText('first'));
    const old = await apply([{ key, value: bytesFromText('second') }]);
    await apply([{ key, value: bytesFromText('third') }]);
    await apply([{ key, value: bytesFromText('second') }]);
    const { restored, conflicts, left } = await undoChanges(store, old, { states: new FormerStates() });
    assert.deepEqual([restored, conflicts, left], [0, 1, old.changes]);
  });

  it('are written in several transactions if they are many or large, and reported key by key', async () => {
    const many = Array.from({ length: 300 }, (_, index) => ({
      key: bytesFromText(`/many/${index}`),
      value: new Uint8Array(10),
    }));
    const large = Array.from({ length: 5 }, (_, index) => ({
      key: bytesFromText(`/many/large${index}`),
      value: new Uint8Array(600_000).fill(index),
    }));
    const tooLarge = { key: bytesFromText('/many/tooLarge'), value: new Uint8Array(2_000_000) };
    const report = await apply([...many, ...large, tooLarge]);
    assert.deepEqual([report.outcome, ...new Set(outcomes(report))], ['done', 'done', 'tooLarge']);
    assert.equal((await contents('/many/')).size, 305);
    const again = await planChanges(store, many);
    assert.deepEqual([again.changes.length, again.unchanged], [0, 300]);
  });

  it('keep leases, and do not bring a key back whose lease has expired', async () => {
    const key = bytesFromText('/leased/a');
    const other = bytesFromText('/leased/b');
    const lease = BigInt(`0x${/lease (\w+)/.exec(await etcd.etcdctl(['lease', 'grant', '100']))?.[1]}`);
    await store.put(key, bytesFromText('before'), { lease });
    await store.put(other, bytesFromText('before'));
    const report = await apply([{ key, value: bytesFromText('after') }, { key: other }]);
    assert.equal((await store.get(key))?.lease, lease);
    await etcd.etcdctl(['lease', 'revoke', lease.toString(16)]);
    // With its lease, the key has gone: that was a write of somebody else.
    const { restored, conflicts, gone } = await undoChanges(store, report);
    assert.deepEqual([restored, conflicts, gone], [1, 1, 1]);
    const deleted = await apply([{ key: other }]);
    assert.deepEqual(outcomes(await applyChanges(store, undoOf(deleted))), ['done']);
  });

  it('bring back a deleted prefix from history, and leave alone what exists again', async () => {
    const prefix = bytesFromText('/deleted/');
    const desired = Array.from({ length: 500 }, (_, index) => ({
      key: bytesFromText(`/deleted/${index}`),
      value: bytesFromText(String(index)),
    }));
    await apply(desired);
    const before = await contents('/deleted/');
    const { revision } = await store.deletePrefix(prefix);
    const firstConflict = bytesFromText('/deleted/7');
    await store.put(firstConflict, bytesFromText('new'));
    const result = await undoDeletion(store, prefix, revision);
    assert.deepEqual(result, { restored: 499, conflicts: 1, failed: 0, unknown: 0, firstConflict });
    assert.deepEqual(await contents('/deleted/'), new Map([...before, ['/deleted/7', 'new']]));
    await store.maintenance.compact(etcd.endpoints[0] ?? '', revision, { timeoutMilliseconds: 5000 });
    await rejectsWith(undoDeletion(store, prefix, revision), 'revision.compacted');
  });

  it('never bring back what somebody else has deleted, if many keys were deleted one by one', async () => {
    const prefix = bytesFromText('/single/');
    const names = Array.from({ length: 1000 }, (_, index) => `/single/${String(index).padStart(3, '0')}`);
    await apply(names.map(name => ({ key: bytesFromText(name), value: bytesFromText(name) })));
    const plan = await planDeletion(store, [prefix], { maxKeys: 1000, maxValueBytes: 0 });
    const { revision } = await store.put(bytesFromText('/single/007'), bytesFromText('theirs'));
    const controller = new AbortController();
    const onProgress = (done: number) => done > 1 && controller.abort();
    const report = await applyChanges(store, plan ?? { changes: [], unchanged: 0 }, {
      signal: controller.signal,
      onProgress,
    });
    const deleted = outcomes(report).filter(outcome => outcome === 'done').length;
    assert.ok(report.outcome === 'cancelled' && deleted > 0 && deleted < 999);
    await store.delete(bytesFromText('/single/007'));
    await store.delete(bytesFromText('/single/999'));
    const spared = sparedKeys(report.changes);
    assert.ok(spared.names.has(hexFromBytes(bytesFromText('/single/007'))) && spared.from);
    assert.equal((await undoDeletion(store, prefix, revision + 1n, { spared })).restored, deleted);
    const missing = new Set(['/single/007', '/single/999']);
    assert.deepEqual(
      [...(await contents('/single/')).keys()],
      names.filter(name => !missing.has(name)),
    );
  });

  it('say so if undoing a deletion was cancelled, or if the history is compacted in the middle', async () => {
    const desired = Array.from({ length: 3000 }, (_, index) => ({
      key: bytesFromText(`/ended/${index}`),
      value: new Uint8Array(3000),
    }));
    const prefix = bytesFromText('/ended/');
    for (const end of ['cancelled', 'compacted']) {
      await apply(desired);
      const { revision } = await store.deletePrefix(prefix);
      const controller = new AbortController();
      const count = async () => (await store.range({ ...prefixRange(prefix), countOnly: true })).count;
      const interrupt = async () =>
        end === 'cancelled'
          ? controller.abort()
          : store.maintenance.compact(etcd.endpoints[0] ?? '', revision + 1n, { timeoutMilliseconds: 5000 });
      // The writes wait for the interruption. Otherwise, all keys could be back before it arrives.
      const undoer = await openEtcd({ endpoints: etcd.endpoints });
      const write = undoer.writeTogether.bind(undoer);
      let interruption: Promise<unknown> | undefined;
      undoer.writeTogether = async (...given) => {
        const result = await write(...given);
        interruption ??= interrupt();
        await interruption;
        return result;
      };
      const undoing = undoDeletion(undoer, prefix, revision, { signal: controller.signal });
      const { restored, isCancelled = false, reason } = await undoing.finally(() => undoer.close());
      assert.ok(restored > 0 && restored < desired.length);
      assert.equal(restored, await count());
      assert.deepEqual(
        [isCancelled, reason?.code],
        [end === 'cancelled', end === 'cancelled' ? undefined : 'revision.compacted'],
      );
    }
  });

  it('are not taken for those of somebody else if the cluster carries them out late', async () => {
    const late = bytesFromText('/late/1');
    const changed = bytesFromText('/late/2');
    const plan = await planChanges(
      store,
      [late, changed].map(key => ({ key, value: bytesFromText('ours') })),
    );
    const earlier = plan.changes.map(change => ({ change, outcome: 'unknown' }) as const);
    let isRead = false;
    const slow: EtcdStore = Object.create(store, {
      ranges: {
        value: async (...request: Parameters<EtcdStore['ranges']>) => {
          const results = await store.ranges(...request);
          if (!isRead) {
            isRead = true;
            await store.put(late, bytesFromText('ours'));
            await store.put(changed, bytesFromText('theirs'));
          }
          return results;
        },
      },
    });
    const report = await continueChanges(slow, plan, earlier);
    assert.deepEqual(outcomes(report), ['done', 'conflict']);
    assert.equal((await undoChanges(store, report)).restored, 1);
    assert.deepEqual([...(await contents('/late/'))], [['/late/2', 'theirs']]);
  });

  it('work with values of any size that the cluster permits', async () => {
    const permitting = await startEtcd({ arguments: ['--max-request-bytes=8000000'] });
    const large = await openEtcd({ endpoints: permitting.endpoints });
    try {
      // Together, they exceed a response.
      const desired = Array.from({ length: 12 }, (_, index) => ({
        key: bytesFromText(`/${index}`),
        value: new Uint8Array(6_000_000).fill(index),
      }));
      for (const { key, value } of desired) {
        await large.put(key, value);
      }
      assert.equal((await planChanges(large, desired)).unchanged, desired.length);
    } finally {
      large.close();
      await permitting.stop();
    }
  });

  it('bring back deleted keys whose history was compacted', async () => {
    const key = bytesFromText('/compacted');
    await store.put(key, bytesFromText('1'));
    const deletion = await apply([{ key }]);
    const { revision } = await store.put(bytesFromText('/later'), bytesFromText('1'));
    await store.maintenance.compact(etcd.endpoints[0] ?? '', revision, { timeoutMilliseconds: 5000 });
    assert.equal((await undoChanges(store, deletion)).restored, 1);
  });

  it('delete keys whose values are too large to keep, without reading them all', async () => {
    const size = 50_000;
    const large = Array.from({ length: 200 }, (_, index) => ({
      key: bytesFromText(`/large/${index}`),
      value: new Uint8Array(size),
    }));
    await apply([...large, { key: bytesFromText('/small'), value: bytesFromText('1') }]);
    let bytes = 0;
    const counting: KeyspaceReader = {
      range: async (request, options) => {
        const result = await store.range(request, options);
        bytes = result.keyValues.reduce((sum, { value }) => sum + value.length, bytes);
        return result;
      },
      ranges: (requests, options) => store.ranges(requests, options),
    };
    const plan = (prefix: string, maxKeys = large.length) =>
      planDeletion(counting, [bytesFromText(prefix)], { maxKeys, maxValueBytes: 1_000_000 });
    const deletion = await plan('/large/');
    assert.equal(deletion?.changes.length, large.length);
    // The first page has 64 keys. The next one, of about 2 MiB, is already on its way.
    assert.ok(bytes <= (64 + 42) * size, String(bytes));
    assert.equal(await plan('/large/', large.length - 1), undefined);

    await store.put(bytesFromText('/large/7'), bytesFromText('newer'));
    const report = await applyChanges(store, deletion);
    assert.deepEqual([...(await contents('/large/'))], [['/large/7', 'newer']]);
    assert.equal((await undoChanges(store, report)).restored, 0);
    const small = await plan('/small');
    assert.ok(small);
    assert.equal((await undoChanges(store, await applyChanges(store, small))).restored, 1);
  });

  it('end between two transactions when they are cancelled, and never begin on a read-only connection', async () => {
    const stop = new AbortController();
    const desired = Array.from({ length: 1000 }, (_, index) => ({
      key: bytesFromText(`/stop/${index}`),
      value: new Uint8Array(1),
    }));
    const plan = await planChanges(store, desired);
    const report = await applyChanges(store, plan, { signal: stop.signal, onProgress: () => stop.abort() });
    assert.equal(report.outcome, 'cancelled');
    assert.equal((await contents('/stop/')).size, outcomes(report).filter(outcome => outcome === 'done').length);
    const readOnly = await openEtcd({ endpoints: etcd.endpoints, readOnly: true });
    await rejectsWith(applyChanges(readOnly, plan), 'store.readOnly');
    readOnly.close();
  });
});
