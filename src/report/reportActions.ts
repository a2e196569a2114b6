/** The action of a report that runs its command again. Apart from `ReportTabs`, because the texts run without VS Code. */
export const againAction = 'again';

/** The id of the button that saves a report to a file. */
export const exportAction = 'export';

const pagePrefix = 'page:';

/** Returns the id of an action that opens a page of src/vscode/shared/panels/pageList.ts in the same tab, as it was left or by its command. */
export function pageAction(page: string): string {
  return pagePrefix + page;
}

export function pageOfAction(action: string): string | undefined {
  return action.startsWith(pagePrefix) ? action.slice(pagePrefix.length) : undefined;
}
