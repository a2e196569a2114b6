/**
 * Every command, with its title and its places in menus. `npm run generate:manifest` writes them to package.json and
 * package.nls.json. Only All Tasks… loads this list; the rest of the extension imports only its type. paletteList.ts
 * selects the commands of the Command Palette.
 */
import { contextKeys as context, contextKeys } from './ids';
import {
  type CommandEntry,
  editorTab,
  editorTitle,
  explorer,
  historyLine,
  inAdvanced,
  inCheck,
  inConnection,
  inCopy,
  inLease,
  inSearch,
  inTransfer,
  is,
  isAmong,
  keyspace,
  member,
  not,
  search,
  watchedEvent,
} from './menuPlaces';

const one = '!listMultiSelection';
const several = 'listMultiSelection';
const notPlain = not(is('plain'));
const notKine = not(is('kine'));
const hasConnections = not(context.noConnections);
const hasSnapshots = not(context.noSnapshots);
const hasKubernetes = not(context.onlyPlainKeyspaces);
const isByNamespace = 'config.etcdscope.keyspace.byNamespace';
const isKeyDocument = 'resourceScheme == etcd';
const isOfCluster = not('resource =~ /^etcd:\\/\\/snapshot-[0-9a-f]{16}\\//');
const isEarlierRevision = 'resource =~ /\\?revision/';
const isOnDisk = 'resourceScheme =~ /^(file|vscode-remote)$/';

/** For a command that rarely makes sense with an object of Kubernetes. */
const forPlainKeys = (...[group, ...conditions]: Parameters<typeof keyspace.row>) => [
  keyspace.row(group, ...conditions, not(is('kubernetes'))),
  inAdvanced(group, ...conditions, is('kubernetes')),
];

export const commandList = {
  addConnection: { title: 'Add Connection…', icon: 'add', menus: [keyspace.title('navigation@0')] },
  allTasks: { title: 'All Tasks…', icon: 'checklist', menus: [keyspace.title('3_tasks@9')] },
  editConnection: {
    title: 'Edit Connection…',
    icon: 'edit',
    palette: [hasConnections],
    menus: [inConnection('2_edit@1', is('connection live'))],
  },
  moveToGroup: {
    title: 'Move to Group…',
    palette: false,
    menus: [inConnection('2_edit@9', is('connection live'), one)],
  },
  importConnections: { title: 'Import Connections…', menus: [keyspace.title('0_connection@8')] },
  exportConnections: {
    title: 'Export Connections…',
    palette: [hasConnections],
    menus: [keyspace.title('0_connection@9', hasConnections), keyspace.row('7_configuration@1', is('group'), one)],
  },
  removeConnection: {
    title: 'Remove Connection…',
    palette: [hasConnections],
    menus: [inConnection('9_delete@1', is('connection live'))],
  },
  connect: {
    title: 'Connect',
    icon: 'plug',
    palette: [hasConnections],
    menus: [
      keyspace.row('inline@1', is('disconnected'), is('live')),
      keyspace.row('inline@1', is('failed')),
      keyspace.row('1_connection@1', is('disconnected', 'failed'), is('live')),
    ],
  },
  disconnect: {
    title: 'Disconnect',
    icon: 'debug-disconnect',
    palette: [hasConnections],
    menus: [keyspace.row('8_connection@2', is('connected', 'connecting'), is('live'))],
  },
  setEncryptionConfiguration: {
    title: 'Set EncryptionConfiguration…',
    palette: [hasConnections, hasKubernetes],
    menus: [inConnection('2_edit@3', is('connection'), notPlain)],
  },
  setKmsPlugin: {
    title: 'Set KMS Plugin…',
    palette: [hasConnections, hasKubernetes],
    // For a cluster, this is available in the connection form.
    menus: [inConnection('2_edit@4', is('connection snapshot'), notPlain)],
  },
  showLog: {
    title: 'Show Log',
    icon: 'output',
    menus: [keyspace.title('8_settings@2'), keyspace.row('inline@8', is('tunneled'))],
  },
  openSettings: { title: 'Open Settings', icon: 'gear', menus: [keyspace.title('8_settings@1')] },
  refresh: {
    title: 'Refresh',
    icon: 'refresh',
    palette: false,
    menus: [
      keyspace.row('inline@9', is('connected'), is('live')),
      keyspace.row('inline@9', is('prefix')),
      inConnection('1_open@1', is('connected'), is('live')),
    ],
  },
  refreshAll: {
    title: 'Refresh All',
    icon: 'refresh',
    palette: [hasConnections],
    menus: [keyspace.title('navigation@2', hasConnections)],
  },
  groupByNamespace: {
    title: 'Group by Namespace',
    icon: 'symbol-namespace',
    palette: [hasConnections, hasKubernetes, not(isByNamespace)],
    menus: [keyspace.title('navigation@3', hasConnections, hasKubernetes, not(isByNamespace))],
  },
  showKeysAsStored: {
    title: 'Show Keys as Stored',
    icon: 'list-tree',
    palette: [isByNamespace],
    menus: [keyspace.title('navigation@3', hasConnections, hasKubernetes, isByNamespace)],
  },
  openKey: {
    title: 'Open Key',
    icon: 'go-to-file',
    palette: false,
    menus: [watchedEvent('1_open@1'), historyLine('3_key@1', 'open'), keyspace.row('1_open@1', is('key', 'gone'), one)],
  },
  searchKeys: {
    title: 'Search Keys…',
    icon: 'search',
    menus: [
      keyspace.title('navigation@1', hasConnections),
      inSearch('1_search@1', is('connected')),
      inSearch('1_search@1', is('prefix'), one),
    ],
  },
  revealInTree: {
    title: 'Reveal in etcd View',
    icon: 'list-tree',
    palette: [isKeyDocument],
    menus: [
      watchedEvent('1_open@2'),
      historyLine('3_key@2', 'reveal'),
      search.row('1_open@1', one),
      editorTitle('1_open@1', isKeyDocument),
      editorTab('2_files@1', isKeyDocument),
    ],
  },
  copyKey: {
    title: 'Copy Key',
    palette: false,
    menus: [
      watchedEvent('5_copy@1'),
      historyLine('3_key@4', 'copyKey'),
      search.row('3_copy@1'),
      keyspace.row('5_more@0', is('key', 'prefix')),
    ],
    keybinding: { key: 'ctrl+c', mac: 'cmd+c', args: 'focused', when: keyspace.hasFocus },
  },
  copyName: { title: 'Copy Name', palette: false, menus: [inCopy('5_copy@2', is('key', 'prefix'))] },
  newKey: {
    title: 'New Key…',
    icon: 'new-file',
    menus: [
      keyspace.row('inline@1', is('prefix'), is('writable')),
      keyspace.row('inline@1', is('connected'), is('writable')),
      keyspace.row('3_edit@1', is('prefix'), is('writable'), one),
      keyspace.row('3_edit@1', is('connected'), is('writable')),
    ],
  },
  renameKey: {
    title: 'Rename or Move…',
    keybinding: { key: 'f2', args: 'focused', when: keyspace.hasFocus },
    palette: [hasConnections],
    menus: [
      search.row('4_edit@1', is('key'), one),
      ...forPlainKeys('3_edit@3', is('key', 'prefix'), is('writable'), one),
    ],
  },
  duplicateKey: {
    title: 'Duplicate…',
    palette: [hasConnections],
    menus: [
      search.row('4_edit@2', is('key'), one),
      ...forPlainKeys('3_edit@4', is('key', 'prefix'), is('writable'), one),
    ],
  },
  copyValue: {
    title: 'Copy Value',
    palette: [hasConnections],
    menus: [search.row('3_copy@2', is('key'), one), inCopy('5_copy@3', is('key'), one)],
  },
  copyAsCommand: {
    title: 'Copy as Command…',
    palette: [hasConnections],
    menus: [search.row('3_copy@3', is('key'), one), inCopy('5_copy@4', is('key', 'prefix'), one)],
  },
  addToAgents: { title: 'Add to Agents…', palette: [hasConnections] },
  saveValue: {
    title: 'Save Value to File…',
    palette: [hasConnections],
    menus: [inTransfer('1_export@1', is('key'), one)],
  },
  loadValue: {
    title: 'Load Value from File…',
    palette: [hasConnections],
    menus: [inTransfer('2_import@1', is('key'), is('writable'), one)],
  },
  importKeys: {
    title: 'Import Keys…',
    palette: [hasConnections],
    menus: [inTransfer('2_import@1', is('connected'), is('writable'))],
  },
  showLeases: {
    title: 'Show Leases',
    palette: [hasConnections],
    menus: [inCheck('3_leases@1', is('connected'), is('live'), notKine)],
  },
  setTimeToLive: {
    title: 'Set Time to Live…',
    palette: [hasConnections],
    menus: [inLease('2_attach@1', is('key'), is('writable'), one, not(is('kubernetes')))],
  },
  attachToLease: {
    title: 'Attach to Lease…',
    palette: [hasConnections],
    menus: [inLease('2_attach@2', is('key'), is('writable'), one, not(is('kubernetes', 'kine')))],
  },
  renewLease: {
    title: 'Renew Lease',
    palette: [hasConnections],
    menus: [inLease('1_lease@2', is('leased'), is('writable'), one, notKine)],
  },
  releaseLock: {
    title: 'Release Lock…',
    palette: [hasConnections],
    menus: [inLease('3_end@1', is('holder'), is('writable'), one)],
  },
  revokeLease: {
    title: 'Revoke Lease…',
    palette: [hasConnections],
    menus: [inLease('3_end@2', is('leased'), is('writable'), one, notKine)],
  },
  showLocks: {
    title: 'Show Locks and Elections',
    palette: [hasConnections],
    menus: [
      inCheck('3_leases@2', is('connected'), is('live'), notKine),
      keyspace.row('4_watch@2', is('prefix'), is('live'), not(is('kine', 'kubernetes')), one),
    ],
  },
  exportKeys: {
    title: 'Export Keys…',
    palette: [hasConnections],
    menus: [
      inTransfer('1_export@2', is('prefix')),
      inTransfer('1_export@2', is('connected')),
      inTransfer('1_export@2', is('key'), several),
      search.row('3_copy@4'),
    ],
  },
  compareFolder: {
    title: 'Compare with etcd',
    palette: false,
    menus: [explorer('3_etcd@5', isOnDisk, 'explorerResourceIsFolder', `resourcePath in ${contextKeys.keyFolders}`)],
  },
  copyToConnection: {
    title: 'Copy to Connection…',
    palette: [hasConnections],
    menus: [inTransfer('1_export@4', is('key', 'prefix', 'connected')), search.row('3_copy@5')],
  },
  deleteKey: {
    title: 'Delete Key…',
    icon: 'trash',
    palette: [hasConnections],
    menus: [
      watchedEvent('9_delete@1', 'watchIsWritable'),
      search.row('9_delete@1', is('key'), one),
      keyspace.row('9_delete@1', is('key'), is('writable'), one),
      editorTitle('9_delete@1', isKeyDocument, isOfCluster, not(isEarlierRevision)),
    ],
  },
  deletePrefix: {
    title: 'Delete Prefix…',
    icon: 'trash',
    palette: [hasConnections],
    menus: [keyspace.row('9_delete@1', is('prefix'), is('writable'), one)],
  },
  deleteKeys: {
    title: 'Delete Keys…',
    keybinding: { key: 'delete', mac: 'cmd+backspace', args: 'focused', when: keyspace.hasFocus },
    palette: false,
    menus: [
      keyspace.row('9_delete@1', is('key', 'prefix'), is('writable'), several),
      search.row('9_delete@1', several),
    ],
  },
  undoLastChange: {
    title: 'Undo Last Change',
    palette: [hasConnections],
    keybinding: { key: 'ctrl+z', mac: 'cmd+z', args: 'focused', when: keyspace.hasFocus },
  },
  saveTogether: {
    title: 'Save Together…',
    icon: 'save-all',
    palette: [hasConnections],
    menus: [editorTitle('1_open@0', isKeyDocument, isOfCluster), editorTab('2_files@0', isKeyDocument, isOfCluster)],
  },
  openAs: {
    title: 'Open As…',
    palette: [isKeyDocument],
    menus: [
      keyspace.row('1_open@2', is('key'), one),
      editorTitle('1_open@2', isKeyDocument),
      editorTab('2_files@2', isKeyDocument),
    ],
  },
  openAsTable: {
    title: 'Open as Table',
    icon: 'table',
    palette: [hasConnections],
    menus: [keyspace.row('inline@0', is('table')), keyspace.row('1_open@0', is('table'), one)],
  },
  addFavorite: {
    title: 'Add to Favorites',
    palette: [hasConnections],
    menus: [keyspace.row('1_open@7', is('key', 'prefix'), is('live'), not(is('former', 'favorite')), one)],
  },
  removeFavorite: {
    title: 'Remove from Favorites',
    palette: [hasConnections],
    menus: [keyspace.row('1_open@7', is('favorite'), one)],
  },
  toggleManagedFields: {
    title: 'Toggle managedFields',
    icon: 'list-tree',
    palette: [isAmong(context.managedDocuments)],
    menus: [editorTitle('navigation@1', isAmong(context.managedDocuments))],
  },
  revealValues: {
    title: 'Reveal Values',
    icon: 'eye',
    palette: [isAmong(context.hiddenDocuments)],
    menus: [editorTitle('navigation@0', isAmong(context.hiddenDocuments))],
  },
  showDecodedData: {
    title: 'Show Decoded Data',
    icon: 'unlock',
    palette: [isAmong(context.secretDocuments)],
    menus: [editorTitle('1_open@3', isAmong(context.secretDocuments))],
  },
  editDecryptedValue: {
    title: 'Edit Decrypted Value…',
    icon: 'edit',
    palette: [isAmong(context.decryptedDocuments)],
    menus: [editorTitle('navigation@2', isAmong(context.decryptedDocuments))],
  },
  auditEncryption: {
    title: 'Audit Encryption at Rest…',
    icon: 'shield',
    palette: [hasKubernetes],
    menus: [inCheck('1_content@0', is('connected'), notPlain)],
  },
  showRawBytes: {
    title: 'Show Raw Bytes at Rest',
    icon: 'file-binary',
    palette: [isKeyDocument, hasKubernetes],
    menus: [keyspace.row('1_open@8', is('key'), notPlain, one), editorTitle('1_open@8', isKeyDocument, hasKubernetes)],
  },
  createEncryptionConfiguration: { title: 'Create EncryptionConfiguration…', icon: 'key', palette: [hasKubernetes] },
  rotateEncryptionKey: {
    title: 'Rotate Encryption Key…',
    icon: 'key',
    palette: [hasKubernetes],
    menus: [inCheck('4_maintain@2', is('connection live connected'), notKine, notPlain)],
  },
  analyzeSpace: { title: 'Analyze Space…', icon: 'pie-chart', menus: [inCheck('1_content@1', is('connected'))] },
  checkKubernetesUpgrade: {
    title: 'Check Kubernetes Upgrade…',
    icon: 'versions',
    palette: [hasKubernetes],
    menus: [inCheck('2_upgrade@1', is('connected'), notPlain)],
  },
  checkEtcdUpgrade: {
    title: 'Check etcd Upgrade…',
    icon: 'versions',
    menus: [inCheck('2_upgrade@2', is('connected'), is('live'), notKine)],
  },
  findLeftovers: {
    title: 'Find Leftovers…',
    icon: 'trash',
    palette: [hasKubernetes],
    menus: [inCheck('1_content@2', is('connected'), notPlain)],
  },
  showAccess: {
    title: 'Show Access…',
    palette: [hasConnections],
    menus: [inCheck('1_content@3', is('connected'), is('live'), notKine)],
  },
  measureLoad: { title: 'Measure Load', capability: 'load', palette: false },
  searchValues: {
    title: 'Search Values…',
    menus: [
      keyspace.title('2_search@1', hasConnections),
      inSearch('1_search@2', is('connected')),
      inSearch('1_search@2', is('prefix'), one),
    ],
  },
  replaceValues: {
    title: 'Replace in Values…',
    icon: 'replace-all',
    palette: [context.hasSearch, context.canReplace],
    menus: [search.title('navigation@0', context.canReplace)],
  },
  dismissResult: {
    title: 'Dismiss',
    icon: 'close',
    palette: false,
    menus: [search.row('5_results@1', is('key'), one), search.row('inline@1', is('key'))],
    keybinding: { key: 'delete', mac: 'cmd+backspace', when: search.hasFocus },
  },
  repeatSearch: {
    title: 'Search Again',
    icon: 'refresh',
    palette: false,
    menus: [search.title('navigation@1', not(context.isSearching))],
  },
  stopSearch: {
    title: 'Stop Search',
    icon: 'debug-stop',
    palette: false,
    menus: [search.title('navigation@1', context.isSearching)],
  },
  clearSearch: { title: 'Close Search Results', icon: 'close', palette: false, menus: [search.title('navigation@2')] },
  watch: {
    title: 'Watch…',
    icon: 'eye',
    menus: [
      keyspace.title('1_open@2', hasConnections),
      search.row('2_watch@1'),
      keyspace.row('4_watch@1', is('key', 'prefix'), is('live')),
      keyspace.row('4_watch@1', is('connected'), not(is('snapshot'))),
      editorTitle('1_open@9', isKeyDocument, isOfCluster),
    ],
  },
  whyUnhealthy: {
    title: 'Why Is This Unhealthy?',
    palette: [hasConnections, hasKubernetes],
    menus: [
      keyspace.row('1_open@6', is('key'), is('kubernetes'), not(is('healthy')), one),
      editorTitle('1_open@6', isKeyDocument, hasKubernetes),
    ],
  },
  openAuditLog: { title: 'Open Audit Log…', palette: [hasConnections, hasKubernetes] },
  pinKey: { title: 'Pin or Unpin Key', palette: false, menus: [watchedEvent('6_pin@1')] },
  openSample: { title: 'Explore a Sample Cluster', menus: [keyspace.title('1_open@9')] },
  openSnapshot: {
    title: 'Open Snapshot File…',
    icon: 'archive',
    menus: [
      keyspace.title('1_open@2'),
      explorer(
        '3_etcd@1',
        isOnDisk,
        'resourceFilename =~ /(\\.db|\\.db\\.gz|^db|^(etcd-snapshot|on-demand)-.*|^(Full|Incr)-[0-9]+-.*)$/',
        '!explorerResourceIsFolder',
      ),
    ],
  },
  closeSnapshot: {
    title: 'Close File',
    icon: 'close',
    palette: [hasSnapshots],
    menus: [
      keyspace.row('inline@10', is('connection snapshot')),
      keyspace.row('8_connection@2', is('connection snapshot')),
    ],
  },
  reopenSnapshot: {
    title: 'Open File Again',
    icon: 'refresh',
    palette: false,
    menus: [
      keyspace.row('inline@1', is('snapshot'), is('changed')),
      inConnection('1_open@1', is('connection snapshot connected')),
    ],
  },
  saveSnapshot: { title: 'Save Snapshot…', menus: [keyspace.row('4_audit@3', is('connected'), is('live'), notKine)] },
  checkBackups: {
    title: 'Check Backups',
    palette: [hasConnections],
    menus: [inCheck('0_health@3', is('connection live'))],
  },
  openLog: {
    title: 'Open Write-Ahead Log…',
    menus: [
      keyspace.title('1_open@3'),
      explorer('3_etcd@3', isOnDisk, 'resourceFilename =~ /^(member|wal|.*\\.(tgz|tar|tar\\.gz))$/'),
    ],
  },
  compareWith: {
    title: 'Compare With…',
    icon: 'compare-changes',
    menus: [keyspace.row('4_audit@2', is('connection')), keyspace.row('4_compare@1', is('prefix'), one)],
  },
  compareSelected: {
    title: 'Compare Selected',
    palette: false,
    menus: [keyspace.row('4_compare@1', is('key', 'prefix'), several), search.row('3_compare@1', several)],
  },
  restoreRevision: {
    title: 'Restore This Version…',
    palette: [isKeyDocument],
    menus: [editorTitle('2_past@2', isKeyDocument, isEarlierRevision), historyLine('2_change@2', 'restoreVersion')],
  },
  revertChange: {
    title: 'Revert This Change…',
    palette: false,
    menus: [historyLine('2_change@1', 'revert', 'restore')],
  },
  showDashboard: {
    title: 'Show Members',
    icon: 'dashboard',
    menus: [
      keyspace.row('inline@2', is('connected'), is('live'), notKine),
      keyspace.row('0_overview@4', is('connected'), is('live'), notKine),
    ],
  },
  showSnapshotStatus: {
    title: 'Snapshot Status',
    icon: 'info',
    palette: [hasSnapshots],
    menus: [
      keyspace.row('4_audit@2', is('connection snapshot'), not(is('log'))),
      explorer('3_etcd@2', isOnDisk, 'resourceFilename =~ /(\\.db|\\.db\\.gz|^db)$/', '!explorerResourceIsFolder'),
    ],
  },
  scheduleBackups: {
    title: 'Schedule Backups…',
    icon: 'calendar',
    menus: [inTransfer('3_backup@1', is('connection live'), notKine)],
  },
  exportManifests: {
    title: 'Export as YAML for kubectl apply…',
    palette: [hasConnections, hasKubernetes],
    menus: [
      inTransfer('1_export@3', is('key', 'prefix'), notPlain),
      inTransfer('1_export@3', is('connected'), notPlain),
    ],
  },
  restoreFrom: {
    title: 'Restore…',
    palette: false,
    menus: [keyspace.row('3_edit@2', is('key', 'prefix'), is('former')), keyspace.row('3_edit@2', is('gone'), one)],
  },
  planRestore: { title: 'Restore Plan…', menus: [keyspace.row('4_audit@3', is('connection snapshot'))] },
  rebuildSnapshot: { title: 'Rebuild Snapshot…', menus: [keyspace.row('4_audit@5', is('connection snapshot'))] },
  startLocalMember: {
    title: 'Start Local Member…',
    palette: [hasSnapshots],
    menus: [keyspace.row('4_audit@4', is('connection snapshot'), not(is('log')))],
  },
  freeSpace: { title: 'Free Space…', menus: [inCheck('4_maintain@1', is('connection live'), notKine)] },
  compact: { title: 'Compact…', palette: [hasConnections] },
  defragment: { title: 'Defragment…', menus: [member('1_keep@1', 'memberRole =~ /leader|follower/')] },
  moveLeader: {
    title: 'Move Leader…',
    palette: [hasConnections],
    menus: [member('1_keep@2', 'memberRole =~ /leader|follower/')],
  },
  disarmAlarm: { title: 'Disarm Alarm…', palette: [hasConnections] },
  addMember: { title: 'Add Member…', palette: [hasConnections], menus: [member('3_add@1')] },
  replaceMember: { title: 'Replace Member…', menus: [member('9_remove@1')] },
  removeMember: { title: 'Remove Member…', palette: [hasConnections], menus: [member('9_remove@2')] },
  promoteMember: {
    title: 'Promote Member…',
    palette: [hasConnections],
    menus: [member('2_member@1', 'memberRole =~ /learner|unstarted/')],
  },
  editPeerUrls: { title: 'Edit Peer URLs…', palette: [hasConnections], menus: [member('2_member@2')] },
  showHistory: {
    title: 'History…',
    icon: 'history',
    menus: [
      watchedEvent('1_open@3'),
      historyLine('3_key@3', 'showHistory'),
      keyspace.row('1_open@5', is('key', 'gone', 'prefix'), one),
      keyspace.row('2_open@6', is('connection')),
      editorTitle('1_open@5', isKeyDocument),
      editorTab('2_files@3', isKeyDocument),
    ],
  },
  // History… leads to the next three.
  whatChanged: { title: 'Why: Find Problems and Their Causes', palette: false },
  showDeletedKeys: { title: 'History of Deleted Keys', palette: false },
  browseAtRevision: { title: 'Browse at Revision…', palette: false },
  showBlame: { title: 'Show Blame', palette: [isKeyDocument], menus: [editorTitle('1_open@5', isKeyDocument)] },
  compareWithPrevious: {
    title: 'Compare with Previous',
    icon: 'diff',
    palette: false,
    menus: [watchedEvent('2_compare@1'), historyLine('1_compare@1', 'compare')],
  },
  compareWithCurrent: {
    title: 'Compare with Current',
    icon: 'diff',
    palette: false,
    menus: [
      watchedEvent('2_compare@2'),
      historyLine('1_compare@2', 'compareWithNow'),
      editorTitle('2_past@1', isKeyDocument, isEarlierRevision),
    ],
  },
  browseNow: {
    title: 'Back to Current Revision',
    icon: 'debug-step-back',
    palette: [context.isBrowsingRevision],
    menus: [keyspace.row('2_open@4', is('past')), keyspace.row('inline@1', is('past'))],
  },
  runHealthCheck: {
    title: 'Run Health Check',
    icon: 'pulse',
    menus: [keyspace.row('0_overview@3', is('connection live'))],
  },
  diagnose: {
    title: 'Diagnose…',
    icon: 'pulse',
    menus: [
      keyspace.title('1_open@1'),
      keyspace.row('0_overview@2', is('failed'), is('live')),
      explorer('3_etcd@4', isOnDisk, 'resourceFilename =~ /etcd|^member$|^journal|-json\\.log$/i'),
    ],
  },
  showOverview: {
    title: 'Open Overview',
    icon: 'home',
    menus: [
      keyspace.row('inline@5', is('connected'), is('live')),
      keyspace.row('0_overview@1', is('connected'), is('live')),
    ],
  },
} satisfies Record<string, CommandEntry>;
