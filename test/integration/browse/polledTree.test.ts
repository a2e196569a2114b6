import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import type { RangeRequest } from '#core/base/keyValue';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { FakeConnections } from '#test/unit/browse/fakeConnections';
import { directoryAt, rowText } from '#test/unit/browse/treeText';
import { KeyspaceModel } from '#vscode/browse/keyspaceModel';
import { LevelPoller, pollInterval } from '#vscode/browse/live/levelPoller';
import type { ParentNode, TreeNode } from '#vscode/browse/treeNode';
import { TreePublisher } from '#vscode/browse/treePublisher';

describe('a polled tree, far from its cluster', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let link: TcpProxy;
  let near: EtcdStore;
  let far: EtcdStore;
  let model: KeyspaceModel;
  let requests: (readonly RangeRequest[])[] = [];
  let pods: ParentNode;
  /** Polls once, and returns the rows that are drawn again. */
  let poll: () => Promise<readonly string[]>;

  const put = (name: string) => near.put(bytesFromText(`/registry/${name}`), emptyBytes);
  const remove = (name: string) => near.delete(bytesFromText(`/registry/${name}`));
  /** Puts the expanded rows into the state that they have after their count has changed once. */
  const hideCounts = async () => {
    for (const row of (await model.tree('a')).pathTo(pods)) {
      Object.assign(row, { isCountHidden: true });
    }
  };
  const textOf = (row: TreeNode) => rowText(row) + ('deletedAt' in row && row.deletedAt ? ' (deleted)' : '');

  before(async () => {
    etcd = await startEtcd();
    link = await startTcpProxy(etcd.members[0]?.port ?? 0);
    near = await openEtcd({ endpoints: etcd.endpoints });
    far = await openEtcd({ endpoints: [`http://127.0.0.1:${link.port}`] });
  });
  after(async () => {
    near?.close();
    far?.close();
    await link?.close();
    await etcd?.stop();
  });
  afterEach(() => {
    mock.restoreAll();
    model.dispose();
  });

  beforeEach(async () => {
    link.delay(0);
    await near.deletePrefix(emptyBytes);
    await Promise.all(['events/shop/e', 'pods/ci/x', 'pods/shop/a', 'pods/shop/c'].map(put));
    const ranges: KeyspaceReader['ranges'] = some => {
      requests.push(some);
      return far.ranges(some);
    };
    const reader: KeyspaceReader = { ranges, range: async request => (await ranges([request]))[0] ?? assert.fail() };
    model = new KeyspaceModel(new FakeConnections(reader), {
      isVisible: () => true,
      delimiterOf: () => '/',
      pageSize: () => 100,
      logProblem: (_, error) => assert.ifError(error),
    });
    pods = await directoryAt(model, '/registry', 'pods', 'shop');
    const tree = await model.tree('a');
    const expanded: readonly TreeNode[] = [tree.root, ...tree.pathTo(pods)];
    const redrawn = new Set<TreeNode>();
    const itemOf = async (row: TreeNode): Promise<object> => ({ description: textOf(row) });
    const rowsOf = (row: TreeNode) => model.children(row as ParentNode);
    const publisher = new TreePublisher({
      rowsOf,
      itemOf,
      canShowChildren: () => true,
      redraw: rows => rows.map(row => redrawn.add(row)),
      decorate: () => undefined,
    });
    const draw = async (row: TreeNode): Promise<void> => {
      publisher.didDrawItem(row, await itemOf(row));
      if (expanded.includes(row)) {
        publisher.didRequestChildren(row, rowsOf(row));
        await Promise.all((await rowsOf(row)).map(draw));
      }
    };
    await draw(tree.root);
    model.onDidChange(row => row && void publisher.publishTree(row));
    model.onDidChangeRows(rows => void publisher.publishRows(rows));
    const poller = new LevelPoller({
      model,
      tree,
      store: far,
      isCountedBelow: () => false,
      logProblem: assert.ifError,
    });
    let now = Date.now();
    mock.method(Date, 'now', () => now);
    poll = async () => {
      now += pollInterval;
      requests = [];
      redrawn.clear();
      await poller.poll(expanded.flatMap(row => tree.loadedLevel(row as ParentNode) ?? []));
      await setImmediate();
      await Promise.all([...redrawn].map(draw));
      return [...redrawn].map(textOf);
    };
  });

  it('costs one request without values for each level, and does not take distance for load', async () => {
    link.delay(125);
    for (let round = 0; round < 5; round++) {
      assert.deepEqual(await poll(), []);
      assert.equal(requests.length, 4);
      assert.ok(requests.flat().every(({ keysOnly, countOnly }) => keysOnly || countOnly));
    }
  });

  it('draws an expanded row only for the first change of its count, and only the parent of a new row', async () => {
    await put('events/shop/f');
    assert.deepEqual((await poll()).toSorted(), ['/registry ▸ 5', 'events ▸ 2']);
    await put('events/shop/g');
    assert.deepEqual(await poll(), ['events ▸ 3']);
    await hideCounts();
    await put('pods/shop/b');
    assert.deepEqual(await poll(), ['shop ▸ 3']);
  });

  it('marks a deleted key in its place, until it is created again', async () => {
    await hideCounts();
    await remove('pods/shop/a');
    assert.deepEqual(await poll(), ['a (deleted)']);
    assert.deepEqual(await poll(), []);
    await put('pods/shop/a');
    assert.deepEqual(await poll(), ['a']);
  });

  it('notices a key that replaces another one', async () => {
    await Promise.all([remove('pods/shop/a'), put('pods/shop/b')]);
    await poll();
    assert.deepEqual((await model.children(pods)).map(textOf), ['a (deleted)', 'b', 'c']);
  });

  it('keeps a directory for its deleted rows', async () => {
    await hideCounts();
    await Promise.all(['pods/shop/a', 'pods/shop/c'].map(remove));
    assert.deepEqual(await poll(), ['a (deleted)', 'c (deleted)']);
  });
});
