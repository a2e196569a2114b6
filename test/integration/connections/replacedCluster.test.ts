import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import { openEtcd } from '#core/etcd/openEtcd';
import { writerKey } from '#core/etcd/writerKey';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { createOpenConnection } from '#sources/openConnection';
import { type RestorableEtcd, rejectsWith, startRestorableEtcd } from '#test/support/etcd/index';
import { assertIncludes, eventually } from '#test/support/eventually';
import { rowText } from '#test/unit/browse/treeText';
import { KeyspaceModel } from '#vscode/browse/keyspaceModel';
import { liveStore } from '#vscode/shared/connections/connectedSource';
import { ConnectionManager } from '#vscode/shared/connections/connectionManager';
import { WatchRun } from '#vscode/shared/writeLists/watchRun';
import { WatchModel } from '#vscode/watch/watchModel';

const bytes = bytesFromText;
const id = 'restored';

describe('the connection to a cluster that is restored or replaced', function () {
  this.timeout(60_000);
  let etcd: RestorableEtcd;
  let manager: ConnectionManager;
  let reports: unknown[];
  /** Counts the changes that were announced. */
  let changes = 0;
  /** Like a view, this checks again only after a change was announced. */
  const afterChange = (what: string, check: () => void | Promise<void>) => {
    let checked: number | undefined;
    let outcome: Promise<void>;
    return eventually(what, () => {
      if (checked !== changes) {
        checked = changes;
        outcome = (async () => check())();
      }
      return outcome;
    });
  };

  beforeEach(async () => {
    etcd = await startRestorableEtcd();
    reports = [];
    manager = new ConnectionManager(
      createOpenConnection({
        openEtcd,
        secrets: { get: async () => undefined, remember: () => undefined },
        askSecret: () => assert.fail('no secret is needed'),
        maySendPassword: async () => true,
        onSecretProved: () => undefined,
        callTimeoutSeconds: () => 5,
      }),
      { info: () => undefined, error: () => undefined },
    );
    manager.onDidReplaceCluster(error => reports.push(error));
    manager.setConfigurations([{ id, name: 'Restored', endpoints: etcd.endpoints }]);
  });
  afterEach(async () => {
    manager.dispose();
    await etcd.stop();
  });

  const put = (...names: readonly string[]) =>
    etcd.asColleague(async store => {
      for (const name of names) {
        await store.put(bytes(name), bytes('value'), { expectedModRevision: 0n });
      }
    });

  it('begins again by itself: the tree and watches are reloaded, and earlier writes refused @slow', async () => {
    await put('a', 'b');
    const backup = await etcd.backUp();
    await put('lost');
    const tree = new KeyspaceModel(manager, {
      isVisible: () => true,
      delimiterOf: () => '/',
      pageSize: () => 100,
      logProblem: () => undefined,
    });
    tree.onDidChange(() => changes++);
    const rows = async () => (await tree.children(tree.connectionNode(id))).map(rowText).join();
    assert.equal(await rows(), 'a,b,lost');
    const events = new WatchModel({ entries: 100, bytes: 1_000_000 }, registryPrefixes);
    const watch = new WatchRun({
      range: prefixRange(bytes('')),
      model: events,
      clock: Date.now,
      open: () => liveStore(manager, id),
    });
    watch.onDidChange(() => changes++);
    void watch.start({ from: 'now' });
    await afterChange('the watch to be live', () => assert.equal(watch.state.kind, 'live'));
    const writer = (await liveStore(manager, id))[writerKey];

    await etcd.restore(backup);
    await put('new');
    await afterChange('the rows of the new cluster', async () => assert.equal(await rows(), 'a,b,new'));
    await afterChange('the watch to be live again', () => assert.equal(watch.state.kind, 'live'));
    await put('later');
    await afterChange('the event of the new cluster', () =>
      assertIncludes(
        [...events.events()].map(({ key }) => Buffer.from(key).toString()),
        'later',
      ),
    );
    await rejectsWith(writer.put(bytes('a'), bytes('prepared before')), 'cluster.replaced');
    assert.equal(manager.find(id)?.generation, 1);
    assert.equal(reports.length, 1);
    assert.ok(hasCode(reports[0], 'cluster.replaced') && reports[0].facts.connectionId === id);
    watch.dispose();
    tree.dispose();
  });

  it('begins again when its members are checked, so that the next command succeeds', async () => {
    await put('a');
    const reader = await manager.reader(id);
    await reader.range({ key: bytes('a') });
    manager.onDidChangeState(() => changes++);
    await etcd.replace();
    const following = manager.follow(id);
    try {
      await afterChange('the second generation', () => {
        const { generation, state } = manager.find(id) ?? {};
        assert.deepEqual([generation, state?.kind], [1, 'connected']);
      });
      assert.equal((await (await manager.reader(id)).range({ key: bytes('a') })).count, 0);
      assert.equal(reports.length, 1);
    } finally {
      following.dispose();
    }
  });

  for (const [name, change] of [
    ['restored', async (backup: string) => etcd.restore(backup)],
    ['replaced', async () => etcd.replace()],
  ] as const) {
    it(`notices that the cluster was ${name} while it was disconnected`, async () => {
      await put('a', 'b');
      const backup = await etcd.backUp();
      await put('lost');
      await (await manager.reader(id)).range({ key: bytes('a') });
      await manager.disconnect(id);
      await manager.connect(id);
      await (await manager.reader(id)).range({ key: bytes('a') });
      assert.equal(manager.find(id)?.generation, undefined, 'the same cluster');
      await manager.disconnect(id);

      await change(backup);
      manager.onDidChangeState(() => changes++);
      const reader = await manager.reader(id);
      await reader.range({ key: bytes('a') }).catch(error => assert.ok(hasCode(error, 'cluster.replaced')));
      await afterChange('the connection', () => assert.equal(manager.find(id)?.state.kind, 'connected'));
      assert.equal(manager.find(id)?.generation, 1);
      assert.equal(reports.length, 1);
    });
  }
});
