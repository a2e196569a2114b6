import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { DisposableStore } from '#core/base/disposable';
import { throwUnless } from '#core/base/errors';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { commands } from '#manifest/commands';
import { shortened } from '#report/messageText';
import type { Connection, Connections } from '../../shared/connections/connection';
import { showInformationMessage } from '../../shared/dialogs/dialogs';
import { hasEditor, urisOf } from '../openDocuments';

/**
 * Returns the reader for a file that VS Code reads. VS Code also reads files without any user action, such as documents
 * that it restores after a reload, or a schema that a value refers to. So this only reconnects what the user had
 * connected, and never asks for a password.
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
    throwUnless(error, 'cancelled');
    return false;
  }
}

/**
 * Prevents connections that only a workspace requests. A workspace can include a folder of any cluster that the user
 * has configured, and VS Code reads it immediately. So opening such a workspace connects to nothing, and neither does
 * anything else before the user trusts the workspace.
 * @throws vscode.FileSystemError for such a file, unless the user has connected its cluster.
 */
export function requireConsent(connections: Pick<Connections, 'find'>, uri: vscode.Uri, isSave = false): void {
  const connection = connections.find(uri.authority);
  const isAskedByWorkspace = !vscode.workspace.isTrusted || vscode.workspace.getWorkspaceFolder(uri) !== undefined;
  if (connection && connection.state.kind !== 'connected' && isAskedByWorkspace) {
    throw notConnected(connection, isSave);
  }
}

/** By connection, so that all of its tabs share one message. */
const offers = new Map<string, Promise<unknown>>();

/** Waits until the user has connected, or has closed the message that offers it. */
export async function offerToConnect(connections: Connections, connectionId: string): Promise<void> {
  const connection = connections.find(connectionId);
  if (connection?.state.kind === 'disconnected' && !offers.has(connectionId)) {
    const disposables = new DisposableStore();
    const message = l10n.t(
      "'{0}' is not connected: Restricted Mode does not connect automatically.",
      shortened(connection.configuration.name),
    );
    const ended = new Promise<unknown>(resolve => {
      let asked = 0;
      const ask = async () => {
        const own = ++asked;
        if (await showInformationMessage(message, l10n.t('Connect'))) {
          resolve(vscode.commands.executeCommand(commands.connect, { connectionId }));
        } else if (own === asked) {
          resolve(undefined);
        }
      };
      disposables.addAll(
        connections.onDidChangeState(() => {
          if (connections.find(connectionId)?.state.kind === 'connected') {
            resolve(true);
          }
        }),
        // A save needs the connection too, and VS Code has hidden the message by then. The new one closes it.
        vscode.workspace.onWillSaveTextDocument(({ document, reason }) => {
          if (document.uri.authority === connectionId && reason === vscode.TextDocumentSaveReason.Manual) {
            void ask();
          }
        }),
        { dispose: () => offers.delete(connectionId) },
      );
      void ask();
    });
    offers.set(
      connectionId,
      ended.finally(() => disposables.dispose()),
    );
  }
  await offers.get(connectionId);
}

/**
 * Waits until the cluster of a tab is no longer disconnected or the tab is closed, and offers to connect whenever the
 * tab is selected. A tab that is restored in Restricted Mode waits for this, because VS Code shows a failed read as "an
 * unexpected error".
 */
export async function waitForConnection(connections: Connections, uri: vscode.Uri): Promise<void> {
  const id = uri.toString();
  const disposables = new DisposableStore();
  const isWaiting = () => {
    const state = connections.find(uri.authority)?.state.kind;
    return hasEditor(id) && (state === 'disconnected' || state === 'connecting');
  };
  await new Promise<void>(resolve => {
    const check = (isSelected = false) => {
      if (!isWaiting()) {
        resolve();
      } else if (isSelected) {
        void offerToConnect(connections, uri.authority);
      }
    };
    disposables.addAll(
      connections.onDidChangeState(() => check()),
      connections.onDidChangeList(() => check()),
      vscode.window.tabGroups.onDidChangeTabs(({ changed }) =>
        check(changed.some(tab => tab.isActive && urisOf(tab).some(each => each.toString() === id))),
      ),
    );
    check(true);
  });
  disposables.dispose();
}

function notConnected({ configuration }: Connection, isSave = false): vscode.FileSystemError {
  const name = shortened(configuration.name);
  return vscode.FileSystemError.Unavailable(
    isSave
      ? l10n.t("Nothing was written: '{0}' was not connected. Your text is still in the editor.", name)
      : l10n.t("Connect to '{0}' to open its keys.", name),
  );
}
