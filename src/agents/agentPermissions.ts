/**
 * What the user has allowed agents to read. A permission is for a connection at one address, because a different
 * address can be a different cluster. No tool writes one: only a dialog of VS Code calls {@link allowAgents}.
 */

import { isRecord } from '#core/base/collections';
import { readRecord, recordPath, updateRecord } from '#core/base/stateRecords';
import { type ConnectionConfiguration, describeAddress } from '#core/connections/connectionConfiguration';
import { agentsMayUse, namedAccess } from './agentAccess';

/** The setting `etcdscope.agents.connections`, and where it is from. */
export interface AgentSetting {
  readonly agentAccess?: unknown;
  /** Absent in VS Code. Two files can have different clusters under the same id. */
  readonly settingsPath?: string | undefined;
}

/** Returns a text that is equal for two connections if they have the same id, and read the same places or files. */
export function describeTarget(connection: ConnectionConfiguration): string {
  return JSON.stringify([connection.id, connection.file ?? describeAddress(connection)]);
}

/** Records the answer of the user. Returns false if only this process knows it. */
export function allowAgents(connection: ConnectionConfiguration): Promise<boolean> {
  return updateRecord(permissionPath(connection), { isAllowed: true });
}

/** Returns true if the user has allowed a connection, in a dialog or in the setting, and has not excluded it. */
export async function isAllowedByUser(connection: ConnectionConfiguration, setting: AgentSetting): Promise<boolean> {
  const { agentAccess, settingsPath } = setting;
  if (!agentsMayUse(connection, agentAccess)) {
    return false;
  }
  if (!connection.production && isRecord(agentAccess) && agentAccess['*'] === true) {
    return true;
  }
  if (namedAccess(connection, agentAccess) && (await hasFirstAddress(connection, settingsPath))) {
    return true;
  }
  const { state, fields } = await readRecord(permissionPath(connection));
  return state === 'current' && fields.isAllowed === true;
}

/** The setting has only a name, so it counts for the address that the connection had when this was first asked. */
async function hasFirstAddress(connection: ConnectionConfiguration, settingsPath = ''): Promise<boolean> {
  const path = recordPath('agent-addresses', [settingsPath, connection.id]);
  const target = describeTarget(connection);
  const { state, fields } = await readRecord(path);
  if (state === 'missing') {
    await updateRecord(path, { target });
    return true;
  }
  return state === 'current' && fields.target === target;
}

function permissionPath(connection: ConnectionConfiguration): string {
  return recordPath('agent-permissions', describeTarget(connection));
}
