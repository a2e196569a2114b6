/** What `register.ts` loads on first use. */

export { browseAtRevision, browseNow, compareWithCurrent } from './historyCommands';
export { HistoryPages } from './historyPages';
export { openAuditLog } from './openAuditLog';
export { chooseObject, whyPage } from './whatChanged/whyPage';
