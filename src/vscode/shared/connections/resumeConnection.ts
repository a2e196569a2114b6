import * as vscode from 'vscode';
import { hasCode, throwUnless } from '#core/base/errors';
import { isCluster } from '#core/connections/connectionConfiguration';
import type { Connections } from './connection';
import type { ConnectionLog } from './connectionManager';

/**
 * Reconnects a connection that was open when the window was reloaded, and joins an attempt to connect that is in
 * progress. Does nothing otherwise, so that each connection is tried only once, and connections that the user has
 * closed stay disconnected. A connection that requires a secret that is not stored becomes disconnected.
 * @throws the error that prevents the connection.
 */
export async function resumeConnection(connections: Connections, id: string): Promise<void> {
  const { state, intent } = connections.find(id) ?? {};
  const isLeftOpen = state?.kind === 'disconnected' && intent === 'open' && vscode.workspace.isTrusted;
  if (isLeftOpen || state?.kind === 'connecting') {
    await connections.connect(id, { mayAsk: false }).catch(error => {
      throwUnless(error, 'cancelled');
    });
  }
}

/**
 * Opens the connections that are configured to connect on start, and the clusters that were connected when the window
 * was reloaded. Called when the view is first shown. Does not wait for them: a failure is visible in the state of its
 * connection. Snapshots can be large, so they are only read again when their tree item is expanded or one of their keys
 * is shown.
 */
export function connectOnStart(connections: Connections, log: ConnectionLog): void {
  for (const { configuration, state } of connections.all.filter(isCluster)) {
    const { id } = configuration;
    const isToConnect = configuration.connectOnStart && state.kind === 'disconnected';
    const connecting = isToConnect ? connections.connect(id) : resumeConnection(connections, id);
    connecting.catch(error => {
      if (!hasCode(error, 'cancelled')) {
        log.error(`Connecting ${id} on start`, error);
      }
    });
  }
}
