/** Like the language, this is set once for a process. */
export const frontEnd = { isTerminal: false };
