import assert from 'node:assert/strict';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { concealValue } from '#core/values/concealValue';
import { decodeValue } from '#core/values/decodeValue';
import { leafPaths } from '#core/values/fieldHistory';
import { jsonOf } from '#core/why/internal/writtenObject';
import { whatChanged } from '#core/why/whatChanged';
import { jsonText } from '#report/writers/dataFormats';
import { hostileMessages, leak, ordinaryMessages } from '#test/support/hostileMessages';
import { type AnyObject, recordedWrites } from '#test/support/recordedIncidents';
import { cluster, pods, quiet, resetCluster, timeline, useQuietCluster, web } from './inventedIncident';

describe('secrets and hostile objects of an invented incident', () => {
  useQuietCluster();

  it('does not show the short YAML of a Secret in a ConfigMap', async () => {
    const key = '/registry/configmaps/shop/manifests';
    cluster.create(key, 'helm', { kind: 'ConfigMap', data: { a: 'none' } });
    cluster.edit(key, 'helm', ({ data }) => Object.assign(data, { b: 'kind: Secret\ndata:\n  x: aHVzaA==\n' }));
    const text = (await timeline()).join();
    assert.deepEqual([/data\.b/.test(text), /aHVzaA/.test(text)], [true, false], text);
  });

  it('shows the message of a crash without the Secrets that its Pod uses', async () => {
    const [pod = ''] = pods();
    const data = { url: Buffer.from('plain horse').toString('base64') };
    cluster.create('/registry/secrets/shop/db', 'vault', { kind: 'Secret', data });
    cluster.edit(pod, undefined, ({ spec }) =>
      Object.assign(spec.containers[0], { envFrom: [{ secretRef: { name: 'db' } }] }),
    );
    const terminated = {
      reason: 'Error',
      exitCode: 1,
      message: 'cannot use plain horse, cGxhaW4gaG9yc2U=, plain%20horse or DB_PASSWORD=battery9',
    };
    const status = { conditions: [], containerStatuses: [{ name: 'web', state: { terminated } }] };
    cluster.edit(pod, 'kubelet', each => Object.assign(each.status, status));
    const { problems } = await whatChanged(cluster);
    assert.deepEqual(
      problems.map(({ message }) => message),
      ['cannot use (hidden), (hidden), (hidden) or DB_PASSWORD=(hidden)'],
    );
  });

  it('shows the message of a crash without credentials, and an ordinary one whole @slow', async function () {
    this.timeout(120_000);
    const show = async (message: string) => {
      resetCluster(quiet);
      const terminated = { reason: 'Error', exitCode: 1, message };
      const status = { conditions: [], containerStatuses: [{ name: 'web', state: { terminated } }] };
      cluster.edit(pods()[0] ?? '', 'kubelet', each => Object.assign(each.status, status));
      const { problems } = await whatChanged(cluster, { since: BigInt(quiet.length + 1) });
      return problems[0]?.message ?? assert.fail(message);
    };
    for (const message of hostileMessages) {
      assert.doesNotMatch(await show(message), leak);
    }
    for (const message of ordinaryMessages) {
      assert.equal(await show(message), message);
    }
  });

  it('takes any field of an object that has the wrong type @slow', async () => {
    const sample = await recordedWrites('bad-rollout');
    const keys = [
      'pods/shop/web',
      'replicasets/shop/web',
      'deployments/shop/web',
      'endpointslices/shop/web',
      'events/shop/web',
      'minions/',
    ];
    for (const prefix of keys) {
      const [key = '', value] = sample.findLast(([id, stored]) => stored && id.startsWith(`/registry/${prefix}`)) ?? [];
      const object = decodeValue(Buffer.from(key), value ?? Buffer.of()).object ?? null;
      const paths = [...leafPaths(object)].filter(path => !path.includes('fieldsV1'));
      for (const [index, path] of paths.entries()) {
        const copy: AnyObject = JSON.parse(jsonOf(object));
        path.slice(0, -1).reduce((parent, part) => parent[part], copy)[path.at(-1) ?? ''] = { toString: 1 };
        cluster.write(`${key}-${index}`, value);
        cluster.write(`${key}-${index}`, JSON.stringify(copy));
      }
    }
    assert.ok((await timeline({ since: 2n, registries: ['/registry'], focus: Buffer.from(web) })).length > 0);
  });

  it('is not blind to an object with the label or the owner of a derived one', async () => {
    const labels = { 'kube-aggregator.kubernetes.io/automanaged': 'true' };
    const ownerReferences = [{ kind: 'Pod', name: 'web', controller: true }];
    cluster.create('/registry/clusterrolebindings/one', 'a', { kind: 'ClusterRoleBinding', metadata: { labels } });
    cluster.create('/registry/rolebindings/shop/two', 'b', { kind: 'RoleBinding', metadata: { ownerReferences } });
    const claim = { kind: 'PersistentVolumeClaim', metadata: { ownerReferences } };
    cluster.create('/registry/persistentvolumeclaims/shop/three', 'c', claim);
    const text = (await timeline()).join('\n');
    assert.deepEqual(
      [' one ', 'shop/two', 'shop/three'].map(name => text.includes(name)),
      [true, true, false],
    );
  });

  it('shows no value of a Secret as if it were a taint', async () => {
    const key = '/registry/secrets/shop/odd';
    cluster.create(key, 'a', { kind: 'Secret', spec: {} });
    cluster.create(key, 'a', { kind: 'Secret', spec: { taints: [{ key: 'hush', effect: 'x' }] } });
    const text = (await timeline()).join('\n');
    assert.match(text, /spec\.taints added/);
    assert.doesNotMatch(text, /hush/);
  });

  it('has no value of a Secret, before or after, and conceals more on request', async () => {
    const key = '/registry/secrets/shop/credentials-0';
    const [[name = '', old = ''] = []] = Object.entries<string>(cluster.object(key).data);
    const fresh = Buffer.from('new-horse').toString('base64');
    cluster.edit(key, 'vault', secret => {
      secret.data[name] = fresh;
      secret.metadata.annotations = { note: 'new-horse' };
    });
    cluster.edit('/registry/configmaps/shop/settings-1', 'helm', ({ data }) =>
      Object.assign(data, { DB_PASS: 'battery', MODE: 'staple' }),
    );
    const plain = jsonText(await whatChanged(cluster));
    assert.ok(plain.includes(`data.${name}`) && plain.includes('staple'));
    assert.deepEqual(
      [old, Buffer.from(old, 'base64').toString(), fresh, 'new-horse', 'battery'].filter(text => plain.includes(text)),
      [],
    );
    const conceal = (each: Uint8Array, value: Uint8Array) =>
      concealValue(each, value, registryPrefixes, { replacement: () => 'hidden', wasEncrypted: true });
    assert.doesNotMatch(jsonText(await whatChanged(cluster, { conceal })), /staple|new-horse/);
  });
});
