/**
 * The one state of a member that Health, Diagnose and Repair share. Each of them collects what it can see, and only
 * this file judges it.
 */
import { groupBy } from '../base/collections';
import type { HashFacts } from './healthFacts';

/**
 * What shows that a member has different data than the others: its `hash`, its `revision` for the same writes, the
 * `alarm` CORRUPT, a separate `history`, as after a restore of this member alone, or `files` with writes that the
 * others lack.
 */
export type Divergence = 'hash' | 'revision' | 'alarm' | 'history' | 'files';

export type MemberState =
  /** It votes, serves linearizable reads, and nothing shows that its data differs. */
  | { readonly kind: 'serving' }
  | { readonly kind: 'diverged'; readonly by: Divergence }
  /** It has joined, and was not promoted. */
  | { readonly kind: 'learner' }
  /** It was added, and has never run. */
  | { readonly kind: 'unstarted'; readonly isLearner: boolean }
  /** Its node is still set up for the cluster, which does not list it. */
  | { readonly kind: 'removed' }
  /** It belongs to an unrelated cluster. */
  | { readonly kind: 'stranger' }
  /** It is listed, and its node answers, but has neither settings nor a process for it. */
  | { readonly kind: 'reset' }
  /** Its data is corrupted or missing. With `servesEmptyCluster`, it has founded a new cluster instead. */
  | { readonly kind: 'withoutData'; readonly servesEmptyCluster: boolean }
  /** It answers, but cannot reach a majority. */
  | { readonly kind: 'cutOff' }
  /** It serves nothing until it has finished. */
  | { readonly kind: 'busy'; readonly activity: 'defragmenting' }
  /** Its node shows that it does not run. Nothing shows a fault in its data. */
  | { readonly kind: 'stopped' }
  /** It was asked, and has not answered. */
  | { readonly kind: 'silent' }
  /** It can be healthy. */
  | { readonly kind: 'notAsked' };

/** What is known about a member. Health sees no nodes and no files. */
export interface MemberObservation {
  /** `stranger` is not listed either, and nothing connects it with the cluster. */
  readonly listing: 'voter' | 'learner' | 'unlisted' | 'stranger';
  /** False until it has published its name in the member list. */
  readonly hasStarted: boolean;
  readonly answer: 'serves' | 'noQuorum' | 'defragments' | 'none' | 'notAsked';
  /** Undefined unless something shows a fault. */
  readonly data?: Divergence | 'unusable' | 'emptyCluster' | undefined;
  /** Undefined if its process runs, or if that is unknown. */
  readonly node?: 'stopped' | 'reset' | undefined;
}

export function decideMemberState({ listing, hasStarted, answer, data, node }: MemberObservation): MemberState {
  if (listing === 'stranger') {
    return { kind: 'stranger' };
  }
  if (node === 'reset' && hasStarted) {
    return { kind: 'reset' };
  }
  if (data !== undefined && data !== 'unusable' && data !== 'emptyCluster') {
    return { kind: 'diverged', by: data };
  }
  if (listing === 'unlisted') {
    return { kind: 'removed' };
  }
  if (data !== undefined) {
    return { kind: 'withoutData', servesEmptyCluster: data === 'emptyCluster' };
  }
  switch (answer) {
    case 'serves':
      return { kind: listing === 'learner' ? 'learner' : 'serving' };
    case 'noQuorum':
      return { kind: 'cutOff' };
    case 'defragments':
      return { kind: 'busy', activity: 'defragmenting' };
    default:
      if (!hasStarted) {
        return { kind: 'unstarted', isLearner: listing === 'learner' };
      }
      if (node === 'stopped') {
        return { kind: 'stopped' };
      }
      return { kind: answer === 'none' ? 'silent' : 'notAsked' };
  }
}

/** The definition of a healthy cluster: every member serves the same data, and no alarm blocks writes. */
export function areMembersHealthy(states: readonly MemberState[], alarms: readonly unknown[]): boolean {
  return states.length > 0 && states.every(({ kind }) => kind === 'serving') && alarms.length === 0;
}

export function isMajority(votes: number, voters: number): boolean {
  return votes * 2 > voters;
}

/** What one member has reported when all were compared. */
export interface ComparedMemberData {
  readonly hash: HashFacts | undefined;
  /** Whether it was below the others in a `RevisionGap`; undefined if it was not compared, or if there is none. */
  readonly isBehind: boolean | undefined;
  /** True if an alarm CORRUPT has its ID. */
  readonly isAccused: boolean;
  /** A learner has only a copy from the leader, so it adds nothing to a majority. */
  readonly isLearner: boolean;
}

/**
 * Returns the members whose data differs from that of a majority. If members differ and no majority agrees, it returns
 * all of them.
 * @param voters The number of voting members, also those that have not answered.
 */
export function findDivergedMembers<Member>(
  compared: ReadonlyMap<Member, ComparedMemberData>,
  voters: number,
): ReadonlyMap<Member, Divergence> {
  const all = [...compared].map(([member, data]) => ({ member, ...data }));
  const diverged = new Map<Member, Divergence>();
  const countVotes = (group: typeof all) => group.filter(({ isLearner }) => !isLearner).length;
  const addMinority = (groups: readonly (typeof all)[], by: Divergence) => {
    const minority = groups.length > 1 ? groups.filter(group => !isMajority(countVotes(group), voters)) : [];
    for (const { member } of minority.flat()) {
      diverged.set(member, by);
    }
  };
  const inGap = all.filter(({ isBehind }) => isBehind !== undefined);
  addMinority([...groupBy(inGap, ({ isBehind }) => isBehind).values()], 'revision');
  // Two hashes are comparable only if both members had compacted to the same revision.
  const hashed = all.filter(({ hash }) => hash);
  const comparable = [...groupBy(hashed, ({ hash }) => hash?.compactRevision).values()];
  for (const members of comparable) {
    addMinority([...groupBy(members, ({ hash }) => hash?.hash).values()], 'hash');
  }
  // The leader raises the alarm for those that differ from itself, and the alarm outlasts its cause. So a hash counts
  // for more.
  for (const own of all.filter(({ isAccused }) => isAccused)) {
    const isCompared = comparable.some(members => members.length > 1 && members.includes(own));
    if (!isCompared && !diverged.has(own.member)) {
      diverged.set(own.member, 'alarm');
    }
  }
  return diverged;
}

/**
 * Returns true if a majority agrees against the members with different data, so that those can be replaced.
 * @param others The voting members that answer, and that have not diverged.
 * @param divergences What shows the difference of each member that has diverged.
 * @param voters The number of voting members, also those that have not answered.
 */
export function doesMajorityAgree(
  others: readonly Pick<ComparedMemberData, 'hash'>[],
  divergences: readonly Divergence[],
  voters: number,
): boolean {
  if (!divergences.includes('hash')) {
    return isMajority(others.length, voters);
  }
  // A member without a comparable hash can be on either side.
  const hashes = others.flatMap(({ hash }) => hash ?? []);
  const sides = groupBy(hashes, ({ hash, compactRevision }) => `${hash} ${compactRevision}`);
  return [...sides.values()].some(side => isMajority(side.length, voters));
}
