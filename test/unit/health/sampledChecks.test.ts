import assert from 'node:assert/strict';
import { healthPage, healthText } from '#capabilities/health/checks/healthReportView';
import { bytesFromText } from '#core/base/bytes';
import { evaluateHealth } from '#core/health/evaluateHealth';
import type { HealthFacts } from '#core/health/healthFacts';
import { passedIfSeen } from '#core/health/internal/checks/defineKeyCheck';
import { healthFacts } from '#test/support/healthFacts';

const options = { wording: { connections: { all: [] } } };

function outcomeOf(facts: HealthFacts) {
  const configuration = { id: 'a', name: 'a', endpoints: facts.configuredEndpoints };
  return { kind: 'examined', configuration, facts, report: evaluateHealth(facts) } as const;
}

function withSecrets(sampled: number, plaintext = 0): HealthFacts {
  const value = healthFacts().kubernetes?.value ?? assert.fail();
  return healthFacts({ kubernetes: { value: { ...value, secrets: { count: 50, sampled, plaintext } } } });
}

function withValues(examined: number, size: number): HealthFacts {
  const largest = [{ key: bytesFromText('/app/a'), resource: '', size }];
  return healthFacts({ valueSizes: { value: { count: 9, examined, largest } } });
}

describe('a health check that has read a sample', () => {
  it('warns of unread Secrets in its headline, and offers the audit', () => {
    assert.equal(healthText(outcomeOf(withSecrets(50)), options).verdict.level, 'good');

    const { verdict, hasFailed } = healthText(outcomeOf(withSecrets(49)), options);
    assert.deepEqual([verdict.level, hasFailed], ['warning', false]);
    assert.match(verdict.sentence, /Only 49 of 50 Secrets were checked/);
    const { verdictActions = [] } = healthPage(outcomeOf(withSecrets(49)), options);
    assert.deepEqual(
      verdictActions.map(({ id }) => id),
      ['auditEncryption'],
    );
  });

  it('is not green, and names the check', () => {
    const { verdict } = healthText(outcomeOf(withValues(8, 10)), options);
    assert.equal(verdict.level, 'information');
    assert.match(verdict.detail, /Not checked: Large values\./);
    assert.equal(evaluateHealth({ ...withValues(8, 10), isLight: true }).verdict, 'ok');
  });

  it('ends a finding of a sample, but not that of a Secret in plaintext', () => {
    const statusAfter = (before: HealthFacts, after: HealthFacts) =>
      evaluateHealth(after, {}, undefined, evaluateHealth(before)).verdict;
    assert.equal(statusAfter(withValues(8, 1_400_000), withValues(8, 10)), 'unknown');
    assert.equal(statusAfter(withSecrets(50, 1), withSecrets(49)), 'critical');
    assert.equal(statusAfter(withSecrets(50, 1), withSecrets(50)), 'ok');
  });

  it('cannot be declared complete by a constant', () => {
    // @ts-expect-error The compiler is the judge of this rule.
    assert.equal(passedIfSeen('ok', true).status, 'ok');
  });
});
