import assert from 'node:assert/strict';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';

const configMap = '/registry/configmaps/shop/a';

describe('restores that must not be carried out', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });
  beforeEach(() => store.deletePrefix(emptyBytes));

  const put = async (key: string, value: object) =>
    (await store.put(bytesFromText(key), bytesFromText(JSON.stringify(value)))).revision;
  const putConfigMap = (generation: number) =>
    put(configMap, {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'a', namespace: 'shop', generation },
      data: { a: String(generation) },
    });
  const currentRevision = async () => (await store.range({ key: bytesFromText('/') })).revision;

  async function assertRefused(line: string, reason: RegExp): Promise<void> {
    const revision = await currentRevision();
    const { code, stdout, stderr } = await runCommandLine([
      ...`restore ${line} --yes --wait 0`.split(' '),
      `--endpoints=${etcd.endpoints}`,
    ]);
    assert.match(stdout + stderr, reason);
    assert.notEqual(code, 0);
    assert.equal(await currentRevision(), revision);
  }

  it('a field is restored only in one Kubernetes object', async () => {
    const revision = await put('/plain', { a: 1 });
    await put('/plain', { a: 2 });
    await assertRefused(`/plain --field a --revision ${revision}`, /existing Kubernetes object/);
    await assertRefused(`/ --prefix --field a --revision ${revision}`, /in one key/);
  });

  it('the generation of an object is never set back', async () => {
    const revision = await putConfigMap(1);
    await putConfigMap(2);
    for (const field of ['metadata.generation', 'generation']) {
      await assertRefused(`${configMap} --field ${field} --revision ${revision}`, /never set back/);
    }
  });

  it('a namespace that Kubernetes is deleting gets no objects back', async () => {
    await putConfigMap(1);
    await put('/registry/namespaces/shop', {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: 'shop', deletionTimestamp: new Date() },
      status: { phase: 'Terminating' },
    });
    await store.delete(bytesFromText(configMap));
    await assertRefused('/registry/namespaces/shop', /is being deleted/);
  });
});
