import type { KeyRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import type { AppliedChange } from '#core/writes/applyChanges';
import type { MoveRequest } from '#core/writes/changeJournal';
import type { PlannedChange } from '#core/writes/changePlan';
import type { KnownState } from '#core/writes/knownStates';
import type { MoveReport } from '#core/writes/moveKeys';
import type { RewriteReport, RewriteRequest } from '#core/writes/rewriteValues';
import type { SparedKeys } from '#core/writes/sparedKeys';

/** The maximum number of bytes to keep for Undo. The last 20 writes of a window are kept. */
export const maxUndoBytes = 8 * 1024 * 1024;

/** What is needed to undo a write. */
export interface UndoableWrite {
  /** The description for Undo. Set if the sentence of the outcome says more than what was done. */
  readonly sentence?: string;
  readonly range: KeyRange;
  /** The revision of the write. */
  readonly revision: bigint;
  /** What the keys were, and what was written. */
  readonly applied?: readonly AppliedChange[];
  /** The prefix of keys that were deleted together. Their values are read from history. */
  readonly deletedPrefix?: Uint8Array;
  readonly deletedCount?: number;
  /**
   * A sample of the deleted keys. Undo compares it with the history, to detect a cluster that was restored or replaced.
   */
  readonly deletedSample?: readonly KnownState[];
  /** Keys with this prefix that were not deleted. */
  readonly deletionSpared?: SparedKeys;
  /** The keys that got new names, or were copied. */
  readonly move?: { readonly request: MoveRequest; readonly report: MoveReport };
  /**
   * Keys that got new values, if the former values are too many to keep in memory. Undo reads them from the history.
   */
  readonly rewrite?: { readonly request: RewriteRequest; readonly report: Omit<RewriteReport, 'applied'> };
}

/**
 * Returns the undoable write of a single key. Without `before`, the key was created; without `value`, it was deleted.
 */
export function singleWrite(
  key: Uint8Array,
  {
    before,
    value,
    revision,
  }: { readonly before?: KeyValue | undefined; readonly value?: Uint8Array; readonly revision: bigint },
): UndoableWrite {
  const change = { key, lease: before?.lease ?? 0n, ...(before && { before }), ...(value && { value }) };
  return { range: { key }, revision, applied: [{ change, outcome: 'done', revision }] };
}

/** Returns true if the values before and after these changes are available, and small enough to keep in memory. */
export function canUndo(changes: readonly PlannedChange[]): boolean {
  let bytes = 0;
  return changes.every(({ before, value }) => {
    bytes += (before?.value.length ?? 0) + (value?.length ?? 0);
    return bytes <= maxUndoBytes && !before?.isValueMissing;
  });
}
