import assert from 'node:assert/strict';
import { join } from 'node:path';
import { blameCapability, historyCapability, whatChangedCapability, whyCapability } from '#capabilities/history/index';
import { resolveName } from '#capabilities/search/shared/resolveName';
import { hasCode } from '#core/base/errors';
import { keyText } from '#core/keyspace/keyText';
import { textOfReport } from '#report/writers/reportText';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { runToResult } from '#test/support/runInTest';
import { audited, keysOf, pathOf, readRecording, textOf, withSource } from './incidentTimelines';

/** The start of the span, the key of the cause, and what the report says about it. */
const incidents: Readonly<Record<string, readonly [string, string, RegExp]>> = {
  'preemption.tar.gz': [
    '26T12:14:01',
    'deployments/ops/trainer',
    /user ci\b.*\n.*Pods preempted[\s\S]*was preempted for Deployment ops\/trainer/,
  ],
  'network-policy.tar.gz': [
    '26T12:09:53',
    'networkpolicies/shop/default-deny',
    /user bob[\s\S]*Readiness probe failed/,
  ],
  'binding-removed.tar.gz': [
    '26T12:04:13',
    'clusterrolebindings/system:controller:replicaset-controller',
    /probably user bob.*\n.*shop\/web: 1 Pod not created.*\n.*\n *Trigger: 12:04:43 · Deployment shop\/web/,
  ],
  'key-renamed.db.gz': [
    '27T12:38:56',
    'configmaps/checkout/cart-config',
    /takes variables from ConfigMap checkout\/cart-config, whose key \w+ was removed.*\n.*couldn't find key[\s\S]*Trigger: .*Pod \S+ was deleted/,
  ],
  'webhook.db.gz': ['27T12:40:43', 'validatingwebhookconfigurations/image-policy', /failed calling webhook/],
  'webhook-drain.db.gz': [
    '28T03:49:23',
    'validatingwebhookconfigurations/image-policy',
    /Trigger: .*Node worker-2: spec\.unschedulable/,
  ],
  'memory-late.db.gz': [
    '28T03:47:22',
    'deployments/payments/payments-api',
    /Likely cause of: [^,]+: 3 Pods crashing \(OOMKilled, memory limit 384Mi\)\n/,
  ],
  'class-deleted.db.gz': ['27T12:44:28', 'storageclasses/io2-fast', /no volume \(ProvisioningFailed\)/],
  'autoscaler.db.gz': ['27T12:45:32', 'horizontalpodautoscalers/search/query', /maxReplicas 12 → 1/],
  'dns-busy.db.gz': ['27T12:53:21', 'configmaps/kube-system/coredns', /\d+ changes left no recorded trouble/],
  'quota-late.db.gz': [
    '27T12:47:50',
    'resourcequotas/analytics/compute',
    /former values are unknown[\s\S]*exceeded quota: compute[\s\S]*Trigger: .*collector was restarted/,
  ],
  'paused-late.db.gz': ['27T13:11:01', 'keda.sh/scaledobjects/webhooks/delivery-queue', /no ready endpoint/],
};

describe('the cause of a recorded incident @slow', function () {
  this.timeout(60_000);

  for (const [name, [since, key, expected]] of Object.entries(incidents)) {
    it(`is the first line of ${name}, and its only cause`, async () => {
      const timeline = await readRecording(
        name,
        { since: `2026-12-${since}Z` },
        name.endsWith('.tar.gz') ? audited(name) : {},
      );
      const text = textOf(timeline);
      assert.deepEqual(
        [timeline.lines[0]?.role, keysOf(timeline, 'likely'), keysOf(timeline, 'possible')],
        ['likely', [key], []],
        text,
      );
      assert.match(text, expected);
      assert.ok(text.includes(`Key: /registry/${key}`) && Buffer.byteLength(text) < 4500, text);
    });
  }

  it('has the users of an audit log if two states are compared', () =>
    withSource(pathOf('preemption.tar.gz'), async source => {
      const context = { ...audited('preemption.tar.gz'), openSource: async () => source };
      const timeline = await runToResult(
        whatChangedCapability,
        source,
        { from: 'earlier', since: '2026-12-26T12:14:01Z', all: true, limit: 50 },
        context,
      );
      const changes = timeline.lines.filter(
        ({ cause }) => cause.action === 'changed' && cause.object?.kind === 'ConfigMap',
      );
      assert.ok(changes.length > 0 && changes.every(({ cause }) => cause.user), textOf(timeline));
    }));

  it('is the change after which no Pod has started, while the other one that fits remains possible', async () => {
    const timeline = await readRecording('egress-busy.db.gz', { since: '41959' });
    assert.deepEqual(
      [keysOf(timeline, 'likely'), keysOf(timeline, 'possible')],
      [['networkpolicies/card-vault/restrict-egress'], ['deployments/card-vault/tokenizer']],
    );
  });

  it('is not dated by a failure that the same ReplicaSet had at its creation', async () => {
    const timeline = await readRecording('quota-young.db.gz', { namespace: 'billing' });
    assert.match(
      textOf(timeline),
      /ResourceQuota billing\/q was created.*\n *Likely cause of[\s\S]*Trigger: .*replicas 2 → 4/,
    );
    assert.deepEqual(
      keysOf(timeline, 'likely').filter(key => key.startsWith('deployments')),
      [],
    );
  });

  it('has not ended only because it began before the span', async () => {
    assert.match(
      textOf(await readRecording('several.db.gz', { since: '1612', namespace: 'sa' })),
      /▲ Deployment sa\/web: 1 Pod not created \(FailedCreate\)/,
    );
    assert.match(
      textOf(await readRecording('several.db.gz', { since: '1754', namespace: 'sa' })),
      /▲ Deployment sa\/web: 1 Pod not created/,
    );
  });

  it('counts preempted Pods once, and does not credit an annotation with their replacements', async () => {
    const { problems, lines } = await readRecording('several.db.gz', { since: '1287', namespace: 'pre', all: true });
    assert.deepEqual(
      problems.filter(({ symptom }) => symptom === 'preempted').map(({ pods }) => pods),
      [2],
    );
    assert.deepEqual(
      lines.find(({ cause }) => cause.writer === 'kubectl-annotate')?.effects.map(({ kind }) => kind),
      [],
    );
  });

  it('is the controller manager that still waits for its Lease after a restore', async () => {
    const timeline = await readRecording('after-restore.db.gz', { namespace: 'calm' });
    assert.deepEqual(keysOf(timeline, 'likely'), ['leases/kube-system/kube-controller-manager']);
  });

  it('is neither a rollout that has worked, nor the creation of a Pod that the scheduler has not seen', async () => {
    const findLikely = (name: string, key: string) =>
      withSource(pathOf(name), async source => keysOf(await runToResult(whyCapability, source, { key }), 'likely'));
    assert.deepEqual(await findLikely('priority-deleted.db.gz', '/registry/deployments/a/web'), [
      'priorityclasses/gold',
    ]);
    assert.deepEqual(await findLikely('restored-unraised.db.gz', '/registry/pods/default/after'), []);
  });

  it('estimates no time before that of an earlier revision', async () => {
    const { lines } = await readRecording('several.db.gz', { since: '500', all: true, limit: 100 });
    for (const { revision, time = Number.NaN } of lines.filter(
      line => !line.isTimeExact && line.cause.action !== 'missing',
    )) {
      assert.ok(
        !lines.some(each => each.isTimeExact && each.revision < revision && (each.time ?? 0) > time),
        String(revision),
      );
    }
  });

  it('is kept by a filter for the namespace that it has affected', async () => {
    const timeline = await readRecording('binding-removed.tar.gz', { since: '497', namespace: 'shop' });
    assert.match(keysOf(timeline, 'likely').join(), /^clusterrolebindings/);
    assert.doesNotMatch(textOf(timeline), /grafana|wordpress/);
  });

  it('is found for one object, through the problem of others', () =>
    withSource(pathOf('dns-busy.db.gz'), async source => {
      const why = async (name: string) =>
        runToResult(whyCapability, source, { key: keyText((await resolveName(source, name)).key) });
      const timeline = await why('svc/login -n accounts');
      assert.deepEqual(
        [keysOf(timeline, 'likely'), whyCapability.fails?.(timeline)],
        [['configmaps/kube-system/coredns'], true],
      );
      const healthy = await why('/registry/deployments/monitoring/grafana');
      assert.match(textOf(healthy), /Deployment monitoring\/grafana is healthy/);
      assert.equal(whyCapability.fails?.(healthy), false);
      await assert.rejects(
        why('svc/login -n monitoring'),
        error => hasCode(error, 'key.notFound') && error.facts.meant === '/registry/services/specs/accounts/login',
      );
      for (const name of ['deploy/web', 'deploy/none', '/registry/deployments/']) {
        await assert.rejects(why(name), error =>
          hasCode(error, name === 'deploy/none' ? 'key.notFound' : 'input.notOneObject'),
        );
      }
    }));

  it('is still found after a controller has caught up, and a label does not move the start of an outage', () =>
    withSource(pathOf('binding-restored.tar.gz'), async source => {
      const why = async (key: string, since?: string) =>
        textOf(await runToResult(whyCapability, source, { key: `/registry/${key}`, since }));
      assert.match(
        await why('deployments/shop/late'),
        /2 Pods not created \(has ended\)\n.*Likely cause: ClusterRoleBinding/,
      );
      assert.match(await why('services/specs/shop/mail', '1849'), /06:28:5\d · Service shop\/mail: no ready endpoint/);
    }));

  it('says what a drain or a rollout waits for, instead of no trouble', () =>
    withSource(pathOf('direct-writes.db.gz'), async source => {
      const why = (key: string) => runToResult(whyCapability, source, { key: `/registry/${key}` });
      assert.match(textOf(await why('poddisruptionbudgets/pdb/web')), /pdb\/web allows no eviction now/);
      assert.match(
        textOf(await why('minions/worker-3')),
        /worker-3 is cordoned.*\n.*allow no eviction now: pdb\/web\./,
      );
      assert.doesNotMatch(textOf(await why('poddisruptionbudgets/pdb/web')), /default was created/);
      assert.match(textOf(await why('deployments/pdb/web')), /has a Pod on a cordoned node.*eviction now: pdb\/web\./s);
      const ofNamespace = await runToResult(whatChangedCapability, source, { namespace: 'pdb' });
      assert.match(textOf(ofNamespace), /Node worker-3: spec.unschedulable/);
      const ignored = await why('deployments/rbac/web');
      // Its controller has not tried the new image.
      assert.deepEqual([ignored.focusState, keysOf(ignored, 'possible')], ['rollingOut', []]);
      assert.equal((await why('deployments/port/web')).focusState, undefined);
    }));

  it('gives a restore neither the user of the request before it, nor the time of the original', () =>
    withSource(pathOf('direct-writes.db.gz'), async source => {
      const context = audited('direct-writes.audit.log.gz');
      const { writes } = await runToResult(
        historyCapability,
        source,
        { key: '/registry/configmaps/port/cfg' },
        context,
      );
      assert.deepEqual(
        writes.items.slice(0, 2).map(({ user }) => user?.names),
        [undefined, ['alice']],
      );
      const timeline = await runToResult(whatChangedCapability, source, { namespace: 'port' }, context);
      assert.match(textOf(timeline), /data\.db alice → pg \(writer not recorded\)/);
      const blame = await runToResult(blameCapability, source, { key: '/registry/configmaps/img/cfg' }, context);
      assert.match(textOfReport(blameCapability.report(blame)), /unknown writer .* 14:38:22 UTC\n.*data\.db/);
    }));

  it('is listed once, with its user, if it comes before the first Lease of the span', async () => {
    for (const [namespace, user] of Object.entries({ zero: 'dave', sa: 'carol' })) {
      const timeline = await readRecording(
        'node-pools.db.gz',
        { since: '839', namespace },
        audited('node-pools.audit.log.gz'),
      );
      const [first] = timeline.lines;
      assert.deepEqual([first?.role, first?.cause.user?.names, keysOf(timeline, 'possible')], ['likely', [user], []]);
    }
  });

  it('lists other changes before it repeats the triggers of many causes', async () => {
    const { lines } = await readRecording('node-pools.db.gz', { limit: 200 });
    const roles = lines.map(({ role }) => role);
    assert.ok(roles.indexOf(undefined) < roles.indexOf('trigger'), roles.join());
  });

  it('is not the ReplicaSet of a Deployment whose creation is just before the span', async () => {
    const timeline = await readRecording('scaled-preemptor.db.gz', { since: '2026-12-31T20:14:03Z' });
    assert.ok(keysOf(timeline, 'likely').includes('deployments/shop/urgent'));
    assert.doesNotMatch(keysOf(timeline, 'possible').join(), /replicasets/);
  });

  it('is no eviction of Pods that cannot have taken the room of the preempted ones', () =>
    withSource(pathOf('pinned.db.gz'), async source => {
      const text = textOf(await runToResult(whyCapability, source, { key: '/registry/deployments/batch/low' }));
      assert.match(text, /Likely cause: Deployment batch\/big was created/);
      assert.doesNotMatch(text, /Possible cause/);
    }));

  it('is not in a red headline once it has ended, and a restored Service is no problem', () =>
    withSource(pathOf('service-restored.db.gz'), async source => {
      const timeline = await runToResult(whyCapability, source, { key: '/registry/deployments/shop/web' });
      assert.match(whyCapability.report(timeline).verdict.sentence, /is healthy, but the control plane/);
      assert.match(whyCapability.report({ ...timeline, isFocusUnread: true }).verdict.sentence, /cannot be checked/);
      const [ended = assert.fail()] = timeline.problems;
      const problems = [ended, { ...ended, symptom: 'warning', reason: 'Continues', isOver: false } as const];
      assert.match(whyCapability.report({ ...timeline, problems }).verdict.sentence, /warnings \(Continues\)$/);
    }));

  it('is unknown for every problem from before the span, and the report lists or counts all of them', async () => {
    const timeline = await readRecording('node-pools.db.gz', { since: '1245' });
    const unexplained = timeline.problems.filter(({ isExplained }) => !isExplained);
    const [, listed = ''] = textOf({ ...timeline, omittedProblems: 3 }).split('Without a Known Cause');
    assert.ok(unexplained.length > 5);
    assert.equal(listed.match(/[▲•]/g)?.length, unexplained.length);
    assert.match(listed, /not listed: 3\./);
  });

  it('gets no all-clear although it is healthy itself', () =>
    withSource(pathOf('node-pools.db.gz'), async source => {
      for (const key of ['/registry/minions/worker-2', '/registry/configmaps/cfg/app']) {
        const text = textOf(await runToResult(whyCapability, source, { key }));
        assert.match(text, /has probably affected other objects.*Likely cause of: Deployment (taint|cfg)\/web/s);
      }
    }));

  it('is no change from before a span that begins at a revision', async () => {
    const timeline = await readRecording(
      'node-pools.db.gz',
      { since: '900', all: true, limit: 200 },
      audited('node-pools.audit.log.gz'),
    );
    assert.deepEqual(
      timeline.lines.filter(({ cause }) => cause.isRecorded && cause.action !== 'missing'),
      [],
    );
  });

  it('includes a later cordon that keeps Pods waiting, and no cordon that was lifted', async () => {
    const causesIn = async (namespace: string, until?: string) =>
      (await readRecording('drained-twice.db.gz', { namespace, until })).lines
        .filter(({ role, cause }) => /^(likely|possible)$/.test(role ?? '') && cause.object?.kind !== 'PriorityClass')
        .map(({ role, cause }) => [role, cause.object?.name, ...cause.fields.map(({ what }) => what)].join(' '));
    assert.equal((await causesIn('pre', '1669'))[0], 'possible worker-3 changed');
    assert.deepEqual(await causesIn('pre', '1849'), ['likely big', 'possible worker-3 added']);
    assert.deepEqual(await causesIn('drain'), ['likely worker-3 added']);
  });

  it('begins with what is unhealthy now, and offers no way back to before a repair', async () => {
    const timeline = await readRecording('one-after-another.db.gz', {});
    assert.match(
      whatChangedCapability.report(timeline).verdict.sentence,
      /^Deployment \S+: its controller has not acted/,
    );
    const preemption = textOf(await readRecording('one-after-another.db.gz', { until: '654' }));
    assert.match(preemption, /hog\/hog was deleted.*\n.*Has probably ended/);
    assert.doesNotMatch(preemption, /snapshot rebuild/);
  });

  it('is listed beside many other incidents if it blocks requests', async () => {
    const text = textOf(await readRecording('drained-twice.db.gz', {}));
    assert.match(text, /Service port\/web: .*\n *Note: None of its Pods[\s\S]*NetworkPolicy np\/deny .*\n *Note: /);
  });

  it('is no new port of a Service, which cannot block the requests to the others', async () => {
    const { lines } = await readRecording('autoscaler.db.gz', {});
    assert.deepEqual(
      lines.flatMap(({ cause }) => cause.trafficRisk ?? []),
      [],
    );
  });

  it('gives no object as an example of no trouble if its edit is beyond the limit', async () => {
    const examplesOf = async (limit: number) =>
      (await readRecording('pinned.db.gz', { limit })).folded.first.map(({ object }) => object?.kind).join();
    assert.match(await examplesOf(200), /CronJob/);
    assert.doesNotMatch(await examplesOf(10), /CronJob/);
  });

  it('does not call it harmless to scale up a workload that is unhealthy', async () => {
    const text = textOf(await readRecording('quota-young.db.gz', { limit: 200 }));
    assert.match(text, /· Deployment maps\/tiles: spec\.replicas 2 → 3/);
    assert.match(
      textOf(await readRecording('scaled-stuck-late.db.gz', {})),
      /· Deployment shop\/web: spec\.replicas changed/,
    );
  });

  it('is no all-clear for a namespace that does not exist', async () => {
    const { verdict } = whatChangedCapability.report(
      await readRecording('webhook-drain.db.gz', { namespace: 'paymnets' }),
    );
    assert.deepEqual([verdict.level, verdict.sentence], ['bad', 'There is no namespace paymnets']);
  });

  it('ranks above the counters of Patroni', () =>
    withSource(join(repositoryRoot, 'test/fixtures/programs/patroni.db.gz'), async source => {
      const text = textOf(await runToResult(whatChangedCapability, source, { since: '22' }));
      assert.match(text, /First\n(?:.*lines are shown.*\n)?.*Revision 32 · \S+config is no longer valid JSON/);
      assert.match(text, /Revision 40 · \S+leader has lost its lease, and no longer expires: pg1 → ghost/);
      assert.match(text, /Revision 34 · \S+leader was deleted by a client, not by its lease/);
      assert.doesNotMatch(text, /(xlog_location|optime) \d/);
      // Two states have only the last revision of a key.
      const two = await runToResult(
        whatChangedCapability,
        source,
        { from: 'file', since: '22' },
        { openSource: async () => source },
      );
      assert.match(textOf(two), /After revision 22 · /);
      assert.doesNotMatch(textOf(two), /Revision \d+ · /);
    }));
});
