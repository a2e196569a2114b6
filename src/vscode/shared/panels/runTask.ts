import * as vscode from 'vscode';
import { presentItems } from '#core/base/collections';
import { isCluster } from '#core/connections/connectionConfiguration';
import { commands } from '#manifest/commands';
import { about, type TaskButton } from '#report/buttons';
import type { Connections } from '../connections/connection';

/** Runs the command of a button in the tab of a connection. */
export async function runTask(connections: Connections, button: TaskButton, connectionId: string): Promise<void> {
  const connection = connections.find(connectionId);
  // A restore plan is about a snapshot file, so the user is asked for one instead of using this cluster.
  const isAboutOther = button.id === 'planRestore' && connection !== undefined && isCluster(connection);
  const target = isAboutOther || isLooseId(connectionId) ? button[about] : { connectionId, ...button[about] };
  await vscode.commands.executeCommand(commands[button.id], ...presentItems([target]));
}

/** Returns true for the id of a tab that belongs to no connection. No connection can have such an id. */
function isLooseId(id: string): boolean {
  return id.startsWith(':');
}
