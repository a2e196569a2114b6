import assert from 'node:assert/strict';
import { join } from 'node:path';
import { blameCapability } from '#capabilities/history/blame/blameCapability';
import { lastWriteText } from '#capabilities/history/shared/blameTexts';
import { readKeyStates } from '#capabilities/history/shared/keyStates';
import type { Source } from '#capabilities/source';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { saveSnapshot } from '#core/operations/saveSnapshot';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { startEtcd } from '#test/support/etcd/index';
import { runToResult } from '#test/support/runInTest';
import { sourceOver } from '#test/support/sources';
import { temporaryFolder } from '#test/support/temporaryFolder';

const key = '/registry/example.com/apps/shop/web';
const time = (minute: number) => `2020-01-01T00:0${minute}:00Z`;
const entry = (manager: string, minute: number, ...fields: string[]) => ({
  manager,
  operation: 'Update',
  time: time(minute),
  fieldsV1: { 'f:spec': Object.fromEntries(fields.map(name => [`f:${name}`, {}])) },
});
const app = (replicas: number, image: string, ...managedFields: object[]) => ({
  apiVersion: 'example.com/v1',
  kind: 'App',
  metadata: { name: 'web', creationTimestamp: time(0), managedFields },
  spec: { replicas, image },
});
const created = app(1, 'a', entry('helm', 0, 'replicas', 'image'));
const scaled = app(2, 'a', entry('helm', 0, 'image'), entry('kubectl-edit', 1, 'replicas'));
const upgraded = app(2, 'b', entry('helm', 5, 'image'), entry('kubectl-edit', 1, 'replicas'));

describe('blame', () => {
  const undo: (() => unknown)[] = [];
  afterEach(async () => {
    for (const step of undo.splice(0).reverse()) {
      await step();
    }
  });

  /** Returns a cluster whose `kube-system` has a uid, and a different client that writes to it. */
  async function clusterWith(uid: string, ...objects: object[]) {
    const etcd = await startEtcd();
    undo.push(() => etcd.stop());
    const store = await openEtcd({ endpoints: etcd.endpoints });
    const other = await openEtcd({ endpoints: etcd.endpoints });
    undo.push(() => [store.close(), other.close()]);
    const put = (object: object, to = key) => other.put(bytesFromText(to), bytesFromText(JSON.stringify(object)));
    await put({ apiVersion: 'v1', kind: 'Namespace', metadata: { uid } }, '/registry/namespaces/kube-system');
    for (const object of objects) {
      await put(object);
    }
    const source = sourceOver(store);
    return { store, put, source };
  }
  async function backupOf(store: EtcdStore): Promise<Source> {
    const folder = temporaryFolder();
    const reader = await openSnapshot((await saveSnapshot(store, join(folder, 'backup.db'))).path);
    undo.push(() => reader.close());
    return sourceOver(reader, { id: 'backup', name: 'backup', endpoints: [] });
  }
  async function blame(source: Source, field: string, file?: Source): Promise<string> {
    const input = { key, field, from: file && 'file' };
    const result = await runToResult(blameCapability, source, input, { openSource: async () => file ?? assert.fail() });
    return markdownOfReport(blameCapability.report(result)).replaceAll('\\', '');
  }
  const lensOf = async (source: Source) =>
    lastWriteText((await readKeyStates(source, bytesFromText(key), { isBrief: true })).states[0] ?? assert.fail());

  it('is exact as far as a source has the writes, and says what is only an upper bound', async () => {
    const { store, put, source } = await clusterWith('one', created, scaled);
    const backup = await backupOf(store);
    const { revision } = await put(upgraded);
    const exact =
      /\| 2 \| kubectl-edit \| 2020-01-01 00:01:00 UTC \| \w+ \|\n\| 1 \| helm \| 2020-01-01 00:00:00 UTC \|/;
    assert.match(await blame(source, 'replicas'), exact);
    assert.match(await lensOf(source), /^Changed \d+ years ago by helm$/);

    await store.maintenance.compact(store.endpoints[0] ?? '', revision, { timeoutMilliseconds: 20_000 });
    const compacted = await blame(source, 'replicas');
    assert.match(compacted, /\| 2 \| kubectl-edit \| 2020-01-01 00:01:00 UTC or earlier \|/);
    assert.match(compacted, /Writes before revision 5 are no longer available/);
    assert.match(await lensOf(source), /^Last recorded change \d+ years ago by helm$/);
    assert.match(await blame(source, 'replicas', backup), exact);

    await put(app(2, 'c', entry('helm', 6, 'image'), entry('kubectl-edit', 1, 'replicas')));
    await store.maintenance.compact(store.endpoints[0] ?? '', revision + 1n, { timeoutMilliseconds: 20_000 });
    const withGap = await blame(source, 'image', backup);
    assert.match(withGap, /\| c \| helm \| 2020-01-01 00:06:00 UTC or earlier \| lab \|\n\| a \| helm .* backup \|/);
    assert.match(withGap, /Some writes between the sources are missing/);
  });

  it('says why a file adds nothing', async () => {
    const { store, source } = await clusterWith('one', created);
    assert.match(await blame(source, 'image', await backupOf(store)), /backup adds no older values/);
  });

  it('does not take the last manager of a restored object for its creator', async () => {
    const { source } = await clusterWith('one', scaled);
    assert.match(await blame(source, 'image'), /\| a \| helm \| 2020-01-01 00:00:00 UTC or earlier \|/);
  });

  it('does not blame a manager for a direct write or a restore, and uses no file with a different history', async () => {
    const { put, source } = await clusterWith('one', created, scaled, { ...scaled, spec: { replicas: 9, image: 'a' } });
    assert.match(
      await blame(source, 'replicas'),
      /left no trace[\s\S]+\| 9 \| unknown writer \(manager: kubectl-edit\) \|/,
    );
    await put(app(3, 'a', entry('helm', 0, 'image'), entry('hpa', 7, 'replicas')));
    await put(scaled);
    assert.match(await blame(source, 'replicas'), /\| 2 \| unknown writer [^\n]+\n\| 3 \| hpa \|/);

    const restored = await clusterWith('one', created, upgraded);
    assert.match(await blame(source, 'image', await backupOf(restored.store)), /backup was not used: it has different/);
    await restored.put(
      { apiVersion: 'v1', kind: 'Namespace', metadata: { uid: 'two' } },
      '/registry/namespaces/kube-system',
    );
    const foreign = await blame(source, 'image', await backupOf(restored.store));
    assert.match(foreign, /backup was not used: it is not known to belong to the same cluster/);
    assert.doesNotMatch(foreign, /\| backup \|/);
  });
});
