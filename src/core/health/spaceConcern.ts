import { type Check, gravestStatus } from './checks/checkTools';
import { kineSize } from './checks/kine';
import { compaction, databaseSize, quotaUse, reclaimableSpace } from './checks/space';
import type { HealthFacts } from './healthFacts';
import type { HealthCheck } from './healthReport';
import { defaultThresholds } from './thresholds';

/** Returns the worst finding of the health check about space; undefined if it has none. No other view may then call the space fine. */
export function spaceConcern(facts: HealthFacts, more: readonly Check[] = []): HealthCheck | undefined {
  const found = [quotaUse, compaction, databaseSize, kineSize, reclaimableSpace, ...more]
    .flatMap(check => check(facts, defaultThresholds) ?? [])
    .filter(({ status }) => status === 'warning' || status === 'critical');
  const worst = gravestStatus(found.map(({ status }) => status));
  return found.find(({ status }) => status === worst) as HealthCheck | undefined;
}
