import assert from 'node:assert/strict';
import { clusterView } from '#capabilities/health/members/dashboardView';
import { evaluateHealth } from '#core/health/evaluateHealth';
import { levelOfStatus } from '#report/verdictLevels';
import { healthFacts, memberFacts, metricsFacts, timeout, unreachable } from '#test/support/healthFacts';
import { context } from './clusterFacts';

describe('the health report and the dashboard', () => {
  const clusterOf = (up: number, down: number, hasQuorum = up > down) =>
    healthFacts({
      members: Array.from({ length: up + down }, (_, index) => {
        const id = BigInt(index + 1);
        const activePeers = Array.from({ length: up }, (_, peer) => BigInt(peer + 1)).filter(peer => peer !== id);
        const metrics = metricsFacts(id, { activePeers });
        return index >= up
          ? unreachable(id)
          : memberFacts(id, { metrics, ...(!hasQuorum && { linearizableRead: { problem: timeout } }) });
      }),
    });
  const verdictsOf = (facts: ReturnType<typeof clusterOf>) => {
    const { quorum, members } = clusterView(facts, { leaderChanges: 0, intervalSeconds: 2 }, context);
    const report = evaluateHealth(facts);
    return {
      report: levelOfStatus(report.verdict),
      dashboard: quorum?.level,
      reportedMember: report.checks.find(({ id }) => id === 'endpointHealth')?.members?.at(-1)?.status,
      shownMember: members.at(-1)?.reachLevel,
    };
  };

  for (const [up, down, level] of [
    [1, 0, 'warning'],
    [2, 0, 'warning'],
    [1, 1, 'bad'],
    [3, 0, 'good'],
    [2, 1, 'warning'],
    [1, 2, 'bad'],
    [0, 3, 'bad'],
    [4, 0, 'warning'],
    [5, 0, 'good'],
    [4, 1, 'warning'],
    [3, 2, 'warning'],
    [2, 3, 'bad'],
  ] as const) {
    it(`give one verdict if ${down} of ${up + down} members are down`, () => {
      const { report, dashboard, reportedMember, shownMember } = verdictsOf(clusterOf(up, down));
      assert.deepEqual([report, dashboard], [level, level]);
      assert.equal(shownMember, levelOfStatus(reportedMember ?? 'unknown'));
    });
  }

  it('are critical if all members are reachable but cannot reach each other', () => {
    const facts = clusterOf(3, 0, false);
    const { report, dashboard } = verdictsOf(facts);
    assert.deepEqual([report, dashboard], ['bad', 'bad']);
  });
});
