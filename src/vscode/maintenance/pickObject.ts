import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type CommandId, commands } from '../../manifest/commands';
import type { FoundObjects } from '../../report/foundObjects';
import { shownKey } from '../../report/keyInput';
import { numberText, shortened } from '../../report/messageText';
import { showQuickPick } from '../shared/dialogs/dialogs';

/** Lets the user choose one of the objects of a finding, and opens it or runs a different command about it. */
export async function pickObject(
  connectionId: string,
  found: FoundObjects | undefined,
  command: CommandId = commands.openKey,
): Promise<void> {
  if (!found) {
    return;
  }
  const { resource, count, keys } = found;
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
