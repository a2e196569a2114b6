/**
 * The rules that every remedy must pass, whether Repair runs it or Diagnose prints it. They do not depend on the cause,
 * so they also hold for a fault that was misjudged.
 */

/** What a remedy would do. `Member` is whatever stands for a member. */
export interface ProposedChange<Member> {
  /** True if all members would start again from a snapshot. */
  readonly restoresAll: boolean;
  /** True if it adds, removes or updates a member. */
  readonly changesMembers: boolean;
  /** The members whose data it sets aside. */
  readonly discarded: readonly Member[];
}

export interface SafetyFacts<Member> {
  /** Undefined if that is unknown. The steps then check it before they change anything. */
  readonly hasQuorum: boolean | undefined;
  /** True if a majority serves the same data, and none of them is at fault. */
  readonly hasSoundMajority: boolean;
  /** Returns true if a member has writes that the others lack, and the person has not given them up. */
  holdsUnsharedWrites(member: Member): boolean;
  lacksVolume(member: Member): boolean;
}

export interface BrokenRule<Member> {
  readonly rule: 'notMounted' | 'unsharedWrites' | 'restoreBesideMajority' | 'changeWithoutQuorum';
  /** Those for which it is broken; none if that is the whole cluster. */
  readonly members: readonly Member[];
}

/** Returns undefined if a change may be proposed. */
export function findBrokenRule<Member>(
  { restoresAll, changesMembers, discarded }: ProposedChange<Member>,
  facts: SafetyFacts<Member>,
): BrokenRule<Member> | undefined {
  // New data would be written below the mount point, and the next boot would cover it.
  const unmounted = discarded.filter(facts.lacksVolume);
  if (unmounted.length > 0) {
    return { rule: 'notMounted', members: unmounted };
  }
  const ahead = discarded.filter(facts.holdsUnsharedWrites);
  if (ahead.length > 0) {
    return { rule: 'unsharedWrites', members: ahead };
  }
  if (restoresAll && facts.hasSoundMajority) {
    return { rule: 'restoreBesideMajority', members: [] };
  }
  return changesMembers && facts.hasQuorum === false ? { rule: 'changeWithoutQuorum', members: [] } : undefined;
}
