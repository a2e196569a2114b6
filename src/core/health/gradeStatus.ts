/** Grades facts, and combines the statuses of several findings. */
import type { CheckLimit, CheckStatus } from './checkResult';
import type { MemberFacts, QuorumFacts } from './healthFacts';
import { hasProvenQuorum } from './quorum';

const gravity: Readonly<Record<CheckStatus, number>> = { ok: 0, unknown: 1, warning: 2, critical: 3 };

/** Returns the worst of all statuses, with `unknown` ranked worse than `ok`. */
export function worstOfStatuses(statuses: readonly CheckStatus[]): CheckStatus {
  return statuses.reduce<CheckStatus>(worseStatus, 'ok');
}

export function worseStatus(a: CheckStatus, b: CheckStatus): CheckStatus {
  return gravity[b] > gravity[a] ? b : a;
}

/** Compares a value with its limit. A value equal to the limit does not exceed it. */
export function grade(value: number, { bad, warning, critical }: CheckLimit): CheckStatus {
  const isBeyond = (limit: number | undefined) =>
    limit !== undefined && (bad === 'above' ? value > limit : value < limit);
  if (isBeyond(critical)) {
    return 'critical';
  }
  return isBeyond(warning) ? 'warning' : 'ok';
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
export function memberCountStatus({ voters }: QuorumFacts, limit: CheckLimit): CheckStatus {
  const status = grade(voters, limit);
  return status === 'ok' && voters % 2 === 0 ? 'warning' : status;
}

export function isProblemStatus(status: CheckStatus | undefined): boolean {
  return status === 'warning' || status === 'critical';
}
