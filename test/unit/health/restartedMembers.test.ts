import assert from 'node:assert/strict';
import { checkViews } from '#capabilities/health/checks/healthView';
import { evaluateHealth } from '#core/health/evaluateHealth';
import type { HealthFacts } from '#core/health/healthFacts';
import type { MemberMetrics } from '#core/health/memberMetrics';
import {
  allTook,
  healthFacts,
  memberFacts,
  metricsFacts,
  statusOf,
  three,
  unreachable,
} from '#test/support/healthFacts';
import { wording } from './reportText';
import { sampleResult } from './samples';

const minute = 60_000;
const { takenAt } = healthFacts();

function member(id: bigint, metrics: Partial<MemberMetrics>) {
  return memberFacts(id, { metrics: metricsFacts(id, { startedAt: takenAt - 40 * minute, ...metrics }) });
}

/** Member 1 has seen four elections. Its round trips to member 3 take as long as they do after a stop of that. */
const witness: Partial<MemberMetrics> = {
  leaderChanges: 5,
  peerRoundTrips: [
    { memberId: 2n, histogram: allTook(1) },
    { memberId: 3n, histogram: allTook(880) },
  ],
};

function adviseOnLeader(facts: HealthFacts): string {
  const views = checkViews({ ...sampleResult([]), facts, report: evaluateHealth(facts) }, wording);
  return views.find(({ id }) => id === 'leaderChanges')?.advice.text ?? '';
}

describe('the health check after members were stopped', () => {
  it('blames no network for a member that has restarted', () => {
    const facts = three(member(1n, witness), member(2n, {}), member(3n, { startedAt: takenAt - 20 * minute }));
    assert.equal(statusOf(facts, 'peerRoundTrip'), 'ok');
    assert.equal(statusOf(facts, 'leaderChanges'), 'critical');
    assert.match(adviseOnLeader(facts), /Each stop of the leader causes an election, which can explain/);
  });

  it('blames no network for a member that is down', () => {
    const facts = three(
      member(1n, { ...witness, activePeers: [2n] }),
      member(2n, { activePeers: [1n] }),
      unreachable(3n),
    );
    assert.equal(statusOf(facts, 'peerRoundTrip'), 'ok');
    assert.match(adviseOnLeader(facts), /^A member is down/);
  });

  it('finds slow round trips that the restarted member has measured', () => {
    const peerRoundTrips = [{ memberId: 1n, histogram: allTook(880) }];
    const facts = three(
      member(1n, {}),
      member(2n, {}),
      member(3n, { startedAt: takenAt - 20 * minute, peerRoundTrips }),
    );
    assert.equal(statusOf(facts, 'peerRoundTrip'), 'critical');
  });

  it('calls slow round trips a possible cause if no member has restarted', () => {
    const facts = three(member(1n, witness), member(2n, {}), member(3n, {}));
    assert.equal(statusOf(facts, 'peerRoundTrip'), 'critical');
    assert.match(adviseOnLeader(facts), /slow round trips between the members, which can be the cause/);
  });
});
