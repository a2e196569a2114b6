/** Selects the commands of the Command Palette, and adds search words to them. A test limits their number. */
import type { CommandName } from './commands';

/** The commands of the palette, besides those of {@link userWords}. All others are only in All Tasks…. */
export const inPalette: readonly CommandName[] = [
  'addConnection',
  'editConnection',
  'connect',
  'disconnect',
  'showLog',
  'allTasks',
  'searchKeys',
  'openAsTable',
  'planRestore',
  'rebuildSnapshot',
  'openSnapshot',
  'showDashboard',
  'runHealthCheck',
  'diagnose',
  'addToAgents',
  'importKeys',
  'exportKeys',
  'undoLastChange',
  'openAs',
  'rotateEncryptionKey',
  'analyzeSpace',
  'checkKubernetesUpgrade',
  'checkEtcdUpgrade',
  'findLeftovers',
  'searchValues',
  'watch',
  'whatChanged',
  'openSample',
  'openLog',
  'compareWith',
  'scheduleBackups',
  'defragment',
  'replaceMember',
  'browseAtRevision',
  'showOverview',
  'deleteKey',
  'showLeases',
];

/**
 * Search words for users who do not know the title of a command. VS Code searches only titles, and uses the same title in the palette and
 * in menus. So the palette gets an alias of the command, whose title is the original one followed by these words.
 */
export const userWords: Readonly<Partial<Record<CommandName, string>>> = {
  newKey: 'put',
  showHistory: 'who changed',
  showDeletedKeys: 'undelete',
  saveSnapshot: 'backup',
  freeSpace: 'disk full, quota',
  showAccess: 'users, roles',
  compact: 'compaction',
  auditEncryption: 'secrets',
};
