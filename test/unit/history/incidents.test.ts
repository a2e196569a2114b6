import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { RunContext } from '../../../src/capabilities/capability';
import {
  blameCapability,
  historyCapability,
  type Story,
  type StoryInput,
  whatChangedCapability,
  whyCapability,
} from '../../../src/capabilities/history';
import { resolveName } from '../../../src/capabilities/search/resolveName';
import type { Source } from '../../../src/capabilities/source';
import { hasCode } from '../../../src/core/base/errors';
import { keyText } from '../../../src/core/keyspace/keyText';
import type { AuditEntry } from '../../../src/core/kubernetes/audit/auditLog';
import { textOfReport } from '../../../src/report/writers/reportText';
import { openAuditLog } from '../../../src/sources/material';
import { openFileSource } from '../../../src/sources/openFileSource';
import { repositoryRoot } from '../../support/repositoryRoot';

const pathOf = (name: string) => join(repositoryRoot, 'test/fixtures/incidents', name);
const textOf = (story: Story) => textOfReport(whatChangedCapability.report(story));
const keysOf = ({ lines }: Story, role: string) =>
  lines.filter(line => line.role === role).map(({ cause }) => keyText(cause.key).replace('/registry/', ''));
const audited = (name: string): RunContext => ({
  auditLog: openAuditLog([pathOf(name)], new AbortController().signal),
});

async function withSource<T>(path: string, use: (source: Source) => Promise<T>): Promise<T> {
  const source = await openFileSource(path);
  return use(source).finally(() => source.close());
}

const storyOf = (name: string, input: StoryInput, context: RunContext = {}) =>
  withSource(pathOf(name), source => whatChangedCapability.run(source, input, context));

/** The start of the span, the key of the cause, and what the report says about it. */
const incidents: Readonly<Record<string, readonly [string, string, RegExp]>> = {
  'preemption.tar.gz': [
    '26T12:14:01',
    'deployments/ops/trainer',
    /user ci\b.*\n.*Pods preempted[\s\S]*higher priority/,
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
    /couldn't find key[\s\S]*Trigger: .*Pod \S+ was deleted/,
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
    /Likely cause of: [^,]+: 3 Pods crashing \(OOMKilled\)\n/,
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

describe('the cause of a recorded incident', function () {
  this.timeout(60_000);

  for (const [name, [since, key, expected]] of Object.entries(incidents)) {
    it(`is the first line of ${name}, and its only cause`, async () => {
      const story = await storyOf(name, { since: `2026-12-${since}Z` }, name.endsWith('.tar.gz') ? audited(name) : {});
      const text = textOf(story);
      assert.deepEqual(
        [story.lines[0]?.role, keysOf(story, 'likely'), keysOf(story, 'possible')],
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
      const story = await whatChangedCapability.run(
        source,
        { from: 'earlier', since: '2026-12-26T12:14:01Z', all: true, limit: 50 },
        context,
      );
      const changes = story.lines.filter(
        ({ cause }) => cause.action === 'changed' && cause.object?.kind === 'ConfigMap',
      );
      assert.ok(changes.length > 0 && changes.every(({ cause }) => cause.user), textOf(story));
    }));

  it('is only possible if a second change fits, and no message decides', async () => {
    const story = await storyOf('egress-busy.db.gz', { since: '41959' });
    assert.deepEqual(
      [keysOf(story, 'likely'), keysOf(story, 'possible')],
      [[], ['networkpolicies/card-vault/restrict-egress', 'deployments/card-vault/tokenizer']],
    );
  });

  it('is not dated by a failure that the same ReplicaSet had at its creation', async () => {
    const story = await storyOf('quota-young.db.gz', { namespace: 'billing' });
    assert.match(
      textOf(story),
      /ResourceQuota billing\/q was created.*\n *Likely cause of[\s\S]*Trigger: .*replicas 2 → 4/,
    );
    assert.deepEqual(
      keysOf(story, 'likely').filter(key => key.startsWith('deployments')),
      [],
    );
  });

  it('has not ended only because it began before the span', async () => {
    assert.match(
      textOf(await storyOf('several.db.gz', { since: '1612', namespace: 'sa' })),
      /▲ Deployment sa\/web: 1 Pod not created \(FailedCreate\)/,
    );
    assert.match(
      textOf(await storyOf('several.db.gz', { since: '1754', namespace: 'sa' })),
      /▲ Deployment sa\/web: 1 Pod not created/,
    );
  });

  it('counts preempted Pods once, and does not credit an annotation with their replacements', async () => {
    const { harms, lines } = await storyOf('several.db.gz', { since: '1287', namespace: 'pre' });
    assert.deepEqual(
      harms.filter(({ symptom }) => symptom === 'preempted').map(({ pods }) => pods),
      [2],
    );
    assert.deepEqual(
      lines.find(({ cause }) => cause.writer === 'kubectl-annotate')?.effects.map(({ kind }) => kind),
      ['ReplicaSet'],
    );
  });

  it('is the controller manager that still waits for its Lease after a restore', async () => {
    const story = await storyOf('after-restore.db.gz', { namespace: 'calm' });
    assert.deepEqual(keysOf(story, 'likely'), ['leases/kube-system/kube-controller-manager']);
  });

  it('estimates no time before that of an earlier revision', async () => {
    const { lines } = await storyOf('several.db.gz', { since: '500', all: true, limit: 100 });
    for (const { revision, time = Number.NaN } of lines.filter(
      line => !line.isTimeExact && line.cause.action !== 'missing',
    )) {
      assert.ok(
        !lines.some(each => each.isTimeExact && each.revision < revision && (each.time ?? 0) > time),
        String(revision),
      );
    }
  });

  it('is kept by a filter for the namespace that it has harmed', async () => {
    const story = await storyOf('binding-removed.tar.gz', { since: '497', namespace: 'shop' });
    assert.match(keysOf(story, 'likely').join(), /^clusterrolebindings/);
    assert.doesNotMatch(textOf(story), /grafana|wordpress/);
  });

  it('is found for one object, through the harm of others', () =>
    withSource(pathOf('dns-busy.db.gz'), async source => {
      const why = async (name: string) =>
        whyCapability.run(source, { key: keyText((await resolveName(source, name)).key) }, {});
      const story = await why('svc/login -n accounts');
      assert.deepEqual(
        [keysOf(story, 'likely'), whyCapability.fails?.(story)],
        [['configmaps/kube-system/coredns'], true],
      );
      const healthy = await why('/registry/deployments/monitoring/grafana');
      assert.match(textOf(healthy), /no trouble with Deployment monitoring\/grafana/);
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

  it('has the deletions of an audit log where the history is compacted', async () => {
    const input = { since: '2026-12-27T12:47:50Z', writer: 'dmitri' };
    const story = await storyOf('quota-late.db.gz', input, audited('quota-late.audit.log.gz'));
    assert.match(textOf(story), /ConfigMap analytics\/release-notes-2025 was deleted \(probably user dmitri/);
    // The outage is the work of somebody else.
    assert.match(textOf(story), /▲ \d+ changes? w\w+ found\n +Other signs of harm/);
    await assert.rejects(storyOf('quota-late.db.gz', input, audited('README.md')), error =>
      hasCode(error, 'file.unreadable'),
    );
  });

  it('puts a namespace first whose deletion only an audit log has', async () => {
    const log = audited('quota-late.audit.log.gz').auditLog ?? assert.fail();
    const deletion = (await log.read(({ name }) => name === 'release-notes-2025')).at(-1) ?? assert.fail();
    log.read = async () => [{ ...deletion, resource: 'namespaces', namespace: '', name: 'gone' }];
    const input = { since: '2026-12-27T12:47:50Z', resource: 'namespaces' };
    assert.match(textOf(await storyOf('quota-late.db.gz', input, { auditLog: log })), /▲ Namespace gone was deleted/);
  });

  it('names everybody who has used the tool of a compacted change, and says that a deleted object is back', async () => {
    const input = { since: '2026-12-27T12:00:00Z', all: true, limit: 200 };
    const log = audited('quota-late.audit.log.gz').auditLog ?? assert.fail();
    const entries = await log.read(() => true);
    const { lines } = await storyOf('quota-late.db.gz', input, { auditLog: log });
    const { cause } =
      lines.find(({ cause }) => cause.isVague && cause.fields.length > 1 && cause.user) ?? assert.fail();
    const last =
      entries.findLast(each => each.name === cause.object?.name && each.manager === cause.writer) ?? assert.fail();
    const earlier = (user: string, action: AuditEntry['action'], by: number) => ({
      ...last,
      user,
      action,
      from: last.from - by,
      to: last.to - by,
    });
    const overwritten = { ...earlier('ana', 'changed', 300), manager: 'kubectl-other' };
    const added = [earlier('dave', 'deleted', 9000), earlier('bob', 'changed', 1500), overwritten];
    log.read = async () => [...entries, ...added].sort((a, b) => a.from - b.from);
    const textBy = async (writer: string) =>
      textOf(await storyOf('quota-late.db.gz', { ...input, writer }, { auditLog: log }));
    assert.match(await textBy('bob'), new RegExp(`or earlier · .*at least one of .*bob or ${last.user}`));
    assert.match(await textBy('kubectl-other'), /probably user ana, by kubectl-other/);
    assert.match(await textBy('dave'), /it is back, or that was a dry run \(probably user dave/);
  });

  it('has the time and the user of a compacted release, and no revision that is not its own', async () => {
    const input = { since: '2026-12-28T03:47:22Z', writer: 'gitlab-deployer', namespace: 'payments' };
    const story = await storyOf('memory-late.db.gz', input, audited('memory-late.audit.log.gz'));
    assert.match(textOf(story), /03:47:28 · Deployment payments\/ledger: .*probably user gitlab-deployer/);
    const [line] = JSON.parse(String(whatChangedCapability.formats?.[0]?.write(story))).lines;
    assert.deepEqual([line.revision, line.readableAt], [undefined, String(story.until)]);
  });

  it('blames neither a restored namespace, nor an Event of its restore, nor a removed taint', async () => {
    const story = await storyOf('repaired-late.db.gz', {}, audited('repaired-late.audit.log.gz'));
    const causes = story.lines.filter(
      ({ role, cause }) => role === 'likely' || (role && cause.object?.kind === 'Node'),
    );
    // The audit log does not say which label of the node was changed.
    assert.deepEqual(
      causes.map(({ role, cause }) => `${role} ${cause.user?.names}`),
      ['likely ivan', 'possible mallory'],
    );
    assert.doesNotMatch(textOf(story), /not ?allocated/i);
  });

  it('says what a drain or a rollout waits for, instead of no trouble', () =>
    withSource(pathOf('direct-writes.db.gz'), async source => {
      const why = (key: string) => whyCapability.run(source, { key: `/registry/${key}` }, {});
      assert.match(textOf(await why('poddisruptionbudgets/pdb/web')), /pdb\/web allows no eviction now/);
      assert.match(
        textOf(await why('minions/worker-3')),
        /worker-3 is cordoned.*\n.*allow no eviction now: pdb\/web\./,
      );
      assert.doesNotMatch(textOf(await why('poddisruptionbudgets/pdb/web')), /default was created/);
      assert.match(textOf(await why('deployments/pdb/web')), /has a Pod on a cordoned node/);
      const ofNamespace = await whatChangedCapability.run(source, { namespace: 'pdb' }, {});
      assert.match(textOf(ofNamespace), /Node worker-3: spec.unschedulable/);
      const ignored = await why('deployments/rbac/web');
      // Its controller has not tried the new image.
      assert.deepEqual([ignored.focusState, keysOf(ignored, 'possible')], ['rollingOut', []]);
      assert.equal((await why('deployments/port/web')).focusState, undefined);
    }));

  it('gives a restore neither the user of the request before it, nor the time of the original', () =>
    withSource(pathOf('direct-writes.db.gz'), async source => {
      const context = audited('direct-writes.audit.log.gz');
      const { writes } = await historyCapability.run(source, { key: '/registry/configmaps/port/cfg' }, context);
      assert.deepEqual(
        writes.items.slice(0, 2).map(({ user }) => user?.names),
        [undefined, ['alice']],
      );
      const story = await whatChangedCapability.run(source, { namespace: 'port' }, context);
      assert.match(textOf(story), /data\.db alice → pg \(writer not recorded\)/);
      const blame = await blameCapability.run(source, { key: '/registry/configmaps/img/cfg' }, context);
      assert.match(textOfReport(blameCapability.report(blame)), /unknown writer .* 14:38:22 UTC\n.*data\.db/);
    }));

  it('includes an earlier rollout that has not worked either, to which a rollback would return', async () => {
    const text = textOf(await storyOf('two-images-late.db.gz', { namespace: 'shop' }));
    assert.match(text, /nginx:broken → nginx:broken2 .*\n *Likely cause/);
    assert.match(text, /nginx:1\.25 → nginx:broken .*\n *Possible cause/);
  });

  it('is not a label of a node with which the Pods have run, nor a new variable', async () => {
    for (const context of [{}, audited('node-pools.audit.log.gz')]) {
      const tainted = await storyOf('node-pools-late.db.gz', { namespace: 'taint' }, context);
      assert.match(textOf(tainted), /First\n.*worker-2: spec\.taints changed.*\n *Likely cause/);
      const unlabeled = await storyOf('node-pools-late.db.gz', { namespace: 'pvc' }, context);
      assert.deepEqual(keysOf(unlabeled, 'likely'), []);
      assert.deepEqual(keysOf(unlabeled, 'possible'), [
        ...('auditLog' in context ? ['minions/worker-1'] : []),
        'minions/worker-2',
      ]);
      assert.doesNotMatch(textOf(unlabeled), /Trigger: .*env/);
    }
  });

  it('can be older than the time that its manager has recorded', async () => {
    const text = textOf(await storyOf('quota-labeled-late.db.gz', {}));
    assert.match(text, /First\n.*17:03:59 or earlier · ResourceQuota .*spec\.hard.*\n *Possible cause/);
  });

  it('is listed once, with its user, if it comes before the first Lease of the span', async () => {
    for (const [namespace, user] of Object.entries({ zero: 'dave', sa: 'carol' })) {
      const story = await storyOf('node-pools.db.gz', { since: '839', namespace }, audited('node-pools.audit.log.gz'));
      const [first] = story.lines;
      assert.deepEqual([first?.role, first?.cause.user?.names, keysOf(story, 'possible')], ['likely', [user], []]);
    }
  });

  it('lists other changes before it repeats the triggers of many causes', async () => {
    const { lines } = await storyOf('node-pools.db.gz', { limit: 200 });
    const roles = lines.map(({ role }) => role);
    assert.ok(roles.indexOf(undefined) < roles.indexOf('trigger'), roles.join());
  });

  it('is a binding whose deletion is compacted, but only for the Pods that nothing else explains', async () => {
    const story = await storyOf('binding-late.db.gz', {});
    const line = story.lines.find(({ cause }) => cause.object?.kind === 'ClusterRoleBinding');
    assert.deepEqual([line?.role, line?.harms.map(({ object }) => object.name)], ['likely', ['late']]);
    assert.ok(keysOf(story, 'likely').includes('serviceaccounts/shop/mailer'));
    assert.match(textOf(story), /Possible cause: ConfigMap shop\/cfg .* Also found: ClusterRoleBinding/);
  });

  it('is found between two states if the later one is compacted, without a claim about the order', () =>
    withSource(pathOf('binding-before.db.gz'), async earlier => {
      const story = await storyOf('binding-late.db.gz', { from: 'file' }, { openSource: async () => earlier });
      assert.match(
        textOf(story),
        /replicaset-controller was deleted\n *Likely cause of: Deployment shop\/late: [^,]+\n/,
      );
      assert.deepEqual(keysOf(story, 'before'), []);
    }));

  it('is not ruled out by blame after a restore and a compaction', () =>
    withSource(pathOf('binding-late.db.gz'), async source => {
      const { notes } = await blameCapability.run(source, { key: '/registry/configmaps/shop/cfg' }, {});
      assert.match(notes.join(), /written 3 times .* restored appears with its original writer/);
    }));

  it('can be a ConfigMap that was edited again with the same tool, but no policy of unrelated Pods', async () => {
    const causes = keysOf(await storyOf('edited-again-late.db.gz', {}), 'possible');
    assert.equal(causes[0], 'configmaps/shop/cart');
    assert.doesNotMatch(causes.join(), /networkpolicies/);
  });

  it('is not the ReplicaSet of a Deployment whose creation is just before the span', async () => {
    const story = await storyOf('scaled-preemptor.db.gz', { since: '2026-12-31T20:14:03Z' });
    assert.ok(keysOf(story, 'likely').includes('deployments/shop/urgent'));
    assert.doesNotMatch(keysOf(story, 'possible').join(), /replicasets/);
  });

  it('is unknown for every harm from before the span, and the report lists or counts all of them', async () => {
    const story = await storyOf('node-pools.db.gz', { since: '1245' });
    const unexplained = story.harms.filter(({ isExplained }) => !isExplained);
    const [, listed = ''] = textOf({ ...story, omittedHarms: 3 }).split('Without a Known Cause');
    assert.ok(unexplained.length > 5);
    assert.equal(listed.match(/[▲•]/g)?.length, unexplained.length);
    assert.match(listed, /not listed: 3\./);
  });

  it('gets no all-clear although it is well itself', () =>
    withSource(pathOf('node-pools.db.gz'), async source => {
      for (const key of ['/registry/minions/worker-2', '/registry/configmaps/cfg/app']) {
        const text = textOf(await whyCapability.run(source, { key }, {}));
        assert.match(text, /has probably harmed other objects.*Likely cause of: Deployment (taint|cfg)\/web/s);
      }
    }));

  it('keeps the manager of a compacted scaling after a later rollout', async () => {
    assert.match(textOf(await storyOf('scaled-late.db.gz', { all: true })), /replicas 2 → 3 \(managed by kubectl\)/);
  });

  it('can be a Service that was created again with a wrong selector', async () => {
    const text = textOf(await storyOf('recreated-late.db.gz', {}));
    assert.match(text, /Service shop\/web: no ready endpoint\n *Possible cause: Service shop\/web was created/);
  });

  it('does not give a Deployment the numbers of one ReplicaSet of its stuck rollout', async () => {
    const text = textOf(await storyOf('recreated-late.db.gz', { all: true, limit: 200 }));
    assert.match(text, /20:30:54 · Deployment shop\/web: spec.replicas changed/);
    assert.doesNotMatch(text, /spec.replicas \d/);
  });

  it('does not date a compacted rollback by a later annotation', async () => {
    const text = textOf(await storyOf('annotated-late.db.gz', { all: true }));
    assert.match(text, /21:13:19 · Deployment shop\/r1: \S+ nginx:2 → nginx:1 \(by kubectl\)/);
  });

  it('is no change from before a span that begins at a revision', async () => {
    const story = await storyOf(
      'node-pools.db.gz',
      { since: '900', all: true, limit: 200 },
      audited('node-pools.audit.log.gz'),
    );
    assert.deepEqual(
      story.lines.filter(({ cause }) => cause.isRecorded && cause.action !== 'missing'),
      [],
    );
  });

  it('is still found after a restore has replaced its record, and is no key that Kubernetes does not read', async () => {
    const restored = textOf(await storyOf('restored-late.db.gz', { namespace: 'cfg' }));
    assert.match(restored, /17:20:27 · ConfigMap cfg\/conf: data\.DB_HOST changed.*\n *Likely cause/);
    assert.doesNotMatch(
      textOf(await storyOf('restored-late.db.gz', { namespace: 'port' })),
      /Service port\/web was deleted/,
    );
  });

  it('is unknown for a Pod that is gone although the status of its ReplicaSet still counts it', async () => {
    const text = textOf(await storyOf('pod-lost-late.db.gz', {}));
    assert.match(text, /Deployment port\/web: 1 Pod not created\n *No change that was found explains it/);
  });

  it('gives no all-clear for any object while a controller has no rights', () =>
    withSource(pathOf('restored-late.db.gz'), async source => {
      const why = async (namespace: string) =>
        textOf(await whyCapability.run(source, { key: `/registry/deployments/${namespace}/web` }, {}));
      assert.match(
        await why('img'),
        /^▲ Deployment img\/web .* control plane has a problem\n.*Also found: ClusterRoleBinding.*status can be outdated/m,
      );
      assert.ok(whyCapability.fails?.(await whyCapability.run(source, { key: '/registry/deployments/img/web' }, {})));
      assert.match(textOf(await whatChangedCapability.run(source, { limit: 1 }, {})), /status can be outdated/);
      assert.match(await why('cfg'), /Likely cause: ConfigMap.* ClusterRoleBinding \S+ was deleted/);
    }));

  it('includes a later cordon that keeps Pods waiting, and no cordon that was lifted', async () => {
    const causesIn = async (namespace: string, until?: string) =>
      (await storyOf('drained-twice.db.gz', { namespace, until })).lines
        .filter(({ role, cause }) => /^(likely|possible)$/.test(role ?? '') && cause.object?.kind !== 'PriorityClass')
        .map(({ role, cause }) => [role, cause.object?.name, ...cause.fields.map(({ what }) => what)].join(' '));
    assert.equal((await causesIn('pre', '1669'))[0], 'possible worker-3 changed');
    assert.deepEqual(await causesIn('pre', '1849'), ['likely big', 'possible worker-3 added']);
    assert.deepEqual(await causesIn('drain'), ['likely worker-3 added']);
  });

  it('is no write at the very start of the span, for a harm that is minutes older', async () => {
    const { lines } = await storyOf('restored-late.db.gz', {});
    const deletion = lines.find(({ cause }) => cause.object?.kind === 'ClusterRoleBinding') ?? assert.fail();
    const story = await storyOf('restored-late.db.gz', { since: String(deletion.revision - 1n), namespace: 'quota' });
    assert.deepEqual([story.harms[0]?.symptom, keysOf(story, 'likely')], ['notCreated', []]);
  });

  it('does not fold a compacted rollback, which is all that is left of its incident', async () => {
    assert.match(textOf(await storyOf('drained-twice.db.gz', { limit: 200 })), /· Deployment img\/web: .*broken\S* → /);
  });

  it('can be a ConfigMap whose edit and restore are both compacted, but not nodes on which the Pods do not run', async () => {
    const text = textOf(await storyOf('restored-later.db.gz', { namespace: 'cm' }));
    assert.match(text, /First\n.*ConfigMap cm\/cfg may have had different values.*\n *Possible cause/);
    assert.doesNotMatch(text, /spec\.(unschedulable|taints)/);
  });

  it('does not date a harm by the warnings of Pods that have long been ready', async () => {
    const story = await storyOf('claim-late.db.gz', { since: '2026-12-28T07:36:36Z' });
    assert.match(
      textOf(story),
      /wiki\/data was deleted.*\n.*Likely cause of: .*Deployment wiki\/app: 1 Pod not scheduled/,
    );
  });

  it('does not give a scaling to the writer of an annotation in the same second', async () => {
    const story = await storyOf('runtime-late.db.gz', { since: '2026-12-28T07:41:02Z' });
    assert.match(textOf(story), /Trigger: .*sandbox\/app: spec.replicas 2 → 4 \(managed by kubectl\)/);
    assert.doesNotMatch(textOf(story), /2 → 4.*kubectl-annotate/);
  });

  it('begins with what is unwell now, and offers no way back to before a repair', async () => {
    const story = await storyOf('one-after-another.db.gz', {});
    assert.match(whatChangedCapability.report(story).verdict.sentence, /^Deployment \S+: its controller has not acted/);
    const preemption = textOf(await storyOf('one-after-another.db.gz', { until: '654' }));
    assert.match(preemption, /hog\/hog was deleted.*\n.*Has probably ended/);
    assert.doesNotMatch(preemption, /snapshot rebuild/);
  });

  it('is no all-clear for a namespace that does not exist', async () => {
    const { verdict } = whatChangedCapability.report(await storyOf('webhook-drain.db.gz', { namespace: 'paymnets' }));
    assert.deepEqual([verdict.level, verdict.sentence], ['bad', 'There is no namespace paymnets']);
  });

  it('ranks above the counters of Patroni', () =>
    withSource(join(repositoryRoot, 'test/fixtures/programs/patroni.db.gz'), async source => {
      const text = textOf(await whatChangedCapability.run(source, { since: '22' }, {}));
      assert.match(text, /First\n.*Revision 32 · \S+config is no longer valid JSON/);
      assert.match(text, /Revision 40 · \S+leader has lost its lease, and no longer expires: pg1 → ghost/);
      assert.match(text, /Revision 34 · \S+leader was deleted\n/);
      assert.doesNotMatch(text, /(xlog_location|optime) \d/);
      // Two states have only the last revision of a key.
      const two = await whatChangedCapability.run(
        source,
        { from: 'file', since: '22' },
        { openSource: async () => source },
      );
      assert.match(textOf(two), /After revision 22 · /);
      assert.doesNotMatch(textOf(two), /Revision \d+ · /);
    }));
});
