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
export { incidentPage } from './whatChanged/incidentPage';
export { whatChangedPage } from './whatChanged/whatChangedPage';
