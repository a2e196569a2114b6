import assert from 'node:assert/strict';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { collectMembers } from '#core/health/collectMembers';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { watchMembers } from '#test/support/watchMembers';

describe('looking at members every few seconds @newEtcd', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    etcd = await startEtcd({ members: 3 });
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  it('asks briefly for what changes by the second, and for nothing else', async () => {
    const { members, quorum } = await collectMembers(store, { isBrief: true });
    assert.deepEqual([members.length, quorum?.tolerance], [3, 1]);
    for (const { status, linearizableRead, serializableRead, metrics, clock } of members) {
      assert.ok(status.value && linearizableRead.value !== undefined);
      for (const { problem } of [serializableRead, metrics, clock]) {
        assert.deepEqual(problem, { code: 'notAsked', facts: { reason: 'notWanted' } });
      }
    }
  });

  it('sees a member that hangs within a deadline, and has the figures of the others all the same', async () => {
    const watch = watchMembers({
      // The metrics of the first look take longer than this on a busy machine.
      collect: look => collectMembers(store, { ...look, ...(look.isBrief && { deadlineMilliseconds: 500 }) }),
      intervalMilliseconds: () => 100,
    });
    let reached: readonly boolean[] = [];
    watch.onDidChange(() => {
      reached =
        watch.state.phase === 'live' ? watch.state.facts.members.map(({ endpoint }) => endpoint !== undefined) : [];
    });
    try {
      watch.start();
      await eventually('all members to answer', () => assert.deepEqual(reached, [true, true, true]));
      etcd.members[1]?.pause();
      await eventually('the member to be silent', () => assert.deepEqual(reached, [true, false, true]));
      const [first] = watch.state.phase === 'live' ? watch.state.facts.members : [];
      assert.ok(first?.metrics.value, 'told in the whole look before');
      etcd.members[1]?.resume();
      await eventually('all members to answer', () => assert.deepEqual(reached, [true, true, true]));
    } finally {
      watch.dispose();
      etcd.members[1]?.resume();
    }
  });
});
