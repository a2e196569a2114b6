/** The capabilities of this subject, and what `src/vscode/history` uses of their parts. */

export { blameCapability } from './blame/blameCapability';
export { type History, type HistoryButton, type HistoryInput, historyCapability } from './historyCapability';
export { changedFields, type RevisionDetails, type RevisionRow, type SourcedRevision } from './revisionRow';
export { type Outage, outageView, writesView } from './whatChanged/timelineTab';
export { type TimelineInput, whatChangedCapability } from './whatChanged/whatChangedCapability';
export type { Timeline, TimelineButton } from './whatChanged/whatChangedView';
export { whyCapability } from './whatChanged/whyCapability';
