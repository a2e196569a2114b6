/** What `register.ts` loads on first use. */

export { browseAtRevision, browseNow, compareWithCurrent, showHistory } from './historyCommands';
export { KeyHistories } from './keyHistories';
export { openAuditLog } from './openAuditLog';
export { whatChangedPage, whyPage } from './whatChanged/whatChangedPage';
