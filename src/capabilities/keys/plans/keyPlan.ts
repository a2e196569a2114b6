/** What a change does to each key. Front ends draw its rows, and `--atomic` and `--save-plan` work on them. */

import type { CallOptions } from '#core/base/keyValue';
import type { ChangePlan, PlannedChange } from '#core/writes/changePlan';
import type { ValueOrigin } from '../../values/openedWrite';
import type { Remark } from '../../values/shared/remark';
import type { LeaseTimes } from '../leaseNotes';
import type { ChangedCluster } from '../shared/changedCluster';

export interface PageOptions extends CallOptions {
  /** True if the former values of deleted keys are not needed. */
  readonly skipsDeletedValues?: boolean;
}

export type PlanPages = AsyncIterable<readonly PlannedChange[]> | Iterable<readonly PlannedChange[]>;

export interface KeyPlan extends Pick<ChangePlan, 'groupOf' | 'stopsAtConflict'> {
  readonly cluster: ChangedCluster;
  /** The number of rows. */
  readonly count: number;
  /**
   * Returns the rows in the order in which they are written. A plan can have a million, so a large one reads them again
   * for each call, at the revision of the plan. A page never ends within a group.
   * @throws EtcdscopeError whatever reading throws, also `revision.compacted`.
   */
  pages(options: PageOptions): PlanPages;
  /** The seconds that are left of the leases that keys get, as far as they are known. */
  readonly leases?: LeaseTimes;
  /** The seconds of the leases that are granted first, by the IDs that stand for them in the rows. */
  readonly newLeases?: ReadonlyMap<bigint, number>;
  /** Set by the review of its values. */
  readonly review?: { readonly origin: ValueOrigin; readonly remarks: readonly Remark[] };
  /** True if it is written in one revision, completely or not at all. A plan of one row always is. */
  readonly isAtomic?: boolean;
  /** True for a single key whose question says all that its row would. */
  readonly isInQuestion?: boolean;
  /** True if the former states in its rows are no guards, because the change reads them again when it writes. */
  readonly findsConflictsLater?: boolean;
  /** Why writing its rows would not have the same effect, so that it can be neither saved nor made atomic. */
  readonly inexactReason?: string | undefined;
}

/** Returns the plan of changes that are in memory. */
export function planOf(cluster: ChangedCluster, changes: readonly PlannedChange[]): KeyPlan {
  return { cluster, count: changes.length, pages: () => [changes] };
}

/** Returns the plan of a question about one key. */
export function singlePlan(cluster: ChangedCluster, change: PlannedChange): KeyPlan {
  return { ...planOf(cluster, [change]), isInQuestion: true };
}

export type RowAction = 'create' | 'overwrite' | 'delete' | 'move';

export function actionOf({ before, value, movedFrom }: PlannedChange): RowAction {
  if (movedFrom) {
    return 'move';
  }
  if (!value) {
    return 'delete';
  }
  return before ? 'overwrite' : 'create';
}
