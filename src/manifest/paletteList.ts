/** Selects the commands of the Command Palette, and adds search words to them. A test limits their number. */
import type { CommandName } from './commands';

/** The commands of the palette, besides those of {@link userWords}. All others are only in All Tasks…. */
export const inPalette: readonly CommandName[] = [
  'addConnection',
  'searchKeys',
  'searchValues',
  'openAsTable',
  'openAs',
  'watch',
  'deleteKey',
  'undoLastChange',
  'showOverview',
  'showDashboard',
  'runHealthCheck',
  'diagnose',
  'openSnapshot',
  'planRestore',
  'openSample',
];

/**
 * Search words for users who do not know the title of a command. VS Code searches only titles, and uses the same title
 * in the palette and in menus. So the palette gets an alias of the command, whose title is the original one followed by
 * these words.
 */
export const userWords: Readonly<Partial<Record<CommandName, string>>> = {
  allTasks: 'leases, users, compact, defragment, upgrade, import, export',
  newKey: 'put',
  showHistory: 'who changed, what changed, deleted, undelete',
  saveSnapshot: 'backup',
  freeSpace: 'disk full, quota',
  auditEncryption: 'secrets',
};
