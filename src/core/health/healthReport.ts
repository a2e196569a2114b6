/**
 * The result of a health check, as plain data that JSON can represent: 64-bit numbers are strings, member ids are
 * hexadecimal as in etcdctl, byte sizes and counts are numbers.
 */
import type { CheckResult, CheckStatus, CheckTheme, HealthArea } from './checkResult';
import type { AnyCheck } from './internal/checks/checkList';

export type CheckId = AnyCheck['id'];

/** The measurements of each check, as its rule returns them. */
export type CheckMeasures = {
  readonly [Each in AnyCheck as Each['id']]: NonNullable<NonNullable<ReturnType<Each['evaluate']>>['measured']>;
};

/** The result of one check in a report. */
export interface CheckOf<Id extends CheckId> extends CheckResult<CheckMeasures[Id]> {
  readonly id: Id;
  readonly theme: CheckTheme;
  /**
   * Set for a finding of an earlier check that could not be repeated: the time of that check, in milliseconds since 1970.
   */
  readonly foundAt?: number;
}

/** A union that is discriminated by `id`. */
export type HealthCheck = { readonly [Id in CheckId]: CheckOf<Id> }[CheckId];

/** The result of `evaluateHealth`: each check, and the verdicts that follow from them. */
export interface HealthReport {
  /** The worst status of all checks; `unknown` if there is no problem, but `notChecked` is not empty. */
  readonly verdict: CheckStatus;
  /** The same for each area that was evaluated. */
  readonly verdicts: { readonly [Area in HealthArea]?: CheckStatus };
  /**
   * The checks without a result that a cluster must pass to be called healthy, those whose call has failed, and those
   * that have read only a part of their keys.
   */
  readonly notChecked: readonly CheckId[];
  readonly counts: Readonly<Record<CheckStatus, number>>;
  /**
   * In the order of their `position` in `checkList`, regardless of their results. Checks that do not apply (Kubernetes,
   * TLS) are omitted.
   */
  readonly checks: readonly HealthCheck[];
  /** Milliseconds since 1970, when the facts were collected. */
  readonly takenAt: number;
  readonly durationMilliseconds: number;
  /** Hexadecimal; absent if no member reported it. */
  readonly clusterId?: string;
}
