/** `why` begins with one namespace. If it needs more, the cluster must not send anything a second time. */

import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { hasReliableProgress } from '#core/etcd/internal/watch/watchStream';
import { openEtcd } from '#core/etcd/openEtcd';
import { keyText } from '#core/keyspace/keyText';
import { disjointSpans, isInSpans, type Span } from '#core/keyspace/spans';
import type { TimelineOptions } from '#core/why/changeTimeline';
import { TimelineReads } from '#core/why/internal/timelineReads';
import { whatChanged } from '#core/why/whatChanged';
import { type RunningEtcd, restoreSnapshot, startEtcd } from '#test/support/etcd/startEtcd';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { seededRandom } from '#test/support/seededRandom';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('a question whose scope grows @newEtcd', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let link: TcpProxy;
  let store: EtcdStore;

  before(async () => {
    const folder = temporaryFolder();
    const recorded = await readFile(join(repositoryRoot, 'test/fixtures/incidents/node-pools.db.gz'));
    await writeFile(join(folder, 'snapshot.db'), gunzipSync(recorded));
    const flags = ['--skip-hash-check'];
    etcd = await startEtcd({
      dataDirectory: await restoreSnapshot(join(folder, 'snapshot.db'), { into: folder, flags }),
    });
    // As Kubernetes does. With a complete history, `changes` would not read the objects at all.
    await etcd.etcdctl(['compact', '500']);
    link = await startTcpProxy(etcd.members[0]?.port ?? 0);
    store = await openEtcd({ endpoints: [`http://127.0.0.1:${link.port}`] });
  });

  after(async () => {
    store?.close();
    await link?.close();
    await etcd?.stop();
  });

  async function ask(options: TimelineOptions) {
    const before = link.answeredBytes;
    const timeline = await whatChanged(store, { registries: ['/registry'], ...options });
    return { timeline, bytes: link.answeredBytes - before };
  }

  it('gets the answer of one read of all namespaces, for about the same bytes', async () => {
    const focus = bytesFromText('/registry/deployments/pre/web');
    const grown = await ask({ focus });
    const direct = await ask({ focus, readsAllNamespaces: true });
    assert.equal(grown.timeline.readNamespaces, 'all');
    assert.deepEqual(grown.timeline, direct.timeline);
    // As docs/reference/performance.md says, an older server is asked for the whole history each time.
    if (!hasReliableProgress((await store.status()).version)) {
      return;
    }
    // It has also counted the keys of some ranges, and opened more watches.
    const { bytes } = await ask({});
    assert.ok(grown.bytes < 1.05 * bytes, `${grown.bytes} bytes, and ${bytes} for all changes`);
  });

  async function read(reads: TimelineReads, within: readonly Span[] | undefined) {
    const writes: string[] = [];
    const states: string[] = [];
    const { until } = await reads.readWrites({ within }, ({ key, revision, value }) => {
      if (!within || isInSpans(key, within)) {
        writes.push(`${revision} ${keyText(key)} ${value()?.length}`);
      }
    });
    const spans = within ?? [prefixRange(bytesFromText('/registry/'))];
    await reads.readStates(spans, until, ({ key, modRevision }) => states.push(`${keyText(key)} ${modRevision}`));
    return { writes, states };
  }

  for (const seed of [1, 2, 3]) {
    it(`sees the writes and objects of one read, in their order: seed ${seed}`, async () => {
      const random = seededRandom(seed);
      const { keyValues } = await store.range({ ...prefixRange(bytesFromText('/registry/')), keysOnly: true });
      const all = await read(new TimelineReads(store, undefined), undefined);
      const growing = new TimelineReads(store, undefined);
      const prefixes: Uint8Array[] = [];
      for (let step = 0; step < 3; step++) {
        prefixes.push(...Array.from({ length: 25 }, () => random.pick(keyValues).key.slice(0, 18 + random.below(20))));
        const within = disjointSpans(prefixes);
        const isWithin = (key = '') => isInSpans(bytesFromText(key), within);
        assert.deepEqual(await read(growing, within), {
          writes: all.writes.filter(line => isWithin(line.split(' ')[1])),
          states: all.states.filter(line => isWithin(line.split(' ')[0])),
        });
      }
      assert.deepEqual(await read(growing, undefined), all);
    });
  }

  const pods = [prefixRange(bytesFromText('/registry/pods/'))];

  it('does not see what was written after its first read', async () => {
    const all = await read(new TimelineReads(store, undefined), undefined);
    const growing = new TimelineReads(store, undefined);
    await read(growing, pods);
    await store.put(bytesFromText('/registry/configmaps/pre/later'), bytesFromText('{}'));
    assert.deepEqual(await read(growing, undefined), all);
  });

  it('reads everything again if the first part was too large to keep', async () => {
    for (let index = 0; index < 35; index++) {
      await store.put(bytesFromText(`/registry/pods/large/${index}`), new Uint8Array(1024 * 1024));
    }
    const growing = new TimelineReads(store, undefined);
    await read(growing, pods);
    assert.deepEqual(await read(growing, undefined), await read(new TimelineReads(store, undefined), undefined));
  });

  it('reports a gap if the history is compacted between two reads', async () => {
    const growing = new TimelineReads(store, undefined);
    const within = [prefixRange(bytesFromText('/registry/deployments/'))];
    const { until } = await growing.readWrites({ within }, () => undefined);
    await etcd.etcdctl(['compact', String(until - 50n)]);
    assert.deepEqual(await growing.readWrites({}, () => undefined), { since: until - 50n, until, gap: 'compacted' });
  });
});
