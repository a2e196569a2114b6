import { hex, isProblem } from './checks/checkTools';
import { findCheck } from './checkTraits';
import type { HealthFacts } from './healthFacts';
import type { HealthCheck, HealthReport } from './healthReport';

/**
 * Returns the results of a check, with the earlier findings that it could neither confirm nor disprove. Otherwise, a
 * slow link or an overloaded member would make a cluster look healthier.
 */
export function keepFindings(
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
  return isProblem(status) && findCheck(id).isLasting;
}

function isUndecided(finding: HealthCheck, result: HealthCheck | undefined, facts: HealthFacts): boolean {
  const concerned = (finding.members ?? []).filter(({ status }) => isProblem(status)).map(({ memberId }) => memberId);
  const areRemoved = concerned.length > 0 && facts.memberList.value?.every(({ id }) => !concerned.includes(hex(id)));
  if (areRemoved || isProblem(result?.status)) {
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
  // Webhooks that only the API server can try are unknown for good, although the others were checked.
  const isAnswered = result.id === 'webhooks' && result.measured?.isWhole;
  return (result.status === 'unknown' && !isAnswered) || isSilent === true;
}
