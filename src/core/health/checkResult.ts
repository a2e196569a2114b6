/** What the rule of a check returns. It is plain data, as described in `healthReport.ts`. */
import type { Problem } from './fact';
import type { MemberState } from './memberState';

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

export type CheckUnit = 'milliseconds' | 'seconds' | 'days' | 'bytes' | 'share' | 'count' | 'perHour';

/** The values beyond which a check reports a warning or a critical status. */
export interface CheckLimit {
  readonly unit: CheckUnit;
  /** Which values are bad: `above` means those greater than the limit, `below` those less than it. */
  readonly bad: 'above' | 'below';
  readonly warning?: number;
  readonly critical?: number;
}

/** An amount up to which a check is `ok`, regardless of its threshold. */
export interface CheckAllowance {
  readonly unit: CheckUnit;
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
  /** Set if the status is unknown because a limit or the deadline has left keys unread. */
  readonly isSample?: true;
  /** Absent if nothing could be measured; `problem` then contains the reason. */
  readonly measured?: Measures;
  /** Absent if the check has no numeric limit. */
  readonly threshold?: CheckLimit;
  /** For example 100 MiB: a large share of a smaller amount is not a problem. */
  readonly allowance?: CheckAllowance;
  /** One finding per member, in the order of the members; absent if the check concerns the cluster as a whole. */
  readonly members?: readonly MemberFinding[];
  /** Why the status is unknown. */
  readonly problem?: ReportedProblem;
}

/** Undefined if the check does not apply, such as a Kubernetes check for a store without Kubernetes. */
export type Evaluation<Measures> = CheckResult<Measures> | undefined;
