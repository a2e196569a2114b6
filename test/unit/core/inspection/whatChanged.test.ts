import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type Timeline, whatChangedView } from '../../../../src/capabilities/history/whatChanged/whatChangedView';
import type { ChangeTimeline, TimelineOptions } from '../../../../src/core/inspection/whatChanged/changeTimeline';
import { differenceHistory } from '../../../../src/core/inspection/whatChanged/differenceHistory';
import { whatChanged } from '../../../../src/core/inspection/whatChanged/whatChanged';
import { jsonOf } from '../../../../src/core/inspection/whatChanged/writtenObject';
import { RevisionClock } from '../../../../src/core/keyspace/history/revisionClock';
import { decodeValue } from '../../../../src/core/kubernetes';
import type { AuditEntry, AuditLog } from '../../../../src/core/kubernetes/audit/auditLog';
import { leafPaths } from '../../../../src/core/kubernetes/blame/fieldPaths';
import { registryPrefixes } from '../../../../src/core/kubernetes/registryPath';
import { concealValue } from '../../../../src/core/kubernetes/secrets/concealValue';
import { openSnapshot } from '../../../../src/core/snapshot';
import {
  causeText,
  effectTexts,
  objectProblemText,
  roleText,
  trafficRiskTexts,
} from '../../../../src/report/whatChangedTexts';
import { jsonText } from '../../../../src/report/writers/dataFormats';
import {
  type AnyObject,
  type RecordedWrite,
  recordedWrites,
  WrittenHistory,
  withIncident,
} from '../../../support/recordedIncidents';

const textsOf = (timeline: ChangeTimeline) =>
  timeline.lines.map(line =>
    [
      causeText(line),
      ...(line.role ? [`${roleText(line.role)}: ${line.problems.map(objectProblemText).join(', ')}`] : []),
      ...effectTexts(line, timeline).map(({ label, text }) => `${label}: ${text}`),
    ].join('. '),
  );
const firstOf = (timeline: ChangeTimeline) => textsOf(timeline)[0] ?? '';

describe('the timeline of a recorded incident', () => {
  /** The first line, and that of the difference from the quiet cluster. */
  const incidents = {
    'bad-rollout': [
      /^Deployment shop\/web: .*web:1\.8\.2 → \S+web:1\.9\.0-rc1 \(by argocd-controller\)\. Likely cause of: Deployment shop\/web: 2 Pods not ready \(ImagePullBackOff\)/,
      /^Deployment shop\/web: .*\(managed by argocd-controller\)\. Likely cause of: .*2 Pods not ready/,
    ],
    'namespace-deleted': [
      /^Namespace payments was deleted\. Then: 6 Secrets deleted/,
      /^Namespace payments .*6 Secrets/,
    ],
    'hot-key': [
      /^ConfigMap monitoring\/settings-2 is a hot key, with 7\d\d writes.*\(by quota-operator\)$/,
      /settings-2: data/,
    ],
    'definition-removed': [
      /routes\.gateway\.example\.com was deleted\. Then: 12 Routes deleted$/,
      /Then: 12 Routes deleted$/,
    ],
    'node-lost': [
      /^Node worker-3 stopped being ready, 8 seconds after .* Lease\. Likely cause of: .*Then: 5 Pods deleted/,
      /^Node worker-3 .*5 Pods deleted/,
    ],
  } as const;

  for (const [name, [first, ofDifference]] of Object.entries(incidents)) {
    it(`names the cause of ${name} first, and nothing else after the quiet time`, () =>
      withIncident(name, async log => {
        assert.match(firstOf(await whatChanged(log)), first);
        const timeline = await whatChanged(log, { since: 470n });
        assert.match(firstOf(timeline), first);
        assert.equal(timeline.lines.length, 1, textsOf(timeline).join('\n'));
        assert.equal(timeline.writes, timeline.routine + (timeline.lines[0]?.writes ?? 0));
        assert.match(firstOf(await whatChanged(differenceHistory(log, log), { since: 470n })), ofDifference);
      }));
  }

  it('is the same from the database, and ends where it is asked to', () =>
    withIncident('bad-rollout', async (log, folder) => {
      const snapshot = await openSnapshot(join(folder, 'member/snap/db'));
      const span = { since: 470n, until: 600n };
      assert.equal(
        jsonText(await whatChanged(snapshot, span).finally(() => snapshot.close())),
        jsonText(await whatChanged(log, span)),
      );
      assert.deepEqual((await whatChanged(log, { ...span, until: 503n })).lines, []);
    }));

  it('calls a node unhealthy that is not ready', () =>
    withIncident('node-lost', async log => {
      const { problems } = await whatChanged(log, { focus: Buffer.from('/registry/minions/worker-3') });
      assert.match(problems.map(objectProblemText).join(), /^Node worker-3: not ready/);
    }));

  it('keeps the lines that a filter matches, with a cause outside of it', () =>
    withIncident('node-lost', async log => {
      const count = async (filter: object) => (await whatChanged(log, { since: 470n, ...filter })).lines.length;
      const filters = [
        { namespace: 'shop' },
        { namespace: 'default' },
        { resource: 'pods' },
        { resource: 'secrets' },
        { writer: 'argocd' },
      ];
      assert.deepEqual(await Promise.all(filters.map(count)), [1, 0, 1, 0, 0]);
    }));
});

describe('the timeline of an invented incident', () => {
  let quiet: readonly RecordedWrite[];
  let cluster: WrittenHistory;
  const controller = 'kube-controller-manager';
  const web = '/registry/deployments/shop/web';
  const pods = () => cluster.keys('/registry/pods/shop/web-');
  const first = (prefix: string) => cluster.keys(prefix)[0] ?? assert.fail(prefix);
  const scale = (replicas: number, manager = 'kubectl') => {
    cluster.edit(web, manager, ({ spec }) => Object.assign(spec, { replicas }));
    cluster.edit(first('/registry/replicasets/shop/web-'), controller, ({ spec }) => Object.assign(spec, { replicas }));
  };
  const emptyEndpoints = () =>
    cluster.edit(first('/registry/endpointslices/shop/web-'), controller, slice => delete slice.endpoints);
  const event = (name: string, manager: string, fields: object) =>
    cluster.create(`/registry/events/shop/${name}`, manager, { kind: 'Event', type: 'Warning', ...fields });
  const timeline = async (options: TimelineOptions = {}) => {
    cluster.wait(30);
    return textsOf(await whatChanged(cluster, { since: BigInt(quiet.length + 1), isUnfolded: true, ...options }));
  };

  before(async () => {
    quiet = (await recordedWrites('node-lost')).slice(0, 470);
  });
  beforeEach(() => {
    cluster = new WrittenHistory(quiet);
    cluster.wait(2);
  });

  it('does not fold the deletion of a young ConfigMap that a workload uses', async () => {
    for (const name of ['needed', 'scratch']) {
      cluster.create(`/registry/configmaps/shop/${name}`, 'kubectl', {
        kind: 'ConfigMap',
        metadata: { name, namespace: 'shop' },
      });
    }
    cluster.edit(web, 'kubectl', ({ spec }) => {
      spec.template.spec.containers[0].envFrom = [{ configMapRef: { name: 'needed' } }];
    });
    cluster.write('/registry/configmaps/shop/scratch');
    cluster.write('/registry/configmaps/shop/needed');
    assert.match((await timeline({ isUnfolded: false }))[0] ?? '', /^ConfigMap shop\/needed was deleted/);
    const verdictOf = async (focus?: string) => {
      const found = await whatChanged(cluster, {
        since: BigInt(quiet.length + 1),
        focus: focus ? Buffer.from(focus) : undefined,
      });
      const source = { name: 'a', revision: 1n };
      const { verdict } = whatChangedView({ ...found, focus, source, filters: [], files: [] } as unknown as Timeline);
      return `${verdict.level}: ${verdict.sentence}. ${verdict.detail}`;
    };
    for (const focus of [web, undefined]) {
      assert.match(
        await verdictOf(focus),
        /^warning: ConfigMap shop\/needed was deleted. Deployment shop\/web still refers/,
      );
    }
    for (const name of ['needed', 'scratch']) {
      cluster.create(`/registry/configmaps/shop/${name}`, 'kubectl', { kind: 'ConfigMap' });
    }
    assert.match(await verdictOf(), /^information: \d+ changes were found/);
    assert.match((await timeline()).join('\n'), /was deleted, and exists again/);
  });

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

  it('blames the pause for a rollout that does not continue', async () => {
    cluster.edit(web, 'kubectl-rollout', ({ spec }) => Object.assign(spec, { paused: true }));
    cluster.edit(web, 'helm', ({ spec }) => Object.assign(spec.template.spec.containers[0], { image: 'web:2' }));
    cluster.edit(web, controller, ({ status }) => Object.assign(status, { updatedReplicas: 0 }));
    assert.match(
      (await timeline())[0] ?? '',
      /spec\.paused.*Likely cause of: .*does not continue \(DeploymentPaused\)/,
    );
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

  it('notes a target port that no Pod declares and a policy without rules, until they are repaired', async () => {
    const [service, policy] = ['/registry/services/specs/shop/web', '/registry/networkpolicies/shop/deny'];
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

  it('does not give the rest of a rollout to an annotation', async () => {
    cluster.edit(web, 'kubectl-set', ({ spec }) => Object.assign(spec.template.spec.containers[0], { image: 'web:2' }));
    cluster.edit(web, 'kubectl-annotate', ({ metadata }) => Object.assign(metadata.annotations, { owner: 'web' }));
    const [set = ''] = cluster.keys('/registry/replicasets/shop/web-');
    cluster.edit(set, 'kube-controller-manager', ({ spec }) => Object.assign(spec, { replicas: 7 }));
    const lines = (await timeline()).filter(line => line.includes('Then: 1 ReplicaSet'));
    assert.match(lines.join('\n'), /^Deployment.* → web:2 \(by kubectl-set\)[^\n]*$/);
  });

  it('does not show the short YAML of a Secret in a ConfigMap', async () => {
    const key = '/registry/configmaps/shop/manifests';
    cluster.create(key, 'helm', { kind: 'ConfigMap', data: { a: 'none' } });
    cluster.edit(key, 'helm', ({ data }) => Object.assign(data, { b: 'kind: Secret\ndata:\n  x: aHVzaA==\n' }));
    const text = (await timeline()).join();
    assert.deepEqual([/data\.b/.test(text), /aHVzaA/.test(text)], [true, false], text);
  });

  it('does not give a field of two compared states to the manager of a different one', async () => {
    cluster.edit(web, undefined, ({ metadata, spec }) => {
      spec.replicas = 0;
      metadata.annotations.owner = 'web';
      const fieldsV1 = { 'f:metadata': { 'f:annotations': { 'f:owner': {} } } };
      metadata.managedFields = [{ manager: 'kubectl-annotate', operation: 'Update', time: cluster.time(), fieldsV1 }];
    });
    const found = await whatChanged(differenceHistory(cluster, cluster), { since: BigInt(quiet.length) });
    assert.match(firstOf(found), /→ 0 \(writer not recorded\) · .*added: web \(managed by kubectl-annotate\)$/);
  });

  it('counts the replacement of an evicted Pod as an effect, also between two states', async () => {
    const [key = ''] = pods();
    const pod = cluster.object(key);
    const taint = { key: 'team', value: 'a', effect: 'NoExecute' };
    cluster.edit(`/registry/minions/${pod.spec.nodeName}`, 'kubectl', ({ spec }) => spec.taints.push(taint));
    cluster.write(key);
    cluster.create(`${key}x`, controller, pod);
    cluster.wait(10);
    const found = await whatChanged(differenceHistory(cluster, cluster), { since: BigInt(quiet.length) });
    assert.match(textsOf(found).join('\n'), /^Node .*team=a:NoExecute.* Then: 1 Pod deleted, 1 Pod created$/);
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
      const [spec, status] = [
        { ...pod.spec, ...demand, nodeName: undefined },
        { phase: 'Pending', conditions },
      ];
      const metadata = { ownerReferences: pod.metadata.ownerReferences };
      cluster.create('/registry/pods/shop/web-new', controller, { ...pod, metadata, spec, status });
      const causes = (await timeline()).filter(line => line.includes(' cause of'));
      assert.match(causes.join('\n'), /^Node worker-1: .*ssd → hdd.*Likely cause of.*$/);
    });
  }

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

  for (const targetPort of [8081, 'htp']) {
    it(`blames the target port ${targetPort} for an empty Service only if it is a name`, async () => {
      cluster.edit('/registry/services/specs/shop/web', 'kubectl', ({ spec }) =>
        Object.assign(spec.ports[0], { targetPort }),
      );
      emptyEndpoints();
      assert.equal((await timeline()).join().includes('cause of'), targetPort === 'htp');
    });
  }

  it('does not merge the same change by two users, nor one that a filter asks for with one that it does not', async () => {
    const keys = cluster.keys('/registry/deployments/').slice(0, 2);
    const from = Date.parse(cluster.time());
    const entries = keys.map((key, index): AuditEntry => {
      cluster.edit(key, 'kubectl', ({ spec }) => Object.assign(spec, { replicas: 9 }));
      const [namespace = '', name = ''] = key.split('/').slice(3);
      const request = { action: 'changed', manager: 'kubectl', from, to: from, isTimedOut: false } as const;
      const object = { group: 'apps', resource: 'deployments', subresource: '', namespace, name };
      return { ...request, ...object, user: `user${index}`, impersonator: undefined, revision: undefined };
    });
    assert.equal((await timeline()).length, 1);
    const auditLog = { read: async () => entries } as unknown as AuditLog;
    for (const { user, name } of entries) {
      assert.match(
        (await timeline({ auditLog, writer: user })).join('\n'),
        new RegExp(`^Deployment \\S+/${name}: [^\\n]+$`),
      );
      assert.doesNotMatch((await timeline({ auditLog, writer: user })).join(), /Around the same time/);
    }
    assert.match((await timeline({ focus: Buffer.from(keys[1] ?? '') })).join(), /replicas \d+ → 9/);
  });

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

  it('lets the label of a node explain only the deleted Pods of a DaemonSet', async () => {
    const [pod = '', agent] = [pods()[0], '/registry/pods/shop/agent-a'];
    const { nodeName } = cluster.object(pod).spec;
    const ownerReferences = [{ kind: 'DaemonSet', name: 'agent', controller: true }];
    cluster.create(agent, controller, { kind: 'Pod', metadata: { ownerReferences }, spec: { nodeName } });
    cluster.edit(`/registry/minions/${nodeName}`, 'kubectl-label', ({ metadata }) =>
      Object.assign(metadata, { labels: { ...metadata.labels, rack: 'b' } }),
    );
    cluster.write(pod);
    cluster.write(agent);
    assert.match((await timeline()).join('\n'), /^Node .*kubectl-label\)\. Then: 1 Pod deleted$/m);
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

  const cases: Readonly<Record<string, readonly [happen: () => void, ...lines: RegExp[]]>> = {
    'a scale to zero': [
      () => {
        scale(0);
        pods().map(key => cluster.write(key));
        emptyEndpoints();
      },
      /web: spec\.replicas 4 → 0 \(by kubectl\)\. Likely cause of: Service shop\/web: no ready endpoint\. Then: 4 Pods deleted/,
    ],
    'a Pod that somebody deletes after a scale has ended': [
      () => {
        scale(3);
        pods()
          .slice(0, 2)
          .map(key => cluster.write(key));
      },
      /replicas 4 → 3 .* 1 Pod deleted/,
      /^Pod shop\/web-\S+ was deleted$/,
    ],
    'a changed selector': [
      () => {
        cluster.edit('/registry/services/specs/shop/web', 'kubectl-edit', ({ spec }) =>
          Object.assign(spec, { selector: { app: 'wbe' } }),
        );
        emptyEndpoints();
      },
      /^Service shop\/web: spec\.selector\.app web → wbe .*Likely cause of: Service shop\/web: no ready endpoint$/,
    ],
    'a changed ConfigMap, as a possible cause only': [
      () => {
        const [pod = ''] = pods();
        const object = cluster.object(pod);
        object.spec.volumes = [{ name: 'settings', configMap: { name: 'settings-1' } }];
        cluster = new WrittenHistory([
          ...quiet.filter(([key]) => key !== pod),
          [pod, Buffer.from(JSON.stringify(object))],
        ]);
        cluster.wait(2);
        cluster.edit('/registry/configmaps/shop/settings-1', 'helm', ({ data }) =>
          Object.assign(data, { MODE: 'fast' }),
        );
        cluster.edit(pod, 'kubelet', () => undefined);
        cluster.edit(pod, 'kubelet', ({ status }) =>
          Object.assign(status, { conditions: [{ type: 'Ready', status: 'False' }] }),
        );
      },
      /^ConfigMap shop\/settings-1: data\.MODE .*\(by helm\)\. Possible cause of: Deployment shop\/web: 1 Pod not ready$/,
    ],
    'a Pod that fails after an unrelated change': [
      () => {
        cluster.edit('/registry/configmaps/shop/settings-5', 'helm', ({ data }) =>
          Object.assign(data, { MODE: 'fast' }),
        );
        const status = {
          conditions: [],
          containerStatuses: [{ name: 'web', state: { waiting: { reason: 'CrashLoopBackOff' } } }],
        };
        cluster.edit(pods()[0] ?? '', 'kubelet', pod => Object.assign(pod.status, status));
      },
      /\(by helm\)\. No link, but shortly before: .*1 Pod crashing \(CrashLoopBackOff\)$/,
    ],
    'a taint': [
      () => {
        const taints = [{ key: 'maintenance', effect: 'NoExecute' }];
        cluster.edit('/registry/minions/worker-3', 'kubectl-taint', node => Object.assign(node, { spec: { taints } }));
        cluster
          .keys('/registry/pods/')
          .map(key => cluster.object(key).spec.nodeName === 'worker-3' && cluster.write(key));
      },
      /^Node worker-3: spec\.taints.*maintenance.*\(by kubectl-taint\)\. Then: 5 Pods deleted$/,
    ],
    'a deleted binding': [
      () => cluster.write('/registry/clusterrolebindings/cluster-admin'),
      /^ClusterRoleBinding cluster-admin was deleted$/,
    ],
    'a quota that a warning names': [
      () => {
        cluster.create('/registry/resourcequotas/shop/small', 'kubectl-create', { kind: 'ResourceQuota', spec: {} });
        scale(8, 'keda');
        const involvedObject = {
          kind: 'ReplicaSet',
          namespace: 'shop',
          name: first('/registry/replicasets/shop/web-').split('/')[4],
        };
        event('web.1', controller, {
          reason: 'FailedCreate',
          involvedObject,
          message: 'exceeded quota: small, requested: pods=1',
        });
      },
      /^ResourceQuota shop\/small was created \(by kubectl-create\)\. Likely cause of: .*4 Pods not created \(FailedCreate\)$/,
      /replicas 4 → 8 \(by keda\)\. Trigger of/,
    ],
    'a flood of Events': [
      () =>
        Array.from({ length: 300 }, (_, index) => event(`web.${index}`, 'noisy-operator', { reason: 'SyncFailed' })),
      /^A flood of 3\d\d Events, such as Event shop\/web\.\d+: SyncFailed \(by noisy-operator\)$/,
    ],
    'a change among more lines than are kept': [
      () => {
        cluster.write('/registry/secrets/shop/credentials-1');
        Array.from({ length: 4500 }, (_, index) =>
          cluster.create(`/registry/configmaps/a/${index}`, `tool-${index}`, { kind: 'ConfigMap' }),
        );
      },
      /^Secret shop\/credentials-1 was deleted$/,
    ],
  };

  for (const [name, [happen, ...expected]] of Object.entries(cases)) {
    it(`begins with ${name}`, async () => {
      happen();
      const lines = await timeline();
      for (const [index, pattern] of expected.entries()) {
        assert.match(lines[index] ?? '', pattern, lines.join('\n'));
      }
    });
  }

  it('dates a write by a renewal only if another one follows, or else by the responses of the cluster', async () => {
    cluster.write('/registry/secrets/shop/credentials-1');
    const { until } = await whatChanged(cluster);
    const line = async () =>
      (await whatChanged(cluster)).lines.find(({ revision }) => revision === until) ?? assert.fail();
    const { time, notBefore = 0, notAfter } = await line();
    assert.deepEqual([time, notBefore > 0, notAfter], [undefined, true, undefined]);

    let now = notBefore + 30 * 24 * 3600_000;
    const clock = new RevisionClock({ now: () => now, uptime: () => now });
    clock.saw(until - 1n, 0);
    now += 5000;
    clock.saw(until, 0);
    Object.assign(cluster, { clock });
    assert.equal((await line()).time, now - 5000);

    Object.assign(cluster, { clock: undefined });
    cluster.wait(2);
    assert.equal((await line()).time, notBefore);
  });

  it('does not name the managers of a restored object', async () => {
    const [key, other] = ['/registry/configmaps/shop/settings-1', '/registry/configmaps/shop/copy'];
    const value = JSON.stringify(cluster.object(key));
    const creationOf = async (id: string) =>
      (await whatChanged(cluster, { limit: 200 })).lines
        .filter(({ cause }) => cause.action === 'created' && Buffer.from(cause.key).toString() === id)
        .filter(({ revision }) => revision > quiet.length + 1)
        .map(({ cause, isTimeExact }) => [cause.writer, cause.managers, isTimeExact]);
    cluster.wait(20);
    cluster.write(key);
    cluster.write(key, value);
    assert.deepEqual(await creationOf(key), [[undefined, undefined, false]]);
    cluster.wait(40);
    cluster.write(other, value);
    assert.deepEqual(await creationOf(other), [[undefined, undefined, false]]);
  });

  it('names the few objects that share a line', async () => {
    cluster.wait(120);
    cluster.write('/registry/configmaps/shop/settings-1');
    cluster.write('/registry/configmaps/shop/settings-2');
    assert.match(
      textsOf(await whatChanged(cluster, { limit: 200 })).join(),
      /1 ConfigMap deleted \(shop\/settings-2\)/,
    );
  });

  it('notices a Lease that is no longer renewed', async () => {
    cluster.wait(30, '/registry/leases/kube-node-lease/worker-2');
    assert.match(
      firstOf(await whatChanged(cluster)),
      /^Lease kube-node-lease\/worker-2 was not renewed for the last \d\d seconds/,
    );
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
    assert.match(`${verdict.level} ${verdict.sentence}`, /^warning Lease kube-system\S+ was not renewed/);
  });

  it('does not take the first step of a stuck rollout for a scaling, nor its rollback', async () => {
    cluster.edit(web, undefined, ({ metadata }) => {
      metadata.annotations = { 'deployment.kubernetes.io/revision': '3' };
    });
    const involvedObject = { kind: 'Deployment', namespace: 'shop', name: 'web' };
    for (const [name, message] of [
      ['a', `${cluster.object(first('/registry/replicasets/shop/web-')).metadata.name} from 2 to 4`],
      ['b', 'web-b from 0 to 1'],
      ['c', 'web-b from 1 to 0'],
    ]) {
      cluster.wait(60);
      const fields = { type: 'Normal', reason: 'ScalingReplicaSet', involvedObject, lastTimestamp: cluster.time() };
      event(`web.${name}`, controller, { ...fields, message: `Scaled up replica set ${message}` });
    }
    cluster.wait(10);
    const { until: since } = await whatChanged(cluster);
    cluster.edit(web, undefined, ({ status }) => Object.assign(status, { replicas: 5 }));
    const options = { since, sinceTime: Date.parse(cluster.time()) - 600_000, registries: ['/registry'] };
    const text = (await timeline({ ...options, focus: Buffer.from(web) })).join();
    assert.deepEqual([/replicas 2 → 4/.test(text), /replicas (0 → 1|1 → 0)/.test(text)], [true, false]);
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

  it('keeps a custom resource apart from the built-in kind of its name', async () => {
    const apiVersion = 'serving.knative.dev/v1';
    cluster.create('/registry/serving.knative.dev/services/shop/web', 'kn', { apiVersion, kind: 'Service' });
    const firstTimestamp = cluster.time();
    cluster.wait(10);
    const involvedObject = { apiVersion, kind: 'Service', namespace: 'shop', name: 'web' };
    event('web.1', 'kn', { involvedObject, reason: 'RevisionFailed', firstTimestamp, lastTimestamp: cluster.time() });
    assert.match((await timeline()).join(), /^Service\.serving\.knative\.dev shop\/web was created/);
    assert.deepEqual((await whatChanged(cluster)).problems.map(objectProblemText), []);
  });

  it('lists new rules without a writer, as aggregation adds them, after what people have changed', async () => {
    cluster.edit(first('/registry/configmaps/shop/'), 'kubectl-edit', each =>
      Object.assign(each, { data: { ...each.data, LIMIT: '7' } }),
    );
    cluster.edit('/registry/clusterroles/cluster-admin', undefined, ({ rules }) => rules.push({ verbs: ['list'] }));
    assert.match((await timeline()).join('\n'), /^ConfigMap.*\nClusterRole cluster-admin: rules\[\d+\] added/);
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

  it('counts a habit, and does not hide a different change of the same object in it', async () => {
    for (let round = 0; round < 8; round++) {
      cluster.edit(web, 'keda', ({ spec }) => Object.assign(spec, { replicas: 5 + (round % 2) }));
      cluster.wait(20);
    }
    cluster.edit(web, 'kubectl-set', ({ spec }) => Object.assign(spec.template.spec.containers[0], { image: 'web:2' }));
    const lines = (await timeline()).filter(line => line.startsWith('Deployment shop/web'));
    assert.match(
      lines.join('\n'),
      /^.*web:2 \(by kubectl-set\)\n.*was changed 8 times: spec.replicas 4 → 6 \(by keda\)$/,
    );
    cluster.create('/registry/serviceaccounts/shop/new', 'helm', { kind: 'ServiceAccount' });
    const kinds = async () => (await timeline({ isUnfolded: false })).map(line => line.split(' ')[0]);
    assert.deepEqual(await kinds(), ['Deployment', 'Deployment', 'ServiceAccount']);
    cluster.edit('/registry/minions/worker-2', 'kubelet', ({ status }) =>
      Object.assign(status, { conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: cluster.time() }] }),
    );
    assert.deepEqual(
      (await kinds()).filter(kind => kind === 'Deployment'),
      [],
    );
  });

  it('does not call a rollout healthy whose Pod fails soon after it was ready', async () => {
    const [key, pod] = ['/registry/pods/shop/web-new', cluster.object(pods()[0] ?? '')];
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

  it('keeps the writes of different clients apart, however many there are', async () => {
    for (const [replicas, manager] of [
      [2, 'kubectl'],
      [0, undefined],
      [1, 'helm'],
      [2, 'kubectl'],
      [3, 'helm'],
    ] as const) {
      cluster.edit(web, manager, ({ spec }) => Object.assign(spec, { replicas }));
      cluster.wait(2);
    }
    assert.deepEqual((await timeline()).map(line => line.replace(/.*replicas /, '')).sort(), [
      '0 → 1 (by helm)',
      '1 → 2 (by kubectl)',
      '2 → 0 (writer not recorded)',
      '2 → 3 (by helm)',
      '4 → 2 (by kubectl)',
    ]);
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
      ['cannot use …, …, … or DB_PASSWORD=…'],
    );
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

  it('says that there was only routine only if it has judged every write', async () => {
    const empty = await whatChanged(new WrittenHistory());
    const source = { name: 'prod', revision: 1n } as Timeline['source'];
    const isQuiet = (facts: Partial<Timeline>) =>
      /routine/.test(
        whatChangedView({ ...empty, writes: 1, source, files: [], filters: [], isSinceUnknown: false, ...facts })
          .verdict.sentence,
      );
    const routineKinds = { ...empty.routineKinds, unread: 1 };
    const doubts = [{ gap: 'limit' }, { isSinceUnknown: true }, { routineKinds }, { omittedLines: 1 }] as const;
    assert.deepEqual([{}, ...doubts].map(isQuiet), [true, false, false, false, false]);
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

describe('the timeline of keys outside of Kubernetes', () => {
  it('groups them by directory and by lease', async () => {
    const history = new WrittenHistory();
    const members = ['/services/a/1', '/locks/a'];
    members.map(key => history.write(key, 'up', 0x2an));
    const jobs = ['/jobs/1', '/jobs/2', '/jobs/3'];
    [...jobs, '/config/mode', '/vault/password'].map(key => history.write(key, 'old'));
    ['/config/mode', '/vault/password'].map(key => history.write(key, 'new'));
    [...jobs, ...members].map(key => history.write(key));
    assert.deepEqual(textsOf(await whatChanged(history, { limit: 4 })), [
      '/services/a/1 was deleted. Around the same time: 1 key deleted',
      '/jobs/1 was deleted. Around the same time: 2 keys deleted',
      '/vault/password was changed',
      '/config/mode: old → new',
    ]);
  });
});
