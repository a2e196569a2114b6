/** Changes of many keys: planned, carried out in guarded transactions, reported key by key, and undone. */

export { type AppliedChange, type ApplyOptions, applyChanges, type ChangeReport } from './applyChanges';
export { beforeDeletion } from './beforeDeletion';
export {
  type InterruptedChange,
  interruptedChanges,
  type JournaledChange,
  journaled,
  writtenKeys,
} from './changeJournal';
export { type LeftKeys, pagesBelow, pagesOf } from './changePages';
export { type ChangePlan, type DesiredKey, type PlannedChange, planChanges } from './changePlan';
export { continueChanges } from './continueChanges';
export { holdsWatchedObjects } from './distinctRevisions';
export { FormerStates } from './formerStates';
export { type KnownState, knownStatesOf } from './knownStates';
export { moveConflicts } from './moveConflicts';
export {
  type CopyRewrite,
  isRepeatable,
  type MoveReport,
  type MoveRequest,
  moveKeys,
  obstacleTo,
  undoMove,
} from './moveKeys';
export { planDeletion } from './planDeletion';
export { renamedCopies } from './renamedCopies';
export type { Address, AddressConflict } from './restoration/addresses';
export { hasApiServer } from './restoration/apiServers';
export {
  checkRestored,
  mustStay,
  type RestorationCheck,
  type RestoredFinding,
  type RestoredKey,
  restoredKeys,
} from './restoration/checkRestored';
export type { ReturningClaim, VolumeState } from './restoration/claimedVolumes';
export { withIdentities } from './restoration/identities';
export type { CheckOptions, LossCause } from './restoration/lossCauses';
export { findObstacles, type Obstacles } from './restoration/obstacles';
export type { ObjectSource } from './restoration/readObjects';
export {
  carryOutRestoration,
  type FormerKey,
  planRestoration,
  type RestorationPlan,
  type RestorationReport,
  type RestorationSource,
} from './restoration/restoration';
export { type ReturningChanges, returningChanges } from './restoration/returningChanges';
export { areSameExceptUids, sameExceptUids } from './restoration/sameExceptUids';
export type { ValueCodec } from './restoration/valueCodec';
export { valueToWrite } from './restoration/valueToWrite';
export {
  type Rewrite,
  type RewriteReport,
  type RewriteRequest,
  rewriteValues,
  undoRewrite,
} from './rewriteValues';
export { settleChanges } from './settleChanges';
export { type SparedKeys, sparedKeys } from './sparedKeys';
export { type UndoOptions, type UndoResult, undoChanges, undoDeletion, undoOf } from './undo';
