import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { presentItems } from '#core/base/collections';
import { type ConnectionConfiguration, wayText } from '#core/connections/connectionConfiguration';
import { nameText, numberText } from '#report/messageText';
import { type Connection, isKine, isReadOnly } from '../shared/connections/connection';
import { type ConnectionNode, nodeId } from './treeNode';

/**
 * Returns the row of a connection, with its name, its marks and its state. Its tooltip is made when it is needed. A
 * problem comes first, because a narrow view cuts off the end.
 * @param problem That of a connected cluster, in a few words.
 */
export function connectionItem(node: ConnectionNode, connection: Connection, problem?: string): vscode.TreeItem {
  const { configuration, state, browsedRevision } = connection;
  const item = new vscode.TreeItem(configuration.name, vscode.TreeItemCollapsibleState.Collapsed);
  item.id = nodeId(node);
  item.iconPath = iconOf(configuration, chooseIconState(connection, problem));
  const marks = [...marksOf(connection), ...pastMark(browsedRevision)];
  const text = problem ?? stateText(connection);
  marks.splice(problem || state.kind === 'failed' ? 0 : marks.length, 0, text);
  const way = wayText(configuration);
  if (way) {
    marks.push(l10n.t('through {0}', way));
  }
  item.description = marks.join(' · ');
  // package.json matches these tokens with `viewItem`.
  item.contextValue = presentItems([
    'connection',
    'live',
    state.kind,
    isWritable(connection) && 'writable',
    isKine(connection) && 'kine',
    browsedRevision !== undefined && 'past',
    way ? 'tunneled' : undefined,
    configuration.production && 'production',
  ]).join(' ');
  item.accessibilityInformation = { label: [configuration.name, l10n.t('connection'), ...marks].join(', ') };
  return item;
}

function chooseIconState({ state, browsedRevision }: Connection, problem: string | undefined): keyof typeof stateIcons {
  if (problem) {
    return 'outage';
  }
  return browsedRevision === undefined ? state.kind : 'past';
}

/** Returns true if keys can be written. Earlier revisions are always read-only. */
export function isWritable(connection: Connection): boolean {
  return !isReadOnly(connection) && connection.browsedRevision === undefined;
}

export function pastMark(
  browsedRevision: bigint | undefined,
  textOf: (revision: bigint) => string = numberText,
): string[] {
  return browsedRevision === undefined ? [] : [l10n.t('at revision {0}', textOf(browsedRevision))];
}

function marksOf(connection: Connection): string[] {
  const { label, production } = connection.configuration;
  const environment = label || (production ? l10n.t('production') : '');
  return [environment, isReadOnly(connection) ? l10n.t('read-only') : ''].filter(mark => mark !== '');
}

export function stateText({ state, source }: Connection): string {
  switch (state.kind) {
    case 'connected':
      if (isKine({ source })) {
        // It reports a version of etcd, and not its own.
        return 'kine';
      }
      // Some versions of etcd report their version only to root.
      return source?.kind === 'cluster' && source.version !== '' ? `etcd ${nameText(source.version)}` : 'etcd';
    case 'connecting':
      return l10n.t('connecting…');
    case 'disconnected':
      return l10n.t('disconnected');
    case 'failed':
      return l10n.t('failed');
  }
}

const stateIcons = {
  connected: 'database',
  connecting: 'loading~spin',
  disconnected: 'debug-disconnect',
  failed: 'error',
  outage: 'warning',
  past: 'history',
} as const;

/**
 * The icon shows the state, so that it can be recognized without colors. Without a problem, it has the color that the
 * user selected.
 */
function iconOf({ color }: ConnectionConfiguration, state: keyof typeof stateIcons): vscode.ThemeIcon {
  const themeColor = state === 'failed' || state === 'outage' ? 'list.errorForeground' : color && `charts.${color}`;
  return new vscode.ThemeIcon(stateIcons[state], themeColor ? new vscode.ThemeColor(themeColor) : undefined);
}
