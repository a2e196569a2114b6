import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import { about } from '#report/buttons';
import type { ObjectsButton } from '#report/foundObjects';
import { shownKey } from '#report/keyInput';
import { numberText, shortened } from '#report/messageText';
import { showQuickPick } from '../shared/dialogs/dialogs';

/** Lets the user choose one of the objects of a finding, and opens it or its history. */
export async function pickObject(connectionId: string, button: ObjectsButton): Promise<void> {
  const { resource, count, keys } = button[about];
  const command = button.id === 'showObjects' ? commands.openKey : commands.showHistory;
  const placeHolder =
    count > keys.length
      ? l10n.t('Choose one of the first {0} of {1} objects', numberText(keys.length), numberText(count))
      : l10n.t('Choose an object');
  const items = keys.map(key => ({ label: shownKey(key), key }));
  const title = shortened(resource) || l10n.t('Objects');
  const chosen = count === 1 && items[0] ? items[0] : await showQuickPick(items, { title, placeHolder });
  if (chosen) {
    await vscode.commands.executeCommand(command, { connectionId, key: chosen.key });
  }
}
