/** What every change that can be taken back has in common. */

import type { EtcdscopeError } from '../base/errors';
import type { CallOptions } from '../base/keyValue';
import type { AppliedChange } from './applyChanges';
import type { PlannedChange } from './changePlan';
import type { FormerStates } from './formerStates';
import type { ValueCodec } from './valueCodec';

/** How many keys have their former state again. */
export interface UndoResult {
  readonly restored: number;
  /** Keys that somebody else has written in the meantime. They were left alone. */
  readonly conflicts: number;
  /** The first of them. */
  readonly firstConflict?: Uint8Array;
  /** How many of them no longer exist, for example because their leases have expired. */
  readonly gone?: number;
  /**
   * Keys that could not be restored for a different reason, such as an expired lease. After an early end, there can be
   * more.
   */
  readonly failed: number;
  /** Keys that may have been restored: the server did not confirm it. */
  readonly unknown: number;
  /** Deleted objects of Kubernetes that it creates again itself, or would delete again. They were not written. */
  readonly leftToKubernetes?: number;
  /** Claims that returned without their volumes, and get new, empty ones. */
  readonly emptied?: readonly Uint8Array[];
  /** Objects that have returned, but may lack their owners. If it has ended early, undoing again gives them these. */
  readonly withoutOwner?: readonly Uint8Array[];
  /** The changes that were not undone, or not completely. */
  readonly left?: readonly AppliedChange[];
  /** Why it has ended early. */
  readonly reason?: EtcdscopeError;
  /** True if the user has ended it early. */
  readonly isCancelled?: true;
}

export interface UndoOptions extends CallOptions {
  /** What earlier calls have brought back. Without it, only the latest change of a key can be undone. */
  readonly states?: FormerStates;
  /** Without it, encrypted objects return as they were, also if their owners have new uids. */
  readonly codec?: ValueCodec;
  /** Reviews the result for an object that others have changed since. An object that it refuses is a conflict. */
  readonly isMergeAccepted?: (merged: PlannedChange) => Promise<boolean>;
}
