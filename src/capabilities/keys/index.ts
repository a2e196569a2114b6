/** The capabilities of this subject, and what `src/vscode/keys` uses of their parts. */
export { copyCapability, moveCapability } from './copyCapabilities';
export { deleteCapability } from './deleteCapability';
export { editCapability } from './edit/editCapability';
export { importCapability, importTexts, readImportedFile } from './importCapability';
export { interruptedProgress } from './interruptedProgress';
export { keyCopies } from './keyCopies';
export { keyWrites, type WritingOptions, type WritingTexts } from './keyWrites';
export {
  grantLeaseCapability,
  leasesCapability,
  planRenewal,
  planRevocation,
  renewLeaseCapability,
  revokeLeaseCapability,
} from './leaseCapabilities';
export { planLockRelease } from './lockRelease';
export { locksCapability } from './locksCapability';
export { applyCapability } from './plans/applyCapability';
export { recoveryNote } from './recoveryNote';
export { revertCapability } from './revert/revertCapability';
export { withFirstRows } from './shared/planTables';
export { putCapability } from './shared/putCapability';
export { leaseChange, parseTimeToLive } from './shared/timeToLive';
export { type UndoChange, type UndoOutcome, undoChange } from './undoChange';
export { undoPlan } from './undoPlan';
export {
  binaryValueChange,
  changedKeyText,
  readIfUnchanged,
  replacedValueText,
  type ValueFile,
  valueFileQuestion,
} from './valueFromFile';
