import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { Emitter } from '#core/base/emitter';
import { commands } from '#manifest/commands';
import { keyScheme, rawBytesScheme } from '#manifest/ids';
import { entryOfUri } from '../targets/keyUri';

/**
 * The keys whose secret values the user has asked to see. The choice covers all revisions and formats of a key, because
 * they are compared with each other. It is in no URI and is never stored, so a restored tab is hidden again.
 */
class RevealedValues {
  private readonly ids = new Set<string>();
  private readonly changes = new Emitter<readonly vscode.Uri[]>();

  /** Fires with the open documents that must be read again. */
  readonly onDidChange = this.changes.event;

  has(uri: vscode.Uri): boolean {
    return this.ids.has(idOf(uri));
  }

  set(uri: vscode.Uri, isRevealed: boolean): void {
    if (isRevealed === this.has(uri)) {
      return;
    }
    if (isRevealed) {
      this.ids.add(idOf(uri));
    } else {
      this.ids.delete(idOf(uri));
    }
    this.changes.fire(vscode.workspace.textDocuments.map(each => each.uri).filter(each => isSameValue(each, uri)));
  }
}

/** The choices of this window. */
export const revealedValues = new RevealedValues();

/** Returns the command of the code lens that reveals or hides the values of a document. */
export function revealCommand(uri: vscode.Uri, isHidden: boolean): vscode.Command {
  return isHidden
    ? {
        title: `$(eye)\u00a0${l10n.t('Reveal Values')}`,
        tooltip: l10n.t("Puts the values into the editor, where VS Code's chat and other extensions can read them."),
        command: commands.revealValues,
        arguments: [uri],
      }
    : { title: `$(eye-closed)\u00a0${l10n.t('Hide Values')}`, command: commands.hideValues, arguments: [uri] };
}

/** Returns true for two documents whose values are revealed together. */
export function isSameValue(one: vscode.Uri, other: vscode.Uri): boolean {
  return idOf(one) === idOf(other);
}

function idOf(uri: vscode.Uri): string {
  const { scheme, authority, path, query } = uri;
  return scheme === rawBytesScheme
    ? JSON.stringify([keyScheme, authority, query, undefined])
    : JSON.stringify([scheme, authority, path, entryOfUri(uri)?.name]);
}
