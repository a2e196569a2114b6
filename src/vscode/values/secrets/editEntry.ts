import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { EtcdscopeError } from '#core/base/errors';
import { dataEntriesOf } from '#core/kubernetes/dataEntries';
import { isSecretObject } from '#core/secrets/secretValue';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { showInformationMessage, showQuickPick } from '../../shared/dialogs/dialogs';
import type { Stored } from '../../shared/editorStorage';
import type { Services } from '../../shared/services';
import { givenTarget } from '../../shared/targets/commandTarget';
import { nameOfDocument } from '../../shared/targets/documentTitle';
import { uriFromKey } from '../../shared/targets/keyUri';
import { revealedValues } from '../../shared/values/revealedValues';
import { readDecoded } from '../opening/readDecoded';
import { shownEntry } from '../opening/renderDataEntry';
import { confirmOnce, type EditingParts } from '../saving/backupNotice';

/**
 * Opens one entry of a Secret or a ConfigMap in a text editor.
 * @param name The name of the entry. If it is not a string, the user picks one.
 */
export async function editEntry(
  services: Services,
  { entryNotice, permissions }: EditingParts,
  given: unknown,
  name: unknown,
): Promise<void> {
  const target = givenTarget(given);
  if (!target) {
    throw new EtcdscopeError('key.invalid');
  }
  const { keyValue, decoded } = await readDecoded(services, target);
  const entries = dataEntriesOf(decoded.object);
  const chosen = typeof name === 'string' || entries.size === 0 ? String(name) : await pickEntry([...entries.keys()]);
  const bytes = entries.get(chosen);
  if (!bytes) {
    void showInformationMessage(l10n.t('There is no such entry to open. Edit the object itself instead.'));
    return;
  }
  if (isSecretObject(decoded) || isEncryptedAtRest(keyValue.value)) {
    await explainEditors(entryNotice);
  }
  const uri = uriFromKey(target, { revision: target.revision, entry: shownEntry(chosen, bytes) });
  permissions.allow(uri);
  revealedValues.set(uri, true);
  await vscode.commands.executeCommand('vscode.open', uri, { preview: false }, `${nameOfDocument(target)} › ${chosen}`);
}

async function pickEntry(names: readonly string[]): Promise<string> {
  const items = names.map(label => ({ label }));
  const picked = items.length === 1 ? items[0] : await showQuickPick(items, { title: l10n.t('Edit Entry') });
  if (!picked) {
    throw new EtcdscopeError('cancelled');
  }
  return picked.label;
}

/**
 * Warns once that the text of an editor is not private.
 * @throws EtcdscopeError `cancelled` if the user declines.
 */
async function explainEditors(isKnown: Stored<boolean | undefined>): Promise<void> {
  const detail = [
    l10n.t("VS Code's chat and other extensions can read the text of an editor."),
    l10n.t(
      'While it has unsaved changes, VS Code keeps a backup in plaintext in your user profile. Save or revert the document to delete that copy.',
    ),
  ].join('\n');
  const message = l10n.t('Open this value in plaintext in a text editor?');
  await confirmOnce(isKnown, { message, detail, button: l10n.t('Open in Editor') });
}
