import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { doneText } from '#capabilities/maintenance/operations/stepTexts';
import { bytesFromText } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { collectFacts } from '#core/health/collectFacts';
import { collectMembers } from '#core/health/collectMembers';
import { runStep } from '#core/operations/internal/runStep';
import type { PlanStep } from '#core/operations/plan';
import { planFreeSpace } from '#core/operations/planFreeSpace';
import { interruptedRun, journalPath } from '#core/operations/planJournal';
import { type PlanReport, type RunPlanOptions, runPlan } from '#core/operations/runPlan';
import {
  fillQuota,
  type RunningEtcd,
  rejectsWith,
  startEtcd,
  startRestorableEtcd,
  withEtcd,
} from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { seededRandom } from '#test/support/seededRandom';
import { temporaryFolder } from '#test/support/temporaryFolder';

/** Leaves free pages behind, so that a defragmentation is worthwhile. */
async function fragment(store: EtcdStore): Promise<void> {
  for (let index = 0; index < 20; index++) {
    await store.put(bytesFromText(`/free/${index % 4}`), seededRandom(index).bytes(500_000));
  }
}

describe('a plan that is carried out on three members', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let journalFolder: string;

  before(async () => {
    journalFolder = temporaryFolder();
    etcd = await startEtcd({ members: 3 });
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  beforeEach(() => fragment(store));
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  async function planned() {
    const facts = await collectFacts(store);
    assert.ok(facts.compaction.value);
    const plan = planFreeSpace(facts, { compactRevision: facts.compaction.value.currentRevision });
    assert.deepEqual(
      plan.steps.map(({ kind }) => kind),
      ['compact', 'defragment', 'defragment', 'moveLeader', 'defragment', 'proveWrites'],
    );
    return plan;
  }

  async function run(options: RunPlanOptions = {}): Promise<PlanReport> {
    return runPlan(store, await planned(), { journalFolder, patienceMilliseconds: 3000, ...options });
  }

  /**
   * The loss of the leader is a different case: the requests that the other members forward to it fail too, and a new
   * leader stops a plan.
   */
  async function follower() {
    const { members } = await collectMembers(store, { isBrief: true });
    const found = members.find(({ role }) => role === 'follower');
    return etcd.members.find(({ endpoint }) => endpoint === found?.endpoint) ?? assert.fail('No follower');
  }

  const outcomes = ({ steps }: PlanReport) => steps.map(({ step, outcome }) => `${step.kind} ${outcome}`);

  /** Does something once, when the first step of a kind gets this far. */
  function once(kind: PlanStep['kind'], wanted: string, action: () => void): RunPlanOptions['onEvent'] {
    let isDone = false;
    return ({ state, report }) => {
      if (!isDone && report.step.kind === kind && state === wanted) {
        isDone = true;
        action();
      }
    };
  }

  it('asks once, and changes nothing without consent', async () => {
    let questions = 0;
    const { outcome, steps } = await run({
      confirm: () => {
        questions++;
        return false;
      },
    });
    assert.deepEqual([outcome, questions, steps.filter(step => step.outcome === 'done')], ['cancelled', 1, []]);
  });

  it('checks the cluster again after consent, which can take long', async () => {
    const member = await follower();
    try {
      const report = await run({
        confirm: () => {
          member.pause();
          return true;
        },
      });
      assert.deepEqual([report.outcome, outcomes(report)], ['stopped', ['compact failed']]);
    } finally {
      member.resume();
    }
  });

  it('does not move leadership away from a member that no longer has it', async () => {
    const plan = await planned();
    const move = plan.steps.find(step => step.kind === 'moveLeader') ?? assert.fail();
    const report = await runPlan(store, { ...plan, steps: [move, move] }, { journalFolder });
    assert.deepEqual(outcomes(report), ['moveLeader done', 'moveLeader fulfilled']);
  });

  it('stops when a different process has taken over', async () => {
    const plan = await planned();
    const path = journalPath(plan.clusterId, journalFolder);
    const takeOver = () => writeFileSync(path, readFileSync(path, 'utf8').replace(/"run":"\w/, '"run":"x'));
    const report = await runPlan(store, plan, { journalFolder, onEvent: once('compact', 'running', takeOver) });
    rmSync(path);
    assert.deepEqual([report.reason?.facts.reason, outcomes(report)], ['takenOver', ['compact done']]);
  });

  it('claims no compaction that every member has refused', async () => {
    const plan = await planned();
    const report = await runPlan(
      store,
      { ...plan, steps: [{ kind: 'compact', revision: 2n ** 40n }] },
      { journalFolder },
    );
    assert.deepEqual([report.reason?.code, outcomes(report)], ['revision.future', ['compact failed']]);
  });

  it('ends between two steps when it is cancelled', async () => {
    const stop = new AbortController();
    const report = await run({ signal: stop.signal, onEvent: once('defragment', 'running', () => stop.abort()) });
    assert.equal(report.outcome, 'cancelled');
    assert.deepEqual(outcomes(report), ['compact done', 'defragment done']);
  });

  it('stops before the next step when a member hangs', async () => {
    const member = await follower();
    try {
      const report = await run({ onEvent: once('defragment', 'ended', () => member.pause()) });
      assert.deepEqual([report.outcome, report.reason?.code], ['stopped', 'operation.stopped']);
      assert.deepEqual(outcomes(report), ['compact done', 'defragment done', 'defragment failed']);
    } finally {
      member.resume();
    }
  });

  it('knows that it has compacted, although a member died before it confirmed that', async () => {
    const member = await follower();
    let killed: Promise<void> | undefined;
    try {
      const report = await run({
        onEvent: once('compact', 'running', () => {
          killed = member.kill();
        }),
      });
      await killed;
      const [step] = report.steps;
      assert.deepEqual([report.outcome, outcomes(report)], ['stopped', ['compact done']]);
      assert.equal(step?.unconfirmed?.length, 1);
      assert.ok(step?.step.kind === 'compact');
      await rejectsWith(
        store.range({ key: bytesFromText('/free/0'), revision: step.step.revision - 1n }),
        'revision.compacted',
      );
    } finally {
      await killed;
      await member.restart();
    }
  });

  it('waits for a member that restarts between two steps', async () => {
    const member = await follower();
    let restarting: Promise<void> | undefined;
    const report = await run({
      patienceMilliseconds: 30_000,
      onEvent: once('defragment', 'ended', () => {
        restarting = member.kill().then(() => member.restart());
      }),
    });
    await restarting;
    assert.deepEqual([report.outcome, report.reason], ['done', undefined]);
  });

  it('claims no defragmentation of a member that is killed during it', async () => {
    const { members } = await collectMembers(store, { isBrief: true });
    const endpoints = new Map(members.map(({ id, endpoint }) => [id, endpoint]));
    let restarting: Promise<void> | undefined;
    const report = await run({
      patienceMilliseconds: 30_000,
      onEvent: ({ state, report: { step } }) => {
        if (step.kind === 'defragment' && state === 'running' && !restarting) {
          const killed = etcd.members.find(({ endpoint }) => endpoint === endpoints.get(step.member));
          restarting = killed?.kill().then(() => killed.restart());
        }
      },
    });
    await restarting;
    // The process can be dead before the call, or after a small database is done.
    const [, { outcome, sizeBefore = 0, sizeAfter = 0 } = {}] = report.steps;
    assert.ok(outcome !== 'done' || sizeAfter < sizeBefore, JSON.stringify(outcomes(report)));
  });

  /** Carries out a plan in which the first call for a defragmentation has a fault. */
  async function runWithFault(fault: (defragment: () => Promise<unknown>) => Promise<unknown>): Promise<PlanReport> {
    const faulty = await openEtcd({ endpoints: etcd.endpoints });
    const { maintenance } = faulty;
    const defragment = maintenance.defragment.bind(maintenance);
    Object.assign(maintenance, {
      defragment: (...input: Parameters<typeof defragment>) => fault(() => defragment(...input)),
    });
    try {
      const plan = await planned();
      return await runPlan(faulty, { ...plan, steps: plan.steps.slice(0, 2) }, { journalFolder });
    } finally {
      faulty.close();
    }
  }

  it('learns from the size of the database what became of a defragmentation without a response', async () => {
    const lose = () => Promise.reject(new EtcdscopeError('connection.closed', { outcome: 'unknown' }));
    assert.deepEqual(outcomes(await runWithFault(lose)), ['compact done', 'defragment unknown']);
    await fragment(store);
    const report = await runWithFault(defragment => defragment().then(lose));
    assert.deepEqual([report.outcome, outcomes(report)], ['done', ['compact done', 'defragment done']]);
  });

  it('stops if a defragmentation has freed nothing', async () => {
    const report = await runWithFault(async () => undefined);
    assert.deepEqual([report.outcome, report.reason?.facts.reason], ['stopped', 'notFreed']);
  });

  it('sends nothing over a route that has led to a different member since the last check', async () => {
    const plan = await planned();
    const facts = await collectFacts(store);
    const members = facts.members.map((member, index) => ({
      ...member,
      endpoint: facts.members.at(index - 1)?.endpoint ?? '',
    }));
    for (const step of plan.steps.filter(({ kind }) => kind === 'defragment' || kind === 'moveLeader')) {
      const running = runStep(step, { store, plan }, { facts: { ...facts, members } });
      await rejectsWith(running, 'operation.stopped', { reason: 'endpointShared' });
    }
  });

  it('stops when leadership moves to a member that is still to be defragmented', async () => {
    const plan = await planned();
    const [, second] = plan.steps.filter(step => step.kind === 'defragment');
    const report = await runPlan(store, plan, {
      journalFolder,
      onEvent: once('defragment', 'ended', () => {
        const target = second?.member.toString(16) ?? '';
        // Returns when the new leader is elected, before the plan continues.
        execFileSync(etcd.binaries.etcdctl, [`--endpoints=${etcd.endpoints}`, 'move-leader', target], {
          env: { ...process.env, ETCDCTL_API: '3' },
        });
      }),
    });
    assert.deepEqual([report.outcome, report.reason?.facts.reason], ['stopped', 'leaderChanged']);
    assert.deepEqual(outcomes(report), ['compact done', 'defragment done', 'defragment failed']);
  });

  it('defragments no member that is sending a snapshot, to this or a different client', async () => {
    // A member finishes sending a snapshot that fits into the 16 MiB that a client buffers.
    await Promise.all([1, 2, 3].map(() => fragment(store)));
    const different = await openEtcd({ endpoints: etcd.endpoints });
    const plan = await planned();
    const [step] = plan.steps.filter(({ kind }) => kind === 'defragment');
    const { members } = await collectMembers(store, { isBrief: true });
    const { endpoint = '' } = members.find(({ id }) => step?.kind === 'defragment' && id === step.member) ?? {};
    // Nobody reads the rest of it for now.
    const snapshot = different.memberAccess.snapshot(endpoint, { silentMilliseconds: 60_000 });
    try {
      await snapshot.next();
      const stoppedRun = await runPlan(store, plan, { journalFolder, patienceMilliseconds: 1000 });
      assert.deepEqual(
        [stoppedRun.reason?.facts.reason, outcomes(stoppedRun)],
        ['snapshotInProgress', ['compact done', 'defragment failed']],
      );
      const waited = await runPlan(
        store,
        { ...plan, steps: plan.steps.slice(1) },
        {
          journalFolder,
          patienceMilliseconds: 30_000,
          onEvent: ({ report }) => {
            if (report.waitingFor?.reason === 'snapshotInProgress') {
              void snapshot.return();
            }
          },
        },
      );
      assert.equal(waited.outcome, 'done');
      assert.match(waited.steps.map(step => doneText(step, plan)).join(), /after waiting .+ for a running snapshot/);
    } finally {
      await snapshot.return();
      different.close();
    }
  });

  it('is refused while a different one works on the same cluster', async () => {
    const plan = await planned();
    const second: Promise<PlanReport>[] = [];
    const report = await runPlan(store, plan, {
      journalFolder,
      onEvent: once('defragment', 'running', () => second.push(runPlan(store, plan, { journalFolder }))),
    });
    const [refused] = await Promise.all(second);
    assert.deepEqual(
      [report.outcome, refused?.outcome, refused?.reason?.code],
      ['done', 'stopped', 'operation.running'],
    );
    assert.deepEqual(refused?.steps, []);
    assert.equal(await interruptedRun(plan.clusterId, journalFolder), undefined);
  });

  it('leaves a learner alone, which refuses to be compacted or defragmented', async () => {
    await etcd.addLearner();
    await eventually('the learner to answer', async () =>
      (await collectFacts(store)).members.every(({ status }) => status.value),
    );
    const { outcome, steps } = await run();
    assert.deepEqual([outcome, steps.length], ['done', 6]);
  });

  it('never begins on a read-only connection', async () => {
    const readOnly = await openEtcd({ endpoints: etcd.endpoints, readOnly: true });
    await rejectsWith(runPlan(readOnly, await planned(), { journalFolder }), 'store.readOnly');
    readOnly.close();
  });
});

describe('a plan to free space', () => {
  it('is not done if a client has filled the quota again', () =>
    withEtcd({ quota: 16 * 1024 * 1024 }, async ({ open }) => {
      const store = await open();
      await fragment(store);
      const facts = await collectFacts(store);
      const plan = planFreeSpace(facts, { compactRevision: facts.compaction.value?.currentRevision ?? 0n });
      const { maintenance } = store;
      const proveWrites = maintenance.proveWrites.bind(maintenance);
      Object.assign(maintenance, {
        proveWrites: (...input: Parameters<typeof proveWrites>) => proveWrites(...input).then(() => fillQuota(store)),
      });
      const { outcome, reason } = await runPlan(store, plan, { journalFolder: temporaryFolder() });
      assert.deepEqual([outcome, reason?.facts.reason], ['stopped', 'aboveQuota']);
    }));
});

describe('a plan for a cluster that was restored since', function () {
  this.timeout(60_000);

  it('changes nothing, although all ids are the same @slow', async () => {
    const etcd = await startRestorableEtcd();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    try {
      const backup = await etcd.backUp();
      await fragment(store);
      const facts = await collectFacts(store);
      const plan = planFreeSpace(facts, { compactRevision: 2n });
      await etcd.restore(backup);
      const { outcome, reason, steps } = await runPlan(store, plan);
      assert.deepEqual(
        [outcome, reason?.code, steps.map(step => step.outcome)],
        ['stopped', 'cluster.replaced', ['failed']],
      );
    } finally {
      store.close();
      await etcd.stop();
    }
  });
});
