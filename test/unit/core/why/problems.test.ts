import assert from 'node:assert/strict';
import { type Timeline, whatChangedView } from '#capabilities/history/whatChanged/whatChangedView';
import { whatChanged } from '#core/why/whatChanged';
import { causeText, objectProblemText } from '#report/whatChangedTexts';
import {
  cluster,
  controller,
  event,
  first,
  pods,
  quiet,
  scale,
  timeline,
  useQuietCluster,
  web,
} from './inventedIncident';

describe('the problems of an invented incident', () => {
  useQuietCluster();

  it('invents no workload from the name of a Pod that is gone', async () => {
    const involvedObject = { kind: 'Pod', namespace: 'shop', name: 'node-exporter-x7k2p' };
    event('gone.1', 'kube-scheduler', { reason: 'Preempted', involvedObject });
    const problems = async () =>
      (await whatChanged(cluster, { since: BigInt(quiet.length + 1) })).problems.map(objectProblemText);
    assert.deepEqual(await problems(), []);
    cluster.create('/registry/daemonsets/shop/node-exporter', 'helm', { kind: 'DaemonSet' });
    event('gone.2', 'kube-scheduler', {
      reason: 'Preempted',
      involvedObject: { ...involvedObject, name: 'node-exporter-b2c4d' },
    });
    assert.deepEqual(await problems(), ['DaemonSet shop/node-exporter: 1 Pod preempted']);
  });

  it('gives a controller time to replace a Pod that was removed with its node', async () => {
    const pod = first('/registry/pods/shop/web-');
    cluster.write(`/registry/minions/${cluster.object(pod).spec.nodeName}`);
    cluster.write(pod);
    const options = { since: BigInt(quiet.length + 1), registries: ['/registry'], focus: Buffer.from(web) };
    const problems = async () => (await whatChanged(cluster, options)).problems.map(objectProblemText);
    assert.deepEqual(await problems(), []);
    cluster.wait(30);
    assert.deepEqual(await problems(), ['Deployment shop/web: 1 Pod not created']);
  });

  it('does not count a Pod that is gone as unhealthy now', async () => {
    const broken = pods().slice(0, 2);
    for (const key of broken) {
      cluster.edit(key, 'kubelet', pod =>
        Object.assign(pod.status, { conditions: [{ type: 'Ready', status: 'False' }] }),
      );
    }
    cluster.wait(30);
    const counts = async () =>
      (await whatChanged(cluster, { since: BigInt(quiet.length + 1) })).problems.map(({ pods }) => pods);
    assert.deepEqual(await counts(), [2]);
    cluster.write(broken[0] ?? '');
    assert.deepEqual(await counts(), [1]);
  });

  it('names what a healthy workload requires and is missing, unless the source can lack it', async () => {
    cluster.edit(web, 'kubectl', ({ spec }) => {
      const references = [{ name: 'gone' }, { name: 'spare', optional: true }];
      spec.template.spec.containers[0].envFrom = references.map(configMapRef => ({ configMapRef }));
    });
    const needed = async (lacksKeys: boolean) => {
      const { lines } = await whatChanged(cluster, {
        since: BigInt(quiet.length + 1),
        focus: Buffer.from(web),
        lacksKeys,
      });
      return lines.filter(({ cause }) => cause.neededBy).map(causeText);
    };
    assert.deepEqual([await needed(false), await needed(true)], [['ConfigMap shop/gone does not exist'], []]);
  });

  it('says what still uses a deleted ServiceAccount', async () => {
    cluster.create('/registry/serviceaccounts/shop/runner', 'kubectl', { kind: 'ServiceAccount' });
    cluster.edit(web, 'kubectl', ({ spec }) => Object.assign(spec.template.spec, { serviceAccountName: 'runner' }));
    cluster.write('/registry/serviceaccounts/shop/runner');
    const { lines } = await whatChanged(cluster, { since: BigInt(quiet.length + 1) });
    assert.deepEqual([lines[0]?.cause.object?.name, lines[0]?.cause.neededBy?.name], ['runner', 'web']);
  });

  it('dates the missing Pods of a terminating namespace by their loss, not by the last scaling', async () => {
    scale(2);
    cluster.wait(60);
    cluster.edit('/registry/namespaces/shop', undefined, ({ metadata }) => {
      metadata.deletionTimestamp = cluster.time();
    });
    cluster.wait(5);
    cluster.edit(first('/registry/replicasets/shop/web-'), controller, ({ status }) =>
      Object.assign(status, { replicas: 0 }),
    );
    assert.match((await timeline())[0] ?? '', /^Namespace shop was deleted\. Likely cause of: .*2 Pods not created/);
  });

  it('puts one Pod that is unhealthy now before a node that has recovered', async () => {
    for (const isReady of ['False', 'True']) {
      const conditions = [{ type: 'Ready', status: isReady, lastTransitionTime: cluster.time() }];
      cluster.edit('/registry/minions/worker-2', 'kubelet', ({ status }) => Object.assign(status, { conditions }));
      cluster.wait(60);
    }
    const containerStatuses = [{ name: 'web', state: { terminated: { reason: 'Error', exitCode: 1 } } }];
    cluster.edit(pods()[0] ?? '', 'kubelet', ({ status }) =>
      Object.assign(status, { conditions: [], containerStatuses }),
    );
    cluster.wait(30);
    const { problems } = await whatChanged(cluster, { since: BigInt(quiet.length + 1) });
    assert.deepEqual(
      problems.map(({ object, isOver }) => [object.kind, isOver]),
      [
        ['Deployment', false],
        ['Node', true],
      ],
    );
  });

  it('finds no problem in a ready Pod that has failed long ago', async () => {
    const terminated = { reason: 'Error', startedAt: '2026-01-01T00:00:00Z', finishedAt: '2026-01-01T00:00:10Z' };
    const containerStatuses = [{ name: 'web', ready: true, restartCount: 7, lastState: { terminated } }];
    cluster.edit(pods()[0] ?? '', 'kubelet', ({ status }) => Object.assign(status, { containerStatuses }));
    cluster.wait(30);
    const { problems } = await whatChanged(cluster, { focus: Buffer.from(web), registries: ['/registry'] });
    assert.deepEqual(problems.map(objectProblemText), []);
  });

  it('gives no all-clear for an object while the controller manager is stopped', async () => {
    const lease = `/registry/leases/kube-system/${controller}`;
    cluster.create(lease, controller, { kind: 'Lease', spec: { renewTime: cluster.time() } });
    for (let round = 0; round < 4; round++) {
      cluster.wait(2);
      cluster.edit(lease, undefined, ({ spec }) => Object.assign(spec, { renewTime: cluster.time() }));
    }
    cluster.wait(30);
    const found = await whatChanged(cluster, { focus: Buffer.from(web) });
    const about = { focus: 'Deployment shop/web', source: { name: '', revision: 1n }, filters: [], files: [] };
    const { verdict } = whatChangedView({ ...found, ...about } as unknown as Timeline);
    assert.match(
      `${verdict.level} ${verdict.sentence}: ${verdict.detail}`,
      /^warning Deployment shop\/web appears healthy, but its status can be outdated: Lease kube-system\S+ was not renewed/,
    );
  });

  it('takes the warnings of a deleted object as ended', async () => {
    const key = '/registry/horizontalpodautoscalers/shop/gone';
    const involvedObject = { kind: 'HorizontalPodAutoscaler', namespace: 'shop', name: 'gone' };
    cluster.create(key, 'kubectl', { apiVersion: 'autoscaling/v2', kind: involvedObject.kind });
    const firstTimestamp = cluster.time();
    cluster.wait(10);
    event('gone.1', controller, {
      involvedObject,
      reason: 'FailedGetScale',
      firstTimestamp,
      lastTimestamp: cluster.time(),
    });
    const areOver = async () => (await whatChanged(cluster)).problems.map(({ isOver }) => isOver);
    assert.deepEqual(await areOver(), [false]);
    cluster.write(key);
    assert.deepEqual(await areOver(), [true]);
  });

  it('does not call a rollout healthy whose Pod fails soon after it was ready', async () => {
    const key = '/registry/pods/shop/web-new';
    const pod = cluster.object(pods()[0] ?? '');
    pod.spec.volumes = [{ name: 'settings', configMap: { name: 'settings-1' } }];
    cluster.edit('/registry/configmaps/shop/settings-1', 'helm', ({ data }) => Object.assign(data, { MODE: 'fast' }));
    cluster.wait(20);
    // A single line would not be folded.
    cluster.edit(first('/registry/deployments/payments/'), 'keda', ({ spec }) => Object.assign(spec, { replicas: 9 }));
    cluster.edit(web, 'kubectl-rollout', ({ spec }) =>
      Object.assign(spec.template.metadata, { annotations: { 'kubectl.kubernetes.io/restartedAt': cluster.time() } }),
    );
    pod.metadata.creationTimestamp = cluster.time();
    cluster.create(key, controller, pod);
    cluster.wait(10);
    const containerStatuses = [{ name: 'web', state: { waiting: { reason: 'CrashLoopBackOff' } } }];
    const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime: cluster.time() }];
    cluster.edit(key, 'kubelet', ({ status }) => Object.assign(status, { conditions, containerStatuses }));
    assert.match(
      (await timeline({ isUnfolded: false })).join('\n'),
      /^Deployment shop\/web was restarted.*Trigger of/m,
    );
  });
});
