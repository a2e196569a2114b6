/**
 * The commands for connections. Loaded when one of them runs first: in most windows, connections are only opened by
 * expanding a row.
 */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { isRecord } from '#core/base/collections';
import { flag } from '#core/base/shape';
import { isCluster } from '#core/connections/connectionConfiguration';
import { commands } from '#manifest/commands';
import { extensionId, keyScheme, views } from '#manifest/ids';
import { quoted } from '#report/keyInput';
import { firstTexts } from '#report/messageText';
import type { Connection } from '../shared/connections/connection';
import { programTools } from '../shared/connections/remotePrompts';
import { type ConnectionQuestion, connectionOfRow, pickConnection } from '../shared/dialogs/chooseConnection';
import { confirmDanger } from '../shared/dialogs/confirmation';
import type { Services } from '../shared/services';
import { targetFromUri } from '../shared/targets/keyUri';
import { askNewConnection } from './addConnection';
import { connectAndReport } from './connectAndReport';
import { fieldsOf } from './connectionDraft';
import { askName } from './connectionFields';
import { editInForm } from './connectionForm';
import type { ConnectionFeatureServices } from './connectionServices';
import { acceptedValue } from './stepSequence';
import { testConnection } from './testConnection';

/** @param given Can have the endpoints and the name of a member that another feature started. */
export async function addConnection(services: ConnectionFeatureServices, given?: unknown): Promise<void> {
  const endpoints = isRecord(given) && Array.isArray(given.endpoints) ? given.endpoints.map(String) : [];
  const draft = await askNewConnection({
    endpoints,
    // The button in the title of the view passes the focused row, which can have a name too.
    ...(endpoints.length > 0 && isRecord(given) && typeof given.name === 'string' && { name: given.name }),
    otherNames: namesOfOthers(services),
    programs: programTools(services.log),
    test: tested =>
      testConnection(services, { id: services.connectionSettings.newId(tested.name), ...fieldsOf(tested) }),
  });
  if (draft !== undefined) {
    const hasAdded = services.storage.value('hasAddedConnection', flag);
    const isFirst = !services.connections.all.some(isCluster) && !hasAdded.read();
    const id = await services.connectionSettings.add(draft);
    services.selection.choose?.(id);
    if (isFirst) {
      void hasAdded.write(true);
      // Before connecting, which can take long: by then, the user may have opened something else.
      await vscode.commands.executeCommand(commands.showOverview, { connectionId: id, isUnasked: true });
    }
    await vscode.commands.executeCommand(`${views.keyspace}.focus`);
    // Otherwise, the next command would be about the row that was selected before, such as the sample.
    const hasOthers = services.connections.all.length > 1;
    if ((await connectAndReport(services, id)) && hasOthers) {
      const options = { preserveFocus: true, isLate: true };
      await vscode.commands.executeCommand(commands.revealInTree, { connectionId: id }, options);
    }
  }
}

export async function editConnection(services: ConnectionFeatureServices, target: unknown): Promise<void> {
  const title = l10n.t('Edit Connection');
  const connection = await chosenConnection(services, target, { title, applies: isCluster });
  if (connection && isRecord(target) && target.isOnlyName === true) {
    const { id, name } = connection.configuration;
    const newName = acceptedValue(
      await askName({ title: l10n.t('Rename Connection') }, name, namesOfOthers(services, connection)),
    );
    if (newName !== undefined && newName !== name) {
      await services.connectionSettings.update(id, { name: newName });
    }
  } else if (connection) {
    await editInForm(services, connection, namesOfOthers(services, connection));
  }
}

export async function removeConnection(services: ConnectionFeatureServices, target: unknown): Promise<void> {
  const title = l10n.t('Remove Connection');
  const connection = await chosenConnection(services, target, { title, applies: isCluster });
  if (connection !== undefined && (await confirmRemoval(connection))) {
    await services.connectionSettings.remove(connection.configuration.id);
    await services.connectionSecrets.remove(connection.configuration);
  }
}

/**
 * Connects to a cluster.
 * @returns True if the connection is established.
 */
export async function connect(services: Services, target: unknown): Promise<boolean> {
  const connection = await chosenConnection(services, target, {
    title: l10n.t('Connect'),
    applies: ({ state }) => state.kind === 'disconnected' || state.kind === 'failed',
    none: l10n.t('Every connection is connected already.'),
  });
  return connection !== undefined && connectAndReport(services, connection.configuration.id);
}

export async function disconnect(services: Services, target: unknown): Promise<void> {
  const { connections } = services;
  const connection = await chosenConnection(services, target, {
    title: l10n.t('Disconnect'),
    applies: ({ state }) => state.kind === 'connected' || state.kind === 'connecting',
    none: l10n.t('No connection is connected.'),
  });
  if (connection !== undefined) {
    await connections.disconnect(connection.configuration.id);
  }
}

/**
 * Opens the settings of connections. Connections belong to the machine that the extension runs on, and so do their
 * settings.
 */
export async function openSettings(): Promise<void> {
  const query = `@ext:${extensionId}`;
  if (vscode.env.remoteName === undefined) {
    await vscode.commands.executeCommand('workbench.action.openSettings', query);
  } else {
    await vscode.commands.executeCommand('workbench.action.openRemoteSettings', { query });
  }
}

function namesOfOthers({ connections }: Services, connection?: Connection): readonly string[] {
  return connections.all
    .filter(({ configuration }) => configuration.id !== connection?.configuration.id)
    .map(({ configuration }) => configuration.name);
}

/** Maximum number of unsaved keys to name in the question. */
const maxNamed = 10;

function confirmRemoval({ configuration: { id, name } }: Connection): Promise<boolean> {
  const unsaved = vscode.workspace.textDocuments.filter(
    ({ uri, isDirty }) => isDirty && uri.scheme === keyScheme && uri.authority === id,
  );
  const names = firstTexts(unsaved, maxNamed, ({ uri }) => quoted(targetFromUri(uri).key));
  return confirmDanger({
    message: l10n.t("Remove the connection '{0}'?", name),
    detail: [
      ...(names.length > 0
        ? [l10n.t('These keys have unsaved changes, which can no longer be saved:'), ...names, '']
        : []),
      l10n.t(
        'Its settings and its stored password and certificates, if any, are removed from VS Code. The cluster and its keys are not changed.',
      ),
    ].join('\n'),
    confirmLabel: l10n.t('Remove'),
  });
}

/** Returns the connection of the row that a command was called on; otherwise, the one that the user picks. */
export async function chosenConnection(
  services: Pick<Services, 'connections' | 'selection'>,
  target: unknown,
  question: ConnectionQuestion,
): Promise<Connection | undefined> {
  return connectionOfRow(services.connections, target) ?? pickConnection(services, question);
}
