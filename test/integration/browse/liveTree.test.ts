import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { SecretsWatch } from '#capabilities/encryption/shared/secretsWatch';
import { latin1FromBytes, textFromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd, withEtcd } from '#test/support/etcd/index';
import { watchersOf } from '#test/support/etcd/watchers';
import { eventually } from '#test/support/eventually';
import { type SeededRandom, seededRandom } from '#test/support/seededRandom';
import { sourceOver } from '#test/support/sources';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { ShownTree } from '#test/unit/browse/shownTree';
import { NamespaceLayout } from '#vscode/browse/byNamespace/namespaceLayout';
import { pollInterval } from '#vscode/browse/live/levelPoller';
import type { ParentNode, TreeNode } from '#vscode/browse/treeNode';

const lab = { id: 'a', name: 'a', endpoints: [] };

/** Values are written in Latin-1, so that a string can stand for a ciphertext. */
const bytes = (text: string) => new Uint8Array(Buffer.from(text, 'latin1'));

/** A value, with what its row must say. */
interface Sample {
  readonly value: string;
  readonly shown: readonly string[];
}

const pod = (status: object) =>
  JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'p' }, spec: { containers: [{}] }, status });
const waitingPod = (reason: string) => pod({ containerStatuses: [{ state: { waiting: { reason } } }] });
const runningPod = pod({ phase: 'Running', containerStatuses: [{ ready: true, state: { running: {} } }] });
const secret = JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 's' } });
const encrypted = `k8s:enc:aescbc:v1:key1:${latin1FromBytes(seededRandom(1).bytes(96))}`;

const samples: Readonly<Record<string, readonly Sample[]>> = {
  '/registry/pods/': [
    { value: runningPod, shown: [] },
    { value: pod({ phase: 'Pending' }), shown: ['Pending'] },
    { value: waitingPod('CrashLoopBackOff'), shown: ['CrashLoopBackOff'] },
  ],
  '/registry/secrets/': [
    { value: secret, shown: ['plaintext'] },
    { value: encrypted, shown: ['encrypted', 'aescbc'] },
  ],
  'app/': [
    { value: 'green', shown: ['green'] },
    { value: 'blue', shown: ['blue'] },
    { value: 'password=hunter2', shown: [] },
    { value: 'long '.repeat(40), shown: [] },
  ],
};

function findSamples(key: string): readonly Sample[] {
  return Object.entries(samples).find(([prefix]) => key.startsWith(prefix))?.[1] ?? [];
}

/** Returns the rows of a level from a fresh read of all its keys. */
async function readRows(store: EtcdStore, prefix: string): Promise<readonly string[]> {
  const { keyValues } = await store.range(prefixRange(bytes(prefix)));
  const rows = new Map<string, string>();
  for (const { key, value, lease } of keyValues) {
    const whole = textFromBytes(key) ?? '';
    const [name = '', ...deeper] = whole.slice(prefix.length).split('/');
    if (deeper.length > 0) {
      const count = keyValues.filter(each => textFromBytes(each.key)?.startsWith(`${prefix}${name}/`)).length;
      rows.set(`${name}/`, `${name} ▸ ${count}`);
    } else {
      const sample = findSamples(whole).find(each => each.value === latin1FromBytes(value)) ?? assert.fail(whole);
      rows.set(name, presentItems([name, lease !== 0n && 'lease', ...sample.shown]).join(' · '));
    }
  }
  return [...rows.values()];
}

const existing = (texts: readonly string[]) => texts.filter(text => !/deleted\)?$/.test(text));

describe('the live tree', function () {
  this.timeout(180_000);
  let etcd: RunningEtcd;
  let link: TcpProxy;
  let other: EtcdStore;
  let store: EtcdStore;
  let shown: ShownTree;

  const put = (key: string, value = findSamples(key)[0]?.value ?? '') => other.put(bytes(key), bytes(value));
  const untilRows = (parent: TreeNode, expected: readonly string[]) =>
    eventually('the rows', () => assert.deepEqual(shown.textsBelow(parent), expected));
  const untilWatches = (count: number) =>
    eventually(`${count} watches`, async () => assert.equal(await watchersOf(etcd), count));

  beforeEach(async () => {
    etcd = await startEtcd();
    link = await startTcpProxy(etcd.members[0]?.port ?? 0);
    other = await openEtcd({ endpoints: etcd.endpoints });
    store = await openEtcd({ endpoints: [`http://127.0.0.1:${link.port}`] });
    for (const key of ['/registry/pods/shop/a', '/registry/pods/shop/b', '/registry/secrets/shop/a', 'app/a']) {
      await put(key);
    }
    shown = new ShownTree(sourceOver(store, lab));
  });
  afterEach(async () => {
    shown.dispose();
    store.close();
    other.close();
    await link.close();
    await etcd.stop();
    assert.deepEqual(shown.problems, []);
  });

  async function changeSomething(random: SeededRandom, lease: bigint): Promise<void> {
    const directory = random.pick(['/registry/pods/shop/', '/registry/pods/ci/', '/registry/secrets/shop/', 'app/']);
    // A key and a directory can have the same name, and others sort between them.
    const names = directory === 'app/' ? ['b', 'b.1', 'b/x', 'b/y/z', 'b0', 'c', 'd/x', 'e', 'z'] : [...'bcdefgh'];
    const key = directory + random.pick(names);
    if (random.below(3) === 0) {
      await other.delete(bytes(key));
      return;
    }
    const { value } = random.pick(findSamples(key));
    await other.put(bytes(key), bytes(value), { lease: directory === 'app/' ? random.pick([0n, lease]) : 0n });
  }

  async function assertCurrent(parent: ParentNode): Promise<void> {
    if (parent.kind === 'prefix') {
      const prefix = textFromBytes(parent.prefix) ?? '';
      assert.deepEqual(existing(shown.textsBelow(parent)), await readRows(other, prefix), prefix);
      assert.equal(parent.outdatedSince, undefined, prefix);
    }
    for (const row of shown.rowsBelow(parent)) {
      if (row.kind === 'prefix' && shown.isExpanded(row)) {
        await assertCurrent(row);
      }
    }
  }

  for (const seed of [1, 2]) {
    it(`equals a fresh read after random changes, a lost link, a pause and a compaction (seed ${seed}) @slow`, async () => {
      const random = seededRandom(seed);
      const lease = await other.leases.grant(3600);
      const directories = [
        await shown.expand('/registry', 'pods', 'shop'),
        await shown.expand('/registry', 'secrets', 'shop'),
        await shown.expand('app'),
      ];
      link.delay(20);
      for (const trouble of ['none', 'cut', 'collapse', 'none', 'stall', 'none'] as const) {
        const paused = random.pick(directories);
        if (trouble === 'collapse') {
          shown.collapse(paused);
        } else if (trouble !== 'none') {
          link.stall();
        }
        for (let change = 0; change < 40; change++) {
          await changeSomething(random, lease);
          await sleep(random.below(20));
        }
        if (trouble !== 'none') {
          await etcd.etcdctl(['compact', String((await put('app/a')).revision)]);
        }
        if (trouble === 'stall') {
          await eventually('the age', () => directories.every(row => row.kind === 'prefix' && row.outdatedSince));
        }
        if (trouble === 'cut') {
          link.cut();
        }
        link.resume();
        await shown.expandRow(paused);
        await eventually(`the rows after ${trouble}`, () => assertCurrent(shown.model.connectionNode('a')));
      }
    });
  }

  it('watches only the keys that are shown, and reads nothing while they are not', async () => {
    const pods = await shown.expand('/registry', 'pods');
    await untilRows(pods, ['shop ▸ 2']);
    await sleep(500);
    assert.equal(await watchersOf(etcd), 0);
    await shown.expand('/registry', 'pods', 'shop');
    await untilWatches(1);
    shown.collapse(shown.model.connectionNode('a'));
    await untilWatches(0);
    await sleep(500);
    const { answeredBytes } = link;
    await put('/registry/pods/shop/c');
    await sleep(pollInterval + 500);
    assert.ok(link.answeredBytes - answeredBytes < 50, 'There is at most a ping.');
  });

  it('stops watching the keys of a directory that appears between keys', async () => {
    const app = await shown.expand('app');
    await untilWatches(1);
    await put('app/deep/a');
    await put('app/z');
    await untilRows(app, ['a · green', 'deep ▸ 1', 'z · green']);
    await untilWatches(2);
    const { answeredBytes } = link;
    await put('app/deep/b', 'x'.repeat(500_000));
    await untilRows(app, ['a · green', 'deep ▸ 2', 'z · green']);
    assert.ok(link.answeredBytes - answeredBytes < 50_000);
  });

  it('carries problems up, and says when it has read those of a collapsed directory', async () => {
    const registry = await shown.expand('/registry');
    const pods = await shown.expand('/registry', 'pods', 'shop');
    await shown.expand('/registry', 'secrets', 'shop');
    const problems = () => (registry.kind === 'prefix' ? registry.problems : undefined);
    await put('/registry/pods/shop/b', waitingPod('ImagePullBackOff'));
    await eventually('both', () => assert.deepEqual(problems(), { unhealthy: 1, plaintext: 1, readAt: undefined }));
    await put('/registry/secrets/billing/a');
    const { source } = shown.connections.find('a') ?? {};
    assert.ok(source);
    const secrets = new SecretsWatch({
      ...source,
      lastCheck: () => undefined,
      onReading: each => shown.setSecrets(each),
    });
    shown.disposables.add(secrets).follow(['/registry']);
    await eventually('a Secret in a collapsed directory', () => assert.equal(problems()?.plaintext, 2));
    await put('/registry/secrets/shop/a', encrypted);
    await eventually('the newer read', () => assert.equal(problems()?.plaintext, 1));
    shown.collapse(pods);
    assert.ok(pods.kind === 'prefix' && pods.problems?.unhealthy === 1 && pods.problems.readAt);
  });

  it('folds many deleted rows into one, and unfolds a key that is created again @slow', async () => {
    await Promise.all([...'bcde'].map(name => put(`app/${name}`)));
    const app = await shown.expand('app');
    await untilWatches(1);
    await Promise.all([...'bcd'].map(name => other.delete(bytes(`app/${name}`))));
    await untilRows(app, ['a · green', 'e · green', '3 deleted']);
    await put('app/c', 'blue');
    await untilRows(app, ['a · green', 'c · blue', 'e · green', '2 deleted']);
  });

  it('follows namespaces and their objects in the tree by namespace @slow', async () => {
    await put('/registry/namespaces/shop');
    shown.model.setLayout(NamespaceLayout);
    const root = await shown.expand();
    const [shop = assert.fail()] = shown.rowsBelow(root);
    await shown.expandRow(shop);
    const [pods = assert.fail()] = shown.rowsBelow(shop);
    await shown.expandRow(pods);
    await put('/registry/configmaps/shop/new');
    await put('/registry/namespaces/empty');
    await put('/registry/pods/shop/a', waitingPod('ErrImagePull'));
    await untilRows(root, ['empty', 'shop', 'clusterWide', 'others']);
    await untilRows(shop, ['pods ▸ 2', 'configmaps ▸ 1', 'secrets ▸ 1']);
    await untilRows(pods, ['a · ErrImagePull', 'b']);
    assert.equal(shop.kind === 'group' && shop.problems?.unhealthy, 1);
    shown.collapse(shop);
    await untilWatches(0);
  });

  it('brings pages that are loaded later up to date', async () => {
    const names = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => `${from + index}`);
    await Promise.all(names(100, 250).map(name => put(`many/${name}`)));
    const many = await shown.expand('many');
    await untilWatches(1);
    await put('many/x');
    await other.delete(bytes('many/210'));
    const more = shown.rowsBelow(many).at(-1);
    assert.ok(more?.kind === 'loadMore');
    await shown.model.loadMore(more);
    const expected = [...names(100, 210), ...names(211, 250), 'x'];
    await eventually('the rows', () => assert.deepEqual(existing(shown.textsBelow(many)), expected));
    await put('many/249', 'late');
    await eventually('the value', () => shown.textsBelow(many).includes('249 · late'));
  });

  it('polls during a flood, keeps its page, and watches again afterwards @slow', async () => {
    const app = await shown.expand('app');
    await untilWatches(1);
    const writers = Array.from({ length: 60 }, async (_, writer) => {
      const success = Array.from({ length: 100 }, (_, index) => ({
        requestPut: { key: Buffer.from(`app/flood-${writer}-${index}`).toString('base64') },
      }));
      const body = JSON.stringify({ success });
      const response = await fetch(`${etcd.endpoints[0]}/v3/kv/txn`, { method: 'POST', body });
      assert.equal(response.status, 200);
    });
    await Promise.all(writers);
    await put('app/a', 'blue');
    await eventually('the first page', () => {
      const texts = shown.textsBelow(app);
      assert.equal(texts[0], 'a · blue');
      assert.match(texts.at(-1) ?? '', /^next/);
      assert.ok(texts.length <= 201);
    });
    await eventually('the count', () => assert.equal(app.kind === 'prefix' && app.count, 6001));
    await untilWatches(1);
    shown.dispose();
    await untilWatches(0);
  });
});

describe('the live tree of a user with limited permissions', function () {
  this.timeout(60_000);

  it('polls a level that the user may read only in part, and so may not watch @slow', () => {
    const permissions = [{ prefix: 'app/team-', type: 'read' }] as const;
    const dev = { name: 'dev', password: 'password', permissions };
    return withEtcd({ auth: { rootPassword: 'password', users: [dev] } }, async ({ open }) => {
      const admin = await open({ auth: { username: 'root', password: 'password' } });
      const put = (key: string, value: string) => admin.put(bytes(key), bytes(value));
      await put('app/team-a', 'green');
      await put('app/other', 'green');
      const shown = new ShownTree(
        sourceOver(await open({ auth: { username: dev.name, password: dev.password } }), lab),
      );
      try {
        const app = await shown.expand('app');
        await eventually('the value', () => assert.deepEqual(shown.textsBelow(app), ['team-a · green']));
        await sleep(1000);
        await put('app/team-a', 'blue');
        await put('app/team-b', 'green');
        await eventually('the changes', () =>
          assert.deepEqual(shown.textsBelow(app), ['team-a · blue', 'team-b · green']),
        );
        assert.deepEqual(shown.problems, []);
      } finally {
        shown.dispose();
      }
    });
  });
});
