/** Reveal Values and Hide Values. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { EtcdscopeError } from '#core/base/errors';
import { keyScheme, rawBytesScheme } from '#manifest/ids';
import { showInformationMessage } from '../../shared/dialogs/dialogs';
import { isSameValue, revealedValues } from '../../shared/values/revealedValues';
import { openDocuments, urisOf } from '../openDocuments';
import type { FormParts } from '../opening/objectForms';

/** Reveals or hides the secret values of a document, which is that of an editor's title or the active one. */
export function setRevealed(isRevealed: boolean, uri: unknown = vscode.window.activeTextEditor?.document.uri): void {
  if (!(uri instanceof vscode.Uri) || (uri.scheme !== keyScheme && uri.scheme !== rawBytesScheme)) {
    throw new EtcdscopeError('key.invalid');
  }
  // With only one side of a comparison revealed, all values would differ.
  const { activeTab } = vscode.window.tabGroups.activeTabGroup;
  const sides = activeTab ? urisOf(activeTab) : [];
  const uris = sides.some(side => isSameValue(side, uri)) ? sides : [uri];
  if (openDocuments().some(document => document.isDirty && uris.some(each => isSameValue(each, document.uri)))) {
    void showInformationMessage(l10n.t('Save or revert your changes first: the document must be read again.'));
    return;
  }
  for (const each of uris) {
    revealedValues.set(each, isRevealed);
  }
}

/** Reads documents again when their values are revealed or hidden, and hides the values when their last tab closes. */
export function followRevealedValues(fileSystem: FormParts['fileSystem']): Disposable {
  return vscode.Disposable.from(
    revealedValues.onDidChange(uris =>
      fileSystem.reload(uris.filter(({ scheme }) => scheme === keyScheme).map(uri => ({ uri }))),
    ),
    vscode.window.tabGroups.onDidChangeTabs(({ closed }) => {
      const shown = vscode.window.tabGroups.all.flatMap(group => group.tabs).flatMap(urisOf);
      for (const uri of closed.flatMap(urisOf)) {
        if (!shown.some(each => isSameValue(each, uri))) {
          revealedValues.set(uri, false);
        }
      }
    }),
  );
}
