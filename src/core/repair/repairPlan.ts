/** The plan of a repair, its refusals and its journal. */

import { writeCommands } from '../nodes/distributions';
import { nodeFolder } from '../nodes/driver';
import type { NodeSetup, NodeStep, Peer } from '../nodes/nodeProfile';

// The steps of one action of a repair. Each of its nodes keeps it in a journal, so that a later run can finish or undo
// it.

export const repairKinds = ['replace', 'remove', 'survivors', 'restore', 'certificates', 'space'] as const;
export type RepairKind = (typeof repairKinds)[number];

/** The last state that a repair keeps, if it replaces the data of all members. */
export interface KeptState {
  readonly revision: number;
  /** Milliseconds since 1970, approximately. */
  readonly time: number;
  /** True if that is only when its files were last written. A member without a quorum still writes to them. */
  readonly isTimeOfFile?: boolean | undefined;
  readonly keys: number;
}

export interface RepairPlan {
  /** See `nameRun`. */
  readonly run: string;
  readonly kind: RepairKind;
  /** The hosts that it repairs. */
  readonly targets: readonly string[];
  /** The names and addresses of the machines that the user has declared gone. */
  readonly gone: readonly Peer[];
  readonly kept?: KeptState;
  /** With `kept`: the highest revision that the data or a member had when the plan was made. */
  readonly seenRevision?: number;
  /** The hosts whose members can have writes that the others lack. */
  readonly discards?: readonly string[];
  /** Stops nothing. If it is interrupted, the next run makes a new plan. */
  readonly preparation: readonly NodeStep[];
  /** The conditions, which are checked right before the first change, also by a run that continues. */
  readonly guards: readonly NodeStep[];
  /** The changes that `undo` takes back. A run that continues repeats all of them. */
  readonly reversible: readonly NodeStep[];
  /** The changes from the first one on that cannot be taken back. */
  readonly final: readonly NodeStep[];
  readonly verification: readonly NodeStep[];
  readonly undo: readonly NodeStep[];
}

export const planParts = ['preparation', 'guards', 'reversible', 'final', 'verification', 'undo'] as const;
export type PlanPart = (typeof planParts)[number];

/** Returns the nodes that a plan uses, by their hosts. */
export function listNodes(plan: RepairPlan): ReadonlyMap<string, NodeSetup> {
  return new Map(planParts.flatMap(part => plan[part].map(({ node }) => [node.host, node] as const)));
}

// Why a repair does not act. Each reason leads to a command that makes progress, or to what only a person can do.

/** Why etcdscope does not change a machine, with the file or the flag. */
export interface Doubt {
  readonly reason: 'system' | 'moved' | 'owner' | 'setting' | 'process' | 'locked';
  readonly subject: string;
}

export interface RepairRefusal {
  readonly reason:
    | Doubt['reason']
    // The person can give these decisions with an option.
    | 'decideReplacement'
    | 'decideRemoval'
    | 'unaccounted'
    | 'needsHost'
    | 'competing'
    | 'noData'
    // The person has to change the cluster.
    | 'byHand'
    | 'restoreByHand'
    | 'obstacle'
    | 'majorityIntact'
    | 'noMajority'
    | 'noSpace'
    | 'aboveQuota'
    | 'clock'
    | 'authority'
    | 'kubectl'
    | 'incomparable'
    | 'unusableName'
    // The person has to change the request.
    | 'conflict'
    | 'twins'
    | 'unreached'
    | 'stranger'
    | 'notGone'
    | 'notReplaceable'
    | 'unusableBackup'
    | 'missingKeys'
    | 'readOnly'
    // An earlier repair is in the way.
    | 'journal'
    | 'otherNodes'
    | 'servedSince'
    | 'undoing'
    | 'nothingToUndo'
    | 'nothingToAbandon'
    | 'tooLate'
    | 'partlySwapped';
  /** Hosts, members or keys. All are hostile text. */
  readonly names: readonly string[];
  readonly subject?: string;
  /** For `noSpace`. */
  readonly requiredBytes?: number;
}

export function refuse(reason: RepairRefusal['reason'], ...names: readonly string[]): RepairRefusal {
  return { reason, names };
}

export const journalFile = `${nodeFolder}/journal`;

export function canCarryOut(plan: RepairPlan): boolean {
  return planParts.every(part =>
    plan[part].every(step => step.kind !== 'inspect' && Array.isArray(writeCommands(step, plan.run))),
  );
}

/** How far the last repair of some nodes has come. */
export interface EarlierRepair {
  readonly plan: RepairPlan;
  /** The part that was interrupted, or how it has ended. */
  readonly state: 'reversible' | 'final' | 'verification' | 'undo' | 'finished' | 'undone';
  readonly reversibleStepsDone: number;
  readonly finalStepsDone: number;
  /**
   * For each host in the plan, the host under which it is reached now. A node runs only the steps that its own journal
   * has.
   */
  readonly hosts: ReadonlyMap<string, string>;
  /** The hosts in the plan that are not among the given ones, or do not have the same journal. */
  readonly missing: readonly string[];
}

export function isOpen(earlier: EarlierRepair | undefined): boolean {
  return earlier !== undefined && earlier.state !== 'finished' && earlier.state !== 'undone';
}
