import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import { isCluster, isFile, placeOf } from '#core/connections/connectionConfiguration';
import { commands } from '#manifest/commands';
import { shortened } from '#report/messageText';
import type { Connection, Connections } from '../connections/connection';
import { connectionOfActiveTab } from '../panels/openTabs';
import type { Services } from '../services';
import { givenTarget, selectedTarget } from '../targets/commandTarget';
import { isConnectionTarget } from '../targets/keyTarget';
import { type CommandButton, offerCommands, showInformationMessage, showQuickPick } from './dialogs';

export interface ConnectionQuestion {
  readonly title: string;
  /** Returns true for connections that the command supports; all of them by default. */
  readonly applies?: (connection: Connection) => boolean;
  /** Returns true for connections that the user may not mean, although they are active or selected. */
  readonly isAmbiguous?: (connection: Connection) => boolean;
  /** The message to show if there is no such connection. */
  readonly none?: string;
  /** The buttons of that message, as label and command. By default, the ways to a first connection. */
  readonly remedies?: readonly CommandButton[];
}

type PickerServices = Pick<Services, 'connections' | 'selection'>;

interface ListQuestion extends ConnectionQuestion {
  /** The connection that the user has selected. A different one is not taken without a question. */
  readonly selected?: Connection | undefined;
}

/**
 * Returns the connection for a command: that of the tree item it was called on, that of the active tab, the selected
 * one, or the one that the user picks. The active tab does not count if the user has selected a different cluster since.
 * While a connection is open, a closed one is only offered, and only if it is selected. Returns undefined if the user
 * closes the list.
 *
 * @throws EtcdscopeError `configuration.invalid` if the tree item's connection was removed.
 */
export async function chooseConnection(
  services: Pick<Services, 'connections' | 'selection'>,
  target: unknown,
  question: ConnectionQuestion,
): Promise<Connection | undefined> {
  const { connections } = services;
  const { applies = () => true } = question;
  const isConnected = (each: Connection) => applies(each) && each.state.kind === 'connected';
  const isOffered = connections.all.some(isConnected) ? isConnected : applies;
  const [inTree, inEditor] = [selectedTarget(services), givenTarget(undefined)].map(
    each => each && connections.find(each.connectionId),
  );
  // Opening a file selects its row, so that selection says less than the editor.
  const selected = inTree && isFile(inTree) && inEditor && isOffered(inEditor) ? inEditor : inTree;
  const ofTab = connections.all.find(each => each.configuration.id === connectionOfActiveTab() && applies(each));
  // The status bar names the cluster that the user has turned to last, so a command must not go to a different one.
  const last = connections.find(services.selection.connectionId ?? '');
  const isTabLeft = last !== undefined && last !== ofTab && !isFile(last);
  const implied = (isTabLeft ? undefined : ofTab) ?? (selected && isOffered(selected) ? selected : undefined);
  // If the selected connection is closed, the only open one must not be taken in its place without a question.
  const selectedId = services.selection.targets()[0]?.connectionId;
  const isCandidate = (each: Connection) => isOffered(each) || (each.configuration.id === selectedId && applies(each));
  return (
    connectionOfRow(connections, target) ??
    (implied && !question.isAmbiguous?.(implied)
      ? implied
      : pickConnection(services, { ...question, applies: isCandidate }))
  );
}

/** As {@link chooseConnection}, for a command that does not support files. */
export function chooseCluster(services: Services, target: unknown, title: string): Promise<Connection | undefined> {
  return chooseConnection(services, target, { title, applies: isCluster });
}

/**
 * Returns the connection of the tree item that a command was called on; undefined if there is none.
 * @throws EtcdscopeError `configuration.invalid` if that connection was removed.
 */
export function connectionOfRow(connections: Pick<Connections, 'find'>, target: unknown): Connection | undefined {
  if (!isConnectionTarget(target)) {
    return undefined;
  }
  const { connectionId } = target;
  const connection = connections.find(connectionId);
  if (connection === undefined) {
    throw new EtcdscopeError('configuration.invalid', { reason: 'unknownConnection', connectionId });
  }
  return connection;
}

/**
 * Returns the only connection that applies, or the one that the user picks. If there is none, shows a message and
 * returns undefined. Also returns undefined if the user closes the list.
 */
export async function pickConnection(
  { connections, selection }: PickerServices,
  { title, applies = () => true, none, remedies, selected }: ListQuestion,
): Promise<Connection | undefined> {
  const candidates = connections.all.filter(applies);
  if (candidates.length === 0) {
    void offerCommands(
      showInformationMessage,
      none ?? l10n.t('There is no connection to a cluster. Add one first.'),
      ...(remedies ?? (connections.all.some(each => !isFile(each)) ? [] : firstSteps())),
    );
    return undefined;
  }
  if (candidates.length === 1 && (!selected || candidates.includes(selected))) {
    return candidates[0];
  }
  // Enter takes the first one, which must not be a cluster that the user has closed or left.
  const rank = ({ configuration, state }: Connection) =>
    2 * Number(configuration.id === selection.connectionId) + Number(state.kind === 'connected');
  const items = candidates
    .toSorted((a, b) => rank(b) - rank(a))
    .map(connection => ({
      label: shortened(connection.configuration.name),
      description: placeOf(connection.configuration),
      connection,
    }));
  const placeHolder = candidates.every(isFile) ? l10n.t('Choose a snapshot') : l10n.t('Choose a connection');
  return (await showQuickPick(items, { title, placeHolder, matchOnDescription: true }))?.connection;
}

function firstSteps(): readonly CommandButton[] {
  return [
    [l10n.t('Add Connection…'), commands.addConnection],
    [l10n.t('Explore a Sample Cluster'), commands.openSample],
  ];
}

/**
 * Asks the user to pick the connection that keys are copied or restored to.
 * @param except A connection that is not offered.
 */
export function pickWritableConnection(
  services: PickerServices,
  title: string,
  except?: Connection,
): Promise<Connection | undefined> {
  return pickConnection(services, askForWritable(title, except));
}

/**
 * Returns the connection for a command of the palette that writes. If a read-only cluster is selected, it always asks.
 */
export function chooseWritableConnection(
  services: Pick<Services, 'connections' | 'selection'>,
  title: string,
): Promise<Connection | undefined> {
  const selectedId = services.selection.connectionId;
  const selected = services.connections.all.find(each => each.configuration.id === selectedId && isCluster(each));
  return pickConnection(services, { ...askForWritable(title), selected });
}

function askForWritable(title: string, except?: Connection): ConnectionQuestion {
  return {
    title,
    applies: ({ configuration, source }) =>
      configuration.readOnly !== true &&
      configuration.id !== except?.configuration.id &&
      (!source || source.store?.isReadOnly === false),
    none: l10n.t('There is no connection that allows writes.'),
  };
}
