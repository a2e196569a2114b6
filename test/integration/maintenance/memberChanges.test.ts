import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { collectMembers } from '#core/health/collectMembers';
import { launchCommand } from '#core/nodes/internal/drivers/launchCommand';
import { retryUntilConnected } from '#core/operations/awaitCluster';
import { soon } from '#core/operations/internal/runStep';
import type { MemberChange } from '#core/operations/plan';
import { planMemberChange } from '#core/operations/planMembers';
import { type PlanReport, type RunPlanOptions, runPlan } from '#core/operations/runPlan';
import { freePorts } from '#test/support/etcd/freePorts';
import type { GuardedProcess } from '#test/support/etcd/guardedProcess';
import { fillQuota, type RunningEtcd, rejectsWith, type StartEtcdOptions, startEtcd } from '#test/support/etcd/index';
import { keepWriting } from '#test/support/etcd/keepWriting';
import { startWithCommand } from '#test/support/etcd/startWithCommand';

const outcomes = ({ steps }: PlanReport) => steps.map(({ step, outcome }) => `${step.kind} ${outcome}`);

/** A cluster, and new members that are started with the command that etcdscope shows. */
class ChangingCluster {
  private readonly started: GuardedProcess[] = [];

  private constructor(
    readonly etcd: RunningEtcd,
    readonly store: EtcdStore,
  ) {}

  static async use(options: StartEtcdOptions, run: (cluster: ChangingCluster) => Promise<void>): Promise<void> {
    const etcd = await startEtcd(options);
    const store = await openEtcd({
      endpoints: etcd.endpoints,
      ...(options.auth && { auth: { username: 'root', password: options.auth.rootPassword } }),
    });
    const cluster = new ChangingCluster(etcd, store);
    try {
      await run(cluster);
    } finally {
      store.close();
      await Promise.all(cluster.started.map(each => each.kill()));
      await etcd.stop();
    }
  }

  async plan(change: MemberChange) {
    return planMemberChange(await collectMembers(this.store, { isBrief: true }), change);
  }

  async idOf(index: number): Promise<bigint> {
    const { members } = await collectMembers(this.store, { isBrief: true });
    return members.find(({ clientUrls }) => clientUrls.includes(this.etcd.endpoints[index] ?? ''))?.id ?? 0n;
  }

  /** Carries out a change, and starts the new member as soon as the plan waits for it. */
  async change(change: MemberChange, options: RunPlanOptions = {}): Promise<PlanReport> {
    const plan = await this.plan(change);
    assert.deepEqual(plan.obstacles, []);
    const dataDirectory = join(dirname(this.etcd.members[0]?.dataDirectory ?? ''), `new${this.started.length}`);
    const starting: Promise<unknown>[] = [];
    const report = await runPlan(this.store, plan, {
      ...options,
      onEvent: event => {
        options.onEvent?.(event);
        if (plan.start && starting.length === 0 && event.report.waitingFor?.reason === 'memberNotStarted') {
          const started = startWithCommand(launchCommand(plan.start), { etcd: this.etcd.binaries.etcd, dataDirectory });
          starting.push(started.then(member => this.started.push(member)));
        }
      },
    });
    await Promise.all(starting);
    return report;
  }

  async members(): Promise<readonly string[]> {
    const { members } = await collectMembers(this.store, { isBrief: true });
    return members
      .map(
        ({ name, isLearner, status }) => `${name} ${isLearner ? 'learner' : 'voter'} ${status.value ? 'up' : 'down'}`,
      )
      .sort();
  }
}

async function newPeerUrls(): Promise<readonly string[]> {
  return [`http://127.0.0.1:${(await freePorts(1))[0]}`];
}

describe('changing the members of a cluster @oldEtcd', function () {
  this.timeout(180_000);

  it('removes a dead member before it adds its replacement, with the same name @slow', () =>
    ChangingCluster.use({ members: 3 }, async cluster => {
      const member = await cluster.idOf(2);
      await cluster.etcd.members[2]?.kill();
      const report = await cluster.change({ kind: 'replace', member, name: 'member3', peerUrls: await newPeerUrls() });
      assert.deepEqual([report.outcome, report.reason], ['done', undefined]);
      assert.deepEqual(outcomes(report), [
        'removeMember done',
        'addMember done',
        'awaitMember done',
        'promoteMember done',
      ]);
      assert.deepEqual(await cluster.members(), ['member1 voter up', 'member2 voter up', 'member3 voter up']);
    }));

  it('replaces a dead member while etcd is out of space @slow', () =>
    ChangingCluster.use({ members: 3, quota: 32 * 1024 * 1024 }, async cluster => {
      const member = await cluster.idOf(2);
      await fillQuota(cluster.store);
      await cluster.etcd.members[2]?.kill();
      const report = await cluster.change({ kind: 'replace', member, name: 'new', peerUrls: await newPeerUrls() });
      assert.deepEqual([report.outcome, report.reason], ['done', undefined]);
      assert.deepEqual(await cluster.members(), ['member1 voter up', 'member2 voter up', 'new voter up']);
    }));

  it('keeps a healthy member, the leader too, until its replacement has the data, while a client writes @slow', () =>
    ChangingCluster.use({ members: 3 }, async cluster => {
      const { leader = 0n } = await collectMembers(cluster.store, { isBrief: true });
      const writes = await keepWriting(cluster.etcd.endpoints);
      const peerUrls = await newPeerUrls();
      const report = await cluster.change({ kind: 'replace', member: leader, name: 'member4', peerUrls });
      await writes.stop();
      assert.deepEqual([report.outcome, report.reason], ['done', undefined]);
      assert.deepEqual(
        report.steps.map(({ step }) => step.kind),
        ['addMember', 'awaitMember', 'promoteMember', 'moveLeader', 'removeMember'],
      );
      const members = await cluster.members();
      assert.deepEqual([members.length, members.at(-1)], [3, 'member4 voter up']);
    }));

  it('continues with the learner that a cancelled run has left', () =>
    ChangingCluster.use({ members: 1 }, async cluster => {
      const stop = new AbortController();
      const change = { kind: 'add', name: 'second', peerUrls: await newPeerUrls(), isLearner: true } as const;
      const first = await runPlan(cluster.store, await cluster.plan(change), {
        signal: stop.signal,
        onEvent: ({ report }) => report.waitingFor?.reason === 'memberNotStarted' && stop.abort(),
      });
      assert.deepEqual([first.outcome, ...outcomes(first)], ['cancelled', 'addMember done', 'awaitMember failed']);
      const second = await cluster.change(change);
      assert.deepEqual([second.outcome, ...outcomes(second)], ['done', 'awaitMember done', 'promoteMember done']);
      assert.deepEqual(await cluster.members(), ['member1 voter up', 'second voter up']);
    }));

  it('gives up a change that etcd keeps refusing', () =>
    ChangingCluster.use({ members: 1 }, async cluster => {
      const { store } = cluster;
      const [endpoint = ''] = store.endpoints;
      const learner = { peerUrls: await newPeerUrls(), isLearner: true };
      const plan = await cluster.plan({ kind: 'add', name: 'second', ...learner });
      const member = await store.maintenance.addMember(endpoint, learner, soon);
      const promote = () => store.maintenance.promoteMember(endpoint, member, soon);
      const promoting = retryUntilConnected({ kind: 'promoteMember', member }, { store, plan }, promote, {
        patienceMilliseconds: 0,
      });
      await rejectsWith(promoting, 'operation.stopped', { reason: 'notConnected' });
    }));

  it('does not continue with a new member that has the id of an old one', () =>
    ChangingCluster.use({ members: 1 }, async cluster => {
      const plan = await cluster.plan({ kind: 'add', name: 'second', peerUrls: await newPeerUrls(), isLearner: true });
      Object.assign(cluster.store.maintenance, { addMember: () => cluster.idOf(0) });
      const report = await runPlan(cluster.store, plan);
      assert.deepEqual([report.reason?.facts.reason, report.steps.length], ['membersChanged', 1]);
    }));

  it('promotes no learner that it cannot check: etcd would, even if it has died', () =>
    ChangingCluster.use({ members: 1, auth: { rootPassword: 'r' } }, async cluster => {
      const peerUrls = await newPeerUrls();
      const { outcome, reason } = await cluster.change({ kind: 'add', name: 'second', peerUrls, isLearner: true });
      // Its address is not asked, because the token could reach a different server there.
      assert.deepEqual([outcome, reason?.facts.reason], ['stopped', 'memberNotAsked']);
      assert.deepEqual(await cluster.members(), ['member1 voter up', 'second learner down']);
    }));

  it('touches no member that the others know by a different address than the plan', () =>
    ChangingCluster.use({ members: 3 }, async cluster => {
      const plan = await cluster.plan({ kind: 'remove', member: await cluster.idOf(2) });
      const [first, second, third] = plan.members;
      assert.ok(first && second && third);
      const members = [
        { ...first, peerUrls: second.peerUrls },
        { ...second, peerUrls: third.peerUrls },
        { ...third, peerUrls: first.peerUrls },
      ];
      const { outcome, reason } = await runPlan(cluster.store, { ...plan, members });
      assert.deepEqual([outcome, reason?.facts.reason], ['stopped', 'membersChanged']);
      assert.equal((await cluster.members()).length, 3);
    }));

  it('does not remove a dead member that has returned', () =>
    ChangingCluster.use({ members: 3 }, async cluster => {
      const member = await cluster.idOf(1);
      await cluster.etcd.members[1]?.kill();
      const plan = await cluster.plan({ kind: 'remove', member });
      await cluster.etcd.members[1]?.restart();
      const { outcome, reason } = await runPlan(cluster.store, plan);
      assert.deepEqual([outcome, reason?.facts.reason], ['stopped', 'memberReturned']);
      assert.equal((await cluster.members()).length, 3);
    }));

  it('replaces two dead members of five, one after the other @slow', () =>
    ChangingCluster.use({ members: 5 }, async cluster => {
      const dead = [await cluster.idOf(3), await cluster.idOf(4)];
      await Promise.all(cluster.etcd.members.slice(3).map(member => member.kill()));
      const [first = 0n, second = 0n] = dead;
      const removed = await cluster.change({ kind: 'remove', member: first });
      assert.deepEqual([removed.outcome, removed.reason], ['done', undefined]);
      const report = await cluster.change({
        kind: 'replace',
        member: second,
        name: 'new',
        peerUrls: await newPeerUrls(),
      });
      assert.deepEqual([report.outcome, report.reason], ['done', undefined]);
      assert.deepEqual(
        (await cluster.members()).map(text => text.split(' ').slice(1).join(' ')),
        Array(4).fill('voter up'),
      );
    }));

  it('changes peer URLs, and waits for nothing that only a restart can bring', () =>
    ChangingCluster.use({ members: 1 }, async cluster => {
      const member = await cluster.idOf(0);
      const peerUrls = await newPeerUrls();
      const report = await cluster.change({ kind: 'updatePeerUrls', member, peerUrls });
      assert.deepEqual([report.outcome, ...outcomes(report)], ['done', 'updateMember done']);
      const { members } = await collectMembers(cluster.store, { isBrief: true });
      assert.deepEqual(members[0]?.peerUrls, peerUrls);
    }));

  it('changes nothing for a user without the role root', () =>
    ChangingCluster.use(
      { members: 1, auth: { rootPassword: 'r', users: [{ name: 'u', password: 'u', permissions: [] }] } },
      async cluster => {
        const store = await openEtcd({ endpoints: cluster.etcd.endpoints, auth: { username: 'u', password: 'u' } });
        const plan = await cluster.plan({ kind: 'add', name: 'n', peerUrls: await newPeerUrls(), isLearner: true });
        const { outcome, steps } = await runPlan(store, plan);
        store.close();
        assert.deepEqual([outcome, steps.map(step => step.outcome)], ['stopped', ['failed']]);
        assert.equal((await cluster.members()).length, 1);
      },
    ));
});
