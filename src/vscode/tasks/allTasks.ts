import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { guideUrl } from '#report/guides';
import { contextValues } from '../shared/commandRegistry';
import { connectionOfRow } from '../shared/dialogs/chooseConnection';
import { showQuickPick } from '../shared/dialogs/dialogs';
import { findAndOpen } from '../shared/keyPicker/findAndOpen';
import type { Services } from '../shared/services';
import { listGuides } from './guideList';
import { type DeclaredCommand, offeredTasks } from './taskList';

interface TaskItem extends vscode.QuickPickItem {
  readonly command: string;
  readonly commandArguments?: readonly unknown[];
}

/**
 * Lists every command that works without a row, and runs the one that the user picks.
 * @param target If it names a connection, the list also has the keys that match the typed text.
 */
export async function showAllTasks(
  services: Services,
  declared: readonly DeclaredCommand[],
  target: unknown,
): Promise<void> {
  const commands = offeredTasks(declared, contextValue).flatMap(({ label, tasks }): TaskItem[] => [
    { label, kind: vscode.QuickPickItemKind.Separator, command: '' },
    ...tasks.map(({ title, words, command }) => ({ label: title, description: words, command })),
  ]);
  const items = [...commands, ...listGuideItems()];
  const title = l10n.t('All Tasks');
  const placeHolder = l10n.t('What do you want to do? For example: backup, undelete, who changed, disk full');
  const connection = connectionOfRow(services.connections, target);
  if (connection) {
    await findAndOpen(services, connection.configuration, {
      title,
      placeholder: placeHolder,
      tasksFor: text => matchingTasks(items, text),
    });
    return;
  }
  const picked = await showQuickPick(items, { title, placeHolder, matchOnDescription: true });
  if (picked) {
    await vscode.commands.executeCommand(picked.command, ...(picked.commandArguments ?? []));
  }
}

function listGuideItems(): readonly TaskItem[] {
  return [
    { label: l10n.t('Documentation'), kind: vscode.QuickPickItemKind.Separator, command: '' },
    ...listGuides().map(({ guide, title }) => ({
      label: title,
      description: l10n.t('help, opens in the browser'),
      command: 'vscode.open',
      commandArguments: [vscode.Uri.parse(guideUrl(guide))],
    })),
  ];
}

/** Returns the tasks that have all words of a text, or a long word of a sentence such as "who deleted my configmap". */
function matchingTasks(items: readonly TaskItem[], text: string): readonly TaskItem[] {
  const words = text.toLowerCase().split(' ').filter(Boolean);
  const isSentence = words.length > 2 && !/[/-]/.test(text);
  const matching = items.filter(({ label, description, command }) => {
    const has = (word: string) =>
      ` ${label} ${description}`.toLowerCase().includes(/^[a-z]/.test(word) ? ` ${word}` : word);
    return command !== '' && (words.every(has) || (isSentence && words.some(word => word.length > 4 && has(word))));
  });
  return words.length === 0 ? items : matching.map(item => ({ ...item, alwaysShow: true }));
}

/**
 * Returns the current value of a name in a `when` clause. It is computed here, because extensions cannot read VS Code's
 * context keys.
 */
function contextValue(name: string): unknown {
  const uri = vscode.window.activeTextEditor?.document.uri;
  if (name === 'resource' || name === 'resourceScheme') {
    return name === 'resource' ? uri?.toString() : uri?.scheme;
  }
  return name.startsWith('config.')
    ? vscode.workspace.getConfiguration().get(name.slice('config.'.length))
    : contextValues.get(name);
}
