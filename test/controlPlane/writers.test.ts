import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { runCommandLine } from '#test/support/commandLine';
import { type ControlPlane, startControlPlane } from '#test/support/controlPlane/startControlPlane';
import { eventually } from '#test/support/eventually';
import type { AnyObject } from '#test/support/recordedIncidents';

const deployments = '/apis/apps/v1/namespaces/default/deployments';

function manifest(name: string): AnyObject {
  const env = ['A', 'B'].map(each => ({ name: each, value: '1' }));
  const container = { name: 'web', image: 'web:1', args: ['-a'], env, ports: [{ containerPort: 80 }], resources: {} };
  const template = { metadata: { labels: { app: name } }, spec: { containers: [container], nodeSelector: {} } };
  const metadata = { name, labels: { team: 'a' }, finalizers: ['example.com/a'] };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata,
    spec: { replicas: 1, selector: { matchLabels: { app: name } }, template },
  };
}

describe('the writers of an object, with a real API server', function () {
  this.timeout(300_000);
  let plane: ControlPlane;

  const run = async (...words: readonly string[]) => {
    const { stdout, stderr } = await runCommandLine([...words, `--endpoints=${plane.etcd.endpoints}`]);
    return stdout + stderr;
  };
  const settled = (name: string) =>
    eventually(`${name} to be rolled out`, async () => {
      const { metadata, spec, status }: AnyObject = await plane.api.get(`${deployments}/${name}`);
      const counts = [status.replicas, status.updatedReplicas, status.availableReplicas];
      return status.observedGeneration === metadata.generation && counts.every(each => (each ?? 0) === spec.replicas);
    });

  before(async () => {
    plane = await startControlPlane({ hasAuditLog: true });
  });
  after(() => plane?.stop());

  const edits: readonly ((object: AnyObject, container: AnyObject) => unknown)[] = [
    (_, container) => Object.assign(container, { image: 'web:2', args: ['-b'] }),
    ({ metadata }, container) => [
      container.env.shift(),
      container.env.push({ name: 'C', value: '1' }),
      delete metadata.labels.team,
    ],
    ({ metadata }, container) => [
      Object.assign(metadata.annotations, { note: 'a' }),
      metadata.finalizers.push('example.com/b'),
      Object.assign(container.env[0], { value: '2' }),
    ],
    ({ spec }, container) => [
      Object.assign(spec, { replicas: 2 }),
      container.ports.push({ containerPort: 81, protocol: 'TCP' }),
    ],
    (_, container) => Object.assign(container.resources, { limits: { memory: '1Gi' } }),
  ];

  it('get the entries in managedFields that the API server gives to the same edits', async () => {
    const { api } = plane;
    const names = ['direct', 'through'];
    await Promise.all(names.map(name => api.apply(`${deployments}/${name}?fieldManager=gitops`, manifest(name))));
    const fieldsOf = async (name: string) => {
      const { metadata }: AnyObject = await api.get(`${deployments}/${name}`);
      const entries = metadata.managedFields.filter(({ subresource }: AnyObject) => !subresource);
      return Object.fromEntries(
        entries.map(({ manager, operation, fieldsV1 }: AnyObject) => [`${manager} ${operation}`, fieldsV1]),
      );
    };
    for (const edit of edits) {
      await Promise.all(names.map(settled));
      const [direct, through]: AnyObject[] = await Promise.all(names.map(name => api.get(`${deployments}/${name}`)));
      for (const object of [direct, through]) {
        edit(object, object.spec.template.spec.containers[0]);
        delete object.metadata.managedFields;
        delete object.metadata.resourceVersion;
      }
      // Without this, the old status counts as the result of the edit, and `settled` returns during the rollout.
      direct.metadata.generation++;
      await api.replace(`${deployments}/through?fieldManager=etcdscope`, through);
      assert.match(
        await run('put', '/registry/deployments/default/direct', JSON.stringify(direct), '--yes'),
        /^Updated/,
      );
      // The API server rewrites the entries with the next status, and would discard all of them for a malformed one.
      await Promise.all(names.map(settled));
      assert.deepEqual(await fieldsOf('direct'), await fieldsOf('through'));
    }
    await assert.rejects(
      api.apply(`${deployments}/direct?fieldManager=gitops`, manifest('direct')),
      /409.*conflicts with \\"etcdscope\\".*image/,
    );
  });

  it('are five rows for five changes, and a restart is called a restart', async () => {
    const { api } = plane;
    const path = `${deployments}/five`;
    const restart = { metadata: { annotations: { 'kubectl.kubernetes.io/restartedAt': '2026-12-27T12:00:00Z' } } };
    const steps = [
      () => api.apply(`${path}?fieldManager=gitops`, manifest('five')),
      () => api.patch(`${path}?fieldManager=kubectl-rollout`, { spec: { template: restart } }),
      () => api.patch(`${path}?fieldManager=kubectl-label`, { metadata: { labels: { team: 'b' } } }),
      () => api.patch(`${path}/scale?fieldManager=kubectl`, { spec: { replicas: 2 } }),
      () => api.patch(`${path}/scale?fieldManager=keda`, { spec: { replicas: 0 } }),
    ];
    for (const step of steps) {
      await step();
      await settled('five');
      // managedFields have whole seconds.
      await sleep(1000);
    }
    const key = '/registry/deployments/default/five';
    const rows =
      /5 changes of[\s\S]*no manager for a scale to zero[\s\S]*not recorded.*replicas 2 → 0\n.*kubectl .*1 → 2\n.*kubectl-label .*team a → b\n.*kubectl-rollout +restarted\n.*gitops +new Deployment/;
    assert.match(await run('history', key), rows);
    const audited = [key, `--audit-log=${plane.auditLog}`];
    assert.match(await run('history', ...audited), /user admin.*replicas 2 → 0[\s\S]* {2}user admin, kubectl-label/);
    assert.match(await run('blame', ...audited, '--field=labels.team'), /b +user admin, kubectl-label/);
  });

  it('lead from a harm to its cause after a compaction', async () => {
    const { api, etcd } = plane;
    await api.apply(`${deployments}/web?fieldManager=gitops`, manifest('web'));
    await settled('web');
    await api.create('/api/v1/namespaces/default/resourcequotas?fieldManager=terraform', {
      metadata: { name: 'small' },
      spec: { hard: { pods: '1' } },
    });
    await eventually(
      'the quota to count',
      async () => !!(await api.get('/api/v1/namespaces/default/resourcequotas/small'))?.status?.used,
    );
    await api.patch(`${deployments}/web/scale`, { spec: { replicas: 3 } });
    await eventually(
      'the cause',
      async () => {
        const { header } = JSON.parse(await etcd.etcdctl(['get', '/', '-w', 'json']));
        await etcd.etcdctl(['compact', String(header.revision)]).catch(() => undefined);
        assert.match(
          await run('why', 'deploy/web', '-n', 'default'),
          /2 Pods not created[\s\S]*First\n.*ResourceQuota default\/small was created \(by terraform\)[\s\S]*exceeded quota: small/,
        );
      },
      90_000,
    );
  });
});
