import assert from 'node:assert/strict';
import { type Timeline, whatChangedView } from '#capabilities/history/whatChanged/whatChangedView';
import { differenceHistory } from '#core/inspection/differenceHistory';
import { RevisionClock } from '#core/keyspace/revisionClock';
import type { AuditEntry, AuditLog } from '#core/kubernetes/auditLog';
import { whatChanged } from '#core/why/whatChanged';
import { objectProblemText } from '#report/whatChangedTexts';
import { WrittenHistory } from '#test/support/recordedIncidents';
import {
  cluster,
  controller,
  emptyEndpoints,
  event,
  first,
  firstOf,
  pods,
  quiet,
  resetCluster,
  scale,
  textsOf,
  timeline,
  useQuietCluster,
  web,
} from './inventedIncident';

describe('the changes of an invented incident', () => {
  useQuietCluster();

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
        /^warning: (\S+web is healthy now, but depends on something that is gone: )?ConfigMap shop\/needed was deleted. Deployment shop\/web still refers/,
      );
    }
    for (const name of ['needed', 'scratch']) {
      cluster.create(`/registry/configmaps/shop/${name}`, 'kubectl', { kind: 'ConfigMap' });
    }
    assert.match(await verdictOf(), /^information: \d+ changes were found/);
    assert.match((await timeline()).join('\n'), /was deleted, and exists again/);
  });

  it('does not give the rest of a rollout to an annotation', async () => {
    cluster.edit(web, 'kubectl-set', ({ spec }) => Object.assign(spec.template.spec.containers[0], { image: 'web:2' }));
    cluster.edit(web, 'kubectl-annotate', ({ metadata }) => Object.assign(metadata.annotations, { owner: 'web' }));
    const [set = ''] = cluster.keys('/registry/replicasets/shop/web-');
    cluster.edit(set, 'kube-controller-manager', ({ spec }) => Object.assign(spec, { replicas: 7 }));
    const lines = (await timeline()).filter(line => line.includes('Then: 1 ReplicaSet'));
    assert.match(lines.join('\n'), /^Deployment.* → web:2 \(by kubectl-set\)[^\n]*$/);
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
    const auditLog = { read: async () => entries, recordSearch: () => undefined } as unknown as AuditLog;
    for (const { user, name } of entries) {
      assert.match(
        (await timeline({ auditLog, writer: user })).join('\n'),
        new RegExp(`^Deployment \\S+/${name}: [^\\n]+$`),
      );
      assert.doesNotMatch((await timeline({ auditLog, writer: user })).join(), /Around the same time/);
    }
    assert.match((await timeline({ focus: Buffer.from(keys[1] ?? '') })).join(), /replicas \d+ → 9/);
  });

  it('lets the label of a node explain only the deleted Pods of a DaemonSet', async () => {
    const pod = pods()[0] ?? '';
    const agent = '/registry/pods/shop/agent-a';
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
        resetCluster([...quiet.filter(([key]) => key !== pod), [pod, Buffer.from(JSON.stringify(object))]]);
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
    const key = '/registry/configmaps/shop/settings-1';
    const other = '/registry/configmaps/shop/copy';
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
      '/services/a/1 was deleted by a client, not by its lease 000000000000002a. Around the same time: 1 key deleted',
      '/jobs/1 was deleted. Around the same time: 2 keys deleted',
      '/vault/password was changed',
      '/config/mode: old → new',
    ]);
  });
});
