/** The action of a report that runs its command again. Apart from `ResultTabs`, because the texts run without VS Code. */
export const againAction = 'again';

/** The id of the button that saves a report to a file. */
export const exportAction = 'export';
