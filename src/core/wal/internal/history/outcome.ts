/** What etcd has done with a request. The log has refused requests like any other, and does not mark them. */
export interface Outcome {
  readonly isRefused: boolean;
  /** False if it depends on a state that no source has, or on the release of etcd, which its files do not name. */
  readonly isProven: boolean;
}

export const accepted: Outcome = { isRefused: false, isProven: true };

/** Returns the outcome of a request that must pass two checks. */
export function combineOutcomes(one: Outcome, other: Outcome): Outcome {
  if (one.isRefused && one.isProven) {
    return one;
  }
  if (other.isRefused && other.isProven) {
    return other;
  }
  return { isRefused: one.isRefused || other.isRefused, isProven: one.isProven && other.isProven };
}
