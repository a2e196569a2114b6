import assert from 'node:assert/strict';
import { type NameOptions, resolveName } from '#capabilities/search/shared/resolveName';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdscopeError } from '#core/base/errors';
import { writerKey } from '#core/etcd/writerKey';
import { keyText } from '#core/keyspace/keyText';
import { objectOfKey } from '#core/kubernetes/registryObjects';
import { decodeValue } from '#core/values/decodeValue';
import { objectText } from '#report/whatChangedTexts';
import { openClusterSource } from '#sources/openCluster';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { putStoredKeys, storedKeys } from '#test/support/kubernetesA';

describe('the name of a key or an object', () => {
  let etcd: RunningEtcd;
  let source: Awaited<ReturnType<typeof openClusterSource>>;
  let withoutKubernetes: readonly string[];
  const resolved = (text: string, use?: NameOptions['use']) =>
    resolveName(source, text, { use }).then(
      ({ kind, key }) => `${kind} ${keyText(key)}`,
      ({ code, facts }: EtcdscopeError) => `${code} ${facts.meant ?? facts.reason ?? 'several'}`,
    );

  before(async () => {
    etcd = await startEtcd();
    source = await openClusterSource({ id: 'lab', name: 'lab', endpoints: etcd.endpoints });
    withoutKubernetes = [await resolved('jobs'), await resolved('nodes/a')];
    await putStoredKeys(source.store[writerKey]);
    await source.store[writerKey].put(bytesFromText('nodes/cp-1'), bytesFromText('of a different program'));
    await source.store[writerKey].delete(bytesFromText('/registry/configmaps/shop/ssa'));
    source.close();
    source = await openClusterSource(source.configuration);
  });
  after(async () => {
    source?.close();
    await etcd?.stop();
  });

  it('is read as kubectl reads it, and has a suggestion if it is wrong', async () => {
    for (const [text, expected] of Object.entries({
      'kubectl get deployments.apps web --namespace=shop': 'object /registry/deployments/shop/web',
      'deploy/web': 'object /registry/deployments/shop/web',
      'cm ssa': 'object /registry/configmaps/shop/ssa',
      'no/cp-1 -n shop': 'object /registry/minions/cp-1',
      'svc -A': 'directory /registry/services/specs/',
      'widgets -n shop': 'directory /registry/lab.example.com/widgets/shop/',
      'nodes/cp-1': 'typed nodes/cp-1',
      'a key/with a space': 'typed a key/with a space',
      'sa/default': 'input.notOneObject several',
      'nonsense/web -n shop': 'input.notOneObject type',
      'Service shop/web -n payments': 'input.notOneObject syntax',
      'cm/app-confg -n shop': 'key.notFound /registry/configmaps/shop/app-config',
      'deploy/web -n payments': 'key.notFound /registry/deployments/shop/web',
      '/registry/services/shop/web': 'key.notFound /registry/services/specs/shop/web',
      '/registry/widgets/shop/': 'key.notFound /registry/lab.example.com/widgets/shop/',
    })) {
      assert.equal(await resolved(text), expected, text);
    }
  });

  it('can be what a report prints, for every object of a real cluster', async () => {
    let count = 0;
    for (const { key, value } of storedKeys()) {
      const object = objectOfKey(key, undefined);
      const { kind } = decodeValue(key, value);
      // The leases of API servers are stored as Endpoints, which no API returns.
      if (object && kind && !/^(master|peerserver)leases$/.test(object.resource)) {
        const text = objectText({ ...object, kind });
        assert.equal(await resolved(text), `object ${keyText(key)}`, text);
        count++;
      }
    }
    assert.ok(count > 500);
  });

  it('is only a key in an etcd without Kubernetes', () => {
    assert.deepEqual(withoutKubernetes, ['typed jobs', 'typed nodes/a']);
  });

  it('is never guessed for a write', async () => {
    assert.equal(await resolved('deploy/web', 'change'), 'input.notOneObject namespace');
    assert.equal(await resolved('deploy/web -A', 'change'), 'input.notOneObject namespace');
    assert.equal(await resolved('jobs', 'change'), 'input.notOneObject keyOrObject');
    assert.equal(await resolved('nodes/worker-1', 'change'), 'input.notOneObject keyOrObject');
    assert.equal(await resolved('cm/new', 'create'), 'input.notOneObject namespace');
    assert.equal(await resolved('\\x63m/new', 'create'), 'typed cm/new');
    assert.equal(await resolved('pv -n shop', 'change'), 'input.notOneObject clusterScope');
    assert.equal(await resolved('node worker-1', 'change'), 'object /registry/minions/worker-1');
    assert.equal(await resolved('nodes/cp-1', 'restore'), 'input.notOneObject keyOrObject');
    assert.equal(await resolved('\\x6eodes/cp-1', 'restore'), 'typed nodes/cp-1');
    assert.equal(await resolved('ns/gone', 'restore'), 'object /registry/namespaces/gone');
    assert.equal(await resolved('cm/new -n shop', 'create'), 'object /registry/configmaps/shop/new');
  });

  it('is no planted key if an option gives the namespace', async () => {
    const text = 'deploy/web -n shop';
    await source.store[writerKey].put(bytesFromText(text), bytesFromText(''));
    const { key } = await resolveName(source, text, { use: 'change', hasScope: true });
    await source.store[writerKey].delete(bytesFromText(text));
    assert.equal(keyText(key), '/registry/deployments/shop/web');
  });

  it('does not move to a second API server when the object of the first is deleted', async () => {
    await source.store[writerKey].put(bytesFromText('/kubernetes.io/configmaps/shop/ssa'), bytesFromText('{}'));
    for (const use of ['read', 'change', 'restore'] as const) {
      assert.equal(await resolved('cm/ssa -n shop', use), 'input.notOneObject several', use);
    }
  });

  it('stays the same after everything was deleted', async () => {
    await source.store[writerKey].put(bytesFromText('node worker-3'), bytesFromText(''));
    for (const prefix of ['node ', '/kubernetes.io/']) {
      await source.store[writerKey].deletePrefix(bytesFromText(prefix));
    }
    assert.equal(await resolved('node worker-3', 'change'), 'typed node worker-3');
    await source.store[writerKey].deletePrefix(bytesFromText('/registry/'));
    assert.equal(await resolved('ns/shop', 'restore'), 'object /registry/namespaces/shop');
    assert.equal(await resolved('widgets -A'), 'directory /registry/lab.example.com/widgets/');
  });
});
