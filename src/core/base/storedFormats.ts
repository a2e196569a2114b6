/**
 * The catalog of everything that outlives a process. Only a name in it can be stored in VS Code, or in the cache and
 * state folders. docs/reference/stored-data.md is generated from it, and CONTRIBUTING.md says how to add a format.
 */
import { isRecord } from './collections';

function format<Place extends string>(place: Place, version: number) {
  return { place, version } as const;
}

/** The documentation shows the comment of each line. As strings, these texts would be loaded with activation. */
export const storedFormats = {
  connections: format('settings', 1), // The setting `etcdscope.connections`, without passwords
  settings: format('settings', 1), // All other settings
  secrets: format('secrets', 1), // Saved passwords, passphrases and credentials, and your answers about them
  storedSecrets: format('global', 1), // The names of the secrets of each machine
  revisionClocks: format('global', 1), // Which revision each cluster had at which time, without keys
  journal: format('global', 1), // What etcdscope has seen and done, without values
  keptResults: format('global', 1), // The last verdicts of backups, audits and checks, without values
  keyRollouts: format('global', 1), // The path, the key name and the API servers of each key rollout
  keyRolloutFiles: format('global', 1), // The name of the new key in each file of a rollout
  recentSnapshots: format('global', 1), // The paths of recently opened files
  savesPastApiServer: format('global', 1), // The connections on which you always allow bypassing the API server
  hasAddedConnection: format('global', 1), // That you have added a connection
  knowsBackups: format('global', 1), // That you have seen the notice about backups of unsaved texts
  knowsEntries: format('global', 1), // That you have seen the question before an entry of a Secret opens
  'keyspace.favorites': format('workspace', 1), // The starred keys and prefixes, without values
  'keyspace.expandedRows': format('workspace', 1), // The prefixes of expanded rows
  'table.keyViews': format('workspace', 1), // The columns and the order that you have chosen for each prefix
  connectionIntents: format('workspace', 1), // Whether you have last opened or closed each connection
  openSnapshots: format('workspace', 1), // The paths of open files, and of what decrypts them
  knowsWorkspaceConnections: format('workspace', 1), // That you have seen the notice about connections in its settings
  unsavedEdits: format('workspace', 1), // The key and revision of each unsaved edit, and a digest unless it is secret
  hiddenEdits: format('workspace', 1), // The random key of the placeholders, while an unsaved text has some
  tabs: format('editor', 1), // The connection, the page and the layout of each tab, and the prefix of a table
  documents: format('editor', 1), // The URI of each open key
  'machine.json': format('extension', 1), // A random ID of a remote machine, which keeps its secrets apart
  'etcdscope.mjs': format('extension', 1), // The launcher of the command line, at a path that survives an update
  unpacked: format('extension', 1), // Unpacked copies of open files, until their window ends
  changes: format('cache', 1), // The keys and revisions of a change of many keys while it runs, without values
  operations: format('cache', 1), // The progress of a guided operation while it runs
  partial: format('cache', 1), // The paths of files while they are incomplete
  temporary: format('cache', 1), // Temporary copies, if their usual folder is not the user's own
  'cluster-ids': format('state', 1), // The cluster ID behind each endpoint, so that a mark follows its cluster
  'agent-permissions': format('state', 1), // That agents may read a connection at an address, or a file
  'agent-addresses': format('state', 1), // The address of each connection that the setting for agents names
  repairJournal: format('node', 1), // The plan and the progress of a repair, and the version of etcdscope that began it
  export: format('file', 2), // Exported keys and values, in JSON Lines
  plan: format('file', 1), // A saved plan: new values, and digests of the former ones
  keyFolder: format('file', 1), // A folder with a file for each key, and its marker `.etcdscope-folder.json`
  project: format('file', 1), // The environments and rules of a repository, in `.etcdscope.json`
  connectionsFile: format('file', 1), // Exported connections, without passwords
};

/** `global` and `workspace` are the two states of VS Code, and `editor` is what it restores with a window. */
export type StoragePlace = (typeof storedFormats)[keyof typeof storedFormats]['place'];

/** The names of the formats in some places. */
export type FormatName<Place extends StoragePlace = StoragePlace> = {
  [Name in keyof typeof storedFormats]: (typeof storedFormats)[Name]['place'] extends Place ? Name : never;
}[keyof typeof storedFormats];

/**
 * Returns true if a later release has written the data, so that its fields can have a different meaning. Data without
 * a version is version 1. A later version of a list is an object with a version.
 */
export function isLaterVersion(name: FormatName, data: unknown): boolean {
  return isRecord(data) && typeof data.version === 'number' && data.version > storedFormats[name].version;
}
