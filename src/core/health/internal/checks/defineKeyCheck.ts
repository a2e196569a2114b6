/**
 * Checks that look at many keys. A sample can find a problem, but it cannot pass a check, so their rules can return `ok`
 * only through {@link passedIfSeen}.
 */

import type { CheckResult, CheckStatus } from '../../checkResult';
import type { HealthFacts } from '../../healthFacts';
import type { HealthThresholds } from '../../thresholds';
import type { Check, CheckTraits } from './defineCheck';

/** Exists only in types. */
declare const examined: unique symbol;

type KeyStatus =
  | { readonly status: Exclude<CheckStatus, 'ok'>; readonly isSample?: true }
  | { readonly status: 'ok'; readonly [examined]: true };

export type KeyResult<Measures> = Omit<CheckResult<Measures>, 'status'> & KeyStatus;

/** Returns undefined if the check does not apply. */
export type KeyRule<Measures> = (facts: HealthFacts, thresholds: HealthThresholds) => KeyResult<Measures> | undefined;

/**
 * Returns the status of a check: a problem as it was found, but `ok` only if nothing was left unread.
 * @param found The status of the keys that were read.
 * @param isAllSeen True if no other key can change that status. A constant does not compile.
 */
export function passedIfSeen<Seen extends boolean>(
  found: CheckStatus,
  isAllSeen: Seen & (boolean extends Seen ? unknown : never),
): KeyStatus {
  if (found === 'warning' || found === 'critical' || isAllSeen) {
    return { status: found } as KeyStatus;
  }
  return { status: 'unknown', isSample: true };
}

interface KeyRules<Measures> {
  readonly evaluate: KeyRule<Measures>;
  /** See {@link Check}. */
  readonly endsFinding: (measured: Measures) => boolean;
}

/** As `defineCheck`, for a rule that can use the facts about the keys. */
export function defineKeyCheck<const Id extends string, Measures>(
  check: CheckTraits<Id, Measures> & KeyRules<Measures>,
): Check<Id, Measures> {
  return check;
}
