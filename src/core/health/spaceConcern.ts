/** The worst finding about space, for views that show no whole report. */

import { labelResult } from './checkTraits';
import { isProblemStatus } from './gradeStatus';
import type { ClusterFacts, HealthFacts } from './healthFacts';
import type { HealthCheck } from './healthReport';
import type { AnyCheck } from './internal/checks/checkList';
import { checkList } from './internal/checks/checkList';
import { quotaUse, quotaUseOf } from './internal/checks/space';
import { defaultThresholds } from './thresholds';

/**
 * Returns the worst finding of the health check about space; undefined if it has none. No other view may then call the
 * space fine.
 */
export function spaceConcern(facts: HealthFacts, more: readonly AnyCheck[] = []): HealthCheck | undefined {
  const checks = checkList
    .map(({ check }) => check)
    .filter(check => check.theme === 'space' && check.judgesDatabaseSize);
  const found = [...checks, ...more]
    .flatMap(check => labelResult(check, check.evaluate(facts, defaultThresholds)) ?? [])
    .filter(({ status }) => isProblemStatus(status));
  return found.find(({ status }) => status === 'critical') ?? found[0];
}

/** As {@link spaceConcern}, for a view that has only asked the members. */
export function quotaConcern(facts: ClusterFacts): HealthCheck | undefined {
  const check = labelResult(quotaUse, quotaUseOf(facts, defaultThresholds.quotaUse));
  return isProblemStatus(check?.status) ? check : undefined;
}
