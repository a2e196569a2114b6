import assert from 'node:assert/strict';
import { listFormats } from '#capabilities/answer';
import { blameCapability, whatChangedCapability, whyCapability } from '#capabilities/history/index';
import { presentItems } from '#core/base/collections';
import { hasCode } from '#core/base/errors';
import type { AuditEntry } from '#core/kubernetes/auditLog';
import { runToResult } from '#test/support/runInTest';
import { audited, keysOf, openRecordedLog, pathOf, readRecording, textOf, withSource } from './incidentTimelines';

describe('the cause of a recorded incident, after a compaction,', function () {
  this.timeout(60_000);

  it('has the deletions of an audit log where the history is compacted', async () => {
    const input = { since: '2026-12-27T12:47:50Z', writer: 'dmitri' };
    const timeline = await readRecording('quota-late.db.gz', input, audited('quota-late.audit.log.gz'));
    assert.match(textOf(timeline), /ConfigMap analytics\/release-notes-2025 was deleted \(probably user dmitri/);
    // The outage is the work of somebody else.
    assert.match(textOf(timeline), /▲ \d+ changes? w\w+ found\n +There are 2 other problems/);
    await assert.rejects(readRecording('quota-late.db.gz', input, audited('README.md')), error =>
      hasCode(error, 'file.unreadable'),
    );
  });

  it('compares a template with the one that was rolled back to, and has the deletion of the namespace', () =>
    withSource(pathOf('rolled-back-twice.db.gz'), async source => {
      const why = async (key: string) =>
        textOf(await runToResult(whyCapability, source, { key, all: true }, audited('rolled-back-twice.audit.log.gz')));
      assert.match(await why('/registry/deployments/shop/img'), /image img:1 → broken:3/);
      assert.match(await why('/registry/statefulsets/db/pg'), /Namespace db.*it is back/);
    }));

  it('has the first rollout of a ReplicaSet that was used again, and takes none of its steps for a scaling', async () => {
    const text = textOf(await readRecording('reused-late.db.gz', { all: true, namespace: 'shop' }));
    assert.match(text, /calm:2 → calm:3.*calm:3 → calm:2.*03:31:54 · [^\n]*calm:1 → calm:2/s);
    assert.doesNotMatch(text, /spec\.replicas/);
  });

  it('says that a ConfigMap was written after its last audited edit', async () => {
    const text = textOf(
      await readRecording('restored-audited.db.gz', { all: true }, audited('restored-audited.audit.log.gz')),
    );
    assert.match(text, /Likely cause: ConfigMap shop\/cart was changed.*shop\/cart may have had different values/s);
  });

  it('has the rollout that a rollback has undone, and does not fold it', async () => {
    const timeline = await readRecording('restored-audited.db.gz', { limit: 20 });
    assert.match(textOf(timeline), /04:13:20 · Deployment shop\/api: .*api:1 → reg\/api:broken/);
  });

  it('shows the rollback of a listed rollout, whatever the limit is', async () => {
    const text = textOf(await readRecording('reused-late.db.gz', { limit: 2 }));
    assert.match(text, /calm:2 → calm:3.*calm:3 → calm:2/s);
    assert.doesNotMatch(text, /calm:1/);
    const oneLine = textOf(await readRecording('reused-late.db.gz', { limit: 1 }));
    assert.match(oneLine, /calm:3 → calm:2/);
    assert.doesNotMatch(oneLine, /calm:2 → calm:3/);
  });

  it('has no trigger if the time at which Pods were lost is unknown', async () => {
    const text = textOf(await readRecording('pods-deleted-late.db.gz', { all: true }));
    assert.match(text, /Likely cause of: Deployment shop\/fine: 2 Pods not created.*fine:3 → fine:2/s);
    assert.doesNotMatch(text, /Trigger/);
  });

  it('can be older than a span that begins with its trigger', async () => {
    const since = async (time: string) =>
      textOf(
        await readRecording(
          'restored-audited.db.gz',
          { since: `2027-01-01T${time}Z` },
          audited('restored-audited.audit.log.gz'),
        ),
      );
    assert.match(await since('04:13:40'), /The cause can be older than this span/);
    assert.doesNotMatch(await since('04:13:00'), /The cause can be older/);
  });

  it('puts a namespace first whose deletion only an audit log has', async () => {
    const log = openRecordedLog('quota-late.audit.log.gz');
    const deletion = (await log.read(({ name }) => name === 'release-notes-2025')).at(-1) ?? assert.fail();
    log.read = async () => [{ ...deletion, resource: 'namespaces', namespace: '', name: 'gone' }];
    const input = { since: '2026-12-27T12:47:50Z', resource: 'namespaces' };
    assert.match(
      textOf(await readRecording('quota-late.db.gz', input, { findAuditLog: async () => log })),
      /▲ Namespace gone was deleted/,
    );
  });

  it('names everybody who has used the tool of a compacted change, and says that a deleted object is back', async () => {
    const input = { since: '2026-12-27T12:00:00Z', all: true, limit: 200 };
    const log = openRecordedLog('quota-late.audit.log.gz');
    const entries = await log.read(() => true);
    const { lines } = await readRecording('quota-late.db.gz', input, { findAuditLog: async () => log });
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
      textOf(await readRecording('quota-late.db.gz', { ...input, writer }, { findAuditLog: async () => log }));
    assert.match(await textBy('bob'), new RegExp(`or earlier · .*at least one of .*bob or ${last.user}`));
    assert.match(await textBy('kubectl-other'), /probably user ana, by kubectl-other/);
    assert.match(await textBy('dave'), /it is back, or that was a dry run \(probably user dave/);
  });

  it('has the time and the user of a compacted release, and no revision that is not its own', async () => {
    const input = { since: '2026-12-28T03:47:22Z', writer: 'gitlab-deployer', namespace: 'payments' };
    const timeline = await readRecording('memory-late.db.gz', input, audited('memory-late.audit.log.gz'));
    assert.match(textOf(timeline), /03:47:28 · Deployment payments\/ledger: .*probably user gitlab-deployer/);
    const [line] = JSON.parse(String(listFormats(whatChangedCapability, timeline)[0]?.write())).lines;
    assert.deepEqual([line.revision, line.readableAt], [undefined, String(timeline.until)]);
  });

  it('blames neither a restored namespace, nor an Event of its restore, nor a removed taint', async () => {
    const timeline = await readRecording('repaired-late.db.gz', {}, audited('repaired-late.audit.log.gz'));
    const causes = timeline.lines.filter(
      ({ role, cause }) => role === 'likely' || (role && cause.object?.kind === 'Node'),
    );
    // The audit log does not say which label of the node was changed.
    assert.deepEqual(
      causes.map(({ role, cause }) => `${role} ${cause.user?.names}`),
      ['likely ivan', 'possible mallory'],
    );
    assert.doesNotMatch(textOf(timeline), /not ?allocated/i);
  });

  it('includes an earlier rollout that has not worked either, to which a rollback would return', async () => {
    const text = textOf(await readRecording('two-images-late.db.gz', { namespace: 'shop' }));
    assert.match(text, /nginx:broken → nginx:broken2 .*\n *Likely cause/);
    assert.match(text, /nginx:1\.25 → nginx:broken .*\n *Possible cause/);
  });

  it('is not a label of a node with which the Pods have run, nor a new variable', async () => {
    for (const context of [{}, audited('node-pools.audit.log.gz')]) {
      const tainted = await readRecording('node-pools-late.db.gz', { namespace: 'taint' }, context);
      assert.match(textOf(tainted), /First\n.*worker-2: spec\.taints changed.*\n *Likely cause/);
      const unlabeled = await readRecording('node-pools-late.db.gz', { namespace: 'pvc' }, context);
      assert.deepEqual(keysOf(unlabeled, 'likely'), []);
      assert.deepEqual(
        keysOf(unlabeled, 'possible'),
        presentItems(['findAuditLog' in context && 'minions/worker-1', 'minions/worker-2']),
      );
      assert.doesNotMatch(textOf(unlabeled), /Trigger: .*env/);
    }
  });

  it('can be older than the time that its manager has recorded', async () => {
    const text = textOf(await readRecording('quota-labeled-late.db.gz', {}));
    assert.match(text, /First\n.*17:03:59 or earlier · ResourceQuota .*spec\.hard.*\n *Possible cause/);
  });

  it('is a binding whose deletion is compacted, but only for the Pods that nothing else explains', async () => {
    const timeline = await readRecording('binding-late.db.gz', {});
    const line = timeline.lines.find(({ cause }) => cause.object?.kind === 'ClusterRoleBinding');
    assert.deepEqual([line?.role, line?.problems.map(({ object }) => object.name)], ['likely', ['late']]);
    assert.ok(keysOf(timeline, 'likely').includes('serviceaccounts/shop/mailer'));
    assert.match(textOf(timeline), /Possible cause: ConfigMap shop\/cfg .* Also found: ClusterRoleBinding/);
  });

  it('is found between two states if the later one is compacted, without a claim about the order', () =>
    withSource(pathOf('binding-before.db.gz'), async earlier => {
      const timeline = await readRecording('binding-late.db.gz', { from: 'file' }, { openSource: async () => earlier });
      assert.match(
        textOf(timeline),
        /replicaset-controller was deleted\n *Likely cause of: Deployment shop\/late: [^,]+\n/,
      );
      assert.deepEqual(keysOf(timeline, 'before'), []);
    }));

  it('is not ruled out by blame after a restore and a compaction', () =>
    withSource(pathOf('binding-late.db.gz'), async source => {
      const { notes } = await runToResult(blameCapability, source, { key: '/registry/configmaps/shop/cfg' });
      assert.match(notes.join(), /written 3 times .* restored appears with its original writer/);
    }));

  it('can be a ConfigMap that was edited again with the same tool, but no policy of unrelated Pods', async () => {
    const causes = keysOf(await readRecording('edited-again-late.db.gz', {}), 'possible');
    assert.equal(causes[0], 'configmaps/shop/cart');
    assert.doesNotMatch(causes.join(), /networkpolicies/);
  });

  it('keeps the manager of a compacted scaling after a later rollout', async () => {
    assert.match(
      textOf(await readRecording('scaled-late.db.gz', { all: true })),
      /replicas 2 → 3 \(managed by kubectl\)/,
    );
  });

  it('can be a Service that was created again with a wrong selector', async () => {
    const text = textOf(await readRecording('recreated-late.db.gz', {}));
    assert.match(text, /Service shop\/web: no ready endpoint\n *Possible cause: Service shop\/web was created/);
  });

  it('does not give a Deployment the numbers of one ReplicaSet of its stuck rollout', async () => {
    const text = textOf(await readRecording('recreated-late.db.gz', { all: true, limit: 200 }));
    assert.match(text, /20:29:30 · Deployment shop\/web: spec.replicas changed/);
    assert.match(text, /20:30:54 · Deployment shop\/web: spec.replicas changed/);
    assert.doesNotMatch(text, /spec.replicas \d/);
  });

  it('does not date a compacted rollback by a later annotation', async () => {
    const text = textOf(await readRecording('annotated-late.db.gz', { all: true }));
    assert.match(text, /21:13:19 · Deployment shop\/r1: \S+ nginx:2 → nginx:1 \(by kubectl\)/);
  });

  it('is still found after a restore has replaced its record, and is no key that Kubernetes does not read', async () => {
    const restored = textOf(await readRecording('restored-late.db.gz', { namespace: 'cfg' }));
    assert.match(restored, /17:20:27 · ConfigMap cfg\/conf: data\.DB_HOST changed.*\n *Likely cause/);
    assert.doesNotMatch(
      textOf(await readRecording('restored-late.db.gz', { namespace: 'port' })),
      /Service port\/web was deleted/,
    );
  });

  it('is unknown for a Pod that is gone although the status of its ReplicaSet still counts it', async () => {
    const text = textOf(await readRecording('pod-lost-late.db.gz', {}));
    assert.match(text, /Deployment port\/web: 1 Pod not created\n *No change that was found explains it/);
  });

  it('gives no all-clear for any object while a controller has no rights', () =>
    withSource(pathOf('restored-late.db.gz'), async source => {
      const why = async (namespace: string) =>
        textOf(await runToResult(whyCapability, source, { key: `/registry/deployments/${namespace}/web` }));
      assert.match(
        await why('img'),
        /^▲ Deployment img\/web .* control plane has a problem\n.*Also found: ClusterRoleBinding.*status can be outdated/m,
      );
      assert.ok(
        whyCapability.fails?.(await runToResult(whyCapability, source, { key: '/registry/deployments/img/web' })),
      );
      assert.match(textOf(await runToResult(whatChangedCapability, source, { limit: 1 })), /status can be outdated/);
      assert.match(await why('cfg'), /Likely cause: ConfigMap.* ClusterRoleBinding \S+ was deleted/);
    }));

  it('is no write at the very start of the span, for a problem that is minutes older', async () => {
    const { lines } = await readRecording('restored-late.db.gz', {});
    const deletion = lines.find(({ cause }) => cause.object?.kind === 'ClusterRoleBinding') ?? assert.fail();
    const timeline = await readRecording('restored-late.db.gz', {
      since: String(deletion.revision - 1n),
      namespace: 'quota',
    });
    assert.deepEqual([timeline.problems[0]?.symptom, keysOf(timeline, 'likely')], ['notCreated', []]);
  });

  it('does not fold a compacted rollback, which is all that is left of its incident', async () => {
    assert.match(
      textOf(await readRecording('drained-twice.db.gz', { limit: 200 })),
      /· Deployment img\/web: .*broken\S* → /,
    );
  });

  it('can be a ConfigMap whose edit and restore are both compacted, but not nodes on which the Pods do not run', async () => {
    const text = textOf(await readRecording('restored-later.db.gz', { namespace: 'cm' }));
    assert.match(text, /First\n.*ConfigMap cm\/cfg may have had different values.*\n *Possible cause/);
    assert.doesNotMatch(text, /spec\.(unschedulable|taints)/);
  });

  it('does not date a problem by the warnings of Pods that have long been ready', async () => {
    const timeline = await readRecording('claim-late.db.gz', { since: '2026-12-28T07:36:36Z' });
    assert.match(
      textOf(timeline),
      /wiki\/data was deleted.*\n.*Likely cause of: .*Deployment wiki\/app: 1 Pod not scheduled/,
    );
  });

  it('does not give a scaling to the writer of an annotation in the same second', async () => {
    const timeline = await readRecording('runtime-late.db.gz', { since: '2026-12-28T07:41:02Z' });
    assert.match(textOf(timeline), /Trigger: .*sandbox\/app: spec.replicas 2 → 4 \(managed by kubectl\)/);
    assert.doesNotMatch(textOf(timeline), /2 → 4.*kubectl-annotate/);
  });
});
