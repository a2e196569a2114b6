import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { type RestorableEtcd, startEtcd, startRestorableEtcd } from '#test/support/etcd/index';
import { assertIncludes, eventually } from '#test/support/eventually';
import { WatchRun, type WatchStart } from '#vscode/shared/writeLists/watchRun';
import { markText } from '#vscode/watch/entryRows';
import { savedWatch, watchOf } from '#vscode/watch/savedWatch';
import { WatchModel } from '#vscode/watch/watchModel';

const prefix = bytesFromText('/resumed/');

/** A watch as one window has it. */
function watching(store: EtcdStore | Promise<EtcdStore>, start: WatchStart) {
  let reported: readonly string[] = [];
  const model = new WatchModel({ entries: 100, bytes: 1_000_000 }, registryPrefixes);
  const run = new WatchRun({ range: prefixRange(prefix), model, clock: Date.now, open: async () => store });
  void run.start(start);
  const rows = () =>
    model
      .rows(model.first, model.end)
      .map(entry => (entry.kind === 'mark' ? markText(entry.mark) : Buffer.from(entry.key).toString()));
  run.onDidChange(() => {
    reported = rows();
  });
  const untilRow = (text: string) => eventually(`the row ${text}`, () => assertIncludes(reported, text));
  return { run, model, rows, untilRow };
}

/** Where the watch of the next window begins, by way of what VS Code stores. */
function reloaded(run: WatchRun): WatchStart {
  const kept = savedWatch({ connectionId: 'a', prefix }, run.afterReload);
  run.dispose();
  const start = watchOf(JSON.parse(JSON.stringify(kept)))?.start;
  assert.ok(start);
  return start;
}

describe('a watch that an earlier window began', function () {
  this.timeout(60_000);
  const put = (store: EtcdStore, name: string) => store.put(bytesFromText(`/resumed/${name}`), bytesFromText('value'));

  it('replays its events except cleared ones, and says which revisions were compacted', async () => {
    const etcd = await startEtcd();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    try {
      const first = watching(store, { from: 'oldest' });
      await put(store, 'cleared');
      await first.untilRow('/resumed/cleared');
      first.model.clear();
      await put(store, 'one');
      await first.untilRow('/resumed/one');
      const start = reloaded(first.run);
      await put(store, 'two');

      const second = watching(store, start);
      await second.untilRow('/resumed/two');
      assert.deepEqual(second.rows().slice(1), ['/resumed/one', '/resumed/two']);
      const again = reloaded(second.run);
      assert.ok(again.from === 'last');
      await put(store, 'three');
      const { revision } = await put(store, 'four');
      await etcd.etcdctl(['compact', String(revision)]);
      await put(store, 'five');

      const third = watching(store, again);
      await third.untilRow('/resumed/five');
      assert.deepEqual(third.rows(), [
        `Gap: revisions ${again.revision + 1n} to ${revision - 1n} were compacted, so events can be missing`,
        `Watching from revision ${revision} on ${etcd.endpoints[0]}`,
        '/resumed/four',
        '/resumed/five',
      ]);
      third.run.dispose();
    } finally {
      store.close();
      await etcd.stop();
    }
  });

  it('starts at the chosen revision if the earlier window was never connected', async () => {
    const etcd = await startEtcd();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    const never = new Promise<EtcdStore>(() => undefined);
    try {
      await put(store, 'one');
      const { revision } = await put(store, 'two');
      for (const [chosen, expected] of [
        [{ from: 'oldest' }, ['/resumed/one', '/resumed/two']],
        [{ from: 'revision', revision }, ['/resumed/two']],
      ] as const) {
        const { run, rows, untilRow } = watching(store, reloaded(watching(never, chosen).run));
        await untilRow('/resumed/two');
        assert.deepEqual(rows().slice(1), expected);
        run.dispose();
      }
    } finally {
      store.close();
      await etcd.stop();
    }
  });

  it('starts over if the cluster was restored from a backup, even if that has reached the same revision again', async () => {
    let etcd: RestorableEtcd | undefined;
    let store: EtcdStore | undefined;
    try {
      etcd = await startRestorableEtcd();
      const backup = await etcd.asColleague(async earlier => {
        for (let index = 0; index < 10; index++) {
          await put(earlier, 'saved');
        }
        return (etcd as RestorableEtcd).backUp();
      });
      const start = await etcd.asColleague(async earlier => {
        const { run, untilRow } = watching(earlier, { from: 'now' });
        await put(earlier, 'lost');
        await put(earlier, 'lost too');
        await untilRow('/resumed/lost too');
        // A connection learns that in the background.
        await eventually('the history to be known', async () => {
          await earlier.range({ key: prefix, countOnly: true });
          return earlier.history.known?.otherEntries !== undefined;
        });
        return reloaded(run);
      });
      await etcd.restore(backup);
      store = await openEtcd({ endpoints: etcd.endpoints });
      for (let index = 0; index < 10; index++) {
        await put(store, 'in between');
      }

      const { run, rows, untilRow } = watching(store, start);
      await eventually('the watch to be live', () => assert.equal(run.state.kind, 'live'));
      await put(store, 'new');
      await untilRow('/resumed/new');
      assert.match(rows()[0] ?? '', /restored from a backup .* changes made in the meantime are missing$/);
      assert.ok(!rows().includes('/resumed/in between'));
      run.dispose();
    } finally {
      store?.close();
      await etcd?.stop();
    }
  });
});
