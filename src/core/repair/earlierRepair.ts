/** What the journals on the nodes say about an earlier repair. */
import { nodeFolder } from '../nodes/nodePaths';
import { writeStepCommands } from '../nodes/nodeScript';
import { planParts, type RepairPlan } from './repairPlan';

export const repairJournalFile = `${nodeFolder}/journal`;

export function canCarryOutRepair(plan: RepairPlan): boolean {
  return planParts.every(part =>
    plan[part].every(step => step.kind !== 'inspect' && Array.isArray(writeStepCommands(step, plan.run))),
  );
}

/** How far the last repair of some nodes has come. */
export interface EarlierRepair {
  readonly plan: RepairPlan;
  /** The part that was interrupted, or how it has ended. */
  readonly state: 'reversible' | 'final' | 'verification' | 'undo' | 'finished' | 'undone';
  readonly reversibleStepsDone: number;
  readonly finalStepsDone: number;
  /** The highest revision that a member had when a restore stopped it; 0 if none was stopped. */
  readonly stoppedRevision: number;
  /**
   * For each host in the plan, the host under which it is reached now. A node runs only the steps that its own journal
   * has.
   */
  readonly hosts: ReadonlyMap<string, string>;
  /** The hosts in the plan that are not among the given ones, or do not have the same journal. */
  readonly missing: readonly string[];
}

export function isRepairUnfinished(earlier: EarlierRepair | undefined): boolean {
  return earlier !== undefined && earlier.state !== 'finished' && earlier.state !== 'undone';
}
