/** The result of one health check, and the thresholds by which it is graded. */

import type { Fact, HealthFacts, MemberFacts, Problem, QuorumFacts } from './healthFacts';
import { hasProvenQuorum, type MemberState } from './memberState';

// What the rule of a check returns. It is plain data, as described in `checkHealth.ts`.

export type CheckStatus = 'ok' | 'warning' | 'critical' | 'unknown';

export type CheckTheme =
  | 'availability'
  | 'consensus'
  | 'latency'
  | 'disk'
  | 'space'
  | 'consistency'
  | 'versions'
  | 'security'
  | 'kubernetes';

/**
 * The two questions of a health check: whether the cluster works, and what is wrong with its security and its versions.
 */
export type HealthArea = 'operation' | 'security';

export type Unit = 'milliseconds' | 'seconds' | 'days' | 'bytes' | 'share' | 'count' | 'perHour';

/** The values beyond which a check reports a warning or a critical status. */
export interface Limit {
  readonly unit: Unit;
  /** Which values are bad: `above` means those greater than the limit, `below` those less than it. */
  readonly bad: 'above' | 'below';
  readonly warning?: number;
  readonly critical?: number;
}

/** An amount up to which a check is `ok`, regardless of its threshold. */
export interface Allowance {
  readonly unit: Unit;
  readonly value: number;
}

/** A {@link Problem} whose facts can be represented in JSON. */
export interface ReportedProblem {
  readonly code: Problem['code'];
  readonly facts: Readonly<Record<string, string | number | boolean>>;
}

/** The result of a check for one member. */
export interface MemberFinding {
  /** Hexadecimal, as in etcdctl; empty for an endpoint that could not be assigned to a member. */
  readonly memberId: string;
  /** Empty if unknown. */
  readonly name: string;
  /** The address at which the member answered. */
  readonly endpoint?: string;
  readonly status: CheckStatus;
  /** Only in the check `endpointHealth`. Diagnose and Repair use the same states. */
  readonly state?: MemberState['kind'];
  /** In the unit of the check's threshold. */
  readonly value?: number;
  /** The period that a value from /metrics covers: the time between two readings, or the lifetime of the process. */
  readonly basis?: 'recent' | 'sinceStart';
  /** Text that etcd returned, such as a version, a failed part of /readyz or a hash. Untrusted. */
  readonly details?: readonly string[];
  /** Why the status is unknown, or why the check failed. */
  readonly problem?: ReportedProblem;
}

export interface CheckResult<Measures> {
  readonly status: CheckStatus;
  /** Absent if nothing could be measured; `problem` then contains the reason. */
  readonly measured?: Measures;
  /** Absent if the check has no numeric limit. */
  readonly threshold?: Limit;
  /** For example 100 MiB: a large share of a smaller amount is not a problem. */
  readonly allowance?: Allowance;
  /** One finding per member, in the order of the members; absent if the check concerns the cluster as a whole. */
  readonly members?: readonly MemberFinding[];
  /** Why the status is unknown. */
  readonly problem?: ReportedProblem;
}

/** Undefined if the check does not apply, such as a Kubernetes check for a store without Kubernetes. */
export type Evaluation<Measures> = CheckResult<Measures> | undefined;

const mebibyte = 1024 ** 2;
const gibibyte = 1024 ** 3;

/** The default limits of the checks. */
export const defaultThresholds = {
  /** Changes per hour. */
  leaderChanges: { unit: 'perHour', bad: 'above', warning: 1, critical: 3 },
  /** Entries. For comparison: etcd promotes a learner if its index has reached 90 % of the leader's. */
  raftIndexLag: { unit: 'count', bad: 'above', warning: 1000, critical: 5000 },
  /**
   * Entries. etcd rejects proposals when 5000 entries are waiting to be applied (server/etcdserver/v3_server.go,
   * maxGapBetweenApplyAndCommitIndex).
   */
  appliedLag: { unit: 'count', bad: 'above', warning: 1000, critical: 5000 },
  /** Without the round trip from this machine. */
  readLatency: { unit: 'milliseconds', bad: 'above', warning: 100, critical: 500 },
  /**
   * p99. etcd's default heartbeat interval is 100 ms; its tuning guide recommends a value close to the round-trip time.
   */
  peerRoundTrip: { unit: 'milliseconds', bad: 'above', warning: 10, critical: 50 },
  /** p99 */
  requestLatency: { unit: 'milliseconds', bad: 'above', warning: 100, critical: 500 },
  /** p99. etcd's documentation on metrics recommends less than 10 ms. */
  walFsync: { unit: 'milliseconds', bad: 'above', warning: 10, critical: 50 },
  /** p99. etcd's FAQ recommends less than 25 ms. */
  backendCommit: { unit: 'milliseconds', bad: 'above', warning: 25, critical: 100 },
  /** Failures per hour. */
  proposalsFailed: { unit: 'perHour', bad: 'above', warning: 1, critical: 60 },
  proposalsPending: { unit: 'count', bad: 'above', warning: 5, critical: 50 },
  quotaUse: { unit: 'share', bad: 'above', warning: 0.5, critical: 0.75 },
  /** 2 GiB is etcd's default quota, 8 GiB the recommended maximum (server/storage/quota.go). */
  databaseSize: { unit: 'bytes', bad: 'above', warning: 2 * gibibyte, critical: 8 * gibibyte },
  reclaimableSpace: { unit: 'share', bad: 'above', warning: 0.5 },
  /** The age of the oldest revision. Kubernetes compacts every five minutes. */
  compaction: { unit: 'seconds', bad: 'above', warning: 60 * 60, critical: 24 * 60 * 60 },
  /**
   * Fewer revisions are not worth a compaction. A busy Kubernetes cluster creates several hundred thousand per hour.
   */
  keptRevisions: { unit: 'count', bad: 'above', warning: 10_000 },
  certificateExpiry: { unit: 'days', bad: 'below', warning: 30, critical: 7 },
  /**
   * etcd logs a warning if the clocks of peers differ by more than a second
   * (server/etcdserver/api/rafthttp/probing_status.go).
   */
  clockSkew: { unit: 'milliseconds', bad: 'above', warning: 1000, critical: 5000 },
  /** Voting members. Two members tolerate no more failures than one. */
  memberCount: { unit: 'count', bad: 'below', warning: 3 },
  /** Smaller amounts are not a problem, whatever their share. */
  noticeableSpace: { unit: 'bytes', bad: 'above', warning: 100 * mebibyte },
  eventsShare: { unit: 'share', bad: 'above', warning: 0.5 },
  /** Bytes. etcd rejects requests over 1.5 MiB. */
  largeObjects: { unit: 'bytes', bad: 'above', warning: mebibyte },
  largestResource: { unit: 'share', bad: 'above', warning: 0.8 },
} as const satisfies Readonly<Record<string, Limit>>;

export type ThresholdName = keyof typeof defaultThresholds;
/** The warning and critical limits of the health checks. Each limit has its own unit. */
export type HealthThresholds = Readonly<Record<ThresholdName, Limit>>;
/** The parts of a limit that settings can change: the numbers, not their meaning. */
export type ThresholdChanges = {
  readonly [Name in ThresholdName]?: Pick<Partial<Limit>, 'warning' | 'critical'>;
};

/** Returns the default limits with the changed numbers. */
export function thresholdsWith(changes: ThresholdChanges): HealthThresholds {
  const entries = Object.entries(defaultThresholds).map(([name, limit]) => {
    const { warning, critical } = changes[name as keyof ThresholdChanges] ?? {};
    return [name, { ...limit, ...(warning !== undefined && { warning }), ...(critical !== undefined && { critical }) }];
  });
  return Object.fromEntries(entries) as HealthThresholds;
}

/**
 * Bytes of a value from which a small change can exceed the default of --max-request-bytes. Deleting an object with a
 * finalizer is such a change: it adds the time of the deletion.
 */
export const nearRequestLimit = 1.5 * mebibyte - 16 * 1024;

const gravity: Readonly<Record<CheckStatus, number>> = { ok: 0, unknown: 1, warning: 2, critical: 3 };

/** Returns the worst of all statuses, with `unknown` ranked worse than `ok`. */
export function gravestStatus(statuses: readonly CheckStatus[]): CheckStatus {
  return statuses.reduce<CheckStatus>(graver, 'ok');
}

export function graver(a: CheckStatus, b: CheckStatus): CheckStatus {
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

/** Derives a fact from another one; a problem is passed on unchanged. */
export function mapFact<From, To>(fact: Fact<From>, map: (value: From) => Fact<To>): Fact<To> {
  return fact.problem ? { problem: fact.problem } : map(fact.value as From);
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
