import { checkList } from './checks/checkList';
import { hex } from './checks/checkTools';
import { areaOfCheck, findCheck, labelResult } from './checkTraits';
import type { HealthFacts } from './healthFacts';
import type { CheckStatus, HealthArea, HealthCheck, HealthReport } from './healthReport';
import { keepFindings } from './keepFindings';
import { type ThresholdChanges, thresholdsWith } from './thresholds';

const checksInReportOrder = checkList.toSorted((a, b) => a.position - b.position).map(({ check }) => check);

/**
 * Evaluates the facts. The same facts always produce the same report. The report is plain data that can be serialized
 * as JSON.
 * @param only Omits the checks of the other area.
 * @param earlier The last report of this cluster. Its findings stay until the facts disprove them.
 */
export function evaluateHealth(
  facts: HealthFacts,
  changes: ThresholdChanges = {},
  only?: HealthArea,
  earlier?: HealthReport,
): HealthReport {
  const thresholds = thresholdsWith(changes);
  const server = facts.kine ? 'kine' : 'etcd';
  const current = checksInReportOrder
    .filter(({ appliesTo }) => appliesTo.includes(server))
    .flatMap(check => labelResult(check, check.evaluate(facts, thresholds)) ?? []);
  const all = keepFindings(current, facts, earlier);
  const ofArea = (area: HealthArea) => all.filter(({ id }) => areaOfCheck(id) === area);
  const results = only ? ofArea(only) : all;
  const areas = only ? [only] : (['operation', 'security'] as const);
  return {
    verdict: decideVerdict(results),
    verdicts: Object.fromEntries(areas.map(area => [area, decideVerdict(ofArea(area))])),
    notChecked: results.filter(lacksProof).map(({ id }) => id),
    counts: countStatuses(results),
    checks: results,
    takenAt: facts.takenAt,
    durationMilliseconds: facts.durationMilliseconds,
    ...(facts.clusterId !== undefined && { clusterId: hex(facts.clusterId) }),
  };
}

export function countStatuses(results: readonly { readonly status: CheckStatus }[]): HealthReport['counts'] {
  const counts = { ok: 0, warning: 0, critical: 0, unknown: 0 };
  for (const { status } of results) {
    counts[status]++;
  }
  return counts;
}

function lacksProof({ id, status }: HealthCheck): boolean {
  return status === 'unknown' && findCheck(id).provesHealth;
}

function decideVerdict(results: readonly HealthCheck[]): CheckStatus {
  const problem = (['critical', 'warning'] as const).find(status => results.some(result => result.status === status));
  return problem ?? (results.some(lacksProof) ? 'unknown' : 'ok');
}
