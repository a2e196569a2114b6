import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { keyText } from '#core/keyspace/keyText';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { storedKeys } from '#test/support/kubernetesA';
import { FakeConnections } from '#test/unit/browse/fakeConnections';
import { rowText } from '#test/unit/browse/treeText';
import { NamespaceLayout } from '#vscode/browse/byNamespace/namespaceLayout';
import { KeyspaceModel } from '#vscode/browse/keyspaceModel';
import { locateRow } from '#vscode/browse/locateRow';
import { type GroupNode, isParentNode, isTreeNode, type TreeNode } from '#vscode/browse/treeNode';

const bytes = bytesFromText;

describe('the tree by namespace', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let model: KeyspaceModel;
  let connections: FakeConnections;

  const put = (key: string) => store.put(bytes(key), bytes(''));
  const childrenOf = async (row: TreeNode): Promise<readonly TreeNode[]> => {
    if (row.kind === 'group') {
      return (await row.scope?.children()) ?? [];
    }
    return isParentNode(row) ? model.children(row) : [];
  };
  const textsBelow = async (row: TreeNode) => (await childrenOf(row)).map(rowText);
  const root = () => model.connectionNode('a');
  const group = async (name: string) => (await childrenOf(root())).find(row => rowText(row) === name) as GroupNode;
  const keysBelow = async (row: TreeNode): Promise<readonly string[]> =>
    row.kind === 'key' ? [keyText(row.key)] : (await Promise.all((await childrenOf(row)).map(keysBelow))).flat();

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    const others = ['/calico/ipam/a', 'flag', '/registry/health', '/registry/configmaps/gone/left'];
    const many = Array.from({ length: 120 }, (_, index) => `/registry/events/default/event-${index}`);
    const keys = [...storedKeys().map(({ key }) => keyText(key)), ...others, ...many];
    for (let start = 0; start < keys.length; start += 100) {
      await Promise.all(keys.slice(start, start + 100).map(put));
    }
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });
  beforeEach(() => {
    connections = new FakeConnections(store);
    model = new KeyspaceModel(connections, {
      isVisible: () => true,
      delimiterOf: () => '/',
      pageSize: () => 1000,
      logProblem: (_, error) => assert.ifError(error),
    });
    model.setLayout(NamespaceLayout);
  });
  afterEach(() => model.dispose());

  it('has every key of a real cluster exactly once', async () => {
    const { keyValues } = await store.range({ ...prefixRange(bytes('')), keysOnly: true });
    assert.deepEqual([...(await keysBelow(root()))].sort(), keyValues.map(({ key }) => keyText(key)).sort());
  });

  it('lists common kinds first, by the names of kubectl, and marks a namespace that is gone', async () => {
    const names = async (name: string) => (await textsBelow(await group(name))).map(text => text.split(' ')[0]);
    const shop = await names('shop');
    assert.equal(shop[0], 'deployments');
    assert.ok(shop.indexOf('secrets') > 0 && shop.indexOf('secrets') < shop.indexOf('endpoints'), shop.join());
    assert.deepEqual((await names('clusterWide')).slice(0, 2), ['nodes', 'namespaces']);
    assert.deepEqual(
      (await names('others')).filter(name => name !== 'compact_rev_key'),
      ['/calico', '/registry/health', '/registry/ranges/servicenodeports', 'flag'],
    );
    assert.deepEqual([(await group('gone')).scope?.isGone(), (await group('shop')).scope?.isGone()], [true, false]);
  });

  it('gives commands the real prefix of a resource, and nothing for a namespace', async () => {
    const shop = await group('shop');
    assert.deepEqual([isTreeNode(shop), 'prefix' in shop, shop.connectionId], [false, false, '']);
    const [first] = await childrenOf(shop);
    assert.equal(first?.kind === 'prefix' && keyText(first.prefix), '/registry/deployments/shop/');
  });

  it('reveals a key, also in a namespace without a row, but no directory of all namespaces', async () => {
    await put('/registry/events/late/one');
    const tree = await model.tree('a');
    assert.equal(await group('late'), undefined);
    const { node, outcome, changed } = await locateRow(tree, {
      kind: 'key',
      bytes: bytes('/registry/events/late/one'),
    });
    assert.deepEqual([outcome, changed], ['found', [root()]]);
    const late = await group('late');
    assert.ok(late);
    assert.equal(model.groupOf(model.parentOrConnection(node)), late);
    assert.equal((await locateRow(tree, { kind: 'prefix', bytes: bytes('/registry/pods/') })).outcome, 'spread');
    assert.equal((await locateRow(tree, { kind: 'prefix', bytes: bytes('/registry/minions/') })).outcome, 'found');
    await store.delete(bytes('/registry/events/late/one'));
  });

  it('follows the writes of this window, and shows an earlier revision', async () => {
    const write = async (key: string, isDelete = false) => {
      const { revision } = isDelete ? await store.delete(bytes(key)) : await put(key);
      await model.followChange({ connectionId: 'a', key: bytes(key) });
      return revision;
    };
    await childrenOf(root());
    await write('/registry/namespaces/fresh');
    const fresh = await group('fresh');
    assert.deepEqual(await textsBelow(fresh), []);
    await write('/registry/pods/fresh/a');
    assert.deepEqual(await textsBelow(fresh), ['pods ▸ 1']);
    const revision = await write('/registry/pods/fresh/b');
    assert.deepEqual(await textsBelow(fresh), ['pods ▸ 2']);
    for (const key of ['pods/fresh/a', 'pods/fresh/b', 'namespaces/fresh']) {
      await write(`/registry/${key}`, true);
    }
    assert.equal(await group('fresh'), undefined);
    connections.browseAt('a', revision);
    assert.deepEqual(await textsBelow(await group('fresh')), ['pods ▸ 2']);
  });

  it('shows the keys as they are stored if there are no namespaces', async () => {
    await connections.connect();
    connections.browseAt('a', 2n);
    assert.deepEqual(
      (await childrenOf(root())).filter(({ kind }) => kind === 'group'),
      [],
    );
    assert.equal((await keysBelow(root())).length, 1);
  });
});
