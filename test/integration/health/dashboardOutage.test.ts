import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClusterView, clusterView } from '#capabilities/health/members/dashboardView';
import type { ViewContext } from '#capabilities/health/members/viewContext';
import { collectFacts } from '#core/health/collectFacts';
import { collectMembers } from '#core/health/collectMembers';
import { evaluateHealth } from '#core/health/evaluateHealth';
import { thresholdsWith } from '#core/health/thresholds';
import { type EtcdMember, withEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { watchMembers } from '#test/support/watchMembers';

const interval = 200;

function contextNow(): ViewContext {
  return { connections: { all: [] }, now: Date.now(), thresholds: thresholdsWith({}) };
}

it('the dashboard keeps names, versions and roles when all members are down', () =>
  withEtcd({ members: 3 }, async ({ etcd, open }) => {
    const store = await open();
    const watch = watchMembers({
      collect: look => collectMembers(store, { ...look, isLinearizableEnough: true, isCompared: true }),
      intervalMilliseconds: () => interval,
    });
    const viewOnce = (isExpected: (view: ClusterView) => boolean) =>
      new Promise<ClusterView>(resolve => {
        const subscription = watch.onDidChange(() => {
          if (watch.state.phase === 'live' && watch.state.facts === watch.readings.latest) {
            const options = {
              leaderChanges: 0,
              intervalSeconds: 2,
              known: watch.readings.known,
              lastReached: watch.readings.lastReached,
            };
            const view = clusterView(watch.state.facts, options, contextNow());
            if (isExpected(view)) {
              subscription.dispose();
              resolve(view);
            }
          }
        });
      });
    try {
      watch.start();
      const before = await viewOnce(({ members }) => members.every(({ reach }) => reach === 'reachable'));
      await etcd.kill();
      const { quorum, members } = await viewOnce(view => view.quorum?.sentence === 'No member is reachable.');
      assert.equal(quorum?.level, 'bad');
      const identities = (view: readonly ClusterView['members'][number][]) =>
        view.map(({ key, name, facts }) => [key, name, facts.version.text]);
      assert.deepEqual(identities(members), identities(before.members));
      for (const { reach, roleText, notes } of members) {
        assert.equal(reach, 'unreachable');
        assert.match(roleText, /^(Leader|Follower) \(last known\)$/);
        assert.deepEqual(notes, []);
      }
    } finally {
      watch.dispose();
    }
  }));

it('the dashboard is not green when certificates expire while its connections are open', () =>
  withEtcd({ members: 3, tls: 'mutual' }, async ({ etcd, open }) => {
    const store = await open();
    await Promise.all(etcd.endpoints.map(url => store.memberAccess.status(url, { timeoutMilliseconds: 5000 })));
    assert.ok(etcd.certificates);
    await etcd.useServerCertificate(etcd.certificates.expiredServer);
    // A check omits a certificate that it has not read by its deadline.
    const facts = await eventually('a check with all certificates', async () => {
      const each = await collectFacts(store);
      assert.deepEqual(
        each.members.flatMap(({ certificate }) => certificate?.problem ?? []),
        [],
      );
      return each;
    });
    const { quorum, members } = clusterView(facts, { leaderChanges: 0, intervalSeconds: 2 }, contextNow());
    assert.deepEqual(
      members.map(({ reach, facts: { certificate } }) => [reach, certificate.text]),
      members.map(() => ['reachable', 'expired']),
    );
    assert.equal(quorum?.level, 'bad');
    assert.equal(quorum?.sentence, 'All server certificates have expired: new connections fail.');
    const expiry = evaluateHealth(facts).checks.find(({ id }) => id === 'certificateExpiry');
    assert.equal(expiry?.status, 'critical');
    // A new connection has the date from the handshake that fails.
    await assert.rejects(open(), { code: 'tls.expired' });
  }));

it('a leader that stops for moments is the cause of slow reads, not the followers that wait for it @slow', () =>
  // The leader keeps its role, however long a busy machine lets it wait.
  withEtcd({ members: 3, arguments: ['--election-timeout=20000'] }, async ({ etcd, open }) => {
    const store = await open();
    const { leader, members } = await collectMembers(store);
    const leading = members.find(({ id }) => id === leader);
    const process = etcd.members.find(({ endpoint }) => endpoint === leading?.endpoint);
    assert.ok(leading && process);
    const watch = watchMembers({
      collect: look => collectMembers(store, { ...look, isLinearizableEnough: true, isCompared: true }),
      intervalMilliseconds: () => interval,
    });
    const ended = new AbortController();
    const stuttering = stutter(process, ended.signal);
    try {
      const headline = new Promise<ClusterView['quorum']>(resolve => {
        watch.onDidChange(() => {
          if (watch.state.phase === 'live' && watch.state.facts === watch.readings.latest) {
            const options = { leaderChanges: 0, intervalSeconds: 2, history: watch.readings.history.view };
            const { quorum } = clusterView(watch.state.facts, options, contextNow());
            if (quorum?.remedy === 'moveLeader') {
              resolve(quorum);
            }
          }
        });
      });
      watch.start();
      const found = await headline;
      assert.equal(found?.level, 'warning');
      assert.match(found.sentence, new RegExp(`^The leader ${leading.name} is probably slow: `));
    } finally {
      ended.abort();
      await stuttering;
      watch.dispose();
    }
  }));

/** Stops a member for most of the time, in parts that are longer than the limit for a slow read. */
async function stutter(member: EtcdMember, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    member.pause();
    await sleep(800);
    member.resume();
    await sleep(600);
  }
}
