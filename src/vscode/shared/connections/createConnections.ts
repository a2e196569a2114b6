import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { isCluster } from '#core/connections/connectionConfiguration';
import { contextKeys } from '#manifest/ids';
import type { OpenConnection } from '#sources/openedConnection';
import type { ParsedConnections } from '#sources/settings/parseConnections';
import { setContext, showError } from '../commandRegistry';
import type { EditorStorage } from '../editorStorage';
import type { Log } from '../log';
import type { ConfigurationProblemNotice } from './configurationProblemNotice';
import type { Connections } from './connection';
import { storedIntents, storeIntents } from './connectionIntents';
import { ConnectionManager } from './connectionManager';
import { ConnectionSecrets } from './connectionSecrets';
import { ConnectionSettings } from './connectionSettings';
import { OpenSnapshots } from './snapshot/snapshotList';

/** The connections of the window, and what is required to change their configuration. */
export interface ConnectionServices extends Disposable {
  readonly connections: Connections;
  readonly connectionSettings: ConnectionSettings;
  readonly connectionSecrets: ConnectionSecrets;
  readonly openSnapshots: OpenSnapshots;
  /** Opens the source that a configuration describes, whether the configuration is saved or not. */
  readonly openConnection: OpenConnection;
}

/** Creates the connections from VS Code's settings and storages, and updates their context keys. */
export function createConnections(
  log: Log,
  storage: EditorStorage,
  context: Pick<vscode.ExtensionContext, 'extension' | 'globalStorageUri'>,
): ConnectionServices {
  const disposables = new DisposableStore();
  const connectionSettings = disposables.add(new ConnectionSettings());
  const machine = import('../afterActivation').then(part => part.identifyMachine(context));
  const connectionSecrets = new ConnectionSecrets(storage, machine);
  const openSnapshots = disposables.add(new OpenSnapshots(storage));
  const openConnection: OpenConnection = async (configuration, options) => {
    if (configuration.file) {
      const { openFileConnection } = await import('./snapshot/openFileConnection');
      const unpackingDirectory = vscode.Uri.joinPath(context.globalStorageUri, 'unpacked').fsPath;
      return openFileConnection(configuration, configuration.file, { ...options, unpackingDirectory, log });
    }
    const { openClusterConnection } = await import('./openClusterConnection');
    const parts = { log, secrets: connectionSecrets, settings: connectionSettings, storage };
    return openClusterConnection(parts, configuration, options);
  };
  const connections = disposables.add(
    new ConnectionManager(
      openConnection,
      log,
      storedIntents(storage),
      async (...args) => (await import('./firstChange')).allowFirstChange(connectionSettings, ...args),
      async (entry, others, store) => {
        const { decideProtection, membershipOf } = await import('../afterActivation');
        return decideProtection(entry, others, membershipOf(store));
      },
    ),
  );
  disposables.add(
    connections.onDidChangeState(() => {
      storeIntents(storage, connections.all).then(undefined, error => log.error('Storing connections', error));
    }),
  );
  disposables.add(connections.onDidReplaceCluster(error => showError({ connections }, error)));
  let notice: Promise<ConfigurationProblemNotice> | undefined;
  const follow = (parsed: ParsedConnections) => {
    const isFree = ({ id }: { readonly id: string }) => !parsed.positions.has(id);
    connections.setConfigurations(
      [...parsed.connections, ...openSnapshots.configurations.filter(isFree)],
      parsed.ignored,
    );
    if (parsed.problems.length > 0) {
      notice ??= import('../afterActivation').then(part => new part.ConfigurationProblemNotice());
    }
    void notice?.then(shown => shown.update(parsed));
  };
  disposables.add(connections.onDidChangeList(() => setContexts(connections)));
  disposables.add(connectionSettings.onDidChange(follow));
  disposables.add(openSnapshots.onDidChange(() => follow(connectionSettings.read())));
  const atStart = connectionSettings.read();
  follow(atStart);
  // A mistake in the settings must not delete the passwords of connections that are ignored because of it.
  if (!atStart.problems.some(({ isIgnored }) => isIgnored)) {
    connectionSecrets.removeUnused(atStart.connections).catch(error => log.error('Removing unused secrets', error));
  }
  setContexts(connections);
  return {
    connections,
    connectionSettings,
    connectionSecrets,
    openSnapshots,
    openConnection,
    dispose: () => disposables.dispose(),
  };
}

/** Sets the context keys that `when` clauses in package.json use. */
function setContexts({ all }: Connections): void {
  void setContext(contextKeys.noConnections, all.length === 0);
  void setContext(contextKeys.noSnapshots, all.every(isCluster));
  void setContext(
    contextKeys.isBrowsingRevision,
    all.some(({ browsedRevision }) => browsedRevision !== undefined),
  );
}
