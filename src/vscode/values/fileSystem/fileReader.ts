import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { hasCode } from '../../../core/base/errors';
import type { KeyspaceReader } from '../../../core/keyspace/keyspaceReader';
import { shortened } from '../../../report/messageText';
import type { Connection, Connections } from '../../shared/connections/connection';

/**
 * Returns the reader for a file that VS Code reads. VS Code also reads files without any user action, such as documents that it
 * restores after a reload, or a schema that a value refers to. So this only reconnects what the user had connected, and never
 * asks for a password.
 */
export async function fileReader(connections: Connections, uri: vscode.Uri): Promise<KeyspaceReader> {
  const id = uri.authority;
  const connection = connections.find(id);
  if (connection && connection.state.kind !== 'connected') {
    const isConnected = connection.intent === 'open' && (await connectWithoutAsking(connections, id));
    if (!isConnected) {
      throw notConnected(connection);
    }
  }
  return connections.reader(id);
}

/** Returns false if the user would have to enter a secret. */
async function connectWithoutAsking(connections: Connections, id: string): Promise<boolean> {
  try {
    await connections.connect(id, { mayAsk: false });
    return true;
  } catch (error) {
    if (hasCode(error, 'cancelled')) {
      return false;
    }
    throw error;
  }
}

/**
 * Prevents connections that only a workspace requests. A workspace can include a folder of any cluster that the user has
 * configured, and VS Code reads it immediately. So opening such a workspace connects to nothing, and neither does anything else
 * before the user trusts the workspace.
 * @throws vscode.FileSystemError for such a file, unless the user has connected its cluster.
 */
export function requireConsent(connections: Pick<Connections, 'find'>, uri: vscode.Uri): void {
  const connection = connections.find(uri.authority);
  const isAskedByWorkspace = !vscode.workspace.isTrusted || vscode.workspace.getWorkspaceFolder(uri) !== undefined;
  if (connection && connection.state.kind !== 'connected' && isAskedByWorkspace) {
    throw notConnected(connection);
  }
}

function notConnected({ configuration }: Connection): vscode.FileSystemError {
  return vscode.FileSystemError.Unavailable(
    l10n.t("Connect to '{0}' to open its keys.", shortened(configuration.name)),
  );
}
