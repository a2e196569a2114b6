import assert from 'node:assert/strict';
import { whatChanged } from '#core/why/whatChanged';
import { objectProblemText, trafficRiskTexts } from '#report/whatChangedTexts';
import {
  cluster,
  controller,
  emptyEndpoints,
  first,
  pods,
  quiet,
  scale,
  timeline,
  useQuietCluster,
  web,
} from './inventedIncident';

describe('the causes of an invented incident', () => {
  useQuietCluster();

  it('blames the pause for a rollout that does not continue', async () => {
    cluster.edit(web, 'kubectl-rollout', ({ spec }) => Object.assign(spec, { paused: true }));
    cluster.edit(web, 'helm', ({ spec }) => Object.assign(spec.template.spec.containers[0], { image: 'web:2' }));
    cluster.edit(web, controller, ({ status }) => Object.assign(status, { updatedReplicas: 0 }));
    assert.match(
      (await timeline())[0] ?? '',
      /spec\.paused.*Likely cause of: .*does not continue \(DeploymentPaused\)/,
    );
  });

  const unfitting = {
    'killed for memory': [{ waiting: { reason: 'CrashLoopBackOff' } }, /OOMKilled, memory limit 64Mi/],
    'waiting for its image': [{ waiting: { reason: 'ImagePullBackOff' } }, /ImagePullBackOff/],
  } as const;
  for (const [name, [state, expected]] of Object.entries(unfitting)) {
    it(`does not blame a missing ConfigMap for a Pod that is ${name}`, async () => {
      const key = '/registry/pods/shop/worker';
      const lastState = name.includes('memory') ? { terminated: { reason: 'OOMKilled', exitCode: 137 } } : {};
      const container = { name: 'app', image: 'app:1', resources: { limits: { memory: '64Mi' } } };
      const spec = { nodeName: 'a', containers: [container], volumes: [{ name: 'v', configMap: { name: 'gone' } }] };
      const conditions = [{ type: 'Ready', status: 'False' }];
      const containerStatuses = [{ name: 'app', ready: false, restartCount: 3, state, lastState }];
      cluster.create(key, 'kubectl', { kind: 'Pod', spec });
      cluster.edit(key, 'kubelet', pod =>
        Object.assign(pod, { status: { phase: 'Running', conditions, containerStatuses } }),
      );
      cluster.wait(30);
      const options = { since: BigInt(quiet.length + 1), registries: ['/registry'] };
      const answers = [
        await whatChanged(cluster, { ...options, focus: Buffer.from(key) }),
        await whatChanged(cluster, options),
      ];
      for (const { problems, lines } of answers) {
        assert.match(problems.map(objectProblemText).join(), expected);
        const causes = lines.filter(({ role }) => role === 'likely' || role === 'possible');
        assert.deepEqual(
          causes.map(({ cause }) => cause.object?.kind),
          ['Pod'],
        );
      }
    });
  }

  it('notes a target port that no Pod declares and a policy without rules, until they are repaired', async () => {
    const service = '/registry/services/specs/shop/web';
    const policy = '/registry/networkpolicies/shop/deny';
    const target = (targetPort: number) =>
      cluster.edit(service, 'kubectl', ({ spec }) => Object.assign(spec.ports[0], { targetPort }));
    const notes = async () => {
      const { lines } = await whatChanged(cluster, { since: BigInt(quiet.length + 1) });
      return lines.flatMap(({ cause }) => trafficRiskTexts(cause)).sort();
    };
    cluster.edit(first('/registry/pods/shop/web-'), 'kubectl', ({ spec }) => {
      spec.containers[0].ports = [{ containerPort: 8443 }];
    });
    target(9999);
    const spec = { podSelector: {}, policyTypes: ['Ingress', 'Egress'], egress: [{}] };
    cluster.create(policy, 'kubectl', { kind: 'NetworkPolicy', spec });
    assert.match((await notes()).join(), /^For the Pods .*\(Ingress\)\.,None .* port 9999\./);
    target(8443);
    cluster.edit(policy, 'kubectl', ({ spec }) => Object.assign(spec.podSelector, { matchLabels: { app: 'none' } }));
    assert.deepEqual(await notes(), []);
  });

  it('claims nothing about the ports of more Pods than it reads, and still finds the cordon of a workload', async () => {
    const pod = cluster.object(first('/registry/pods/shop/web-'));
    const spec = { nodeName: 'other', containers: [{ name: 'app', ports: [{ containerPort: 8443 }] }] };
    for (let index = 0; index < 500; index++) {
      const key = `/registry/pods/shop/a-${index}`;
      cluster.create(key, 'kubectl', { kind: 'Pod', spec, status: pod.status });
      cluster.edit(key, 'kubectl', ({ metadata }) => Object.assign(metadata, { labels: pod.metadata.labels }));
    }
    cluster.edit('/registry/services/specs/shop/web', 'kubectl', ({ spec }) =>
      Object.assign(spec.ports[0], { targetPort: 9999 }),
    );
    cluster.edit(`/registry/minions/${pod.spec.nodeName}`, 'kubectl', ({ spec }) =>
      Object.assign(spec, { unschedulable: true }),
    );
    const { lines } = await whatChanged(cluster, { since: BigInt(quiet.length + 1), focus: Buffer.from(web) });
    assert.deepEqual(
      lines.map(({ cause }) => [cause.object?.kind, cause.trafficRisk]),
      [
        ['Service', undefined],
        ['Node', undefined],
      ],
    );
  });

  it('lists for a Service only the policies of its own Pods', async () => {
    for (const app of ['web', 'other']) {
      const spec = { podSelector: { matchLabels: { app } }, policyTypes: ['Ingress'] };
      cluster.create(`/registry/networkpolicies/shop/${app}`, 'kubectl', { kind: 'NetworkPolicy', spec });
    }
    const focus = Buffer.from('/registry/services/specs/shop/web');
    assert.deepEqual(await timeline({ focus }), ['NetworkPolicy shop/web was created (by kubectl)']);
  });

  const nodeSelectorTerms = [{ matchExpressions: [{ key: 'disk', operator: 'In', values: ['ssd'] }] }];
  for (const demand of [
    { nodeSelector: { disk: 'ssd' } },
    { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } } },
  ]) {
    it(`blames a removed label, not the taint of a node that the ${Object.keys(demand)} rules out`, async () => {
      const label = (labels: object) =>
        cluster.edit('/registry/minions/worker-1', 'kubectl-label', ({ metadata }) =>
          Object.assign(metadata, { labels }),
        );
      label({ disk: 'ssd' });
      cluster.edit('/registry/minions/worker-2', 'kubectl', ({ spec }) =>
        spec.taints.push({ key: 'a', effect: 'NoSchedule' }),
      );
      cluster.wait(10);
      label({ disk: 'hdd' });
      cluster.wait(10);
      const pod = cluster.object(pods()[0] ?? '');
      const message = "1 node(s) had untolerated taint(s), 2 node(s) didn't match Pod's node affinity/selector.";
      const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }];
      const spec = { ...pod.spec, ...demand, nodeName: undefined };
      const status = { phase: 'Pending', conditions };
      const metadata = { ownerReferences: pod.metadata.ownerReferences };
      cluster.create('/registry/pods/shop/web-new', controller, { ...pod, metadata, spec, status });
      const causes = (await timeline()).filter(line => line.includes(' cause of'));
      assert.match(causes.join('\n'), /^Node worker-1: .*ssd → hdd.*Likely cause of.*$/);
    });
  }

  for (const targetPort of [8081, 'htp']) {
    it(`blames the target port ${targetPort} for an empty Service only if it is a name`, async () => {
      cluster.edit('/registry/services/specs/shop/web', 'kubectl', ({ spec }) =>
        Object.assign(spec.ports[0], { targetPort }),
      );
      emptyEndpoints();
      assert.equal((await timeline()).join().includes('cause of'), targetPort === 'htp');
    });
  }

  it('includes the Services that select a workload, or have selected it', async () => {
    const selector = cluster.object(web).spec.selector.matchLabels;
    const service = (name: string) => `/registry/services/specs/shop/${name}`;
    cluster.create(service('front'), 'a', { kind: 'Service', spec: { selector } });
    cluster.create(service('external'), 'b', { kind: 'Service', spec: {} });
    for (const name of ['web', 'front']) {
      cluster.edit(service(name), name, ({ spec }) => Object.assign(spec, { selector: { app: 'wbe' } }));
    }
    emptyEndpoints();
    const text = (await timeline({ focus: Buffer.from(web) })).join('\n');
    assert.match(text, /^Service shop\/web: spec\.selector.*Likely cause of: Service shop\/web: no ready endpoint/);
    assert.match(text, /Service shop\/front: spec\.selector/);
    assert.doesNotMatch(text, /external/);
  });

  it('omits a Service with the name of a workload that selects the Pods of a different one', async () => {
    const selector = { app: 'other' };
    cluster.create('/registry/pods/shop/other', controller, { kind: 'Pod', metadata: { labels: selector } });
    cluster.create('/registry/deployments/shop/front', 'a', { kind: 'Deployment', spec: cluster.object(web).spec });
    const service = { kind: 'Service', metadata: { name: 'front' }, spec: { selector } };
    cluster.create('/registry/services/specs/shop/front', 'b', service);
    const focus = Buffer.from('/registry/deployments/shop/front');
    assert.doesNotMatch((await timeline({ focus })).join('\n'), /Service shop\/front/);
    cluster.write('/registry/pods/shop/other');
    assert.match((await timeline({ focus })).join('\n'), /Service shop\/front/);
  });

  it('blames a controller manager that stopped before the history begins, not the change that it has missed', async () => {
    const spec = { renewTime: cluster.time() };
    cluster.create(`/registry/leases/kube-system/${controller}`, controller, { kind: 'Lease', spec });
    cluster.wait(90);
    const { until: since } = await whatChanged(cluster);
    cluster.wait(2);
    cluster.edit(web, 'kubectl-set', ({ metadata, spec }) => {
      Object.assign(metadata, { generation: 99 });
      Object.assign(spec.template.spec.containers[0], { image: 'web:2' });
    });
    const options = { since, focus: Buffer.from(web), registries: ['/registry'] };
    // So far, only a node has reported the time, and its clock can be wrong.
    assert.doesNotMatch((await timeline(options)).join(), /was not renewed/);
    cluster.create('/registry/leases/kube-system/apiserver-a', 'kube-apiserver', {
      kind: 'Lease',
      spec: { renewTime: cluster.time() },
    });
    assert.match((await timeline({ ...options, focus: undefined })).join(), /controller-manager was not renewed/);
    const lines = await timeline(options);
    assert.match(lines[0] ?? '', /^Lease kube-system\/kube-controller-manager was not renewed.*Likely cause/);
  });

  it('suspects a selector whose manager has written again since the Service is empty', async () => {
    const service = '/registry/services/specs/shop/web';
    cluster.edit(service, undefined, ({ spec }) => Object.assign(spec, { selector: { app: 'nope' } }));
    emptyEndpoints();
    cluster.wait(10);
    const fieldsV1 = { 'f:spec': { 'f:selector': {} }, 'f:metadata': { 'f:labels': { 'f:team': {} } } };
    cluster.edit(service, undefined, ({ metadata }) => {
      metadata.managedFields = [{ manager: 'kubectl-patch', operation: 'Update', time: cluster.time(), fieldsV1 }];
    });
    cluster.wait(10);
    const { until: since } = await whatChanged(cluster);
    cluster.edit(service, undefined, () => undefined);
    const options = { since, sinceTime: Date.parse(cluster.time()) - 600_000, registries: ['/registry'] };
    assert.match(
      (await timeline({ ...options, focus: Buffer.from(service) }))[0] ?? '',
      /spec\.selector.* cause of: Service/,
    );
  });

  it('does not blame an earlier change of a selector for a Service that a scaling has emptied', async () => {
    const service = '/registry/services/specs/shop/web';
    cluster.edit(service, 'kubectl-edit', ({ spec }) => Object.assign(spec.selector, { a: 'b' }));
    cluster.wait(5);
    cluster.edit(service, 'kubectl-edit', ({ spec }) => delete spec.selector.a);
    cluster.wait(180);
    scale(0);
    emptyEndpoints();
    assert.match((await timeline())[0] ?? '', /^Deployment shop\/web: spec.replicas \d+ → 0.*Likely cause/);
  });

  it('calls no change a likely cause only because a container has named it', async () => {
    const [pod = ''] = pods();
    const key = '/registry/configmaps/shop/unrelated';
    cluster.create(key, 'helm', { kind: 'ConfigMap', data: { size: '1' } });
    // A Pod that crashes in its first seconds would point to the creation of its Deployment.
    cluster.wait(40);
    cluster.edit(key, 'alice', ({ data }) => Object.assign(data, { size: '2' }));
    const terminated = { reason: 'Error', exitCode: 1, message: 'configmap "unrelated" not found' };
    const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime: cluster.time() }];
    const status = { conditions, containerStatuses: [{ name: 'web', state: { terminated } }] };
    cluster.edit(pod, 'kubelet', each => Object.assign(each.status, status));
    const { lines } = await whatChanged(cluster);
    assert.equal(lines.find(({ cause }) => cause.writer === 'alice')?.role, 'possible');
  });
});
