import assert from 'node:assert/strict';
import type { HealthOutcome } from '#capabilities/health/checks/healthOutcome';
import { verdictReason } from '#capabilities/health/checks/healthVerdict';
import { checkViews } from '#capabilities/health/checks/healthView';
import { EtcdscopeError } from '#core/base/errors';
import { KnownProblems } from '#vscode/health/knownProblems';
import { sampleCheck, sampleResult } from './samples';

const plaintext = sampleCheck('secretsEncryption', 'critical');
const unreadable = sampleCheck('secretsEncryption', 'unknown');
const quorum = (status: 'ok' | 'warning' | 'critical') => sampleCheck('quorum', status);
const unreached: HealthOutcome = {
  kind: 'unreached',
  configuration: sampleResult([]).configuration,
  error: new EtcdscopeError('connection.refused', {}),
  takenAt: 0,
};

describe('background health checks', () => {
  /** The checks that each outcome is notified for. */
  const notifiedFor = (...outcomes: readonly HealthOutcome[]) => {
    const problems = new KnownProblems();
    return outcomes.map(outcome => {
      problems.learn('prod', outcome);
      return [...problems.take('prod')];
    });
  };

  it('notify of a lost quorum although the cluster was critical before, and only once', () => {
    const outcomes = [
      sampleResult([plaintext, quorum('ok')]),
      sampleResult([plaintext, quorum('warning')]),
      sampleResult([unreadable, quorum('critical')]),
      sampleResult([quorum('critical')]),
      sampleResult([plaintext, quorum('warning')]),
      sampleResult([plaintext, quorum('ok')]),
      sampleResult([plaintext, quorum('critical')]),
    ];
    assert.deepEqual(notifiedFor(...outcomes), [[], ['quorum'], ['quorum'], [], [], [], ['quorum']]);
  });

  it('notify of an outage once, and of nothing that was known before it', () => {
    const before = sampleResult([plaintext, quorum('ok')]);
    const partly = sampleResult([unreadable, quorum('critical')]);
    const silent = sampleResult([sampleCheck('endpointHealth', 'critical'), sampleCheck('quorum', 'unknown')]);
    for (const outage of [unreached, silent]) {
      assert.deepEqual(
        notifiedFor(before, outage, unreached, partly, before).map(({ length }) => length),
        [0, 2, 0, 0, 0],
      );
    }
  });

  it('do not notify of a slow read again and again while the verdict is critical anyway', () => {
    const slow = sampleResult([plaintext, sampleCheck('readLatency', 'warning')]);
    const fast = sampleResult([plaintext, sampleCheck('readLatency', 'ok')]);
    assert.deepEqual(notifiedFor(fast, slow, fast, slow), [[], [], [], []]);
    const healthy = sampleResult([sampleCheck('readLatency', 'ok')]);
    assert.deepEqual(notifiedFor(healthy, sampleResult([sampleCheck('readLatency', 'warning')])), [
      [],
      ['readLatency'],
    ]);
  });

  it('do not interrupt for warnings of the first report', () => {
    const warning = sampleResult([sampleCheck('memberCount', 'warning'), quorum('ok')]);
    assert.deepEqual(notifiedFor(warning, warning), [[], []]);
    assert.deepEqual(notifiedFor(unreached, warning), [['quorum', 'endpointHealth'], []]);
  });

  it('interrupt in the first report for critical problems of availability and data, but not of security', () => {
    const space = sampleCheck('alarmNoSpace', 'critical');
    assert.deepEqual(notifiedFor(sampleResult([plaintext, space])), [['alarmNoSpace']]);
  });

  it('notify of plaintext Secrets that are new', () => {
    const encrypted = sampleResult([sampleCheck('secretsEncryption', 'ok')]);
    assert.deepEqual(notifiedFor(encrypted, sampleResult([plaintext])), [[], ['secretsEncryption']]);
  });
});

describe('a health report on a cluster with plaintext Secrets', () => {
  it('starts with what threatens the availability now, and still gives the reason for its verdict', () => {
    const checks = [plaintext, quorum('warning'), sampleCheck('endpointHealth', 'warning')];
    const views = checkViews(sampleResult(checks), { connections: { all: [] } });
    assert.deepEqual(
      views.map(({ id }) => id),
      ['quorum', 'endpointHealth', 'secretsEncryption'],
    );
    assert.match(verdictReason(views), /^2 of 3 voting members reachable.+\. .*Secrets/);
  });
});
