/** Divides a plan into transactions, and sends those that do not depend on each other side by side. */

import { type BatchLimits, batchesOf, runsOf } from '../../base/collections';
import type { EtcdPrefixes } from '../../kubernetes/registryPath';
import type { ChangePlan, PlannedChange } from '../changePlan';
import { watchedBy, withDistinctRevisions } from '../distinctRevisions';
import type { WriteWindow } from '../writeWindow';

export type Batch = readonly PlannedChange[];

export class TransactionQueue {
  /** The next one is the last. */
  private readonly waiting: Batch[];

  constructor(
    private readonly plan: ChangePlan,
    limits: BatchLimits<PlannedChange>,
    private readonly etcdPrefixes: EtcdPrefixes,
  ) {
    const { changes, groupOf } = plan;
    const batches = groupOf ? groupedBatches(changes, limits, groupOf) : batchesOf(changes, limits);
    this.waiting = batches.flatMap(batch => withDistinctRevisions(batch, etcdPrefixes, groupOf)).reverse();
  }

  /** Lets some transactions come before all that are waiting. */
  addNext(...batches: readonly Batch[]): void {
    this.waiting.push(...batches.toReversed());
  }

  /**
   * Writes all transactions, until one of them returns a reason to stop. Returns these reasons. It always waits for the
   * transactions that are on their way, so that their outcomes are known.
   * @param write Must send with the window before it waits for anything.
   */
  async run<Stop>(window: WriteWindow, write: (batch: Batch) => Promise<Stop | undefined>): Promise<readonly Stop[]> {
    const stops: Stop[] = [];
    const errors: unknown[] = [];
    let running = 0;
    let runningKind: string | undefined;
    let wake = () => {};
    const start = async (batch: Batch) => {
      running++;
      const stop = await write(batch).catch(error => void errors.push(error));
      if (stop !== undefined) {
        stops.push(stop);
      }
      running--;
      wake();
    };
    for (;;) {
      const batch = stops.length + errors.length === 0 ? this.waiting.at(-1) : undefined;
      const kind = batch && this.findKind(batch);
      const canJoin = batch && kind !== undefined && kind === runningKind && window.hasRoomFor(batch.length);
      if (batch && (running === 0 || canJoin)) {
        this.waiting.pop();
        runningKind = kind;
        void start(batch);
      } else if (running > 0) {
        await new Promise<void>(resolve => {
          wake = resolve;
        });
      } else if (errors.length > 0) {
        throw errors[0];
      } else {
        return stops;
      }
    }
  }

  /**
   * Transactions of one kind do not depend on each other: those with the keys of applications, and those with a single
   * object of the same resource. Returns undefined for a transaction that must keep its place, such as that of an owner.
   */
  private findKind(batch: Batch): string | undefined {
    const { isUnordered, groupOf } = this.plan;
    if (isUnordered) {
      return '';
    }
    const watched = batch.flatMap(change => watchedBy(change, this.etcdPrefixes));
    if (watched.length > 0) {
      return batch.length === 1 ? watched.join('\n') : undefined;
    }
    return batch.some(change => groupOf?.(change) !== undefined) ? undefined : '';
  }
}

/**
 * Splits a list into batches as `batchesOf` does, but keeps neighbors of one group together, unless they exceed a batch
 * on their own.
 * @param groupOf Returns the group of an item. Items without one are independent.
 */
function groupedBatches<T>(
  items: readonly T[],
  { maxItems, maxSize, sizeOf }: BatchLimits<T>,
  groupOf: (item: T) => unknown,
): (readonly T[])[] {
  const sizeOfAll = (group: readonly T[]) => group.reduce((sum, item) => sum + sizeOf(item), 0);
  const fitting = runsOf(items, groupOf).flatMap(group => batchesOf(group, { maxItems, maxSize, sizeOf }));
  const batches: T[][] = [];
  let size = 0;
  for (const group of fitting) {
    const own = sizeOfAll(group);
    const batch = batches.at(-1);
    if (batch && batch.length + group.length <= maxItems && size + own <= maxSize) {
      batch.push(...group);
      size += own;
    } else {
      batches.push([...group]);
      size = own;
    }
  }
  return batches;
}
