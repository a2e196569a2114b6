/** The names that package.json and the code must agree on, defined only here. A test compares this file with package.json. */

export const extensionId = 'etcdscope.etcdscope';

/** Scheme of the file system in which every key is a file. */
export const keyScheme = 'etcd';

/** Scheme of the read-only documents that show what replacements in values change. */
export const replacementScheme = 'etcd-replacement';

/** Scheme of the read-only documents that show a value byte by byte. */
export const rawBytesScheme = 'etcd-raw';

/** The language of text that describes the bytes of a value, such as a hex dump. */
export const binaryLanguage = 'etcd-binary';

/** Scheme of the read-only documents that explain how to roll out a new EncryptionConfiguration. */
export const rolloutScheme = 'etcd-rollout';

const commandNames = [
  'addConnection',
  'editConnection',
  'renameConnection',
  'removeConnection',
  'connect',
  'disconnect',
  'retryConnection',
  'setEncryptionConfiguration',
  'setKmsPlugin',
  'showLog',
  'openSettings',
  'refresh',
  'refreshAll',
  'startAutoRefresh',
  'stopAutoRefresh',
  'loadMore',
  'openKey',
  'goToKey',
  'searchKeys',
  'revealInTree',
  'copyKey',
  'copyName',
  'newKey',
  'renameKey',
  'duplicateKey',
  'copyValue',
  'copyAsCommand',
  'saveValue',
  'loadValue',
  'importKeys',
  'showLeases',
  'setTimeToLive',
  'showLocks',
  'exportKeys',
  'copyToConnection',
  'deleteKey',
  'deletePrefix',
  'deleteKeys',
  'undoLastChange',
  'deleteSelected',
  'renameSelected',
  'openAs',
  'openAsFolder',
  'showManagedFields',
  'hideManagedFields',
  'showDecodedData',
  'editDecryptedValue',
  'auditEncryption',
  'showEncryptionAudit',
  'showRawBytes',
  'createEncryptionConfiguration',
  'rotateEncryptionKey',
  'analyzeSpace',
  'checkKubernetesUpgrade',
  'checkEtcdUpgrade',
  'findLeftovers',
  'searchValues',
  'replaceValues',
  'applyReplacements',
  'discardReplacements',
  'dismissResult',
  'repeatSearch',
  'stopSearch',
  'clearSearch',
  'watch',
  'watchedCompare',
  'watchedCompareWithNow',
  'watchedOpen',
  'watchedReveal',
  'watchedHistory',
  'watchedCopyKey',
  'watchedPin',
  'watchedDelete',
  'openSnapshot',
  'closeSnapshot',
  'reopenSnapshot',
  'saveSnapshot',
  'openLog',
  'showTimeline',
  'recoverDeletedKeys',
  'compareWith',
  'compareSelected',
  'openDifference',
  'restoreKey',
  'restoreKeys',
  'copyToLeft',
  'copyToRight',
  'restoreRevision',
  'refreshComparison',
  'swapComparison',
  'filterDifferences',
  'filterDifferenceKinds',
  'clearDifferenceFilter',
  'exportDifferences',
  'clearComparison',
  'showDashboard',
  'showSnapshotStatus',
  'scheduleBackups',
  'exportManifests',
  'restoreFrom',
  'showDeletedKeys',
  'exportDifferenceManifests',
  'planRestore',
  'startLocalMember',
  'freeSpace',
  'compact',
  'defragment',
  'moveLeader',
  'disarmAlarm',
  'addMember',
  'replaceMember',
  'removeMember',
  'promoteMember',
  'editPeerUrls',
  'showHistory',
  'refreshHistory',
  'closeHistory',
  'openRevision',
  'compareWithPrevious',
  'compareWithCurrent',
  'browseAtRevision',
  'browseNow',
  'runHealthCheck',
  'showHealthReport',
  'copyHealthSummary',
  'exportHealthReport',
] as const;

/** The name of a command in the code: `openKey` for `etcdscope.openKey`. */
export type CommandName = (typeof commandNames)[number];

/** The ids of the commands by name, such as `etcdscope.openKey` for `openKey`. */
export const commands = Object.fromEntries(commandNames.map(name => [name, `etcdscope.${name}`])) as {
  readonly [Name in CommandName]: `etcdscope.${Name}`;
};

export type CommandId = (typeof commands)[keyof typeof commands];

/** Returns the command for a button of a report, whose id is a name in {@link commands}. */
export function commandOfAction(action: string): CommandId {
  return commands[action as keyof typeof commands];
}

export const views = {
  keyspace: 'etcdscope.keyspace',
  history: 'etcdscope.history',
  differences: 'etcdscope.differences',
  search: 'etcdscope.search',
  replacements: 'etcdscope.replacements',
} as const;

/** Types of webview panels, which VS Code restores after a reload. */
export const panels = {
  dashboard: 'etcdscope.dashboard',
  encryptionAudit: 'etcdscope.encryptionAudit',
  freeSpace: 'etcdscope.freeSpace',
  etcdUpgrade: 'etcdscope.etcdUpgrade',
  health: 'etcdscope.health',
  keyRollout: 'etcdscope.keyRollout',
  kubernetesUpgrade: 'etcdscope.kubernetesUpgrade',
  leftovers: 'etcdscope.leftovers',
  memberChange: 'etcdscope.memberChange',
  recovery: 'etcdscope.recovery',
  restorePlan: 'etcdscope.restorePlan',
  secretData: 'etcdscope.secretData',
  snapshotStatus: 'etcdscope.snapshotStatus',
  space: 'etcdscope.space',
  timeline: 'etcdscope.timeline',
  watch: 'etcdscope.watch',
} as const;

/** Also the names of the panels' bundles in dist/media, except for reports, which share one. */
export type PanelName = keyof typeof panels;

export const contextKeys = {
  /**
   * Set if no connection is configured, and if no snapshot file is open. Both are negative so that commands are offered
   * before the extension is activated, and the welcome text only after the settings have been read.
   */
  noConnections: 'etcdscope.noConnections',
  noSnapshots: 'etcdscope.noSnapshots',
  /** Set if any connection shows an earlier revision. */
  isBrowsingRevision: 'etcdscope.isBrowsingRevision',
  /** Set if there are connections, and it is certain that none of them contains Kubernetes data. */
  onlyPlainKeyspaces: 'etcdscope.onlyPlainKeyspaces',
  /** Set if the view for the history of a key has something to show. */
  hasHistory: 'etcdscope.hasHistory',
  /** URIs of the open documents that hide managedFields, of those that show them, and of those that show a Secret. */
  documentsHidingFields: 'etcdscope.documentsHidingFields',
  documentsShowingFields: 'etcdscope.documentsShowingFields',
  secretDocuments: 'etcdscope.secretDocuments',
  /** URIs of the open documents of decrypted values that are read-only until the user asks to edit them. */
  decryptedDocuments: 'etcdscope.decryptedDocuments',
  /** Set if there is a comparison to show, and if a filter hides part of it. */
  hasComparison: 'etcdscope.hasComparison',
  hasSearch: 'etcdscope.hasSearch',
  isSearching: 'etcdscope.isSearching',
  canReplace: 'etcdscope.canReplace',
  hasReplacements: 'etcdscope.hasReplacements',
  comparisonIsFiltered: 'etcdscope.comparisonIsFiltered',
  /** Set if the sides of the comparison are two places, such as staging and production. */
  comparesPlaces: 'etcdscope.comparesPlaces',
} as const;

export type ContextKey = (typeof contextKeys)[keyof typeof contextKeys];

export const settings = {
  section: 'etcdscope',
  connections: 'connections',
  delimiter: 'delimiter',
  pageSize: 'pageSize',
  rowDetails: 'keyspace.rowDetails',
  autoRefresh: 'keyspace.autoRefresh',
  callTimeoutSeconds: 'callTimeoutSeconds',
  dashboardIntervalSeconds: 'dashboard.intervalSeconds',
  watchEvents: 'watch.events',
  kubernetesLanguage: 'kubernetes.language',
  kubernetesHideManagedFields: 'kubernetes.hideManagedFields',
  protobufTypes: 'protobufTypes',
  healthIntervalMinutes: 'health.intervalMinutes',
  healthThresholds: 'health.thresholds',
} as const;

/** Names of the data that VS Code stores for the extension between windows. */
export const memoryKeys = {
  encryptionVerdicts: 'encryptionVerdicts',
  keyRollouts: 'keyRollouts',
  keyRolloutFiles: 'keyRolloutFiles',
} as const;
