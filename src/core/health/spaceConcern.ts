import { alarmNoSpace } from './checks/alarms';
import { type Check, isProblem } from './checks/checkTools';
import { kineSize } from './checks/kine';
import { compaction, databaseSize, quotaUse, quotaUseOf, reclaimableSpace } from './checks/space';
import type { ClusterFacts, HealthFacts } from './healthFacts';
import type { HealthCheck } from './healthReport';
import { defaultThresholds } from './thresholds';

/** Returns the worst finding of the health check about space; undefined if it has none. No other view may then call the space fine. */
export function spaceConcern(facts: HealthFacts, more: readonly Check[] = []): HealthCheck | undefined {
  const found = [alarmNoSpace, quotaUse, compaction, databaseSize, kineSize, reclaimableSpace, ...more]
    .flatMap(check => check(facts, defaultThresholds) ?? [])
    .filter(({ status }) => isProblem(status));
  return (found.find(({ status }) => status === 'critical') ?? found[0]) as HealthCheck | undefined;
}

/** As {@link spaceConcern}, for a view that has only asked the members. */
export function quotaConcern(facts: ClusterFacts): HealthCheck | undefined {
  const check = quotaUseOf(facts, defaultThresholds.quotaUse);
  return isProblem(check?.status) ? check : undefined;
}
