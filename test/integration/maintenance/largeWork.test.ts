/** Threads, skipped namespaces and a digest beside the work change no answer. Each is compared with the plain way. */

import assert from 'node:assert/strict';
import { copyFile, open } from 'node:fs/promises';
import { join } from 'node:path';
import { readObjectTables } from '#capabilities/browse/shared/objectTables';
import { whyCapability } from '#capabilities/history/whatChanged/whyCapability';
import { snapshotSource } from '#capabilities/source';
import { bytesFromText } from '#core/base/bytes';
import { useProcessors } from '#core/base/processors';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { hasReliableProgress } from '#core/etcd/internal/watch/watchStream';
import { openEtcd } from '#core/etcd/openEtcd';
import { findLeftovers } from '#core/inspection/findLeftovers';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import { whatChanged } from '#core/why/whatChanged';
import { type DigestTiming, openFileSource } from '#sources/openFileSource';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { storedKeys } from '#test/support/kubernetesA';
import { fillLargeCluster } from '#test/support/largeCluster';
import { runToAnswer } from '#test/support/runInTest';
import { sourceOver } from '#test/support/sources';
import { temporaryFolder } from '#test/support/temporaryFolder';

/** These have 12,000 Pods. */
const objects = 40_000;
const web = '/registry/deployments/shop/web';

/** Returns the result of some work, and how many threads it has started. */
async function withProcessors<T>(count: number, work: () => Promise<T>) {
  let threads = 0;
  const countThread = () => threads++;
  process.on('worker', countThread);
  useProcessors(count);
  try {
    return { result: await work(), threads };
  } finally {
    useProcessors(undefined);
    process.off('worker', countThread);
  }
}

describe('a large cluster @slow', function () {
  this.timeout(300_000);
  let etcd: RunningEtcd;
  let live: EtcdStore;
  let file: SnapshotStore;
  let folder: string;

  before(async () => {
    etcd = await startEtcd({ quota: 2e9 });
    await fillLargeCluster(etcd.endpoints[0] ?? '', objects, true);
    live = await openEtcd({ endpoints: etcd.endpoints });
    const pod = storedKeys().find(({ key }) => Buffer.from(key).includes('/pods/')) ?? assert.fail();
    const unusual = {
      cut: pod.value.subarray(0, 900),
      empty: new Uint8Array(),
      encrypted: bytesFromText(`k8s:enc:aescbc:v1:key1:${'\u0001'.repeat(64)}`),
      large: bytesFromText(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: {}, x: 'x'.repeat(300_000) })),
    };
    // The first values of a walk always go to a thread.
    for (const namespace of ['a', 'payme001', 'z']) {
      for (const [name, value] of Object.entries(unusual)) {
        await live.put(bytesFromText(`/registry/pods/${namespace}/${name}`), value);
      }
    }
    folder = temporaryFolder();
    await etcd.etcdctl(['snapshot', 'save', join(folder, 'large.db')]);
    file = (await withProcessors(4, () => openSnapshot(join(folder, 'large.db')))).result;
  });

  after(async () => {
    live?.close();
    await file?.close();
    await etcd?.stop();
  });

  const readPods = (store: EtcdStore | SnapshotStore, directory: string) =>
    readObjectTables(
      sourceOver(store),
      { directories: [bytesFromText(directory)], width: 'wide', at: String(file.revision) },
      {},
    );

  const works: Readonly<Record<string, () => Promise<unknown>>> = {
    'leftovers of the cluster': () => findLeftovers(live),
    'leftovers of the file': () => findLeftovers(file),
    'Pods of the cluster': () => readPods(live, '/registry/pods/'),
    'Pods of the file': () => readPods(file, '/registry/pods/'),
  };

  for (const [name, work] of Object.entries(works)) {
    it(`has the same answer with one thread and with several: ${name}`, async () => {
      const one = await withProcessors(1, work);
      const several = await withProcessors(64, work);
      assert.equal(one.threads, 0);
      assert.ok(several.threads >= 1 && several.threads <= 3, `${several.threads} threads`);
      assert.deepEqual(several.result, one.result);
    });
  }

  it('starts no thread for one namespace', async () => {
    assert.equal((await withProcessors(64, () => readPods(live, '/registry/pods/shop/'))).threads, 0);
  });

  it('sends only a part of its history for a question about one object, which has the answer of its file', async () => {
    let received = 0;
    const counting: EtcdStore = Object.create(live);
    counting.readWrites = (span, take) =>
      live.readWrites(span, write => {
        received++;
        take(write);
      });
    const question = { focus: bytesFromText(web), registries: ['/registry'] };
    const { lines, problems, readNamespaces } = await whatChanged(counting, question);
    const ofFile = await whatChanged(file, question);
    const keysOf = (all: typeof lines) => all.map(({ cause }) => [Buffer.from(cause.key).toString(), cause.action]);
    assert.deepEqual([keysOf(lines), problems.length], [keysOf(ofFile.lines), ofFile.problems.length]);
    assert.deepEqual(readNamespaces, ['shop', 'kube-system']);
    // Before 3.4.31 and 3.5.13, a member cannot confirm the end of a watch without events.
    if (hasReliableProgress(etcd.binaries.version)) {
      assert.ok(received < objects / 5, `${received} writes`);
    }
  });

  it('reports a wrong digest in the same way if it is checked beside the work', async () => {
    const path = join(folder, 'changed.db');
    await copyFile(file.path, path);
    const handle = await open(path, 'r+');
    await handle.write(new Uint8Array(4), 0, 4, file.fileSize - 4).finally(() => handle.close());
    const ask = async (digest: DigestTiming) => {
      const source = await openFileSource(path, { digest });
      const answer = await runToAnswer(whyCapability, source, { key: web }).finally(() => source.close());
      return { gaps: answer.gaps, source: answer.result.source };
    };
    const first = await ask('first');
    assert.equal(first.source.gap, 'file');
    assert.deepEqual(await ask('beside'), first);

    // Here, the check certainly ends after the run.
    const integrity: { corruption?: 'wrongDigest' } = {};
    const late: typeof whyCapability = {
      ...whyCapability,
      run: async (...args) => {
        const result = await whyCapability.run(...args);
        integrity.corruption = 'wrongDigest';
        return result;
      },
    };
    const source = snapshotSource(sourceOver(file).configuration, file, integrity);
    assert.equal((await runToAnswer(late, source, { key: web })).result.source.gap, 'file');
  });
});
