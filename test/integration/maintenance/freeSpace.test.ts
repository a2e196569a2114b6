import assert from 'node:assert/strict';
import { freeSpaceView } from '#capabilities/maintenance/operations/freeSpaceView';
import { defragmentCapability } from '#capabilities/maintenance/operations/stepCapabilities';
import { clusterSource } from '#capabilities/source';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { collectFacts } from '#core/health/collectFacts';
import { checkPlan } from '#core/operations/awaitCluster';
import { planFreeSpace, planOf } from '#core/operations/planFreeSpace';
import { runPlan } from '#core/operations/runPlan';
import { fillQuota, rejectsWith, type StartEtcdOptions, startEtcd, withEtcd } from '#test/support/etcd/index';
import { keepWriting } from '#test/support/etcd/keepWriting';
import { onceConnected } from '#test/support/etcd/startEtcd';
import { eventually } from '#test/support/eventually';
import { runToResult } from '#test/support/runInTest';

const quota = 32 * 1024 * 1024;
const value = new Uint8Array(500_000);

async function withCluster(options: StartEtcdOptions, use: (store: EtcdStore) => Promise<void>): Promise<void> {
  const etcd = await startEtcd(options);
  const store = await openEtcd({ endpoints: etcd.endpoints });
  try {
    await use(store);
  } finally {
    store.close();
    await etcd.stop();
  }
}

/** Resolves when a watch that begins now receives a write. */
async function nextWrite(store: EtcdStore, key: Uint8Array): Promise<void> {
  for await (const updates of store.watch({ key })) {
    if (updates.some(({ type }) => type === 'put')) {
      return;
    }
  }
}

describe('freeing space', function () {
  this.timeout(120_000);

  for (const members of [1, 3, 5] as const) {
    it(`leads from the alarm to a working write on ${members} members, while others write and watch @slow`, async () => {
      await withCluster({ members, quota }, async store => {
        const writes = await keepWriting(store.endpoints);
        const accepted = nextWrite(store, bytesFromText('/accepted'));
        await fillQuota(store);
        await rejectsWith(store.put(bytesFromText('/refused'), value), 'cluster.noSpace');
        const plan = planFreeSpace(await collectFacts(store));
        assert.deepEqual(plan.obstacles, []);
        assert.equal(plan.cause, 'oldRevisions');
        const defragmentations = plan.steps.filter(({ kind }) => kind === 'defragment');
        assert.equal(defragmentations.length, members);
        const report = await runPlan(store, plan);
        assert.deepEqual([report.outcome, report.reason], ['done', undefined]);
        assert.deepEqual(
          report.steps.map(({ outcome }) => outcome),
          plan.steps.map(() => 'done'),
        );
        for (const { sizeBefore = 0, sizeAfter = 0 } of report.steps.filter(({ step }) => step.kind === 'defragment')) {
          assert.ok(sizeBefore > quota * 0.8 && sizeAfter < quota / 4, `${sizeBefore} → ${sizeAfter}`);
        }
        await store.put(bytesFromText('/accepted'), value);
        await accepted;
        await writes.stop();
      });
    });
  }

  it('does not take one large object among small ones for thousands @slow', async () => {
    await withCluster({ members: 1, quota }, async store => {
      const small = Array.from({ length: 2000 }, (_, index) => ({
        key: bytesFromText(`/registry/configmaps/team-${index % 20}/small-${index}`),
        value: new Uint8Array(500),
      }));
      const large = bytesFromText('/registry/configmaps/team-0/a-large-one');
      await store.put(large, new Uint8Array(1_000_000));
      for (const { key, value: text } of small) {
        await store.put(key, text);
      }
      await fillQuota(store);
      const facts = await collectFacts(store);
      const sizes = facts.kubernetes?.value?.resources.find(({ resource }) => resource === 'configmaps');
      assert.ok((sizes?.estimatedBytes ?? 0) < quota / 4, `${sizes?.estimatedBytes} bytes of ConfigMaps`);
      const state = { plan: planFreeSpace(facts), takenAt: 0, phase: 'planned', steps: [] } as const;
      const { sentence, detail } = freeSpaceView(state, 'test').verdict;
      assert.equal(sentence, 'Out of space: etcd refuses to create or update keys');
      assert.match(
        detail ?? '',
        /^Most of the largest database is old revisions\. The plan frees about [2-9]\d(\.\d)? MiB\.$/,
      );
      // Disarm Alarm refuses before it asks.
      const member = facts.members[0]?.id ?? 0n;
      const disarm = planOf(facts, [{ kind: 'disarmAlarm', member, alarm: 'NOSPACE' }]);
      await rejectsWith(checkPlan(store, disarm), 'operation.stopped', { reason: 'aboveQuota' });
      assert.equal((await runPlan(store, state.plan)).outcome, 'done');
    });
  });

  it('works with a dead member, which can be replaced before or after that @slow', async () => {
    const etcd = await startEtcd({ members: 3, quota });
    const store = await openEtcd({ endpoints: etcd.endpoints });
    try {
      const healthy = await collectFacts(store);
      await fillQuota(store);
      const [, killed] = etcd.members;
      assert.ok(killed);
      const dead = healthy.members.find(({ endpoint }) => endpoint === killed.endpoint);
      await killed.kill();
      await eventually('a quorum', async () => (await collectFacts(store)).quorum?.isProven === true);
      const plan = planFreeSpace(await collectFacts(store));
      assert.deepEqual(plan.obstacles, []);
      assert.deepEqual(
        plan.members.filter(({ isAbsent }) => isAbsent).map(({ id }) => id),
        [dead?.id],
      );
      const source = clusterSource({ id: 'test', name: 'test', endpoints: etcd.endpoints }, store);
      const whileFull = await runToResult(defragmentCapability, source, {});
      assert.equal(whileFull.question, "Defragment the reachable members of 'test'?");
      assert.match(JSON.stringify(whileFull.consequences), /permitted only because etcd is out of space/);
      const report = await runPlan(store, plan);
      assert.deepEqual([report.outcome, report.reason], ['done', undefined]);
      await store.put(bytesFromText('/accepted'), value);
      const state = { plan, takenAt: 0, phase: 'ended', steps: report.steps, report } as const;
      const { verdict } = freeSpaceView(state, 'test');
      assert.match(`${verdict.level}: ${verdict.detail}`, /^warning: \S+ still does not answer\. Replace it\./);
    } finally {
      store.close();
      await etcd.stop();
    }
  });

  it('works beside a learner that has never started @slow', () =>
    withEtcd({ members: 1, quota }, async ({ etcd, open }) => {
      const store = await open();
      await onceConnected(() => etcd.etcdctl(['member', 'add', 'new', '--learner', '--peer-urls=http://127.0.0.1:1']));
      await fillQuota(store);
      const plan = planFreeSpace(await collectFacts(store));
      assert.deepEqual(plan.obstacles, []);
      assert.equal((await runPlan(store, plan)).outcome, 'done');
      await store.put(bytesFromText('/accepted'), value);
    }));
});
