import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { keyText } from '#core/keyspace/keyText';
import { commands } from '#manifest/commands';
import { errorSentence, errorSummary, failureSentence } from '#report/errors/errorSentences';
import { numberText, shortened } from '#report/messageText';
import { describeMissingMembers } from '#report/missingMembers';
import type { Connection, Connections } from '../shared/connections/connection';
import { connectionItem } from './connectionItem';
import { describeProblems } from './describeProblems';
import { directoryUri } from './rowDecorations';
import {
  type ActionNode,
  type ConnectionNode,
  type DeletedNode,
  type GroupNode,
  type LoadMoreNode,
  type NoticeNode,
  nodeId,
  type ProblemNode,
  type Scope,
} from './treeNode';

/** Returns the row that shows an error. Loaded on first use, because it includes the messages for all errors. */
export function problemItem(node: ProblemNode, connections: Pick<Connections, 'all'>): vscode.TreeItem {
  const { parent, error } = node;
  const hasFailed = isFailed(parent.connectionId, connections);
  const sentence = hasFailed ? failureSentence(error, connections) : errorSentence(error, connections);
  const item = new vscode.TreeItem(errorSummary(error), vscode.TreeItemCollapsibleState.None);
  item.id = node.scope ? `${nodeId(node)} ${node.scope.kind} ${node.scope.name}` : nodeId(node);
  // Below a connection that failed, the following rows offer the possible actions.
  item.description = hasFailed ? undefined : l10n.t('click to retry');
  item.tooltip = sentence;
  item.iconPath = new vscode.ThemeIcon('error', new vscode.ThemeColor('list.errorForeground'));
  item.contextValue = 'problem';
  const command = hasFailed ? commands.connect : commands.refresh;
  item.command = { command, title: l10n.t('Retry'), arguments: [parent] };
  item.accessibilityInformation = { label: l10n.t('Error: {0}', sentence) };
  return item;
}

/**
 * Returns the row of a connected cluster whose members were checked. It says if the cluster refuses writes, without a
 * quorum or under an alarm, or if a member is missing.
 */
export function conditionItem(node: ConnectionNode, connection: Connection): vscode.TreeItem {
  const { outage, alarm } = connection.condition ?? {};
  const error = outage ?? alarm;
  if (error) {
    return connectionItem(node, connection, errorSummary(error));
  }
  const text = describeMissingMembers(connection.condition);
  if (text === undefined) {
    return connectionItem(node, connection);
  }
  const item = connectionItem(node, connection, text);
  // Nothing is blocked.
  item.iconPath = new vscode.ThemeIcon('warning', new vscode.ThemeColor('editorWarning.foreground'));
  return item;
}

function isFailed(connectionId: string, { all }: Pick<Connections, 'all'>): boolean {
  return all.some(({ configuration, state }) => configuration.id === connectionId && state.kind === 'failed');
}

/** Returns a row that is not part of the keyspace: an action, a notice, or a row that loads more. */
export function extraItem(node: ActionNode | NoticeNode | LoadMoreNode | DeletedNode): vscode.TreeItem {
  const item = new vscode.TreeItem('', vscode.TreeItemCollapsibleState.None);
  item.id = nodeId(node);
  switch (node.kind) {
    case 'action':
      return describeAction(item, node);
    case 'notice':
      return describeNotice(item, node);
    case 'loadMore':
      return describeLoadMore(item, node);
    case 'deleted':
      return describeDeleted(item, node);
  }
}

function describeDeleted(item: vscode.TreeItem, { rows }: DeletedNode): vscode.TreeItem {
  item.label = l10n.t('{0} deleted', numberText(rows.length));
  item.tooltip = l10n.t('Keys that other clients have deleted in the last minute');
  item.iconPath = new vscode.ThemeIcon('trash', new vscode.ThemeColor('disabledForeground'));
  item.accessibilityInformation = { label: item.label };
  item.collapsibleState = vscode.TreeItemCollapsibleState.Collapsed;
  item.contextValue = 'notice';
  return item;
}

function describeAction(item: vscode.TreeItem, { action, parent }: ActionNode): vscode.TreeItem {
  const { label, icon, command } = {
    signIn: { label: l10n.t('Sign In…'), icon: 'account', command: commands.signIn },
    diagnose: { label: l10n.t('Diagnose'), icon: 'pulse', command: commands.diagnose },
    retry: { label: l10n.t('Retry'), icon: 'refresh', command: commands.connect },
    showLog: { label: l10n.t('Show Log'), icon: 'output', command: commands.showLog },
    edit: { label: l10n.t('Edit Connection…'), icon: 'edit', command: commands.editConnection },
    openAnother: { label: l10n.t('Open Another File…'), icon: 'folder-opened', command: commands.openSnapshot },
    close: { label: l10n.t('Close File'), icon: 'close', command: commands.closeSnapshot },
  }[action];
  item.label = label;
  item.iconPath = new vscode.ThemeIcon(icon);
  item.contextValue = 'action';
  item.command = { command, title: label, arguments: [parent] };
  return item;
}

function describeNotice(item: vscode.TreeItem, { notice }: NoticeNode): vscode.TreeItem {
  if (notice === 'emptyKeyspace') {
    item.label = l10n.t('No keys');
    item.tooltip = l10n.t(
      'This cluster has no keys that you can read. Keys of the old v2 API, as Patroni writes them with the setting etcd instead of etcd3, are stored separately: they are not shown here, and snapshots do not contain them.',
    );
  } else if (notice === 'partlyGrouped') {
    item.label = l10n.t('Not everything is listed');
    item.tooltip = l10n.t(
      'There are too many namespaces or directories to group them all. Use Search Keys… with -n and a namespace, or Show Keys as Stored.',
    );
  } else {
    item.label = l10n.t('No keys can be read');
    item.tooltip = l10n.t('The pages with the keys of this snapshot are corrupted or missing. Use a different copy.');
  }
  item.iconPath = new vscode.ThemeIcon(notice === 'unreadableKeyspace' ? 'warning' : 'info');
  item.contextValue = 'notice';
  return item;
}

function describeLoadMore(item: vscode.TreeItem, node: LoadMoreNode): vscode.TreeItem {
  const title = node.page === 'next' ? l10n.t('Load next…') : l10n.t('Load previous…');
  item.label = node.isLoading ? l10n.t('Loading…') : title;
  item.description = l10n.t('{0} shown', numberText(node.shown));
  item.iconPath = new vscode.ThemeIcon(node.isLoading ? 'loading~spin' : 'ellipsis');
  item.contextValue = 'loadMore';
  item.command = { command: commands.loadMore, title, arguments: [node] };
  return item;
}

/** Has no `contextValue`, and so no menu: nothing may take the row for a prefix. */
function scopeItem(node: GroupNode, scope: Scope, isExpanded: boolean): vscode.TreeItem {
  const name = shortened(keyText(bytesFromText(scope.name)));
  const [label, icon, tooltip] = {
    namespace: [name, 'symbol-namespace', l10n.t('Namespace {0}', name)],
    clusterWide: [l10n.t('Cluster-Wide'), 'globe', l10n.t('Objects that are in no namespace')],
    others: [l10n.t('Other Keys'), 'symbol-key', l10n.t('Keys that are not objects of this Kubernetes cluster')],
  }[scope.kind] as [string, string, string];
  const notes = presentItems([
    scope.isGone() && l10n.t('deleted, objects are left'),
    ...describeProblems(node, isExpanded),
  ]);
  return Object.assign(new vscode.TreeItem(label, vscode.TreeItemCollapsibleState.Collapsed), {
    id: nodeId(node),
    iconPath: new vscode.ThemeIcon(icon),
    tooltip,
    description: notes.join(' · '),
    resourceUri: directoryUri(node),
  });
}

export function groupItem(node: GroupNode, isExpanded = false): vscode.TreeItem {
  if (node.scope) {
    return scopeItem(node, node.scope, isExpanded);
  }
  const item = new vscode.TreeItem(shortened(node.group), vscode.TreeItemCollapsibleState.Expanded);
  return Object.assign(item, { id: nodeId(node), contextValue: 'group', iconPath: new vscode.ThemeIcon('layers') });
}
