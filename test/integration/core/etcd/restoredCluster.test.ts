import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { bytesFromText } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { deleteSampled, sampleKeys } from '#core/keyspace/sampleKeys';
import { undoChanges, undoDeletion } from '#core/restoration/undo';
import { applyChanges } from '#core/writes/applyChanges';
import { planChanges } from '#core/writes/changePlan';
import { knownStatesOf } from '#core/writes/knownStates';
import { undoMove } from '#core/writes/moveKeys';
import { type RestorableEtcd, rejectsWith, startRestorableEtcd, withEtcd } from '#test/support/etcd/index';
import { retryWhile } from '#test/support/eventually';
import { WatchRecorder } from '../../watch/watchRecorder';

const bytes = bytesFromText;
const all = prefixRange(bytes(''));

describe('a cluster that was restored or replaced', function () {
  this.timeout(60_000);
  let etcd: RestorableEtcd;
  let store: EtcdStore;

  beforeEach(async () => {
    etcd = await startRestorableEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  afterEach(async () => {
    store?.close();
    await etcd?.stop();
  });

  const putAll = (names: readonly string[]) =>
    etcd.asColleague(async colleague => {
      let revision = 0n;
      for (const name of names) {
        ({ revision } = await colleague.put(bytes(name), bytes('value'), { expectedModRevision: 0n }));
      }
      return revision;
    });
  /** Adds entries that create no revision. A start adds some too: one more for each election that it repeats. */
  const lengthenLog = () =>
    etcd.asColleague(async colleague => {
      for (let entry = 0; entry < 20; entry++) {
        await rejectsWith(colleague.put(bytes('/missing'), bytes(''), { expectedModRevision: 1n }), 'key.conflict');
      }
    });
  const count = () => etcd.asColleague(async colleague => (await colleague.range({ ...all, countOnly: true })).count);

  for (const [name, change] of [
    ['restored to an earlier revision', async (backup: string) => etcd.restore(backup)],
    [
      'restored, and at the same revision again',
      async (backup: string) => {
        await etcd.restore(backup);
        await putAll(['/never/1', '/never/2', '/never/3']);
      },
    ],
    [
      'restored, and at a later revision',
      async (backup: string) => {
        await etcd.restore(backup);
        await putAll(Array.from({ length: 50 }, (_, index) => `/never/${index}`));
      },
    ],
    [
      'replaced by a different one',
      async () => {
        await etcd.replace();
        await putAll(['/never/1', '/never/2']);
      },
    ],
  ] as const) {
    it(`deletes no prefix that was confirmed before it was ${name}`, async () => {
      await putAll(['/kept/1', '/kept/2']);
      const backup = await etcd.backUp();
      await putAll(['/shown/1', '/shown/2', '/shown/3']);
      await lengthenLog();
      const sample = await sampleKeys(store, bytes(''), 10);
      assert.equal(sample.count, 5);

      await change(backup);
      const before = await count();
      await rejectsWith(store.deleteRange(all, { unchangedSince: sample.revision }), 'cluster.replaced');
      assert.equal(await count(), before);
    });
  }

  // The revision is the same after each restore, and the raft log no shorter: only the keys show that something
  // changed.
  describe('from the same backup as before', () => {
    const prefix = bytes('/prefix/');
    const later = ['/later/1', '/later/2', '/later/3'];
    const left = async () => {
      const { keyValues } = await etcd.asColleague(colleague => colleague.range(prefixRange(prefix)));
      return keyValues.map(({ key }) => Buffer.from(key).toString());
    };

    it('is recognized by a value that was read, although all numbers have grown', async () => {
      const key = bytes('/prefix/read');
      const write = (value: string) => etcd.asColleague(colleague => colleague.put(key, bytes(value)));
      const backup = await etcd.backUp();
      await etcd.restore(backup);
      await write('in the first history');
      const live = await openEtcd({ endpoints: etcd.endpoints });
      try {
        await live.range(all);
        await etcd.restore(backup);
        await write('in the second history');
        await putAll(later);
        await lengthenLog();
        await rejectsWith(live.range(all), 'cluster.replaced');
      } finally {
        live.close();
      }
    });

    for (const [title, written] of [
      ['more keys than were confirmed', ['/prefix/unseen1', '/prefix/unseen2']],
      ['a key in place of one that was confirmed', ['/prefix/unseen']],
    ] as const) {
      it(`deletes no prefix that has ${title}`, async () => {
        await putAll(['/prefix/kept']);
        const backup = await etcd.backUp();
        await etcd.restore(backup);
        await putAll(['/prefix/shown', ...later]);
        const live = await openEtcd({ endpoints: etcd.endpoints });
        try {
          const sample = await sampleKeys(live, prefix, 10);
          assert.equal(sample.count, 2);
          await etcd.restore(backup);
          await putAll([...written, ...later]);
          await lengthenLog();
          await rejectsWith(deleteSampled({ reader: live, writer: live }, prefix, sample), 'key.conflict');
          assert.deepEqual(await left(), ['/prefix/kept', ...written]);
        } finally {
          live.close();
        }
      });
    }

    it('deletes a prefix that is as it was confirmed', async () => {
      await putAll(['/prefix/1', '/prefix/2', '/other']);
      const sample = await sampleKeys(store, prefix, 1);
      assert.equal((await deleteSampled({ reader: store, writer: store }, prefix, sample)).deleted, 2);
      assert.deepEqual(await left(), []);
    });
  });

  describe('when the key has the same revision with a different value', () => {
    const key = bytes('/key');
    const text = async () => Buffer.from((await etcd.asColleague(store => store.get(key)))?.value ?? []).toString();

    // Etcd refuses requests of more than 1.5 MiB: two such values do not fit into one.
    for (const [size, padding] of [
      ['small', ''],
      ['large', 'x'.repeat(1_000_000)],
    ] as const) {
      it(`neither replaces nor deletes a ${size} value`, async () => {
        const backup = await etcd.backUp();
        const mine = bytes(`mine${padding}`);
        const theirs = `them${padding}`;
        const { revision } = await store.put(key, mine);
        const expected = { expectedModRevision: revision, expectedValue: mine };
        await etcd.restore(backup);
        // A connection that has seen nothing of the earlier history: only the value tells.
        const writing = await openEtcd({ endpoints: etcd.endpoints });
        const deleting = await openEtcd({ endpoints: etcd.endpoints });
        try {
          assert.equal((await etcd.asColleague(colleague => colleague.put(key, bytes(theirs)))).revision, revision);
          await rejectsWith(writing.put(key, bytes(`new${padding}`), expected), 'cluster.replaced');
          await rejectsWith(deleting.delete(key, expected), 'cluster.replaced');
          assert.equal(await text(), theirs);
        } finally {
          writing.close();
          deleting.close();
        }
      });

      it(`writes and deletes an unchanged ${size} value`, async () => {
        const value = bytes(`mine${padding}`);
        const first = await store.put(key, value);
        const next = bytes(`next${padding}`);
        const { revision } = await store.put(key, next, { expectedModRevision: first.revision, expectedValue: value });
        assert.equal(await text(), `next${padding}`);
        const wrong = store.put(key, value, { expectedModRevision: first.revision, expectedValue: value });
        await rejectsWith(wrong, 'key.conflict', { expected: first.revision, actual: revision });
        const { deleted } = await store.delete(key, { expectedModRevision: revision, expectedValue: next });
        assert.equal(deleted, 1);
      });
    }
  });

  it('is not changed by plans and Undo from before, if a script has set it up again with the same revisions', async () => {
    const names = ['/a/1', '/a/2', '/a/3'];
    // Each key has the same revision every time, and an own value, as a generated password has.
    const setUp = (value: string) =>
      etcd.asColleague(async colleague => {
        for (const name of names) {
          await colleague.put(bytes(name), bytes(value));
        }
      });
    const contents = async () => {
      const { keyValues } = await etcd.asColleague(colleague => colleague.range(all));
      return keyValues.map(({ key, value }) => `${Buffer.from(key)}=${Buffer.from(value)}`);
    };
    const backup = await etcd.backUp();
    await setUp('old');
    const overwriting = await planChanges(store, [{ key: bytes('/a/1'), value: bytes('new') }]);
    const deleting = await planChanges(store, [{ key: bytes('/a/2') }, { key: bytes('/a/3') }]);
    const sample = await sampleKeys(store, bytes('/a/'), 10, { withValues: true });
    const [written] = (await store.range({ key: bytes('/a/3') })).keyValues;
    assert.ok(written);
    const move = { from: bytes('/b/'), to: bytes('/a/'), isPrefix: true, isCopy: true };
    const digest = createHash('sha256').update(written.value).digest('base64');
    const moved = {
      revisions: new Set([written.modRevision]),
      movedKeys: new Map([[Buffer.from(written.key).toString('hex'), { formerRevision: 1n, digest }]]),
    };
    const change = { key: written.key, value: written.value, lease: 0n };
    const report = { changes: [{ change, outcome: 'done', revision: written.modRevision } as const] };

    await etcd.restore(backup);
    await setUp('own');
    const before = await contents();
    const onNewConnection = async (task: (fresh: EtcdStore) => Promise<unknown>) => {
      // It knows nothing of the earlier history: only the values tell.
      const fresh = await openEtcd({ endpoints: etcd.endpoints });
      await task(fresh).finally(() => fresh.close());
      assert.deepEqual(await contents(), before);
    };
    for (const plan of [overwriting, deleting]) {
      await onNewConnection(async fresh => {
        assert.ok(hasCode((await applyChanges(fresh, plan)).reason, 'cluster.replaced'));
      });
    }
    await onNewConnection(async fresh => assert.equal((await undoChanges(fresh, report)).restored, 0));
    await onNewConnection(async fresh => assert.equal((await undoMove(fresh, move, moved)).moved, 0));
    // Of many moved keys, only the last ones are remembered.
    const { key, modRevision } = written;
    const forgotten = {
      ...{ revisions: moved.revisions, movedKeys: new Map() },
      known: [{ key, modRevision, revision: modRevision, content: digest }],
    };
    await onNewConnection(fresh => rejectsWith(undoMove(fresh, move, forgotten), 'cluster.replaced'));
    await onNewConnection(fresh =>
      rejectsWith(deleteSampled({ reader: fresh, writer: fresh }, bytes('/a/'), sample), 'key.conflict'),
    );
  });

  describe('does not get back deleted keys of its predecessor, if a script has set it up again', () => {
    const prefix = bytes('/deleted/');
    const putInto = (names: readonly string[], value: string) =>
      etcd.asColleague(async colleague => {
        for (const name of names) {
          await colleague.put(bytes(name), bytes(value));
        }
      });
    const contents = async () => {
      const { keyValues } = await etcd.asColleague(colleague => colleague.range(all));
      return keyValues.map(({ key, value }) => `${Buffer.from(key)}=${Buffer.from(value)}`);
    };

    for (const [title, names] of [
      ['with the same keys and different values', ['/deleted/1', '/deleted/2', '/a', '/b']],
      ['with different keys', ['/c', '/d', '/a', '/b']],
      ['and it has not reached the revision of the deletion', ['/c']],
    ] as const) {
      it(title, async () => {
        const backup = await etcd.backUp();
        await putInto(['/deleted/1', '/deleted/2', '/a'], 'old');
        const sample = await sampleKeys(store, prefix, 10, { withValues: true });
        const known = knownStatesOf(sample);
        const report = await applyChanges(
          store,
          await planChanges(
            store,
            sample.keys.map(key => ({ key })),
          ),
        );
        const [revision] = report.changes.map(change => change.revision);
        assert.ok(revision);

        await etcd.restore(backup);
        await putInto(names, 'own');
        await etcd.asColleague(colleague => colleague.deletePrefix(prefix));
        const before = await contents();
        for (const undo of [
          (fresh: EtcdStore) => undoChanges(fresh, report),
          (fresh: EtcdStore) => undoDeletion(fresh, prefix, revision, { known }),
        ]) {
          // It knows nothing of the earlier history: only the states of the keys tell.
          const fresh = await openEtcd({ endpoints: etcd.endpoints });
          await rejectsWith(undo(fresh), 'cluster.replaced').finally(() => fresh.close());
          assert.deepEqual(await contents(), before);
        }
      });
    }
  });

  it('is reported once, and fails every later call and watch @slow', async () => {
    await putAll(['/a', '/b']);
    const backup = await etcd.backUp();
    await putAll(['/c']);
    await store.get(bytes('/a'));
    const reports: unknown[] = [];
    store.history.onDidEnd(error => reports.push(error));
    const watch = new WatchRecorder(store, all);
    await watch.untilState('live');

    await etcd.restore(backup);
    await rejectsWith(store.get(bytes('/a')), 'cluster.replaced');
    await rejectsWith(store.put(bytes('/a'), bytes('')), 'cluster.replaced', { outcome: undefined });
    assert.ok(hasCode(await watch.ended, 'cluster.replaced'));
    assert.equal(reports.length, 1);
  });

  it('ends a watch that has nothing else to notice it by @slow', async () => {
    await putAll(['/a', '/b']);
    const backup = await etcd.backUp();
    await putAll(['/c']);
    const watch = new WatchRecorder(store, all);
    await watch.untilState('live');
    await store.get(bytes('/a'));
    await etcd.restore(backup);
    await putAll(['/d']);
    assert.ok(hasCode(await watch.ended, 'cluster.replaced'));
  });

  it('is recognized by a later connection that knows the earlier history', async () => {
    await putAll(['/a', '/b']);
    const backup = await etcd.backUp();
    await putAll(['/c']);
    await store.get(bytes('/a'));
    const { known: history } = store.history;
    const open = () => openEtcd({ endpoints: etcd.endpoints, history });

    const same = await open();
    await same.put(bytes('/e'), bytes(''));
    same.close();

    await etcd.restore(backup);
    const restored = await open();
    await rejectsWith(restored.get(bytes('/a')), 'cluster.replaced');
    restored.close();

    await etcd.replace();
    await rejectsWith(open(), 'cluster.replaced');
  });
});

describe('a member that lags behind its cluster', function () {
  this.timeout(90_000);

  it('is not taken for a restored cluster @slow', () =>
    withEtcd({ members: 3, hasPeerProxies: true }, async ({ etcd, open }) => {
      const store = await open();
      const [, , lagging] = etcd.members;
      const [first, second, ofLagging] = etcd.peerProxies;
      assert.ok(lagging && first && second && ofLagging);
      await store.put(bytes('/a'), bytes('1'));
      // While it is stopped, the others connect anew and it does not. When it continues, nothing reaches it any more.
      lagging.pause();
      for (const proxy of etcd.peerProxies) {
        proxy.cut();
      }
      ofLagging.stall();
      const { revision } = await onceElected(() => store.put(bytes('/a'), bytes('2')));
      await onceElected(() => store.get(bytes('/a')));
      first.stall();
      second.stall();
      lagging.resume();

      const late = await open({ endpoints: [lagging.endpoint], history: store.history.known });
      const status = await late.status();
      assert.ok(status.header.revision < revision);
      assert.ok((await store.status({ endpoint: lagging.endpoint })).header.revision < revision);

      for (const proxy of etcd.peerProxies) {
        proxy.resume();
      }
      const found = await onceElected(() => late.get(bytes('/a')));
      assert.equal(found?.modRevision, revision);
      assert.deepEqual(await onceElected(() => store.get(bytes('/a'))), found);
      await onceElected(() => late.deletePrefix(bytes('/'), { unchangedSince: revision }));
    }));
});

/** Repeats a call until the members have elected a leader. */
function onceElected<Result>(call: () => Promise<Result>): Promise<Result> {
  return retryWhile('a leader', error => hasCode(error, 'call.timeout', 'cluster.noLeader'), call);
}
