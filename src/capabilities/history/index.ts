/** The capabilities of this subject, and what `src/vscode/history` uses of their parts. */

export { blameCapability } from './blame/blameCapability';
export { historyCapability } from './historyCapability';
export type { HistoryLine } from './timeline/historyLine';
export { beginningTexts, groupText, lineSummary, recordedText } from './timeline/lineTexts';
export type { RecordedLine } from './timeline/recordedLines';
export {
  changedFields,
  classifyWrite,
  keyValueOfRow,
  type RevisionRow,
  recordedTime,
  restoreNotes,
  rowSummary,
  rowWriter,
  type SourcedRevision,
} from './timeline/revisionRow';
export { spanOf } from './timeline/revisionRowTimes';
export type { WriteTimeline } from './timeline/writeTimeline';
export { type Outage, outageView, writesView } from './whatChanged/timelineTab';
export { type TimelineInput, whatChangedCapability } from './whatChanged/whatChangedCapability';
export type { Timeline, TimelineButton } from './whatChanged/whatChangedView';
export { whyCapability } from './whatChanged/whyCapability';
