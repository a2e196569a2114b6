import assert from 'node:assert/strict';
import { healthSummary } from '#capabilities/health/checks/healthSummary';
import { checkViews } from '#capabilities/health/checks/healthView';
import { EtcdscopeError } from '#core/base/errors';
import { evaluateHealth } from '#core/health/evaluateHealth';
import type { HealthFacts, MemberFacts } from '#core/health/healthFacts';
import { healthFacts, memberFacts, metricsFacts, three, timeout, unreachable } from '#test/support/healthFacts';
import { reportText, wording } from './reportText';

const configuration = { id: 'prod', name: 'production', endpoints: ['http://10.0.0.1:2379'] };

function reportOf(facts: HealthFacts) {
  const result = { kind: 'examined', configuration, facts, report: evaluateHealth(facts) } as const;
  return {
    verdict: result.report.verdict,
    text: reportText(result).replaceAll('\\', ''),
    summary: healthSummary(result, wording),
    check: (id: string) => checkViews(result, wording).find(view => view.id === id),
  };
}

describe('the health report of a connection that reaches only a part of the cluster', () => {
  /** As over HTTP with authentication: the address is only in the member list, where the token must not go. */
  const notAsked = (id: bigint): MemberFacts => {
    const { problem } = { problem: { code: 'notAsked', facts: { reason: 'unverifiedAddress' } } } as const;
    const url = `http://10.0.0.${id}:2379`;
    return unreachable(id, {
      status: { problem },
      endpoints: [{ url, isConfigured: false, isAdvertised: true, answeredBy: { problem } }],
    });
  };

  it('says that members were not asked, and what to do, instead of calling them unhealthy', () => {
    const { verdict, text, check } = reportOf(three(notAsked(2n), notAsked(3n)));
    assert.equal(verdict, 'unknown');
    assert.match(
      text,
      /2 of 3 members were not asked, so their health is unknown\. Add their endpoints to this connection\./,
    );
    assert.doesNotMatch(text, /unhealthy|Bring the missing members back/);
    assert.deepEqual(
      [check('quorum')?.status, check('quorum')?.found],
      ['ok', 'The cluster has a quorum: 1 of 3 voting members reachable, 2 not asked'],
    );
  });

  it('names the releases that report the status only to root', () => {
    const status = { problem: { code: 'auth.permissionDenied', facts: {} } } as const;
    const { text } = reportOf(three(...[1n, 2n, 3n].map(id => memberFacts(id, { status }))));
    assert.match(text, /3\.6\.0 to 3\.6\.11 report the status of a member only to root/);
    assert.doesNotMatch(text, /Permission denied/);
  });

  it('still reports a member that was not asked if no other member is connected to it', () => {
    const lonely = (id: bigint) => memberFacts(id, { metrics: metricsFacts(id, { activePeers: [] }) });
    const { text } = reportOf(three(lonely(1n), notAsked(2n), memberFacts(3n, { metrics: { problem: timeout } })));
    assert.match(text, /member2 is down; one more failure loses quorum/);
    assert.match(text, /`member2` .+ no other member is connected to it/);
  });

  it('does not call the quorum lost if the members that were not asked may have one', () => {
    const alone = memberFacts(1n, { linearizableRead: { problem: timeout } });
    const { check } = reportOf(three(alone, notAsked(2n), notAsked(3n)));
    assert.equal(check('quorum')?.status, 'critical');
    assert.match(check('quorum')?.found ?? '', /^Linearizable reads fail, and the quorum is unknown: 1 of 3 /);
    assert.match(check('quorum')?.advice.text ?? '', /Add their endpoints to this connection/);
  });

  it('does not conclude from the only endpoint to the cluster', () => {
    const [url = ''] = configuration.endpoints;
    const { quorum, leader, clusterId, ...rest } = healthFacts({ members: [], memberList: { problem: timeout } });
    const endpoint = { url, isConfigured: true, isAdvertised: false, answeredBy: { problem: timeout } };
    const { text, summary } = reportOf({ ...rest, configuredEndpoints: [url], unmatchedEndpoints: [endpoint] });
    const single = { ...rest, unmatchedEndpoints: [endpoint], lastMemberList: [memberFacts(1n)] };
    assert.match(reportOf(single).text, /the only member, is not reachable$[\s\S]*If it is down, so is the cluster/m);
    assert.match(text, /^### .*The only endpoint of this connection is not reachable$/m);
    assert.match(text, /^- `http:\/\/10\.0\.0\.1:2379`/m);
    assert.match(summary, /is not reachable \(http:\/\/10\.0\.0\.1:2379\)$/m);
    assert.match(
      text,
      /If the cluster has other members, they may be healthy: add their endpoints to this connection\./,
    );
    assert.doesNotMatch(text + summary, /0 members|only member/);
    const error = new EtcdscopeError('connection.refused', { endpoint: url });
    const unreached = reportText({ kind: 'unreached', configuration, error, takenAt: 0 }).replaceAll('\\', '');
    assert.match(unreached, /The only endpoint of this connection is not reachable\. If the cluster has other members/);
    // What a member does after a restart without a quorum.
    const waiting = new EtcdscopeError('connection.timeout', { endpoint: url, stage: 'http2', isAccepted: true });
    assert.match(reportText({ kind: 'unreached', configuration, error: waiting, takenAt: 0 }), /--force-new-cluster/);
    assert.doesNotMatch(unreached, /--force-new-cluster/);
  });
});
