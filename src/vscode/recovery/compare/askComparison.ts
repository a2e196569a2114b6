import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { ComparedConnection, ComparisonRequest, Side } from '#capabilities/recovery/index';
import { emptyBytes, equalBytes } from '#core/base/bytes';
import { isFile, placeOf } from '#core/connections/connectionConfiguration';
import { delimitersFrom, withDelimiterLike } from '#core/keyspace/delimiters';
import { keyText } from '#core/keyspace/keyText';
import { commands } from '#manifest/commands';
import { prefixFromInput, prefixProblem, quoted } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { isSample } from '../../shared/connections/connectedSource';
import type { Connection, Connections } from '../../shared/connections/connection';
import { askRevision } from '../../shared/dialogs/askRevision';
import { pickConnection } from '../../shared/dialogs/chooseConnection';
import { showInputBox, showQuickPick } from '../../shared/dialogs/dialogs';
import { validatePrefix } from '../../shared/dialogs/validatePrefix';
import type { Services } from '../../shared/services';
import { delimiterOf } from '../../shared/settings';
import { isConnectionTarget, isPrefixTarget, type PrefixTarget } from '../../shared/targets/keyTarget';
import { nameOf } from './openDifference';

/**
 * Asks for everything that a comparison needs beyond the row it was called on. Returns undefined if the user dismisses
 * a prompt.
 * @param target A directory can name the `other` directory, and nothing is asked then.
 */
export async function askComparison(
  services: Pick<Services, 'connections' | 'selection'>,
  target: unknown,
): Promise<ComparisonRequest | undefined> {
  const { connections } = services;
  if (isPrefixTarget(target) && 'other' in target && isPrefixTarget(target.other)) {
    return requestDirectories(connections, target, target.other);
  }
  const own = isConnectionTarget(target)
    ? connections.find(target.connectionId)
    : await pickConnection(services, {
        title: l10n.t('Compare With'),
        none: l10n.t('There is nothing to compare. Add a connection or open a snapshot file first.'),
      });
  const sides = own && (await askSides(connections, own));
  const ownPrefix = sides && (isPrefixTarget(target) ? target.prefix : await askPrefix(own));
  const otherPrefix = ownPrefix && (await askOtherPrefix(connections, sides, ownPrefix));
  if (!sides || !ownPrefix || !otherPrefix) {
    return undefined;
  }
  const { left, right, ownSide } = sides;
  const leftPrefix = ownSide === 'left' ? ownPrefix : otherPrefix;
  const prefix = ownSide === 'left' ? otherPrefix : ownPrefix;
  return { left, right, prefix, ...(!equalBytes(leftPrefix, prefix) && { leftPrefix }) };
}

function requestDirectories(
  connections: Connections,
  one: PrefixTarget,
  other: PrefixTarget,
): ComparisonRequest | undefined {
  const [left, right] = [one, other].map(({ connectionId }) => {
    const connection = connections.find(connectionId);
    return connection && sideOf(connection, connection.browsedRevision);
  });
  const { prefix } = other;
  return left && right && { left, right, prefix, ...(!equalBytes(one.prefix, prefix) && { leftPrefix: one.prefix }) };
}

interface OtherItem extends vscode.QuickPickItem {
  readonly connection: Connection;
  readonly asksRevisions: boolean;
}

interface Sides extends Pick<ComparisonRequest, 'left' | 'right'> {
  /** The side of the connection that the command was called on. */
  readonly ownSide: Side;
}

/**
 * Asks for the other side. Each connection is compared at the revision that its tree shows, unless the user enters a
 * different one. The older state is on the left: a snapshot, an earlier revision, or else the row that the command was
 * called on.
 */
async function askSides(connections: Connections, own: Connection): Promise<Sides | undefined> {
  const title = l10n.t("Compare '{0}' With", shortened(own.configuration.name));
  // A comparison leads to Restore, and a sample has nothing in common with a user's cluster.
  const others = connections.all.filter(connection => connection !== own && isSample(connection) === isSample(own));
  const item = (connection: Connection, asksRevisions: boolean): OtherItem => ({
    label: asksRevisions
      ? l10n.t('{0} at a Revision…', shortened(connection.configuration.name))
      : shortened(connection.configuration.name),
    description: describeOtherSide(connection, own, asksRevisions),
    iconPath: new vscode.ThemeIcon(chooseIcon(connection, asksRevisions)),
    connection,
    asksRevisions,
  });
  const items = [
    ...others.map(other => item(other, false)),
    item(own, true),
    item(own, false),
    ...others.map(other => item(other, true)),
  ];
  const file = { ...item(own, false), label: l10n.t('Open Snapshot File…'), description: '' };
  const known = new Set(connections.all.map(({ configuration }) => configuration.id));
  let chosen = await showQuickPick([...items, file], {
    title,
    placeHolder: l10n.t('Choose what to compare it with'),
    matchOnDescription: true,
  });
  if (chosen === file) {
    await vscode.commands.executeCommand(commands.openSnapshot);
    const opened = connections.all.find(({ configuration }) => !known.has(configuration.id));
    if (!opened) {
      return askSides(connections, own);
    }
    chosen = item(opened, false);
  }
  if (!chosen) {
    return undefined;
  }
  const { connection: other, asksRevisions } = chosen;
  const revision = asksRevisions
    ? await askRevision(connections, other.configuration.id, l10n.t('Compare at Revision'))
    : other.browsedRevision;
  if (asksRevisions && revision === undefined) {
    return undefined;
  }
  const ownSide = sideOf(own, own.browsedRevision);
  const otherSide = sideOf(other, revision);
  const isOtherFirst = own === other ? isEarlier(otherSide, ownSide) : isFile(other) && !isFile(own);
  return isOtherFirst
    ? { left: otherSide, right: ownSide, ownSide: 'right' }
    : { left: ownSide, right: otherSide, ownSide: 'left' };
}

function describeOtherSide(connection: Connection, own: Connection, asksRevisions: boolean): string {
  if (connection !== own) {
    return shortened(placeOf(connection.configuration));
  }
  return asksRevisions ? l10n.t('its own history') : l10n.t('two prefixes in it');
}

function chooseIcon(connection: Connection, asksRevisions: boolean): string {
  if (asksRevisions) {
    return 'history';
  }
  return isFile(connection) ? 'archive' : 'database';
}

/** @param revision Absent for the current revision. */
function sideOf({ configuration: { id } }: Connection, revision: bigint | undefined): ComparedConnection {
  return { connectionId: id, ...(revision !== undefined && { revision }) };
}

/** Returns true if the first side is the older state of the same connection. */
function isEarlier({ revision: one }: ComparedConnection, { revision: other }: ComparedConnection): boolean {
  return one !== undefined && (other === undefined || one < other);
}

function askPrefix({ configuration }: Connection): Promise<Uint8Array | undefined> {
  return enterPrefix({
    title: l10n.t('Compare Keys of {0}', shortened(configuration.name)),
    prompt: l10n.t('The prefix of the keys to compare. Leave empty for all keys.'),
    prefix: emptyBytes,
  });
}

/** Asks for the prefix on the other side. The whole keyspace has none, except in itself. */
async function askOtherPrefix(
  connections: Connections,
  { left, right, ownSide }: Sides,
  prefix: Uint8Array,
): Promise<Uint8Array | undefined> {
  const isSameState = left.connectionId === right.connectionId && left.revision === right.revision;
  if (prefix.length === 0 && !isSameState) {
    return prefix;
  }
  const own = ownSide === 'left' ? left : right;
  const other = ownSide === 'left' ? right : left;
  const configuration = connections.find(own.connectionId)?.configuration;
  const delimiters = delimitersFrom(configuration ? delimiterOf(configuration) : '/');
  const complete = (typed: Uint8Array) => withDelimiterLike(typed, prefix, delimiters);
  const typed = await enterPrefix({
    title: l10n.t('Compare {0} of {1} With…', quoted(prefix), nameOf(connections, own.connectionId)),
    prompt: isSameState
      ? l10n.t('The prefix to compare it with, such as /shop/qa/ for /shop/staging/.')
      : l10n.t(
          'The prefix on {0}. Change it if these keys are below a different one there.',
          nameOf(connections, other.connectionId),
        ),
    prefix,
    problemOf: text =>
      isSameState && equalBytes(complete(text), prefix) ? l10n.t('Enter a different prefix.') : undefined,
  });
  return typed && complete(typed);
}

interface PrefixQuestion {
  readonly title: string;
  readonly prompt: string;
  readonly prefix: Uint8Array;
  readonly problemOf?: (typed: Uint8Array) => string | undefined;
}

async function enterPrefix({ title, prompt, prefix, problemOf }: PrefixQuestion): Promise<Uint8Array | undefined> {
  const value = keyText(prefix);
  const text = await showInputBox({
    title,
    prompt,
    value,
    valueSelection: [value.length, value.length],
    validateInput: typed => prefixProblem(typed) ?? problemOf?.(prefixFromInput(typed)) ?? validatePrefix(typed),
  });
  return text === undefined ? undefined : prefixFromInput(text);
}
