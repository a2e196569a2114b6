/** Which test files are about which subject of docs/architecture.md. */

/**
 * A subject has the folder of its name in each suite. `also` adds other folders and files, without the folder of their
 * suite. `quick` is the one file in its folder of `test/integration` that `npm test` runs.
 * @type {Readonly<Record<string, { quick?: string, also?: readonly string[] }>>}
 */
const subjects = {
  access: { quick: 'access', also: ['connections/access', 'shared/limitedCommands', 'shared/limitedUser'] },
  backups: {
    quick: 'saveSnapshot',
    also: [
      'backupKeys',
      'core/snapshot',
      'core/wal',
      'core/operations',
      'sources',
      'earlierMoment',
      'firstHour',
      'killedExtensionHost',
    ],
  },
  browse: {
    quick: 'treeByNamespace',
    also: ['core/keyspace', 'dailyWork', 'kine', 'kubectlTables', 'mainTasks', 'shared/limitedUser'],
  },
  connections: {
    quick: 'connectionManager',
    also: ['core/etcd', 'sources', 'kine', 'mainTasks', 'reload', 'severalHosts', 'tunnelJourney', 'workspaceFolder'],
  },
  diagnosis: { quick: 'remedies', also: ['core/nodes', 'repair'] },
  encryption: {
    quick: 'auditEncryption',
    also: [
      'configurationForms',
      'core/encryption',
      'core/etcd/kmsPlugin',
      'core/values/atRestLabel',
      'core/snapshot/remnants',
      'frontEnds/auditInPipeline',
      'mainTasks',
      'recovery/restoredEncrypted',
      'values/encryptedDocuments',
      'values/savingEncrypted',
    ],
  },
  export: { quick: 'exportKeys', also: ['core/folders', 'core/kubernetes/manifests'] },
  health: { quick: 'overview', also: ['core/health', 'mainTasks'] },
  history: {
    quick: 'liveHistory',
    also: [
      'core/why',
      'core/keyspace/revisionClock',
      'core/kubernetes/auditLog',
      'core/kubernetes/diff',
      'core/values/describeChange',
      'core/values/fieldBlame',
      'firstHour',
      'revertedChanges',
      'values/blame',
      'values/blamedDocuments',
      'writers',
    ],
  },
  keys: {
    quick: 'moveKeys',
    also: ['core/writes', 'core/restoration', 'browse/keyboard', 'keysAsFiles', 'mainTasks', 'values/documents'],
  },
  maintenance: { quick: 'operationCapabilities', also: ['core/inspection', 'core/operations', 'repairs'] },
  recovery: {
    quick: 'checkRestored',
    also: ['core/keyspace/compare', 'core/restoration', 'core/wal', 'core/writes', 'repairs', 'restoredNamespace'],
  },
  search: {
    quick: 'rewriteValues',
    also: [
      'browse/keyboard',
      'core/inspection/rawFilter',
      'core/inspection/searchValues',
      'core/keyspace/searchKeys',
      'maintenance/inspection',
    ],
  },
  values: {
    quick: 'documentSaver',
    also: [
      'browse/references',
      'compressedObjects',
      'frontEnds/compressedStorage',
      'core/formats',
      'core/kubernetes',
      'core/secrets',
      'core/values',
      'directEdits',
      'health/lostQuorum',
      'judgedValidation',
      'keysAsFiles',
      'mainTasks',
      'reload',
      'repairs',
      'restrictedMode',
      'secretData',
      'storedVersions',
      'workspaceFolder',
    ],
  },
  watch: {
    quick: 'watch',
    also: ['core/etcd/watchMessages', 'core/etcd/watchPosition', 'history/watch', 'history/watchPut', 'mainTasks'],
  },
  // The last three are not subjects of the product. They give each remaining file a place.
  frontEnds: { quick: 'changeCapabilities', also: ['agents', 'cli', 'everyCapability', 'manifest', 'sameAnswers'] },
  shared: { also: ['contentOfErrors', 'core/base', 'hostileWork', 'protocol', 'report'] },
  project: {
    also: [
      'activation',
      'displayLanguage',
      'gitInstallation',
      'packaging',
      'releaseFiles',
      'scripts',
      'showcase',
      'start',
      'structure',
      'support',
      'translations',
    ],
  },
};

export const subjectNames = Object.keys(subjects);

/** The integration tests of `npm test`, as in {@link pathsOfSubject}. */
export const quickPaths = Object.entries(subjects).flatMap(([name, { quick }]) => (quick ? `${name}/${quick}` : []));

/**
 * Returns the folders and files of a subject, without the folder of a suite and without `.test.ts`.
 * @throws {Error} if there is no such subject.
 */
export function pathsOfSubject(name) {
  if (!subjectNames.includes(name)) {
    throw new Error(`There is no subject "${name}". The subjects are: ${subjectNames.join(', ')}.`);
  }
  return [name, ...(subjects[name].also ?? [])];
}
