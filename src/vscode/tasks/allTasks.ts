import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { commands } from '../../manifest/commands';
import { contextValues } from '../shared/commandRegistry';
import { createQuickPick, showQuickPick } from '../shared/dialogs/dialogs';
import { isConnectionTarget } from '../shared/targets/keyTarget';
import { type DeclaredCommand, offeredTasks } from './taskList';

interface TaskItem extends vscode.QuickPickItem {
  readonly command: string;
  readonly arguments?: readonly unknown[];
}

/**
 * Lists every command that works without a row, and runs the one that the user picks.
 * @param target If it names a connection, the typed text can also be the name of an object to search for.
 */
export async function showAllTasks(declared: readonly DeclaredCommand[], target: unknown): Promise<void> {
  const items = offeredTasks(declared, contextValue).flatMap(({ label, tasks }): TaskItem[] => [
    { label, kind: vscode.QuickPickItemKind.Separator, command: '' },
    ...tasks.map(({ title, words, command }) => ({ label: title, description: words, command })),
  ]);
  const title = l10n.t('All Tasks');
  const placeHolder = l10n.t('What do you want to do? For example: backup, undelete, who changed, disk full');
  const picked = await (isConnectionTarget(target)
    ? pickOrFind(items, { title, placeholder: placeHolder }, target.connectionId)
    : showQuickPick(items, { title, placeHolder, matchOnDescription: true }));
  if (picked) {
    await vscode.commands.executeCommand(picked.command, ...(picked.arguments ?? []));
  }
}

function pickOrFind(
  items: readonly TaskItem[],
  texts: { readonly title: string; readonly placeholder: string },
  connectionId: string,
): Promise<TaskItem | undefined> {
  const pick = Object.assign(createQuickPick<TaskItem>(), { ...texts, matchOnDescription: true });
  // This item does not depend on the typed text, so that it is already there if Enter follows a keystroke immediately.
  const find = { label: l10n.t('Find an Object with This Name'), command: commands.searchKeys, alwaysShow: true };
  pick.items = [...items, { label: '', kind: vscode.QuickPickItemKind.Separator, command: '' }, find];
  return new Promise(resolve => {
    pick.onDidAccept(() => {
      const [picked] = pick.selectedItems;
      resolve(picked === find ? { ...find, arguments: [{ connectionId, query: pick.value }] } : picked);
      pick.hide();
    });
    pick.onDidHide(() => {
      resolve(undefined);
      pick.dispose();
    });
    pick.show();
  });
}

/** Returns the current value of a name in a `when` clause. It is computed here, because extensions cannot read VS Code's context keys. */
function contextValue(name: string): unknown {
  const uri = vscode.window.activeTextEditor?.document.uri;
  if (name === 'resource' || name === 'resourceScheme') {
    return name === 'resource' ? uri?.toString() : uri?.scheme;
  }
  return name.startsWith('config.')
    ? vscode.workspace.getConfiguration().get(name.slice('config.'.length))
    : contextValues.get(name);
}
