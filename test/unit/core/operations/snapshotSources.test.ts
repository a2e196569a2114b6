import assert from 'node:assert/strict';
import type { ClusterFacts, MemberFacts } from '#core/health/healthFacts';
import { quorumOf } from '#core/health/quorum';
import { snapshotSources } from '#core/operations/snapshotSources';
import { rejectsWith } from '#test/support/etcd/index';
import { memberFacts, statusFacts } from '#test/support/healthFacts';

function cluster(members: readonly MemberFacts[]): ClusterFacts {
  const facts = { takenAt: 0, durationMilliseconds: 0, configuredEndpoints: [], memberList: { value: [] } };
  return { ...facts, members, unmatchedEndpoints: [], quorum: quorumOf(members), leader: 1n };
}

const applied = (id: bigint, raftAppliedIndex: bigint) =>
  memberFacts(id, { status: statusFacts(id, { raftAppliedIndex }) });

const noLeader = { problem: { code: 'cluster.noLeader', facts: {} } } as const;

const order = (facts: ClusterFacts) => snapshotSources(facts).map(({ id }) => id);

describe('the members to save a snapshot from', () => {
  it('begin with the leader, or without a quorum with the one that has applied the most', () => {
    const members = [applied(3n, 5n), applied(1n, 7n), applied(2n, 9n)];
    assert.deepEqual(order(cluster(members)), [1n, 2n, 3n]);
    assert.deepEqual(order(cluster(members.map(member => ({ ...member, linearizableRead: noLeader })))), [2n, 1n, 3n]);
  });

  it('are only those that answer', async () => {
    const { endpoint: _, ...silent } = memberFacts(1n, {
      status: { problem: { code: 'connection.refused', facts: {} } },
    });
    assert.deepEqual(order(cluster([silent, applied(2n, 1n)])), [2n]);
    await rejectsWith((async () => snapshotSources(cluster([silent])))(), 'connection.refused');
  });
});
