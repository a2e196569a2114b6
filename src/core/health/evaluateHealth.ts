/** Runs all checks on the collected facts. */

import type { CheckStatus, HealthArea } from './checkResult';
import { areaOfCheck, endsFinding, findCheck, labelResult } from './checkTraits';
import { isProblemStatus } from './gradeStatus';
import type { HealthFacts } from './healthFacts';
import type { HealthCheck, HealthReport } from './healthReport';
import { checkList } from './internal/checks/checkList';
import { hex } from './internal/checks/checkTools';
import type { ThresholdChanges } from './thresholds';
import { thresholdsWith } from './thresholds';

/**
 * Returns the results of a check, with the earlier findings that it could neither confirm nor disprove. Otherwise, a
 * slow link or an overloaded member would make a cluster look healthier.
 */
function keepFindings(
  results: readonly HealthCheck[],
  facts: HealthFacts,
  earlier: HealthReport | undefined,
): readonly HealthCheck[] {
  const isOtherCluster =
    facts.clusterId !== undefined && hex(facts.clusterId) !== (earlier?.clusterId ?? hex(facts.clusterId));
  if (!earlier || isOtherCluster) {
    return results;
  }
  const byId = new Map(results.map(result => [result.id, result]));
  for (const finding of earlier.checks.filter(isLasting)) {
    if (isUndecided(finding, byId.get(finding.id), facts)) {
      byId.set(finding.id, { ...finding, foundAt: finding.foundAt ?? earlier.takenAt });
    }
  }
  return [...byId.values()];
}

function isLasting({ id, status }: HealthCheck): boolean {
  return isProblemStatus(status) && findCheck(id).isLasting;
}

function isUndecided(finding: HealthCheck, result: HealthCheck | undefined, facts: HealthFacts): boolean {
  const concerned = (finding.members ?? [])
    .filter(({ status }) => isProblemStatus(status))
    .map(({ memberId }) => memberId);
  const areRemoved = concerned.length > 0 && facts.memberList.value?.every(({ id }) => !concerned.includes(hex(id)));
  if (areRemoved || isProblemStatus(result?.status)) {
    return false;
  }
  if (!result && finding.measured && 'objects' in finding.measured) {
    return facts.objectProblems?.value === undefined;
  }
  if (!result) {
    // A check is omitted if it does not apply, and also if nothing could be read for it.
    return (
      facts.valueSizes === undefined || (finding.theme === 'kubernetes' && facts.kubernetes?.problem !== undefined)
    );
  }
  const isSilent = result.members?.some(({ memberId, status }) => status === 'unknown' && concerned.includes(memberId));
  return (result.status === 'unknown' && !endsFinding(result)) || isSilent === true;
}

/**
 * Returns a result as unknown if a member answers, but was left out of a check that proves health. The members that do
 * not answer are the finding of a different check, and a learner refuses most requests.
 */
function requireEveryMember(result: HealthCheck, { members }: HealthFacts): HealthCheck {
  const voters = members.filter(({ endpoint, isLearner }) => endpoint && !isLearner).map(({ id }) => hex(id));
  const lacksVoter = result.members?.some(({ memberId, status }) => status === 'unknown' && voters.includes(memberId));
  return result.status === 'ok' && lacksVoter && findCheck(result.id).provesHealth
    ? { ...result, status: 'unknown' }
    : result;
}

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
  const all = keepFindings(current, facts, earlier).map(result => requireEveryMember(result, facts));
  const ofArea = (area: HealthArea) => all.filter(({ id }) => areaOfCheck(id) === area);
  const results = only ? ofArea(only) : all;
  const areas = only ? [only] : (['operation', 'security'] as const);
  return {
    verdict: decideVerdict(results, facts),
    verdicts: Object.fromEntries(areas.map(area => [area, decideVerdict(ofArea(area), facts)])),
    notChecked: results.filter(result => lacksProof(result, facts)).map(({ id }) => id),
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

/** A check that fails with one of these was asked in vain, unlike one that has too little data to judge. */
const failedCalls: readonly unknown[] = [
  'call.timeout',
  'call.failed',
  'cluster.tooManyRequests',
  'auth.permissionDenied',
];

function lacksProof({ id, status, problem, isSample }: HealthCheck, { isLight }: HealthFacts): boolean {
  // A light check claims only that the cluster works. It omits most checks of the keys, and has a sample for the rest.
  const isCutShort = isSample === true && !isLight;
  return status === 'unknown' && (findCheck(id).provesHealth || failedCalls.includes(problem?.code) || isCutShort);
}

function decideVerdict(results: readonly HealthCheck[], facts: HealthFacts): CheckStatus {
  const problem = (['critical', 'warning'] as const).find(status => results.some(result => result.status === status));
  return problem ?? (results.some(result => lacksProof(result, facts)) ? 'unknown' : 'ok');
}
