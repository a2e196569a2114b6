/**
 * Functions that the checks share: comparing with a limit, creating findings per member, and converting values for the
 * report.
 */

import type { MemberStatus } from '../../../etcd/memberStatus';
import type {
  CheckAllowance,
  CheckLimit,
  CheckStatus,
  Evaluation,
  MemberFinding,
  ReportedProblem,
} from '../../checkResult';
import type { Fact, Problem } from '../../fact';
import { grade, worseStatus } from '../../gradeStatus';
import type { HealthFacts, MemberFacts } from '../../healthFacts';
import { memberSpaceOf, smallestQuota } from '../../memberSpace';
import { type SpaceCauses, spaceUses } from '../../spaceUses';

/** Returns the worst of the known statuses; `unknown` only if none is known. */
export function worstStatus(statuses: readonly CheckStatus[]): CheckStatus {
  const known = statuses.filter(status => status !== 'unknown');
  return known.reduce<CheckStatus>(worseStatus, known.length === 0 ? 'unknown' : 'ok');
}

/** Grades a value that all members should have in common. */
export function gradeAgreement(distinctValues: readonly string[]): CheckStatus {
  if (distinctValues.length === 0) {
    return 'unknown';
  }
  return distinctValues.length === 1 ? 'ok' : 'warning';
}

/** Returns the amount up to which a check is `ok` regardless of its threshold, for the report. */
export function allowanceOf({ unit, warning }: CheckLimit): { readonly allowance?: CheckAllowance } {
  return warning === undefined ? {} : { allowance: { unit, value: warning } };
}

/** Formats an id as etcdctl does. */
export function hex(id: bigint): string {
  return id.toString(16);
}

export function reported({ code, facts }: Problem): ReportedProblem {
  return {
    code,
    facts: Object.fromEntries(
      Object.entries(facts).flatMap(([name, value]) =>
        value === undefined ? [] : [[name, typeof value === 'bigint' ? value.toString() : value]],
      ),
    ),
  };
}

/** The result of a check for one member. */
export interface MemberAnswer extends Omit<MemberFinding, 'memberId' | 'name' | 'endpoint' | 'problem'> {
  readonly problem?: Problem;
}

export function findingOf(member: MemberFacts, { problem, ...answer }: MemberAnswer): MemberFinding {
  return {
    memberId: hex(member.id),
    name: member.name,
    ...(member.endpoint !== undefined && { endpoint: member.endpoint }),
    ...answer,
    ...(problem && { problem: reported(problem) }),
  };
}

/** Returns the finding for the status of a member; unknown if it has reported none. */
export function findingOfStatus(member: MemberFacts, judge: (status: MemberStatus) => MemberAnswer): MemberFinding {
  const { value, problem } = member.status;
  return findingOf(member, value ? judge(value) : { status: 'unknown', problem });
}

/** Returns the first problem among findings, as the reason why a check is unknown. */
export function firstProblem(findings: readonly MemberFinding[]): { readonly problem?: ReportedProblem } {
  const problem = findings.find(finding => finding.problem)?.problem;
  return problem ? { problem } : {};
}

export interface MemberNumber {
  readonly value: number;
  readonly basis?: MemberFinding['basis'];
  readonly details?: readonly string[];
}

/** The worst value of all members, in the unit of the threshold. */
export interface WorstMeasure {
  readonly worst: number;
}

/**
 * Creates a check that measures one number per member and reports the worst of them.
 * @param numberOf Returns undefined to omit the member.
 */
export function worstOfMembers(
  threshold: CheckLimit,
  members: readonly MemberFacts[],
  numberOf: (member: MemberFacts) => Fact<MemberNumber> | undefined,
): Evaluation<WorstMeasure> {
  const findings: MemberFinding[] = [];
  const values: number[] = [];
  for (const member of members) {
    const fact = numberOf(member);
    if (fact?.value) {
      values.push(fact.value.value);
      findings.push(findingOf(member, { status: grade(fact.value.value, threshold), ...fact.value }));
    } else if (fact) {
      findings.push(findingOf(member, { status: 'unknown', problem: fact.problem }));
    }
  }
  if (findings.length === 0) {
    return undefined;
  }
  const worst = threshold.bad === 'above' ? Math.max(...values) : Math.min(...values);
  return {
    status: worstStatus(findings.map(({ status }) => status)),
    ...(values.length > 0 ? { measured: { worst } } : firstProblem(findings)),
    threshold,
    members: findings,
  };
}

const maxSpaceUses = 3;

/** Adds to a check that found too little space what uses the most of it, and the member whose quota is too small. */
export function withLargest<Measures>(
  check: Evaluation<Measures & SpaceCauses>,
  facts: HealthFacts,
): Evaluation<Measures & SpaceCauses> {
  const largest = spaceUses(facts).slice(0, maxSpaceUses);
  const found = smallestQuota(
    facts.members
      .map(member => ({ ...memberSpaceOf(member), name: member.name }))
      .filter(({ quotaSource }) => quotaSource !== 'assumed'),
  );
  const smallQuota = found && { name: found.member.name, quota: found.quota, largest: found.largest };
  return check?.measured && check.status !== 'ok'
    ? {
        ...check,
        measured: { ...check.measured, ...(largest.length > 0 && { largest }), ...(smallQuota && { smallQuota }) },
      }
    : check;
}

/** The problem of a metric that is missing from a member's /metrics, although that could be read. */
export function missingMetric(metric: string): { readonly problem: Problem } {
  return { problem: { code: 'call.unsupported', facts: { metric } } };
}
