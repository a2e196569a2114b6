/**
 * Health and Members name each member that does not serve, with the state and the remedy that Diagnose and Repair use.
 */

import assert from 'node:assert/strict';
import { Etcd3 } from 'etcd3';
import { clusterView } from '#capabilities/health/members/dashboardView';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { collectMembers } from '#core/health/collectMembers';
import { defaultThresholds } from '#core/health/thresholds';
import type { DashboardView } from '#report/membersView';
import { askMembers } from '#sources/diagnostics/askMembers';
import { runCommandLine } from '#test/support/commandLine';
import { startDefragmentingProxy } from '#test/support/etcd/defragmentingProxy';
import { type RunningEtcd, withEtcd } from '#test/support/etcd/index';
import { onceConnected } from '#test/support/etcd/startEtcd';
import { eventually } from '#test/support/eventually';
import { startTcpProxy } from '#test/support/tcpProxy';
import { watchMembers } from '#test/support/watchMembers';

/** Returns the exit code and the output in one line. */
async function run(command: 'health' | 'members', endpoints: readonly string[]): Promise<string> {
  const only = command === 'health' ? ['--only=operation'] : [];
  const { code, stdout, stderr } = await runCommandLine([command, ...only, `--endpoints=${endpoints}`]);
  return `${code} ${stdout}${stderr}`.replaceAll(/\s+/g, ' ');
}

async function findId(store: EtcdStore, name: string): Promise<bigint> {
  return (await store.members()).find(member => member.name === name)?.id ?? assert.fail(name);
}

/** Returns member3, which does not lead, so that its failure starts no election. */
async function chooseFollower(etcd: RunningEtcd, store: EtcdStore) {
  await etcd.etcdctl(['move-leader', (await findId(store, 'member1')).toString(16)]);
  return etcd.members[2] ?? assert.fail();
}

describe('the state of a member', function () {
  this.timeout(120_000);

  it('is one finding with its name if it is down', () =>
    withEtcd({ members: 3 }, async ({ etcd, open }) => {
      await (await chooseFollower(etcd, await open())).kill();
      const text = await eventually('the others to notice', async () => {
        const answer = await run('health', etcd.endpoints);
        assert.match(answer, /^1 [^✓▲✕]*▲ member3 is down; one more failure loses quorum/);
        return answer;
      });
      assert.doesNotMatch(text, /of 3 (voting )?members/);
      assert.match(text, /etcdscope diagnose --ssh NODE1 --ssh NODE2 --ssh NODE3/);
    }));

  for (const isAdvertised of [true, false]) {
    it(`is "not reachable since" behind a TCP forwarder that it ${isAdvertised ? 'advertises' : 'does not know'}`, async () => {
      const proxies = await Promise.all([1, 2, 3].map(() => startTcpProxy(1)));
      const advertise = ({ index }: { readonly index: number }) =>
        isAdvertised ? `http://127.0.0.1:${proxies[index]?.port}` : 'http://0.0.0.0:2379';
      await withEtcd({ members: 3, advertise }, async ({ etcd, open }) => {
        for (const [index, { port }] of etcd.members.entries()) {
          proxies[index]?.redirect(port);
        }
        const endpoints = proxies.map(({ port }) => `http://127.0.0.1:${port}`);
        const store = await open({ endpoints });
        const watch = watchMembers({
          collect: sample => collectMembers(store, { ...sample, isLinearizableEnough: true }),
          intervalMilliseconds: () => 100,
        });
        const views: Pick<DashboardView, 'quorum' | 'members'>[] = [];
        watch.onDidChange(() => {
          if (watch.state.phase === 'live') {
            const context = { connections: { all: [] }, now: Date.now(), thresholds: defaultThresholds };
            views.push(clusterView(watch.state.facts, { known: watch.readings.known }, context));
          }
        });
        try {
          const member = await chooseFollower(etcd, store);
          watch.start();
          await eventually('a healthy cluster', () => views.at(-1)?.quorum?.level === 'good');
          await member.kill();
          await eventually('the time', () =>
            /^Not reachable since \d\d:\d\d:\d\d$/.test(views.at(-1)?.members[2]?.reachText ?? ''),
          );
          for (const { quorum, members } of views.filter(view => view.members[2]?.reach === 'unreachable')) {
            assert.doesNotMatch(quorum?.sentence ?? '', /^All 3/, 'The headline is from the same answer as the row');
            assert.match(members[2]?.reachText ?? '', /^Not reachable/);
          }
          assert.doesNotMatch(await run('members', endpoints), /not an etcd server/i);
        } finally {
          watch.dispose();
        }
      }).finally(() => {
        for (const proxy of proxies) {
          void proxy.close();
        }
      });
    });
  }

  it('is "cut off" if it answers, but cannot reach the others @slow', () =>
    withEtcd({ members: 3, hasPeerProxies: true }, async ({ etcd, open }) => {
      const store = await open();
      await chooseFollower(etcd, store);
      const sender = `X-Server-From: ${(await findId(store, 'member3')).toString(16)}`;
      for (const [index, proxy] of etcd.peerProxies.entries()) {
        proxy.refuse(request => index === 2 || request.includes(sender));
        proxy.cut();
      }
      await eventually('member3 to lose its leader, while the others have one', async () => {
        const { members, quorum } = await collectMembers(store);
        return quorum?.isProven === true && members.find(({ name }) => name === 'member3')?.status.value?.leader === 0n;
      });
      const health = await run('health', etcd.endpoints);
      const members = await run('members', etcd.endpoints);
      for (const text of [health, members]) {
        assert.match(text, /^1 [^✓▲✕]*▲ member3 is cut off from a majority; one more failure loses quorum/);
      }
      assert.doesNotMatch(health, /1 member has no leader|readiness check|raft terms/, 'These follow from it');
    }));

  it('is "defragmenting", not down, for Health, Members and Diagnose @slow', async () => {
    const proxy = await startDefragmentingProxy();
    const advertise = ({ index, url }: { readonly index: number; readonly url: string }) =>
      index === 2 ? proxy.endpoint : url;
    await withEtcd({ members: 3, advertise }, async ({ etcd, open }) => {
      proxy.target = (await chooseFollower(etcd, await open())).endpoint;
      const endpoints = [...etcd.endpoints.slice(0, 2), proxy.endpoint];
      const [health, members, [file]] = await Promise.all([
        run('health', endpoints),
        run('members', endpoints),
        askMembers([{ name: 'member3', endpoint: proxy.endpoint }], {
          programs: {},
          signal: new AbortController().signal,
        }),
      ]);
      for (const text of [health, members]) {
        assert.match(text, /^1 [^✓▲✕]*▲ member3 is defragmenting; one more failure loses quorum/);
        assert.match(text, /Wait for it/);
      }
      assert.equal(file?.kind === 'inquiry' && file.inquiry.isDefragmenting, true);
    }).finally(() => proxy.close());
  });

  it('is never green while a learner has not started', () =>
    withEtcd({ members: 3 }, async ({ etcd }) => {
      await onceConnected(() => etcd.etcdctl(['member', 'add', 'new', '--learner', '--peer-urls=http://127.0.0.1:1']));
      for (const command of ['health', 'members'] as const) {
        assert.match(
          await run(command, etcd.endpoints),
          /^1 [^✓▲✕]*▲ [^▲]*http:\/\/127\.0\.0\.1:1 was added as a learner, and has never started: it blocks every join/,
        );
      }
    }));

  it('is "has different data" if the alarm CORRUPT accuses it, and no hash says otherwise', () =>
    withEtcd({ members: 3 }, async ({ etcd, open }) => {
      const memberID = String(await findId(await open(), 'member3'));
      const client = new Etcd3({ hosts: etcd.endpoints[0] ?? '' });
      await client.maintenance.alarm({ action: 1, memberID, alarm: 2 } as never).finally(() => client.close());
      assert.match(
        await run('members', etcd.endpoints),
        /✕ CORRUPT alarm: member3 has different data than the other members/,
      );
      assert.doesNotMatch(await run('health', etcd.endpoints), /--replace/, 'the hashes are equal');
    }));
});
