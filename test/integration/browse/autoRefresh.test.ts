import assert from 'node:assert/strict';
import { bytesFromText } from '../../../src/core/base/bytes';
import { type EtcdStore, openEtcd } from '../../../src/core/etcd';
import type { KeyspaceReader } from '../../../src/core/keyspace/keyspaceReader';
import { ReadableKeyspace } from '../../../src/core/keyspace/readableKeyspace';
import { TreeFollower } from '../../../src/vscode/browse/autoRefresh/treeFollower';
import { NamespaceLayout } from '../../../src/vscode/browse/byNamespace/namespaceLayout';
import { KeyspaceModel } from '../../../src/vscode/browse/keyspaceModel';
import type { ParentNode, TreeNode } from '../../../src/vscode/browse/treeNode';
import { type RunningEtcd, startEtcd, withEtcd } from '../../support/etcd';
import { watchersOf } from '../../support/etcd/watchers';
import { eventually } from '../../support/eventually';
import { FakeConnections } from '../../unit/browse/fakeConnections';
import { directoryAt, rowText } from '../../unit/browse/treeText';

const bytes = bytesFromText;

/** The tree of a real cluster as VS Code would show it, with auto-refresh on. */
class ShownTree {
  readonly model: KeyspaceModel;
  readonly collapsed = new Set<ParentNode>();
  /** Calls to the cluster that listed or counted. */
  calls = 0;
  readonly problems: unknown[] = [];
  private changes = 0;
  private readonly follower: TreeFollower;

  constructor(store: EtcdStore) {
    const readable = new ReadableKeyspace(store);
    const counting: KeyspaceReader = {
      range: (request, options) => {
        this.calls++;
        return readable.range(request, options);
      },
      ranges: (requests, options) => {
        this.calls++;
        return readable.ranges(requests, options);
      },
    };
    const logProblem = (_: string, error: unknown) => this.problems.push(error);
    const model = new KeyspaceModel(new FakeConnections(counting), {
      isVisible: () => true,
      delimiterOf: () => '/',
      pageSize: () => 100,
      showsRowDetails: () => false,
      logProblem,
    });
    this.model = model;
    model.onDidChange(() => this.changes++);
    model.onDidChangeRows(() => this.changes++);
    this.follower = new TreeFollower(store, {
      loaded: () => model.loadedTree('a'),
      isCollapsed: node => this.collapsed.has(node),
      show: node => model.show(node),
      showRows: rows => model.showRows(rows),
      readAgain: (tree, parent, rows) => model.readAgain(tree, parent, rows),
      readableParts: () => readable.parts(),
      logProblem: error => logProblem('', error),
    });
  }

  /** Waits for the texts of the rows. Like VS Code, it requests them again only after a change. */
  async until(parent: ParentNode, expected: readonly string[]): Promise<void> {
    let texts: readonly string[] = [];
    let changes: number | undefined;
    await eventually('the rows', async () => {
      if (changes !== this.changes) {
        changes = this.changes;
        texts = (await this.model.children(parent)).map(row => markedText(row));
      }
      assert.deepEqual(texts, expected);
    });
  }

  dispose(): void {
    this.follower.dispose();
    this.model.dispose();
  }
}

function markedText(row: TreeNode): string {
  if (row.kind !== 'key' && row.kind !== 'prefix') {
    return rowText(row);
  }
  const mark = row.deletedAt ? 'deleted' : row.mark;
  return mark ? `${rowText(row)} (${mark})` : rowText(row);
}

describe('auto-refresh', function () {
  this.timeout(30_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let shown: ShownTree;

  const put = (key: string, value = '') => store.put(bytes(key), bytes(value));

  beforeEach(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    for (const key of ['/registry/pods/default/a', '/registry/pods/default/b', '/registry/secrets/kube-system/t']) {
      await put(key);
    }
    shown = new ShownTree(store);
  });
  afterEach(async () => {
    assert.deepEqual(shown.problems, []);
    shown.dispose();
    store.close();
    await etcd.stop();
  });

  it('adds, marks and removes rows, carries counts on, and takes marks back @slow', async () => {
    const registry = await directoryAt(shown.model, '/registry');
    const pods = await directoryAt(shown.model, '/registry', 'pods');
    const level = await directoryAt(shown.model, '/registry', 'pods', 'default');
    await shown.until(level, ['a', 'b']);
    await put('/registry/pods/default/aa');
    await put('/registry/pods/default/b', 'other');
    await shown.until(level, ['a', 'aa (new)', 'b (changed)']);
    await shown.until(registry, ['pods ▸ 3 (changed)', 'secrets ▸ 1']);
    await shown.until(pods, ['default ▸ 3 (changed)']);
    await shown.until(level, ['a', 'aa', 'b']);
    await shown.until(pods, ['default ▸ 3']);
    await store.delete(bytes('/registry/pods/default/a'));
    await put('/registry/pods/other/x');
    await shown.until(level, ['a (deleted)', 'aa', 'b']);
    await shown.until(pods, ['default ▸ 2 (changed)', 'other ▸ 1']);
    await shown.until(shown.model.connectionNode('a'), ['/registry ▸ 4 (changed)']);
  });

  it('follows namespaces and their resources in the tree by namespace', async () => {
    await put('/registry/namespaces/default');
    shown.model.setLayout(NamespaceLayout);
    const root = shown.model.connectionNode('a');
    await shown.until(root, ['default', 'kube-system', 'clusterWide', 'others']);
    const [first] = await shown.model.children(root);
    assert.ok(first?.kind === 'group' && first.scope);
    assert.deepEqual((await first.scope.children()).map(rowText), ['pods ▸ 2']);
    await put('/registry/configmaps/default/new');
    await put('/registry/namespaces/empty');
    await shown.until(root, ['default', 'empty', 'kube-system', 'clusterWide', 'others']);
    assert.deepEqual((await first.scope.children()).map(rowText), ['pods ▸ 2', 'configmaps ▸ 1']);
  });

  it('takes a directory away with its last key', async () => {
    const registry = await directoryAt(shown.model, '/registry');
    await shown.until(registry, ['pods ▸ 2', 'secrets ▸ 1']);
    await store.delete(bytes('/registry/secrets/kube-system/t'));
    await shown.until(registry, ['pods ▸ 2']);
  });

  it('asks the cluster for nothing to count what nobody looks into', async () => {
    const registry = await directoryAt(shown.model, '/registry');
    await shown.until(registry, ['pods ▸ 2', 'secrets ▸ 1']);
    await put('/registry/pods/default/first');
    await shown.until(registry, ['pods ▸ 3 (changed)', 'secrets ▸ 1']);
    const { calls } = shown;
    for (let index = 0; index < 300; index++) {
      await put(`/registry/secrets/default/${index}`);
    }
    await store.delete(bytes('/registry/secrets/default/7'));
    await shown.until(registry, ['pods ▸ 3', 'secrets ▸ 300 (changed)']);
    assert.equal(shown.calls, calls);
  });

  it('lists nothing that is collapsed until it is expanded', async () => {
    const level = await directoryAt(shown.model, '/registry', 'pods', 'default');
    const pods = await directoryAt(shown.model, '/registry', 'pods');
    await shown.until(level, ['a', 'b']);
    shown.collapsed.add(level);
    const { calls } = shown;
    await put('/registry/pods/default/c');
    await shown.until(pods, ['default ▸ 3 (changed)']);
    assert.equal(shown.calls, calls);
    shown.collapsed.delete(level);
    await shown.until(level, ['a', 'b', 'c']);
  });

  it('brings pages that are loaded later up to date', async () => {
    for (let index = 100; index < 250; index++) {
      await put(`/registry/events/default/${index}`);
    }
    const level = await directoryAt(shown.model, '/registry', 'events', 'default');
    const names = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => `${from + index}`);
    await shown.until(level, [...names(100, 200), 'next (100 shown)']);
    const above = await directoryAt(shown.model, '/registry', 'events');
    const { calls } = shown;
    await put('/registry/events/default/x');
    await store.delete(bytes('/registry/events/default/210'));
    await shown.until(above, ['default ▸ 150 (changed)']);
    assert.equal(shown.calls, calls, 'nothing is listed for what does not show');
    const more = (await shown.model.children(level)).at(-1);
    assert.ok(more?.kind === 'loadMore');
    await shown.model.loadMore(more);
    await shown.until(level, [...names(100, 210), '210 (deleted)', ...names(211, 250), 'x']);
  });

  it('lists everything again after more changes than it takes one by one', async () => {
    const registry = await directoryAt(shown.model, '/registry');
    await shown.until(registry, ['pods ▸ 2', 'secrets ▸ 1']);
    const writers = Array.from({ length: 60 }, async (_, writer) => {
      const success = Array.from({ length: 100 }, (_, index) => ({
        requestPut: { key: Buffer.from(`/registry/events/default/${writer}-${index}`).toString('base64') },
      }));
      const body = JSON.stringify({ success });
      const response = await fetch(`${etcd.endpoints[0]}/v3/kv/txn`, { method: 'POST', body });
      assert.equal(response.status, 200);
    });
    await Promise.all(writers);
    await shown.until(registry, ['events ▸ 6000', 'pods ▸ 2', 'secrets ▸ 1']);
  });

  it('leaves nothing running', async () => {
    await shown.until(await directoryAt(shown.model, '/registry'), ['pods ▸ 2', 'secrets ▸ 1']);
    const watchers = async () => {
      const metrics = await (await fetch(`${etcd.members[0]?.metricsUrl}/metrics`)).text();
      return Number(/^etcd_debugging_mvcc_watcher_total (\d+)$/m.exec(metrics)?.[1]);
    };
    await eventually('the watch', async () => assert.equal(await watchers(), 1));
    shown.dispose();
    await eventually('the watch to end', async () => assert.equal(await watchers(), 0));
  });
});

describe('auto-refresh for a user with limited permissions', function () {
  this.timeout(30_000);

  it('follows what the user can read', () => {
    const dev = { name: 'dev', password: 'password', permissions: [{ prefix: '/team/', type: 'readwrite' }] } as const;
    return withEtcd({ auth: { rootPassword: 'password', users: [dev] } }, async ({ etcd, open }) => {
      const admin = await open({ auth: { username: 'root', password: 'password' } });
      for (const key of ['/team/a', '/other/a']) {
        await admin.put(bytes(key), bytes(''));
      }
      const shown = new ShownTree(await open({ auth: { username: dev.name, password: dev.password } }));
      try {
        const connection = shown.model.connectionNode('a');
        await shown.until(connection, ['/team ▸ 1']);
        // What is written before the watch begins is listed, but not marked as changed.
        await eventually('the watch', async () => assert.equal(await watchersOf(etcd), 1));
        await admin.put(bytes('/other/b'), bytes(''));
        await admin.put(bytes('/team/b'), bytes(''));
        await shown.until(connection, ['/team ▸ 2 (changed)']);
        assert.deepEqual(shown.problems, []);
      } finally {
        shown.dispose();
      }
    });
  });

  it('begins as soon as a user gets the permission to read', () => {
    const dev = { name: 'dev', password: 'password', permissions: [] };
    return withEtcd({ auth: { rootPassword: 'password', users: [dev] } }, async ({ etcd, open }) => {
      const admin = await open({ auth: { username: 'root', password: 'password' } });
      await admin.put(bytes('/team/a'), bytes(''));
      const shown = new ShownTree(await open({ auth: { username: dev.name, password: dev.password } }));
      try {
        await eventually('the refusal', () => shown.problems.length > 0);
        const root = ['--user', 'root:password'];
        await etcd.etcdctl([...root, 'role', 'add', 'late']);
        await etcd.etcdctl([...root, 'role', 'grant-permission', 'late', '--prefix=true', 'read', '/team/']);
        await etcd.etcdctl([...root, 'user', 'grant-role', dev.name, 'late']);
        const connection = shown.model.connectionNode('a');
        await eventually('the watch', async () => assert.equal(await watchersOf(etcd), 1));
        await shown.until(connection, ['/team ▸ 1']);
        await admin.put(bytes('/team/b'), bytes(''));
        await shown.until(connection, ['/team ▸ 2 (changed)']);
        assert.equal(shown.problems.length, 1, 'the same problem is logged once');
      } finally {
        shown.dispose();
      }
    });
  });
});
