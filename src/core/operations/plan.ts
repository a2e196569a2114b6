/**
 * A plan is data: steps with what each of them changes, made from facts by a pure function. `runPlan` carries it out,
 * after checking before each step that the cluster is still as the plan expects.
 */
import type { AlarmType } from '../health/healthFacts';

/** One change to the cluster. `member` is the id of the member that it concerns. */
export type PlanStep =
  /** Removes the revisions before this one, except the last one of each key. */
  | { readonly kind: 'compact'; readonly revision: bigint }
  /** Gives the free pages of a member's database back to its disk. The member answers no requests meanwhile. */
  | { readonly kind: 'defragment'; readonly member: bigint }
  /** Moves leadership from a member to a different one. */
  | { readonly kind: 'moveLeader'; readonly member: bigint; readonly to: bigint }
  | { readonly kind: 'disarmAlarm'; readonly member: bigint; readonly alarm: Exclude<AlarmType, 'unknown'> }
  /** Proves that the cluster accepts writes, without touching a key. */
  | { readonly kind: 'proveWrites' }
  /** Adds a member to the cluster. After that, it has to be started. */
  | {
      readonly kind: 'addMember';
      readonly name: string;
      readonly peerUrls: readonly string[];
      readonly isLearner: boolean;
    }
  /** Waits until a member has started and received the data. Without an id, the member that the plan has added. */
  | { readonly kind: 'awaitMember'; readonly member?: bigint }
  /** Gives a learner a vote. Without an id, the member that the plan has added. */
  | { readonly kind: 'promoteMember'; readonly member?: bigint }
  | { readonly kind: 'removeMember'; readonly member: bigint }
  | { readonly kind: 'updateMember'; readonly member: bigint; readonly peerUrls: readonly string[] };

/** A member as a plan expects to find it. */
export interface PlanMember {
  readonly id: bigint;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly isLearner: boolean;
  /** In bytes; undefined if unknown. */
  readonly quota?: number;
  /**
   * True if the plan takes into account that it does not answer. All other members must be healthy before each step.
   */
  readonly isAbsent?: boolean;
}

/** The steps of a guided operation in order, with the cluster for which they were planned. */
export interface Plan {
  readonly clusterId: bigint;
  /** The members of the cluster. If one is added or removed, the plan is outdated. */
  readonly members: readonly PlanMember[];
  readonly steps: readonly PlanStep[];
  /**
   * Set if the data of the members is known to differ. It is no obstacle: a cluster that is out of space has to be
   * compacted anyway.
   */
  readonly hasDifferentData?: true;
  /** Set if the connection shows only the namespace of a gRPC proxy, while the steps affect all keys. */
  readonly exceedsNamespace?: true;
}

/** The share of its quota that every database must be below before the alarm NOSPACE is disarmed. */
export const maxQuotaUse = 0.9;

/** The share of its quota below which a database needs no maintenance. */
export const roomyQuotaUse = 0.5;

/**
 * Returns the members of the cluster after a step.
 * @param added The id of the member that the plan adds; 0n before etcd has assigned one.
 */
export function membersAfter(members: readonly PlanMember[], step: PlanStep, added = 0n): readonly PlanMember[] {
  const changed = (id: bigint, change: Partial<PlanMember>) =>
    members.map(member => (member.id === id ? { ...member, ...change } : member));
  switch (step.kind) {
    case 'addMember':
      return [
        ...members,
        { id: added, name: step.name, peerUrls: step.peerUrls, isLearner: step.isLearner, isAbsent: true },
      ];
    case 'awaitMember':
      return changed(step.member ?? added, { isAbsent: false });
    case 'promoteMember':
      return changed(step.member ?? added, { isLearner: false });
    case 'updateMember':
      return changed(step.member, { peerUrls: step.peerUrls });
    case 'removeMember':
      return members.filter(({ id }) => id !== step.member);
    default:
      return members;
  }
}

/** Counts the votes: of how many members there are, how many answer, and how many a decision requires. */
export function votesOf(members: readonly Pick<PlanMember, 'isLearner' | 'isAbsent'>[]) {
  const voters = members.filter(({ isLearner }) => !isLearner);
  return {
    voters: voters.length,
    present: voters.filter(({ isAbsent }) => !isAbsent).length,
    quorum: Math.floor(voters.length / 2) + 1,
  };
}

/** What is to change about the members of a cluster. `member` is the id of an existing one. */
export type MemberChange =
  /** As a learner, the new member is promoted when it has caught up. */
  | {
      readonly kind: 'add';
      readonly name: string;
      readonly peerUrls: readonly string[];
      readonly isLearner: boolean;
      /** The id of the new member, if an earlier run has added it. The plan continues from there. */
      readonly joined?: bigint;
    }
  | {
      readonly kind: 'replace';
      readonly member: bigint;
      readonly name: string;
      readonly peerUrls: readonly string[];
      readonly joined?: bigint;
    }
  | { readonly kind: 'remove'; readonly member: bigint }
  | { readonly kind: 'promote'; readonly member: bigint }
  | { readonly kind: 'updatePeerUrls'; readonly member: bigint; readonly peerUrls: readonly string[] };

/**
 * `quotaUnknown` if the size could not be compared with anything; `filled` if the cluster ran out of space during the
 * save.
 */
export type PlanQuotaWarning = 'quotaUnknown' | 'filled';
