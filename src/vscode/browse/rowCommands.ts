/** Commands for the row that has the focus, and where the focus moves after that row was deleted. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { textFromBytes } from '#core/base/bytes';
import { keyText } from '#core/keyspace/keyText';
import { commands } from '#manifest/commands';
import { numberText } from '#report/messageText';
import { setStatusBarMessage, showInformationMessage } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { focusedRows } from '../shared/targets/focusedRow';
import { findKeyOrPrefix, isKeyTarget, isPrefixTarget } from '../shared/targets/keyTarget';
import type { KeyChange } from '../shared/writes/keyChanges';
import type { ConnectionTree } from './connectionTree';
import type { KeyspaceView } from './keyspaceView';
import { exists, type TreeNode } from './treeNode';

/** Returns the selected rows, or else the focused one, which is then selected as well. */
export async function rowsInFocus(view: KeyspaceView): Promise<readonly TreeNode[]> {
  const rows = await focusedRows(view.tree);
  const [row, ...others] = rows;
  if (row && others.length === 0) {
    view.choose(row.connectionId);
    await view.select(row);
  }
  return rows.filter(({ kind }) => kind !== 'group');
}

/** Deletes the keys of the selected rows, or removes the focused connection. Each command asks for confirmation. */
export async function deleteFocusedRow(view: KeyspaceView, services: Services): Promise<void> {
  const rows = await rowsInFocus(view);
  const [row] = rows;
  switch (row?.kind) {
    case 'key':
    case 'prefix':
      await vscode.commands.executeCommand(commands.deleteKeys, row, rows);
      break;
    case 'connection': {
      const next = neighbourOf(rows.at(-1) ?? row, view.model.roots());
      for (const each of rows.filter(({ kind }) => kind === 'connection')) {
        const command = isSnapshot(each, services) ? commands.closeSnapshot : commands.removeConnection;
        await vscode.commands.executeCommand(command, each);
      }
      if (next && !services.connections.find(row.connectionId)) {
        await view.select(next);
      }
    }
  }
}

/** Renames the key, the keys or the connection of the focused row. Key bindings cannot depend on the kind of row. */
export async function renameFocusedRow(view: KeyspaceView, services: Services): Promise<void> {
  const [row] = await rowsInFocus(view);
  if (row?.kind === 'key' || row?.kind === 'prefix') {
    await vscode.commands.executeCommand(commands.renameKey, row);
  } else if (row?.kind === 'connection' && !isSnapshot(row, services)) {
    await vscode.commands.executeCommand(commands.editConnection, { connectionId: row.connectionId, isOnlyName: true });
  } else if (row) {
    void showInformationMessage(l10n.t('A snapshot is named after its file.'));
  }
}

/** Updates the tree after a row was deleted, and gives the focus to the row that takes its place. */
export async function followDeletion(view: KeyspaceView, change: KeyChange, row: TreeNode): Promise<void> {
  const tree = view.model.loadedTree(change.connectionId);
  const next = tree && rowInPlaceOf(tree, row);
  await view.model.followChange(change);
  // Selecting a row opens its view, which the user may have left while the deletion ran.
  if (next && view.tree.visible) {
    await view.select(next);
  }
}

/** Returns the neighbor of a row. If it has none, returns the neighbor of its directory, which disappears with it. */
function rowInPlaceOf(tree: ConnectionTree, row: TreeNode): TreeNode {
  let gone = row;
  while (gone.kind === 'key' || gone.kind === 'prefix') {
    // Its neighbor in the level can be in a different namespace.
    const group = tree.layout?.groupOf(gone);
    if (group) {
      return group.scope?.isGone() ? tree.root : group;
    }
    const parent = tree.parentOf(gone) ?? tree.root;
    const siblings = tree.loadedLevel(parent)?.rows.filter(each => each === gone || exists(each));
    const next = neighbourOf(gone, siblings ?? []);
    if (next) {
      return next;
    }
    gone = parent;
  }
  return gone;
}

/** Returns the row below, or the one above if there is none. */
function neighbourOf(row: TreeNode, rows: readonly TreeNode[]): TreeNode | undefined {
  const index = rows.indexOf(row);
  return rows[index + 1] ?? rows[index - 1];
}

function isSnapshot({ connectionId }: TreeNode, { connections }: Services): boolean {
  return connections.find(connectionId)?.configuration.file !== undefined;
}

const copiedMessageMilliseconds = 2000;

/**
 * Copies keys, or the prefixes of directories, to the clipboard, one a line. Uses escapes if one is not valid UTF-8.
 */
export async function copyKeys(rows: readonly unknown[]): Promise<void> {
  const keys = rows.map(findKeyOrPrefix).filter(key => key !== undefined);
  if (keys.length === 0) {
    askForRow();
    return;
  }
  const texts = keys.map(textFromBytes);
  await vscode.env.clipboard.writeText(keys.map((key, index) => texts[index] ?? keyText(key)).join('\n'));
  if (texts.includes(undefined)) {
    void showInformationMessage(l10n.t('This key is not valid UTF-8. It was copied with escapes such as \\xff.'));
  } else {
    setStatusBarMessage(
      keys.length === 1 ? l10n.t('Key copied') : l10n.t('{0} keys copied', numberText(keys.length)),
      copiedMessageMilliseconds,
    );
  }
}

/** Copies the names that rows show to the clipboard, one a line. */
export async function copyNames(rows: readonly unknown[]): Promise<void> {
  const names = rows.flatMap(row => findName(row) ?? []);
  if (names.length === 0) {
    askForRow();
    return;
  }
  await vscode.env.clipboard.writeText(names.join('\n'));
  setStatusBarMessage(l10n.t('Name copied'), 2000);
}

function findName(row: unknown): string | undefined {
  return isKeyTarget(row) || isPrefixTarget(row) ? row.name : undefined;
}

function askForRow(): void {
  void showInformationMessage(l10n.t('Select a key or a directory in the etcd view first.'));
}
