import assert from 'node:assert/strict';
import { healthReport } from '#capabilities/health/checks/healthReportView';
import type { ErrorCode } from '#core/base/errors';
import { evaluateHealth } from '#core/health/evaluateHealth';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { healthFacts, memberFacts, timeout, unreachable } from '#test/support/healthFacts';

function reportWith(code: ErrorCode, first = memberFacts(1n, { linearizableRead: { problem: timeout } })): string {
  const refused = (id: bigint) => ({ ...unreachable(id), status: { problem: { code, facts: {} } } });
  const facts = healthFacts({ members: [first, refused(2n), refused(3n)] });
  const configuration = { id: 'a', name: 'production', endpoints: facts.configuredEndpoints };
  const outcome = { kind: 'examined', configuration, facts, report: evaluateHealth(facts) } as const;
  return markdownOfReport(healthReport(outcome, { wording: { connections: { all: [] } } }));
}

describe('members with invalid certificates (etcd-io/etcd#15949)', () => {
  for (const code of ['tls.wrongHost', 'tls.expired', 'tls.notYetValid'] as const) {
    it(`leads to the certificates, not to a restore: ${code}`, () => {
      assert.match(reportWith(code), /Check the peer certificates too/);
      assert.doesNotMatch(reportWith(code), /restore plan/);
    });
  }

  it('does not call the members missing while the quorum holds', () => {
    const report = reportWith('tls.wrongHost', memberFacts(1n));
    assert.match(report, /Check the peer certificates too/);
    assert.doesNotMatch(report, /Bring (the missing members|them) back/);
  });

  it('does not blame certificates for members that are down', () => {
    assert.match(reportWith('connection.refused'), /Bring back members whose disks are intact/);
  });
});
