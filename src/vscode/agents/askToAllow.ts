/** The question before agents read a connection for the first time. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { allowAgents, describeTarget, isAllowedByUser } from '#agents/agentPermissions';
import { getOrCreate } from '#core/base/collections';
import { stateFolder } from '#core/base/stateRecords';
import { type ConnectionConfiguration, placeOf } from '#core/connections/connectionConfiguration';
import { settings } from '#manifest/ids';
import { quotedText, shortened } from '#report/messageText';
import { showWarningMessage } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';

/** The open questions, so that tool calls which run at the same time ask once. */
const questions = new Map<string, Promise<boolean>>();

/**
 * Asks whether agents may read some connections, and records a yes. It is a modal dialog, because agents can run the
 * commands that accept a list or a notification, and the confirmations of the chat can be approved automatically.
 */
export function askToAllow(connections: readonly ConnectionConfiguration[]): Promise<boolean> {
  const id = connections.map(describeTarget).join();
  return getOrCreate(questions, id, () => ask(connections).finally(() => questions.delete(id)));
}

async function ask(connections: readonly ConnectionConfiguration[]): Promise<boolean> {
  const [only] = connections.length === 1 ? connections : [];
  const question = only
    ? l10n.t('Allow AI agents to read {0}?', quotedText(only.name))
    : l10n.t('Allow AI agents to read these connections?');
  const detail = [
    ...connections.map(each => `${shortened(each.name)}: ${shortened(placeOf(each))}`),
    l10n.t(
      'Agents send the keys and values that they read to their language model. Secrets are hidden, but a credential that looks like ordinary text is not. Agents cannot change anything.',
    ),
    l10n.t('To withdraw the permission, exclude the connection in the setting etcdscope.agents.connections.'),
  ].join('\n');
  const allow = l10n.t('Allow Reading');
  // Enter chooses the first button, and the question can appear while the user is typing.
  if ((await showWarningMessage(question, { modal: true, detail }, l10n.t('Deny'), allow)) !== allow) {
    return false;
  }
  if ((await Promise.all(connections.map(allowAgents))).includes(false)) {
    void showWarningMessage(
      l10n.t('The permission could not be saved in {0}, so it applies only in this window.', stateFolder()),
    );
  }
  return true;
}

/** Ties the names in the setting to their current addresses, before those can be edited. */
export async function noteAllowedAddresses({ connections }: Pick<Services, 'connections'>): Promise<void> {
  const agentAccess = vscode.workspace.getConfiguration(settings.section).get(settings.agentConnections);
  await Promise.all(connections.all.map(({ configuration }) => isAllowedByUser(configuration, { agentAccess })));
}
