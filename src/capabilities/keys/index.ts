/** The capabilities of this subject, and what `src/vscode/keys` uses of their parts. */
export { deleteCapability } from './deleteCapability';
export { exportedKeys, importCapability, importTexts } from './importCapability';
export { interruptedProgress } from './interruptedProgress';
export { type KeyWrites, keyWrites, maxWrittenBytes, type WritingTexts } from './keyWrites';
export { leasesCapability, planRevocation, revokeLeaseCapability } from './leaseCapabilities';
export { type LeaseTimes, leaseWords } from './leaseNotes';
export {
  clientText,
  type HeldLock,
  type LockClient,
  noLocksText,
  positionText,
  readClients,
  readLocks,
} from './lockClients';
export { lockRelease } from './lockRelease';
export { locksCapability } from './locksCapability';
export { recoveryNote } from './recoveryNote';
export { putCapability } from './shared/putCapability';
export { parseTimeToLive, timeToLiveChange } from './shared/timeToLive';
export { type UndoOutcome, undoChange } from './undoChange';
export {
  binaryValueChange,
  changedKeyText,
  readIfUnchanged,
  replacedValueText,
  type ValueFile,
  valueFileQuestion,
} from './valueFromFile';
