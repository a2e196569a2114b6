import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import { settings } from '#manifest/ids';
import { eventually } from '#test/support/eventually';

/** Writes the setting; undefined removes it. */
export async function setConnections(entries: unknown): Promise<void> {
  await vscode.workspace
    .getConfiguration(settings.section)
    .update(settings.connections, entries, vscode.ConfigurationTarget.Global);
}

/**
 * Connects to what the setting says now. An earlier entry of the same id may still be in force for a moment, and fail.
 */
export async function untilConnected(connectionId: string): Promise<void> {
  await eventually(`the connection ${connectionId}`, () => connectSoon(connectionId));
}

/** Connects as soon as the setting has reached the extension. Returns true if that succeeded. */
export async function connectSoon(connectionId: string): Promise<boolean> {
  const { isConnected } = await eventually(`the setting of ${connectionId}`, async () => {
    const result = await vscode.commands.executeCommand<boolean | undefined>(commands.connect, { connectionId });
    return { isConnected: result ?? assert.fail('The extension does not know the connection.') };
  });
  return isConnected;
}

export async function setAgentAccess(value: object | undefined): Promise<void> {
  await vscode.workspace
    .getConfiguration(settings.section)
    .update(settings.agentConnections, value, vscode.ConfigurationTarget.Global);
}
