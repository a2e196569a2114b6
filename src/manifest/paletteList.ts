/** Selects the commands of the Command Palette, and adds search words to them. A test limits their number. */
import type { CommandName } from './commands';

/** The commands of the palette, besides those of {@link userWords}. All others are only in All Tasks…. */
export const inPalette: readonly CommandName[] = [
  'addConnection',
  'editConnection',
  'removeConnection',
  'connect',
  'disconnect',
  'showLog',
  'goToKey',
  'addToAgents',
  'importKeys',
  'exportKeys',
  'undoLastChange',
  'openAs',
  'showDecodedData',
  'createEncryptionConfiguration',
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
  'showBlame',
  'browseAtRevision',
  'browseNow',
  'showOverview',
];

/**
 * Search words for users who do not know the title of a command. VS Code searches only titles, and uses the same title in the palette and
 * in menus. So the palette gets an alias of the command, whose title is the original one followed by these words.
 */
export const userWords: Readonly<Partial<Record<CommandName, string>>> = {
  allTasks: 'etcdscope, help',
  searchKeys: 'find a pod, secret or any object',
  newKey: 'put',
  showHistory: 'who changed an object',
  showDeletedKeys: 'undelete, restore objects',
  saveSnapshot: 'backup, back up the cluster',
  planRestore: 'restore the cluster from a backup',
  openSnapshot: 'browse a backup',
  showDashboard: 'members, quorum, leader',
  runHealthCheck: 'slow, down, certificates',
  diagnose: 'etcd does not start, read its logs',
  freeSpace: 'disk full, quota, compact',
  auditEncryption: 'plaintext secrets',
};
