import assert from 'node:assert/strict';
import { healthReport } from '#capabilities/health/checks/healthReportView';
import { evaluateHealth } from '#core/health/evaluateHealth';
import type { HealthFacts } from '#core/health/healthFacts';
import type { Button } from '#report/buttons';
import type { ReportFinding } from '#report/reportView';
import { allTook, memberFacts, metricsFacts, three, unreachable } from '#test/support/healthFacts';
import { wording } from './reportText';
import { sampleResult } from './samples';

/** Returns the findings of a report, the first of which is its headline. */
function findingsOf(facts: HealthFacts): readonly ReportFinding<Button>[] {
  const { sections } = healthReport({ ...sampleResult([]), facts, report: evaluateHealth(facts) }, { wording });
  return sections.flatMap(({ findings = [] }) => findings);
}

function buttonsOf(finding: ReportFinding<Button> | undefined): readonly (string | undefined)[] {
  return [finding?.action, ...(finding?.nextActions ?? [])].flatMap(action => (action ? [action.label] : []));
}

function withPlaintextSecrets(facts: HealthFacts): HealthFacts {
  const { value } = facts.kubernetes ?? {};
  assert.ok(value);
  return { ...facts, kubernetes: { value: { ...value, secrets: { count: 50, sampled: 50, plaintext: 50 } } } };
}

describe('the remedies of a health report', () => {
  it('are a snapshot and its restore plan without a quorum, and nothing that would be refused', () => {
    const blocked = { linearizableRead: { problem: { code: 'cluster.noLeader', facts: {} } } } as const;
    const findings = findingsOf(three(memberFacts(1n, blocked), unreachable(2n), unreachable(3n)));
    assert.match(findings[0]?.title ?? '', /^Quorum is lost: 1 of 3 /);
    assert.deepEqual(buttonsOf(findings[0]), ['Diagnose', 'Save Snapshot…', 'Restore Plan…']);
    assert.match(findings[1]?.title ?? '', /^member2, member3 do not answer$/);
    assert.deepEqual(findings.slice(1).flatMap(buttonsOf), ['Diagnose']);
    const oneDown = findingsOf(three(unreachable(2n)));
    assert.deepEqual(oneDown.flatMap(buttonsOf), ['Diagnose']);
  });

  describe('if etcd is slow', () => {
    const reads = (...latencies: readonly number[]) =>
      three(...latencies.map((value, index) => memberFacts(BigInt(index + 1), { linearizableRead: { value } })));

    it('blame the leader if all others wait for it', () => {
      const [finding] = findingsOf(reads(3, 420, 653));
      assert.match(finding?.title ?? '', /^The leader is probably slow: .+ 653 ms$/);
      assert.deepEqual(finding?.items, [[{ code: 'member1' }, ' · ', { code: 'https://10.0.0.1:2379' }]]);
      assert.deepEqual(buttonsOf(finding), ['Move Leader…']);
    });

    it('blame nobody if one follower is slow, if this machine may be far away, or in a light check', () => {
      for (const facts of [reads(3, 4, 653), reads(600, 620, 653), { ...reads(3, 420, 653), isLight: true as const }]) {
        const [finding] = findingsOf(facts);
        assert.equal(finding?.title, 'The slowest linearizable read took 653 ms');
        assert.deepEqual(buttonsOf(finding), []);
      }
    });

    it('move the leadership away from a slow disk, which comes before what can wait', () => {
      const disks = (...times: readonly number[]) =>
        three(
          ...times.map((time, index) => {
            const id = BigInt(index + 1);
            return memberFacts(id, { metrics: metricsFacts(id, { walFsync: allTook(time) }) });
          }),
        );
      const [finding, next] = findingsOf(withPlaintextSecrets(disks(255, 22, 33)));
      assert.match(next?.title ?? '', /Secrets/);
      assert.equal(finding?.title, 'A WAL fsync of the leader takes 255 ms (p99)');
      assert.deepEqual(buttonsOf(finding), ['Move Leader…']);
      for (const others of [disks(22, 255, 33), disks(255, 240, 250)]) {
        assert.deepEqual(buttonsOf(findingsOf(others)[0]), []);
      }
    });
  });
});
