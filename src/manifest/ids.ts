/**
 * The names that package.json and the code must agree on, defined only here. A test compares this file with
 * package.json.
 */

export const extensionId = 'etcdscope.etcdscope';

/** Scheme of the file system in which every key is a file. */
export const keyScheme = 'etcd';

/**
 * The source of the problems that Kubernetes would have with an object. Those that prevent a save have
 * {@link keyScheme}.
 */
export const kubernetesSource = 'Kubernetes';

/** Scheme of the read-only documents that show a value byte by byte. */
export const rawBytesScheme = 'etcd-raw';

/** The language of text that describes the bytes of a value, such as a hex dump. */
export const binaryLanguage = 'etcd-binary';

/** Scheme of the read-only documents that explain how to roll out a new EncryptionConfiguration. */
export const rolloutScheme = 'etcd-rollout';

/** Ends the id of a command that only runs the one without this ending, under a longer title. */
export const twinSuffix = '.inPalette';

/** The names of the tools in src/agents/toolList.ts, which activation does not load. */
export const agentTools = ['connections', 'read', 'find', 'changes', 'check', 'prepare_change'].map(
  name => `etcd_${name}`,
);

export const views = {
  keyspace: 'etcdscope.keyspace',
  search: 'etcdscope.search',
} as const;

/** Types of webview panels, which VS Code restores after a reload. */
export const panels = {
  /** All pages of src/vscode/shared/panels/pageList.ts: a tab can show any of them, and cannot change its type. */
  pages: 'etcdscope.pages',
  secretData: 'etcdscope.secretData',
  table: 'etcdscope.table',
  watch: 'etcdscope.watch',
} as const;

/** The type of the page Review Changes. VS Code does not restore it, because its plan is only in memory. */
export const reviewPanel = 'etcdscope.review';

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
  /** URIs of the open documents whose objects have managedFields, and of those that show a Secret. */
  managedDocuments: 'etcdscope.managedDocuments',
  secretDocuments: 'etcdscope.secretDocuments',
  /** URIs of the open documents with placeholders for the values of Secrets. */
  hiddenDocuments: 'etcdscope.hiddenDocuments',
  /** URIs of the open documents of decrypted values that are read-only until the user asks to edit them. */
  decryptedDocuments: 'etcdscope.decryptedDocuments',
  /** The paths of the folders of keys in the workspace. Their URIs differ between a window and a remote extension. */
  keyFolders: 'etcdscope.keyFolders',
  hasSearch: 'etcdscope.hasSearch',
  isSearching: 'etcdscope.isSearching',
  canReplace: 'etcdscope.canReplace',
} as const;

export type ContextKey = (typeof contextKeys)[keyof typeof contextKeys];

export const settings = {
  section: 'etcdscope',
  connections: 'connections',
  agentConnections: 'agents.connections',
  delimiter: 'delimiter',
  pageSize: 'pageSize',
  rowDetails: 'keyspace.rowDetails',
  byNamespace: 'keyspace.byNamespace',
  callTimeoutSeconds: 'callTimeoutSeconds',
  dashboardIntervalSeconds: 'dashboard.intervalSeconds',
  watchEvents: 'watch.events',
  kubernetesLanguage: 'kubernetes.language',
  kubernetesHideManagedFields: 'kubernetes.hideManagedFields',
  blame: 'blame',
  protobufTypes: 'protobufTypes',
  healthIntervalMinutes: 'health.intervalMinutes',
  healthThresholds: 'health.thresholds',
} as const;

/** The names under which the samples are opened. */
export const sampleFiles = { cluster: 'sample-cluster.db.gz', incident: 'sample-incident.tar.gz' };
