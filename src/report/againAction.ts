/** The action of a report that runs its command again. Apart from `ResultTabs`, because the texts run without VS Code. */
export const againAction = 'again';
