/** The capabilities of this subject, and what `src/vscode/history` uses of their parts. */

export { blameCapability } from './blame/blameCapability';
export { historyCapability } from './historyCapability';
export { unusedFileNotes } from './joinFiles';
export { keyHistory } from './keyHistory';
export { readTimes, readUsers } from './readTimes';
export { readRevisionDetails } from './revisionDetails';
export {
  changedFields,
  foldStatus,
  isRevisionRow,
  isStatusRow,
  type RevisionRow,
  recordedTime,
  restoreNotes,
  revisionRows,
  rowWords,
  type SourcedRevision,
} from './revisionRow';
export { type Outage, outageView, writesView } from './whatChanged/timelineTab';
export { type TimelineInput, whatChangedCapability } from './whatChanged/whatChangedCapability';
export type { Timeline, TimelineButton } from './whatChanged/whatChangedView';
export { whyCapability } from './whatChanged/whyCapability';
