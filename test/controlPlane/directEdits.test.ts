/** A real API server judges what etcdscope writes in its place. */

import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writableCluster } from '#capabilities/keys/shared/changedCluster';
import { revertWrite } from '#capabilities/keys/shared/revertWrite';
import { clusterSource } from '#capabilities/source';
import { isObjection } from '#capabilities/values/shared/remark';
import { reviewWrites } from '#capabilities/values/shared/reviewWrites';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { runCommandLine } from '#test/support/commandLine';
import { type ControlPlane, startControlPlane } from '#test/support/controlPlane/startControlPlane';
import { eventually } from '#test/support/eventually';
import type { AnyObject } from '#test/support/recordedIncidents';
import { temporaryFolder } from '#test/support/temporaryFolder';

const labels = { app: 'web' };
const podSpec = (rest: object = {}) => ({ containers: [{ name: 'web', image: 'web:1' }], ...rest });
const template = { metadata: { labels }, spec: podSpec() };
const workload = { spec: { selector: { matchLabels: labels }, template } };
const job = { spec: { suspend: true, template: { spec: podSpec({ restartPolicy: 'Never' }) } } };
const newImage = { spec: { template: { spec: { containers: [{ name: 'web', image: 'web:2' }] } } } };
const replicas = { spec: { replicas: 3 } };
const custom = { apiVersion: 'example.com/v1', spec: {} };
const customPatches = [{ spec: { size: null } }, replicas, { status: { ready: true } }];
const withoutDefault = { spec: { revisionHistoryLimit: null, template: { spec: { dnsPolicy: null } } } };

/** The path of each resource in the API, with `*` for its namespace; an object; and merge patches of it. */
const kinds: Readonly<Record<string, readonly [string, object, ...object[]]>> = {
  Deployment: [
    'apis/apps/v1/*/deployments',
    workload,
    withoutDefault,
    { spec: { strategy: null } },
    replicas,
    newImage,
  ],
  StatefulSet: ['apis/apps/v1/*/statefulsets', workload, withoutDefault, replicas, newImage],
  DaemonSet: ['apis/apps/v1/*/daemonsets', workload, withoutDefault, { spec: { minReadySeconds: 5 } }, newImage],
  ReplicaSet: ['apis/apps/v1/*/replicasets', workload, replicas],
  ReplicationController: ['api/v1/*/replicationcontrollers', { spec: { template } }, replicas],
  Job: ['apis/batch/v1/*/jobs', job, { spec: { parallelism: 2 } }],
  CronJob: [
    'apis/batch/v1/*/cronjobs',
    { spec: { schedule: '0 0 1 1 *', jobTemplate: job } },
    { spec: { suspend: true } },
  ],
  Pod: ['api/v1/*/pods', { spec: podSpec() }, { spec: { activeDeadlineSeconds: 900 } }],
  PodTemplate: ['api/v1/*/podtemplates', { template }, newImage.spec],
  Service: ['api/v1/*/services', { spec: { ports: [{ port: 80 }] } }, { spec: { selector: labels } }],
  ConfigMap: ['api/v1/*/configmaps', { data: { a: '1' } }, { data: { a: '2' } }],
  Secret: ['api/v1/*/secrets', { data: { a: 'MQ==' } }, { data: { a: 'Mg==' } }],
  Ingress: [
    'apis/networking.k8s.io/v1/*/ingresses',
    { spec: { defaultBackend: { service: { name: 'a', port: { number: 80 } } } } },
    { spec: { ingressClassName: 'nginx' } },
  ],
  NetworkPolicy: ['apis/networking.k8s.io/v1/*/networkpolicies', { spec: {} }, { spec: { policyTypes: ['Egress'] } }],
  EndpointSlice: [
    'apis/discovery.k8s.io/v1/*/endpointslices',
    { addressType: 'IPv4', endpoints: [{ addresses: ['10.1.0.1'] }] },
    { endpoints: [{ addresses: ['10.1.0.2'] }] },
  ],
  PodDisruptionBudget: [
    'apis/policy/v1/*/poddisruptionbudgets',
    { spec: { minAvailable: 1 } },
    { spec: { minAvailable: 2 } },
  ],
  HorizontalPodAutoscaler: [
    'apis/autoscaling/v2/*/horizontalpodautoscalers',
    { spec: { maxReplicas: 2, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' } } },
    { spec: { maxReplicas: 3 } },
  ],
  PriorityClass: ['apis/scheduling.k8s.io/v1/priorityclasses', { value: 1 }, { description: 'changed' }],
  CSIDriver: ['apis/storage.k8s.io/v1/csidrivers', { spec: {} }, { spec: { requiresRepublish: true } }],
  ClusterRole: [
    'apis/rbac.authorization.k8s.io/v1/clusterroles',
    {},
    { rules: [{ nonResourceURLs: ['/'], verbs: ['get'] }] },
  ],
  Plain: ['apis/example.com/v1/*/plains', custom, ...customPatches],
  Tracked: ['apis/example.com/v1/*/trackeds', custom, ...customPatches],
};
const ofMetadata = [{ metadata: { labels: { team: 'pay' } } }, { metadata: { annotations: { note: 'hello' } } }];

function merged(object: AnyObject | undefined, patch: AnyObject): AnyObject {
  const isMap = (value: unknown) => typeof value === 'object' && value !== null && !Array.isArray(value);
  const entries = Object.entries(patch).map(([name, value]) => [
    name,
    isMap(value) ? merged(object?.[name], value) : (value ?? undefined),
  ]);
  return { ...object, ...Object.fromEntries(entries) };
}

describe('an edit that bypasses a real API server', function () {
  this.timeout(300_000);
  let plane: ControlPlane;
  let store: EtcdStore;
  let file: string;

  const run = (...args: readonly string[]) => runCommandLine(args, { ETCDCTL_ENDPOINTS: plane.etcd.endpoints.join() });
  const read = async (path: string) => (await plane.api.get(path)) as AnyObject;
  const deployments = '/apis/apps/v1/namespaces/default/deployments';

  before(async () => {
    plane = await startControlPlane();
    store = await openEtcd({ endpoints: plane.etcd.endpoints });
    file = join(temporaryFolder(), 'object');
    for (const kind of ['Plain', 'Tracked']) {
      const plural = `${kind.toLowerCase()}s`;
      const open = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
      const spec = { ...open, properties: { size: { type: 'integer', default: 3 } } };
      const schema = { openAPIV3Schema: { ...open, properties: { spec } } };
      const subresources = kind === 'Tracked' ? { status: {} } : undefined;
      const versions = [{ name: 'v1', served: true, storage: true, schema, subresources }];
      await plane.api.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
        metadata: { name: `${plural}.example.com` },
        spec: { group: 'example.com', scope: 'Namespaced', names: { kind, plural }, versions },
      });
      await eventually(plural, () => plane.api.list(`/apis/example.com/v1/${plural}`).then(Boolean, () => false));
    }
    await eventually(
      'the account',
      async () => (await read('/api/v1/namespaces/default/serviceaccounts/default')) !== undefined,
    );
    await plane.freeze();
  });
  after(async () => {
    store?.close();
    await plane?.stop();
  });

  for (const [kind, [resource, object, ...patches]] of Object.entries(kinds)) {
    it(`gives a ${kind} the generations that its twin gets from the API server`, async () => {
      const path = `/${resource.replace('*', 'namespaces/default')}`;
      const name = [path.split('/').at(-1) ?? '', 'direct'];
      const scope = resource.includes('*') ? ['-n', 'default'] : [];
      for (const twin of ['direct', 'twin']) {
        await plane.api.create(path, { kind, ...object, metadata: { name: twin } });
      }
      const generations = async (twin: string) => {
        const { metadata } = await read(`${path}/${twin}`);
        return [metadata.generation, metadata.annotations?.['deprecated.daemonset.template.generation']];
      };
      for (const patch of [...patches, ...ofMetadata]) {
        await plane.api.patch(`${path}/twin`, patch);
        await writeFile(
          file,
          JSON.stringify(merged(JSON.parse((await run('get', ...name, ...scope, '-o', 'json')).stdout), patch)),
        );
        const { stdout, stderr } = await run('put', ...name, ...scope, '--file', file, '--yes');
        assert.match(stdout, /^Updated/, stdout + stderr);
        assert.deepEqual(await generations('direct'), await generations('twin'), JSON.stringify(patch));
      }
    });
  }

  it('objects to nothing that the API server has stored, if it is imported', async () => {
    const { keyValues } = await store.range(prefixRange(bytesFromText('/registry/')));
    const atRest = { open: async (_: unknown, plaintext: Uint8Array) => ({ plaintext }) };
    const target = { reader: store, atRest, connectionId: '', etcdPrefixes: store.etcdPrefixes };
    const { remarks } = await reviewWrites(target, keyValues, { origin: 'copied' });
    assert.ok(keyValues.length > 50, `only ${keyValues.length} keys`);
    assert.deepEqual(
      remarks.filter(isObjection).map(({ keys, sentence }) => `${Buffer.from(keys[0] ?? [])} ${sentence}`),
      [],
    );
  });

  it('refuses a file whose object was changed or deleted since get has saved it', async () => {
    const path = `${deployments}/stale`;
    await plane.api.create(deployments, { ...workload, metadata: { name: 'stale' } });
    const put = (...options: string[]) =>
      run('put', 'deploy/stale', '-n', 'default', '--file', file, '--yes', ...options);
    await run('get', 'deploy/stale', '-n', 'default', '--out', file);
    const edited = (await readFile(file, 'utf8')).replace('replicas: 1', 'replicas: 5');
    assert.match(edited, new RegExp(`resourceVersion: "${(await read(path)).metadata.resourceVersion}"`));
    await plane.api.patch(path, newImage);
    const before = await read(path);
    const savedByEditors = [
      edited,
      `\ufeff# My notes\r\n---\r\n${edited.replaceAll('\n', '\r\n')}`,
      edited.replace(/resourceVersion: "(\d+)"/, 'resourceVersion: $1'),
      `${edited}${'# A long comment\n'.repeat(20_000)}`,
    ];
    for (const text of savedByEditors) {
      await writeFile(file, text);
      const { code, stdout, stderr } = await put('--skip-validation');
      assert.equal(code, 2);
      assert.match(stdout + stderr, /Nothing was written.*resourceVersion/s);
    }
    assert.deepEqual(await read(path), before);

    await run('get', 'deploy/stale', '-n', 'default', '--out', file);
    await writeFile(file, (await readFile(file, 'utf8')).replace('replicas: 1', 'replicas: 5'));
    assert.match((await put()).stdout, /^Updated/);
    const { spec } = await read(path);
    assert.deepEqual([spec.replicas, spec.template.spec.containers[0].image], [5, 'web:2']);
    const again = await put();
    assert.match(`${again.code} ${again.stdout}`, /^0 .*already has this value/);

    await plane.api.delete(path);
    assert.equal((await put()).code, 2);
    assert.equal(await plane.api.get(path), undefined);
  });

  it('does not revert a volume that a later change has mounted', async () => {
    const path = `${deployments}/mounted`;
    const key = bytesFromText('/registry/deployments/default/mounted');
    const state = async () => (await store.get(key)) ?? assert.fail();
    await plane.api.create(deployments, { ...workload, metadata: { name: 'mounted' } });
    const before = await state();
    await plane.api.patch(path, { spec: { template: { spec: { volumes: [{ name: 'cache', emptyDir: {} }] } } } });
    const after = await state();
    const containers = [{ name: 'web', image: 'web:1', volumeMounts: [{ name: 'cache', mountPath: '/cache' }] }];
    await plane.api.patch(path, { spec: { template: { spec: { containers } } } });
    const source = clusterSource({ id: 'plane', name: 'plane', endpoints: plane.etcd.endpoints }, store);
    const write = { key, revision: after.modRevision, before: before.value, after: after.value };
    const change = await revertWrite(await writableCluster(source, {}), write, await state());
    assert.equal(change.apply, undefined);
    assert.match(change.question, /Nothing was written.*volumeMounts/);
  });
});
