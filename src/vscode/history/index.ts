/** What `register.ts` loads on first use. */

export {
  browseAtRevision,
  browseNow,
  compareWithCurrent,
  compareWithPrevious,
  openRevision,
  showHistory,
} from './historyCommands';
export { HistoryView } from './historyView';
export { openAuditLog } from './openAuditLog';
export { whatChangedPage, whyPage } from './whatChanged/whatChangedPage';
