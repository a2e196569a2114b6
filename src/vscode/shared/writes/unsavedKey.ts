import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { KeyRange } from '#core/base/keyRange';
import { isInRange } from '#core/base/keyRange';
import { keyScheme } from '#manifest/ids';
import { quoted } from '#report/keyInput';
import { showInformationMessage } from '../dialogs/dialogs';
import { targetFromUri } from '../targets/keyUri';

/**
 * Returns false, and says why, if the document of a key in these ranges has unsaved changes. A command that writes or
 * removes the key would lose them, or make the next save a conflict.
 */
export function isAllSaved(connectionId: string, ranges: readonly KeyRange[]): boolean {
  const unsaved = ranges.map(range => unsavedKey(connectionId, range)).find(key => key !== undefined);
  if (unsaved) {
    void showInformationMessage(l10n.t('Save or undo your changes to {0} first.', quoted(unsaved)));
  }
  return unsaved === undefined;
}

function unsavedKey(connectionId: string, range: KeyRange): Uint8Array | undefined {
  return vscode.workspace.textDocuments
    .filter(({ isDirty, uri }) => isDirty && uri.scheme === keyScheme && uri.authority === connectionId)
    .map(({ uri }) => targetFromUri(uri).key)
    .find(key => isInRange(key, range));
}
