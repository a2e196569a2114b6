/** The capabilities of this subject, and what `src/vscode/keys` uses of their parts. */
export { deleteCapability } from './deleteCapability';
export { importCapability, importTexts, readImportedFile } from './importCapability';
export { interruptedProgress } from './interruptedProgress';
export { type KeyWrites, keyWrites, maxWrittenBytes, type WritingOptions, type WritingTexts } from './keyWrites';
export {
  grantLeaseCapability,
  leasesCapability,
  planRenewal,
  planRevocation,
  renewLeaseCapability,
  revokeLeaseCapability,
} from './leaseCapabilities';
export { type LeaseTimes, leaseWords } from './leaseNotes';
export { planLockRelease } from './lockRelease';
export { locksCapability } from './locksCapability';
export { recoveryNote } from './recoveryNote';
export { putCapability } from './shared/putCapability';
export { leaseChange, parseTimeToLive } from './shared/timeToLive';
export { type UndoOutcome, undoChange } from './undoChange';
export {
  binaryValueChange,
  changedKeyText,
  readIfUnchanged,
  replacedValueText,
  type ValueFile,
  valueFileQuestion,
} from './valueFromFile';
