/**
 * The steps of one action of a repair. Each of its nodes keeps it in a journal, so that a later run can finish or undo
 * it.
 */
import type { NodeSetup, Peer } from '../nodes/nodeSetup';
import type { NodeStep } from '../nodes/nodeStep';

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
export function listRepairNodes(plan: RepairPlan): ReadonlyMap<string, NodeSetup> {
  return new Map(planParts.flatMap(part => plan[part].map(({ node }) => [node.host, node] as const)));
}

/** Returns the revision of the data that a plan restores, as long as no client has written to it. */
export function findRestoredRevision({ final }: RepairPlan): bigint | undefined {
  return final.find(step => step.kind === 'awaitMember')?.minRevision;
}
