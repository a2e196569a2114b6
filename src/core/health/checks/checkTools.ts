/**
 * Functions that the checks share: comparing with a limit, creating findings per member, and converting values for the
 * report.
 */

import type { MemberStatus } from '../../etcd';
import type { Fact, HealthFacts, MemberFacts, Problem, QuorumFacts } from '../healthFacts';
import { smallestQuota, spaceOf } from '../members/memberSpace';
import { hasProvenQuorum } from '../members/quorum';
import type { Allowance, CheckStatus, Evaluation, Limit, MemberFinding, ReportedProblem } from './checkResult';

const gravity: Readonly<Record<CheckStatus, number>> = { ok: 0, unknown: 1, warning: 2, critical: 3 };

/** Returns the worst of the known statuses; `unknown` only if none is known. */
export function worstStatus(statuses: readonly CheckStatus[]): CheckStatus {
  const known = statuses.filter(status => status !== 'unknown');
  return known.reduce<CheckStatus>(graver, known.length === 0 ? 'unknown' : 'ok');
}

/** Returns the worst of all statuses, with `unknown` ranked worse than `ok`. */
export function gravestStatus(statuses: readonly CheckStatus[]): CheckStatus {
  return statuses.reduce<CheckStatus>(graver, 'ok');
}

function graver(a: CheckStatus, b: CheckStatus): CheckStatus {
  return gravity[b] > gravity[a] ? b : a;
}

/** Compares a value with its limit. A value equal to the limit does not exceed it. */
export function grade(value: number, { bad, warning, critical }: Limit): CheckStatus {
  const isBeyond = (limit: number | undefined) =>
    limit !== undefined && (bad === 'above' ? value > limit : value < limit);
  if (isBeyond(critical)) {
    return 'critical';
  }
  return isBeyond(warning) ? 'warning' : 'ok';
}

/** Grades a value that all members should have in common. */
export function gradeAgreement(distinctValues: readonly string[]): CheckStatus {
  if (distinctValues.length === 0) {
    return 'unknown';
  }
  return distinctValues.length === 1 ? 'ok' : 'warning';
}

/** Returns the amount up to which a check is `ok` regardless of its threshold, for the report. */
export function allowanceOf({ unit, warning }: Limit): { readonly allowance?: Allowance } {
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
  threshold: Limit,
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

/** Keys that use much space: those of a Kubernetes resource, or below a top-level prefix. */
export interface SpaceUse {
  /** `configmaps` or `/app/`; empty for keys without a prefix. Untrusted. */
  readonly name: string;
  readonly count: number;
  readonly estimatedBytes: number;
  /** See {@link ResourceFacts}. */
  readonly isAtLeast?: true;
}

/** Returns the Kubernetes resources and the other top-level prefixes, largest first. */
export function spaceUses({ kubernetes, otherPrefixes }: HealthFacts): readonly SpaceUse[] {
  return [...(kubernetes?.value?.resources ?? []), ...(otherPrefixes?.value ?? [])]
    .map(({ resource: name, count, estimatedBytes, isAtLeast }) => ({
      name,
      count,
      estimatedBytes,
      ...(isAtLeast && { isAtLeast }),
    }))
    .sort((a, b) => b.estimatedBytes - a.estimatedBytes);
}

/** A member whose quota is smaller than that of another one, with which every database would have space. In bytes. */
interface SmallQuota {
  readonly name: string;
  readonly quota: number;
  readonly largest: number;
}

/** Why there is too little space. Both are absent if the check is `ok`. */
export interface SpaceCauses {
  /** What uses the most space, largest first. */
  readonly largest?: readonly SpaceUse[];
  readonly smallQuota?: SmallQuota;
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
      .map(member => ({ ...spaceOf(member), name: member.name }))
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

/** Derives a fact from another one; a problem is passed on unchanged. */
export function mapFact<From, To>(fact: Fact<From>, map: (value: From) => Fact<To>): Fact<To> {
  return fact.problem ? { problem: fact.problem } : map(fact.value as From);
}

/** The problem of a metric that is missing from a member's /metrics, although that could be read. */
export function missingMetric(metric: string): { readonly problem: Problem } {
  return { problem: { code: 'call.unsupported', facts: { metric } } };
}

/**
 * Returns the severity of the quorum's state, for the health report and every other view, regardless of the number of
 * members. `critical` means that writes are blocked now; `warning` means that the cluster works but tolerates fewer
 * failures than it should.
 */
export function quorumStatus({ voters, reachable, notAsked, isProven }: QuorumFacts): CheckStatus {
  if (!isProven) {
    return 'critical';
  }
  return reachable + notAsked < voters ? 'warning' : 'ok';
}

/**
 * Returns the status for one member that is down or serves no reads: critical unless the other members are known to
 * have a quorum.
 */
export function failedMemberStatus(members: readonly MemberFacts[]): 'warning' | 'critical' {
  return hasProvenQuorum(members) ? 'warning' : 'critical';
}

/**
 * A single member tolerates no failures. An even number of members tolerates no more failures than one member fewer,
 * but has one more member that can fail.
 */
export function memberCountStatus({ voters }: QuorumFacts, limit: Limit): CheckStatus {
  const status = grade(voters, limit);
  return status === 'ok' && voters % 2 === 0 ? 'warning' : status;
}

export function isProblem(status: CheckStatus | undefined): boolean {
  return status === 'warning' || status === 'critical';
}
