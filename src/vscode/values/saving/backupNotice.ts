/** Explains to the user once that VS Code keeps unsaved changes of Secrets on disk. */
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { EtcdscopeError } from '#core/base/errors';
import { keyScheme } from '#manifest/ids';
import { showInformationMessage, showWarningMessage } from '../../shared/dialogs/dialogs';
import type { Stored } from '../../shared/editorStorage';
import type { DocumentStates } from '../documentStates';
import type { KeyFileSystem } from '../fileSystem/keyFileSystem';
import { isKeyDocument } from '../openDocuments';
import type { EditPermissions } from './editPermissions';

export interface EditingParts {
  readonly bases: DocumentStates;
  readonly fileSystem: Pick<KeyFileSystem, 'reload'>;
  readonly notice: Stored<boolean | undefined>;
  /** For the editors of single entries. */
  readonly entryNotice: Stored<boolean | undefined>;
  readonly permissions: EditPermissions;
}

/** Makes the document of a decrypted value editable. The document is that of an editor's title, or the active one. */
export async function editDecryptedValue(
  { bases, fileSystem, notice, permissions }: EditingParts,
  uri: unknown = vscode.window.activeTextEditor?.document.uri,
): Promise<void> {
  if (!(uri instanceof vscode.Uri) || uri.scheme !== keyScheme) {
    throw new EtcdscopeError('key.invalid');
  }
  const facts = bases.shownBy(uri.toString())?.facts;
  if (!facts || !permissions.needsPermission(uri, facts)) {
    return;
  }
  await confirmOnce(notice, {
    message: l10n.t('VS Code will back up your unsaved changes in plaintext.'),
    detail: l10n.t(
      'While a decrypted value has unsaved changes, VS Code keeps a copy of it in your user profile. The copy is deleted when you save or revert the document. It stays if you close the window with unsaved changes.',
    ),
    button: l10n.t('Edit Value'),
  });
  permissions.allow(uri);
  // VS Code requests the permissions of a file only after the file has changed.
  fileSystem.reload([{ uri }]);
}

/** Shows a warning until the user has accepted it once. @throws EtcdscopeError `cancelled` if the user declines. */
export async function confirmOnce(
  isKnown: Stored<boolean | undefined>,
  { message, detail, button }: Record<'message' | 'detail' | 'button', string>,
): Promise<void> {
  if (!isKnown.read()) {
    if ((await showWarningMessage(message, { modal: true, detail }, button)) !== button) {
      throw new EtcdscopeError('cancelled');
    }
    await isKnown.write(true);
  }
}

/** Matches the kind of the object itself. A `kind` with more indentation belongs to a reference. */
const secretKind = /^(?:kind: Secret *$| {0,4}"kind": ?"Secret")/m;
const firstLines = new vscode.Range(0, 0, 20, 0);

/**
 * Explains the backup on the first edit of a Secret that is editable immediately: a new one, or one that is not
 * encrypted in etcd.
 */
export function explainBackups(isKnown: Stored<boolean | undefined>): Disposable {
  return vscode.workspace.onDidChangeTextDocument(({ document }) => {
    const isEdited = isKeyDocument(document) && document.isDirty && !isKnown.read();
    if (isEdited && secretKind.test(document.getText(firstLines))) {
      void isKnown.write(true);
      void showInformationMessage(
        l10n.t(
          'VS Code keeps unsaved changes of this Secret in plaintext in your user profile. Save or revert the document to delete that copy.',
        ),
      );
    }
  });
}
